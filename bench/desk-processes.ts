// What the processes of a `live` command use, as Linux tells it.
import type { ChildProcess } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

export const LAUNCHER: string = join(import.meta.dirname, "../bin/tradeswarm.js");

/** What `tradeswarm exchange --json` prints. */
export interface NewAccount {
  readonly url: string;
  readonly accounts: readonly { readonly account: string; readonly apiKey: string; readonly secret: string }[];
}

export function untilTrading(command: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    let said = "";
    command.stderr?.on("data", (part: Buffer) => {
      said += part.toString();
      if (said.includes("trades, epoch")) resolve();
    });
    command.once("close", () => reject(new Error(`the desk has ended: ${said}`)));
  });
}

export function familyOf(pid: number): number[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);
  return [pid, ...children.map(Number).flatMap(familyOf)];
}

/** Pages that no other process maps, swapped ones included. Node's own program is shared, and does not count. */
export function privateBytes(pid: number): number {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, "utf8");
  return 1_024 * sumOf([...text.matchAll(/^(?:Private_Clean|Private_Dirty|Swap): +(\d+)/gm)], ([, kib]) => Number(kib));
}

/** Pages that the process has caused to be written. The file system's own journal comes on top. */
export function writtenBytes(pid: number): number {
  return Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, "utf8"))?.[1]);
}

/** Of all threads. */
export function cpuMs(pid: number): number {
  const nanosOf = (thread: string): number =>
    Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8").split(" ")[0]);
  return sumOf(readdirSync(`/proc/${pid}/task`), nanosOf) / 1e6;
}

export function bytesIn(folder: string): number {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return sumOf(files, ({ parentPath, name }) => statSync(join(parentPath, name)).size);
}

export function sumOf<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
