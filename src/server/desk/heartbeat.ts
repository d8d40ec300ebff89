import { closeSync, constants, openSync, writeSync } from "node:fs";
import { z } from "zod";
import type { Beat } from "../../desk/monitor/heartbeat-watch.ts";
import type { DeskFolder } from "./desk-folder.ts";
import { readText } from "./desk-folder.ts";

const FILE = "heartbeat.json";
/** Interval between heartbeats. */
export const HEARTBEAT_MS = 200;
/** Every beat has the same length, so that one always overwrites the whole of the one before. */
const BEAT_CHARS = 256;

const beatSchema = z.strictObject({
  pid: z.int(),
  life: z.int(),
  /** Unix time in milliseconds. */
  atMs: z.number(),
  state: z.enum(["trading", "ended"]),
}) satisfies z.ZodType<Beat>;

/** Writes a desk's heartbeat to a file, for watchers in other processes. */
export class Heartbeat {
  readonly #folder: DeskFolder;
  readonly #epoch: number;
  readonly #file: number;

  constructor(folder: DeskFolder, epoch: number) {
    this.#folder = folder;
    this.#epoch = epoch;
    this.#file = openSync(folder.file(FILE), constants.O_WRONLY | constants.O_CREAT, 0o600);
  }

  write(state: Beat["state"]): void {
    // A desk that slept while another process took its place must not speak for that one.
    if ((readHeartbeat(this.#folder)?.life ?? 0) > this.#epoch) return;
    const beat: Beat = { pid: process.pid, life: this.#epoch, atMs: Date.now(), state };
    writeSync(this.#file, `${JSON.stringify(beat).padEnd(BEAT_CHARS - 1)}\n`, 0);
  }

  close(): void {
    closeSync(this.#file);
  }
}

/** The last beat of a desk; undefined where there never was one. */
export function readHeartbeat(folder: DeskFolder): Beat | undefined {
  try {
    return beatSchema.safeParse(JSON.parse(readText(folder.file(FILE)) ?? "")).data;
  } catch {
    // The file is empty for a moment when a desk begins its first epoch.
    return undefined;
  }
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
