import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { z } from "zod";

import { SoakError } from "./soak-error.ts";

/** Git ignores this folder, and `npm ci` leaves it alone. */
export const SOAK_FOLDER = ".soak";
const STATE_FILE = `${SOAK_FOLDER}/state.json`;

const FAILURE = z.strictObject({
  file: z.string(),
  seed: z.int(),
  /** Repeats the failure. */
  command: z.string(),
  test: z.string(),
  /** The file with the test runner's output. */
  log: z.string(),
});

const STATE = z.object({ failures: z.array(FAILURE) });

export type Failure = z.infer<typeof FAILURE>;
export type SoakState = z.infer<typeof STATE>;

/** @throws {SoakError} if the file is damaged. It is left as it is. */
export function readState(root: string): SoakState {
  const path = join(root, STATE_FILE);
  if (!existsSync(path)) return { failures: [] };
  try {
    return STATE.parse(JSON.parse(readFileSync(path, "utf8")));
  } catch {
    throw new SoakError(`${STATE_FILE} is damaged. Start over with: npm run soak -- --restart`);
  }
}

/** Replaces the file in one step, so that a kill leaves the old state or the new one. */
export function writeState(root: string, state: SoakState): void {
  const path = join(root, STATE_FILE);
  const draft = `${path}.${process.pid}`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(draft, `${JSON.stringify(state, undefined, 2)}\n`);
  renameSync(draft, path);
}

/** Reads the state anew for each change, because a soak of another part may have written it meanwhile. */
export function changeState(root: string, change: (state: SoakState) => SoakState): void {
  writeState(root, change(readState(root)));
}
