import { dirname, resolve } from "node:path";
import { z } from "zod";
import { RowFile } from "../live/results/row-file.ts";
import type { CommandStatus } from "../runs/dashboard/state.ts";
import { withDesk } from "../desk/model/block-kinds.ts";
import { isAlive } from "../live/desk/heartbeat.ts";

/** After this long, the process that took a command can no longer be working on it, even if its number is in use. */
const OUTCOME_MS_MAX = 60_000;
const READ_EVERY_MS = 500;
const SHOWN_MS = 86_400_000;

const loggedCommand = z.lazy(() =>
  z.object({
    at: z.iso.datetime(),
    pid: z.int().positive().optional(),
    state: z.enum(["requested", "acknowledged", "failed"]),
    asked: z.string().default(""),
    detail: z.string(),
    command: z.object({ key: z.string(), kind: z.string(), grade: z.string().optional() }),
  }),
);
type LoggedCommand = z.infer<typeof loggedCommand>;

/**
 * The outcomes of the last day's commands to earlier servers of a desk. The watcher of a desk that hangs ends its server
 * too, perhaps in the middle of a command. Or the next server is up before the last one has logged how that went.
 */
export class EarlierCommands {
  readonly #path: string;
  #logged: readonly LoggedCommand[];
  #readMs = -Infinity;

  constructor(path: string, nowMs: number) {
    this.#path = path;
    this.#logged = [...this.#read().values()].filter(({ at }) => nowMs - Date.parse(at) < SHOWN_MS);
  }

  /** Oldest first. */
  at(nowMs: number): CommandStatus[] {
    if (nowMs - this.#readMs >= READ_EVERY_MS) this.#settle(nowMs);
    return this.#logged.map(({ at, state, asked, detail, command: { key, kind } }) => ({
      key,
      kind,
      asked,
      state,
      detail,
      atMs: Date.parse(at),
    }));
  }

  #settle(nowMs: number): void {
    this.#readMs = nowMs;
    const open = this.#logged.filter(({ state }) => state === "requested");
    if (open.length === 0) return;
    // Asked first, because a process may log the outcome just before it ends.
    const abandoned = open.filter(
      ({ at, pid }) => pid === undefined || !isAlive(pid) || nowMs - Date.parse(at) > OUTCOME_MS_MAX,
    );
    const latest = this.#read();
    this.#logged = this.#logged.map((known) => {
      if (known.state !== "requested") return known;
      const now = latest.get(known.command.key) ?? known;
      if (now.state !== "requested") return now;
      return abandoned.includes(known) ? { ...known, state: "failed", detail: this.#abandonedText(known) } : known;
    });
  }

  #abandonedText({ command }: LoggedCommand): string {
    const next =
      command.grade === "flatten" && command.kind === "kill"
        ? `Positions may still be open. ${flattenAdvice(dirname(this.#path))}`
        : "Look at what is stopped and what is open, and repeat the command if it has had no effect.";
    return `The desk did not answer, and was ended before it had confirmed this. ${next}`;
  }

  /** By key. A log that cannot be read must not keep the kill switch from being served. */
  #read(): Map<string, LoggedCommand> {
    const lines = unlessThrown(() => new RowFile(this.#path).lastLines()) ?? [];
    const logged = lines.flatMap((line) => unlessThrown(() => loggedCommand.parse(JSON.parse(line))) ?? []);
    return new Map(logged.map((each) => [each.command.key, each]));
  }
}

/** For a flatten that the desk in this folder has not carried out. */
export function flattenAdvice(folder: string): string {
  return `Flatten again once the desk is back, or close all its positions with: ${withDesk("tradeswarm kill --grade flatten", resolve(folder))}`;
}

function unlessThrown<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
