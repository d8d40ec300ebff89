import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { describe, test } from "vitest";

const RECORDINGS = new URL("../../shared/data/", import.meta.url);

/**
 * Where a real recording lies on this machine.
 *
 * Recordings are other people's, or too large for the repository, and stand beside the checkout.
 *
 * @param relativePath for example `market/lobster`: a file or a folder.
 * @returns the absolute path, or undefined on a machine without the data folder.
 * @throws {Error} if the folder is there and lacks the recording: a lost file must not switch its tests off.
 */
export function recordingPath(relativePath: string, folder = RECORDINGS): string | undefined {
  if (!existsSync(folder)) return undefined;
  const path = fileURLToPath(new URL(relativePath, folder));
  if (!existsSync(path)) throw new Error(`${path} is missing: see "Outside data" in CONTRIBUTING.md`);
  return path;
}

/**
 * Describes tests on a real recording. Without the data folder, one skipped test stands in their place and a warning
 * says so: a suite that silently proves less than it says would be worse than a red one.
 * If only the recording is missing, that test fails.
 *
 * @param relativePath as for `recordingPath`.
 * @param define registers the tests; it gets the recording's absolute path.
 */
export function describeWithRecording(relativePath: string, name: string, define: (path: string) => void): void {
  const hasFolder = existsSync(RECORDINGS);
  const path = fileURLToPath(new URL(relativePath, RECORDINGS));
  if (!hasFolder) {
    console.warn(`SKIPPED: recording ../shared/data/${relativePath} is missing, so not proven: ${name}`);
  }
  // The body of a skipped suite still runs when the tests are collected, hence no call of `define` there.
  describe.skipIf(!hasFolder)(name, () => {
    if (existsSync(path)) define(path);
    else test(`needs the recording ../shared/data/${relativePath}`, () => void recordingPath(relativePath));
  });
}
