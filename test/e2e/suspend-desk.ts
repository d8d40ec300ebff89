import type { ChildProcess } from "node:child_process";
import { execFileSync } from "node:child_process";

import type { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import { readHeartbeat } from "../../src/live/desk/heartbeat.ts";
import { poll } from "../../src/testing/side-by-side.ts";

/** Suspends `tradeswarm live`, and waits for the desk's own process, which follows some tens of milliseconds later. */
export async function suspendDesk(command: ChildProcess, folder: DeskFolder): Promise<void> {
  command.kill("SIGSTOP");
  const args = ["-o", "state=", "-p", String(readHeartbeat(folder)?.pid)];
  await poll(() => execFileSync("ps", args, { encoding: "utf8" })).toMatch(/^T/);
}
