import { randomUUID } from "node:crypto";
import { ExitCode, UserError } from "../../core/errors.ts";
import type { DeskFolder } from "./desk-folder.ts";
import { readText, replaceFile } from "./desk-folder.ts";
import { FENCE_FILE } from "./fence.ts";
import { HEARTBEAT_MS, mayBeAlive, readHeartbeat } from "./heartbeat.ts";

const INHERITED = process.env["TRADESWARM_OWNER"];
/** Whether a parent command has claimed the folder for this process. */
export const HAS_PARENT_OWNER: boolean = INHERITED !== undefined;
/** Names one command with its desks and watchers. A pid would not do: another container may have the same. */
export const OWNER: string = INHERITED ?? randomUUID();
/** A desk that misses so many beats in a row, three seconds of them, does not run. */
const BEATS_MISSED_MAX = 15;

/**
 * Takes a folder for this command, which fences its last owner. Of simultaneous claims the last one holds.
 * @throws {UserError} if a desk runs there
 */
export function claimFolder(folder: DeskFolder): void {
  if (!HAS_PARENT_OWNER) refuseIfTrading(folder);
  folder.create();
  ownFolder(folder);
}

/** Like `claimFolder`, for a process that has won the journal's lead. A child never takes back what its parent has lost. */
export function ownFolder(folder: DeskFolder): void {
  refuseIfDisowned(folder);
  if (ownerOf(folder) !== OWNER) replaceFile(folder.file(FENCE_FILE), OWNER);
}

/** Whether another command has taken the folder since this one did. */
export function hasLostFolder(folder: DeskFolder): boolean {
  const owner = ownerOf(folder);
  return owner !== "" && owner !== OWNER;
}

/** Whether the parent command of this process has lost the folder. */
export function isDisowned(folder: DeskFolder): boolean {
  return HAS_PARENT_OWNER && hasLostFolder(folder);
}

export function refuseIfDisowned(folder: DeskFolder): void {
  if (isDisowned(folder))
    throw new UserError(`another command has taken ${folder.path}`, { exitCode: ExitCode.failed });
}

/** Empty if it is not known, so that a desk whose folder is gone can still be halted. */
function ownerOf(folder: DeskFolder): string {
  try {
    return readText(folder.file(FENCE_FILE)) ?? "";
  } catch {
    return "";
  }
}

/** Goes by whether the heartbeat changes. Its time and pid may be those of another boot or container. */
function refuseIfTrading(folder: DeskFolder): void {
  const first = readHeartbeat(folder);
  if (first?.state !== "trading" || !mayBeAlive(first)) return;
  for (let missed = 0; missed < BEATS_MISSED_MAX; missed++) {
    // A start has nothing else to do meanwhile, so it may block.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, HEARTBEAT_MS);
    const beat = readHeartbeat(folder) ?? first;
    if (beat.state === "ended") return;
    if (beat.atMs !== first.atMs) throw new UserError(`process ${beat.pid} trades from ${folder.path}: end it first`);
  }
}
