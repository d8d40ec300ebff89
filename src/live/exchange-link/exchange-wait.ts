import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { ExitCode, UserError } from "../../core/errors.ts";
import { BLOCK_KINDS } from "../../desk/model/block-kinds.ts";
import { isGone, thisProcess } from "../../store/desk-journal/process-identity.ts";
import { ConnectorError } from "../../connectors/connector-error.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readText, replaceFile } from "../desk/desk-folder.ts";
import { refuseIfDisowned } from "../desk/folder-owner.ts";

const FILE = "waiting.json";
/** The first pause; each further one is twice as long. */
const PAUSE_MS = 1_000;
const PAUSE_MS_MAX = 15_000;
/** A note that is overdue by more than an attempt can take was left by another boot or container. */
const ATTEMPT_MS_MAX = 60_000;

const noteSchema = z.object({
  text: z.string(),
  nextTryMs: z.number(),
  host: z.string(),
  process: z.int(),
  started: z.string(),
});

/** An exchange gives no answer, fails, asks for patience, or refuses the key. Each of these may pass. */
export class ExchangeDown extends UserError {
  readonly retryAfterMs: number;
  readonly isOfKey: boolean;

  constructor(message: string, { retryAfterMs, isOfKey }: Pick<ConnectorError, "retryAfterMs" | "isOfKey">) {
    super(isOfKey ? `the exchange refuses the key: ${message}` : message, {
      exitCode: isOfKey ? ExitCode.usage : ExitCode.failed,
    });
    this.retryAfterMs = retryAfterMs;
    this.isOfKey = isOfKey;
  }
}

/** The error for a request that has failed at a start. */
export function startFailure(message: string, cause: unknown): UserError {
  if (cause instanceof ConnectorError && mayPass(cause)) return new ExchangeDown(message, cause);
  const isFinal = cause instanceof UserError || cause instanceof ConnectorError;
  return new UserError(message, { exitCode: isFinal ? ExitCode.usage : ExitCode.failed });
}

/** A key can be renewed at the exchange, but no wait mends a mistyped secret. */
function mayPass({ outcome, isOfKey, message }: ConnectorError): boolean {
  return outcome !== "refused" || (isOfKey && !/\bsign|passphrase|format/i.test(message));
}

interface WaitOptions {
  readonly name: string;
  readonly folder: DeskFolder;
  readonly signal: AbortSignal;
  readonly log: (text: string) => void;
  /** Called when the wait begins, and when it ends. */
  readonly tell: (text: string) => void;
}

/** Repeats `open`, which has just failed, for as long as an exchange is down. @returns undefined if the signal came first */
export async function waitForExchange<Opened>(
  open: () => Promise<Opened>,
  first: ExchangeDown,
  { name, folder, signal, log, tell }: WaitOptions,
): Promise<Opened | undefined> {
  const since = new Date().toISOString();
  let down = first;
  let hasToldOfKey = first.isOfKey;
  let outcome = "has stopped waiting for its exchange, and does not trade";
  tell(waitingText(name, down));
  try {
    for (let attempt = 0; ; attempt++) {
      const pauseMs = Math.max(Math.min(PAUSE_MS * 2 ** attempt, PAUSE_MS_MAX), down.retryAfterMs);
      const text = `waits for its exchange since ${since}: ${down.message}${down.isOfKey ? `. ${BLOCK_KINDS.keyRefused.end}` : ""}`;
      // The note comes first, so that `status` already knows what the log says.
      replaceFile(folder.file(FILE), JSON.stringify({ text, nextTryMs: Date.now() + pauseMs, ...thisProcess() }));
      log(`${name} ${text}; next try in ${Math.ceil(pauseMs / 1000)} s`);
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return undefined;
      refuseIfDisowned(folder);
      try {
        const opened = await open();
        outcome = `starts, because ${down.isOfKey ? "its key works again" : "its exchange is back"}`;
        return opened;
      } catch (error) {
        if (!(error instanceof ExchangeDown)) throw error;
        if (error.isOfKey && !hasToldOfKey) tell(waitingText(name, error));
        hasToldOfKey ||= error.isOfKey;
        down = error;
      }
    }
  } finally {
    rmSync(folder.file(FILE), { force: true });
    tell(`${name} ${outcome}`);
  }
}

function waitingText(name: string, { message, isOfKey }: ExchangeDown): string {
  return isOfKey
    ? `${name} waits, because ${message}. ${BLOCK_KINDS.keyRefused.end}`
    : `${name} waits for its exchange, and starts when that is back: ${message}`;
}

/** For `status`: since when and why a desk waits for its exchange, if it does. */
export function readExchangeWait(folder: DeskFolder): string | undefined {
  try {
    const note = noteSchema.parse(JSON.parse(readText(folder.file(FILE)) ?? ""));
    return isGone(note) || Date.now() > note.nextTryMs + ATTEMPT_MS_MAX ? undefined : note.text;
  } catch {
    return undefined;
  }
}
