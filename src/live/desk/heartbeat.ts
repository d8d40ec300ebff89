import { closeSync, constants, ftruncateSync, openSync, writeSync } from "node:fs";
import { hostname } from "node:os";
import { z } from "zod";
import type { Beat } from "../../desk/monitor/heartbeat-watch.ts";
import type { DeskFolder } from "./desk-folder.ts";
import { readText } from "./desk-folder.ts";
import { UserError } from "../../core/errors.ts";
import { endProcess, isGone, thisProcess } from "../../store/desk-journal/process-identity.ts";

const FILE = "heartbeat.json";
/** Interval between heartbeats. */
export const HEARTBEAT_MS = 200;
/** Every beat has the same length, so that one always overwrites the whole of the one before. */
const BEAT_CHARS = 256;

const beatSchema = z.strictObject({
  pid: z.int().min(1),
  /** See `ProcessIdentity`. */
  started: z.string().optional(),
  life: z.int(),
  /** Unix time in milliseconds. */
  atMs: z.number(),
  state: z.enum(["trading", "ended"]),
}) satisfies z.ZodType<Beat>;
export type ProcessBeat = z.output<typeof beatSchema>;

/** Writes a desk's heartbeat to a file, for watchers in other processes. */
export class Heartbeat {
  readonly #folder: DeskFolder;
  readonly #epoch: number;
  readonly #file: number;
  readonly #started = thisProcess().started;
  /** The beat found at the start, which has a higher epoch if the journal was deleted since. */
  readonly #inheritedMs: number | undefined;

  constructor(folder: DeskFolder, epoch: number) {
    this.#folder = folder;
    this.#epoch = epoch;
    this.#inheritedMs = readHeartbeat(folder)?.atMs;
    try {
      this.#file = openSync(folder.file(FILE), constants.O_WRONLY | constants.O_CREAT | constants.O_NONBLOCK, 0o600);
      // Bytes after the beat would make it unreadable for good.
      ftruncateSync(this.#file, BEAT_CHARS);
    } catch (error) {
      throw new UserError(`${folder.file(FILE)} cannot be written: ${(error as Error).message}`);
    }
  }

  write(state: Beat["state"]): void {
    // A desk that slept while another process took its place must not speak for that one.
    const last = readHeartbeat(this.#folder);
    if (last !== undefined && last.life > this.#epoch && last.atMs !== this.#inheritedMs) return;
    const beat: ProcessBeat = { pid: process.pid, started: this.#started, life: this.#epoch, atMs: Date.now(), state };
    writeSync(this.#file, `${JSON.stringify(beat).padEnd(BEAT_CHARS - 1)}\n`, 0);
  }

  close(): void {
    closeSync(this.#file);
  }
}

/** The last beat of a desk; undefined where there never was one. */
export function readHeartbeat(folder: DeskFolder): ProcessBeat | undefined {
  try {
    return beatSchema.safeParse(JSON.parse(readText(folder.file(FILE)) ?? "")).data;
  } catch {
    // The file is empty for a moment when a desk begins its first epoch.
    return undefined;
  }
}

/** Whether the process that wrote a beat may still exist. */
export function mayBeAlive({ pid, started }: ProcessBeat): boolean {
  return started === undefined ? isAlive(pid) : !isGone({ host: hostname(), process: pid, started });
}

/** Ends the process that wrote a beat. On Linux, another process with the same pid is left alone. */
export function endWriter({ pid, started = "" }: ProcessBeat): void {
  if (thisProcess().started !== "") endProcess({ host: hostname(), process: pid, started });
  else if (started === "" && isAlive(pid)) process.kill(pid, "SIGKILL");
}

/** Whether a process with that number exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // The process exists and belongs to another user.
    return error instanceof Error && "code" in error && error.code === "EPERM";
  }
}
