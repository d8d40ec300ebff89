import { storedResult } from "../../dashboard/run-result.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import { paperRunOf } from "../../live/paper/paper-folders.ts";
import { nextStep } from "../shell/next-step.ts";
import type { Terminal } from "../shell/terminal.ts";

/** Says how to go on with a strategy whose desk has ended well. */
export function suggestNext(next: readonly string[], folder: DeskFolder, terminal: Terminal): void {
  terminal.log("The same command continues this desk.");
  // Real money is no next step for a strategy that has lost on paper, or has not traded yet.
  const run = next[0] === "live" ? paperRunOf(folder) : undefined;
  const isTooEarly = run !== undefined && storedResult(run)?.summary.verdict.level === "critical";
  if (!isTooEarly) terminal.log(nextStep(next));
}
