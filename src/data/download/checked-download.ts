import { createHash } from "node:crypto";
import { appendFileSync, createReadStream, existsSync, mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { errorMessage, ExitCode, UserError } from "../../core/errors.ts";
import { boundedText, BytesMax } from "../../store/bounded-read.ts";
import { renameDurably } from "../../store/durable-name.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { readRetryAfterMs } from "../../store/retry-after.ts";

const RETRY_DELAYS_MS = [0, 1_000];
/** The longest `Retry-After` that is waited out. */
const PAUSE_MS_MAX = 60_000;
const SILENCE_MS_MAX = 30_000;

interface Download {
  readonly url: string;
  readonly path: string;
  readonly signal: AbortSignal | undefined;
  readonly onProgress: (share: number) => void;
}
type Outcome = "downloaded" | "cached" | "missing";

/**
 * Fetches a file whose SHA-256 is at `<url>.CHECKSUM`. It gets its name only once that matches, and an interrupted
 * transfer continues where it stopped. The checksum is always fetched, because archives replace faulty files.
 * @throws {UserError} after three failed attempts
 */
export async function downloadChecked(download: Download): Promise<Outcome> {
  for (let attempt = 0; ; attempt++) {
    let pauseMs = 0;
    const silence = new AbortController();
    const timer = setTimeout(
      () => silence.abort(new Error(`no answer for ${SILENCE_MS_MAX / 1000} s`)),
      SILENCE_MS_MAX,
    );
    try {
      return await transfer(download, AbortSignal.any([silence.signal, download.signal ?? silence.signal]), timer);
    } catch (error) {
      download.signal?.throwIfAborted();
      const { message, cause } = error as Error;
      if (error instanceof PauseRequested) ({ pauseMs } = error);
      if (attempt === RETRY_DELAYS_MS.length || pauseMs > PAUSE_MS_MAX) {
        const why = cause instanceof Error ? `${message} (${errorMessage(cause)})` : message;
        throw new UserError(`${download.url}: ${why}; run the command again to resume`, { exitCode: ExitCode.failed });
      }
    } finally {
      clearTimeout(timer);
      silence.abort();
    }
    await sleep(Math.max(pauseMs, RETRY_DELAYS_MS[attempt]), undefined, { signal: download.signal });
  }
}

async function transfer(
  { url, path, onProgress }: Download,
  signal: AbortSignal,
  timer: NodeJS.Timeout,
): Promise<Outcome> {
  const listed = await request(`${url}.CHECKSUM`, { signal });
  const text = await boundedText(listed.body, BytesMax.note, "its checksum");
  if (listed.status === 404) return "missing";
  const expected = /^[\da-f]{64}\b/.exec(text.toLowerCase())?.[0];
  if (!listed.ok || expected === undefined)
    throw new Error(`expected a checksum, found status ${listed.status} and ${excerpt(text)}`);
  if (existsSync(path) && (await sha256Of(path)) === expected) return "cached";
  const partial = `${path}.partial`;
  let bytes = statSync(partial, { throwIfNoEntry: false })?.size ?? 0;
  const response = await request(url, { signal, headers: bytes > 0 ? { range: `bytes=${bytes}-` } : {} });
  // 416 means that nothing is left to fetch.
  if (response.status !== 416) {
    if (!response.ok || response.body === null) throw new Error(`the server answered with status ${response.status}`);
    mkdirSync(dirname(path), { recursive: true });
    if (response.status !== 206) {
      writeFileSync(partial, "");
      bytes = 0;
    }
    const total = bytes + Number(response.headers.get("content-length") ?? Infinity);
    for await (const piece of response.body as AsyncIterable<Uint8Array>) {
      appendFileSync(partial, piece);
      timer.refresh();
      onProgress((bytes += piece.length) / total);
    }
  }
  const found = await sha256Of(partial);
  if (found !== expected) {
    rmSync(partial);
    throw new Error(`expected the checksum ${expected}, found ${found}`);
  }
  renameDurably(partial, path);
  return "downloaded";
}

class PauseRequested extends Error {
  readonly pauseMs: number;

  constructor(status: number, pauseMs: number) {
    super(`the server answered with status ${status}, and asks for a pause of ${Math.ceil(pauseMs / 1000)} s`);
    this.pauseMs = pauseMs;
  }
}

async function request(url: string, init: RequestInit): Promise<Response> {
  const response = await fetch(url, init);
  const pauseMs = response.ok ? undefined : readRetryAfterMs(response.headers);
  if (pauseMs !== undefined) throw new PauseRequested(response.status, pauseMs);
  return response;
}

async function sha256Of(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const piece of createReadStream(path)) hash.update(piece as Buffer);
  return hash.digest("hex");
}
