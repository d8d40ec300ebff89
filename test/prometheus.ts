import { execFileSync } from "node:child_process";
import { join } from "node:path";

import { describeWithPrograms } from "./programs.ts";

/** Debian's package `prometheus` brings both programs; its service is not needed. */
export function describeWithPrometheus(name: string, define: () => void): void {
  describeWithPrograms({ promtool: "apt-get install prometheus" }, name, define);
}

/** Runs promtool on a file of `ops/prometheus`. @returns what it says @throws {Error} when it finds something wrong */
export function promtool(...args: readonly string[]): string {
  return execFileSync("promtool", args, {
    cwd: join(import.meta.dirname, "..", "ops", "prometheus"),
    encoding: "utf8",
  });
}
