import { ExitCode } from "../../core/errors.ts";
import { scopeText } from "../../desk/monitor/scope-text.ts";
import { createTerminal } from "../shell/terminal.ts";
import { findDesk } from "./find-desk.ts";
import { requestRunningDesk } from "./request-running-desk.ts";
import type { StatusCommandOptions } from "./status-command.ts";
import { withDesk } from "../../desk/model/block-kinds.ts";

/** `tradeswarm reset-peak` @returns the exit code */
export async function resetPeakCommand(options: StatusCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  // A desk answers with its status from just before the request takes effect.
  const { peaks, kills } = await requestRunningDesk(findDesk(options.desk), { ask: "resetPeak" });
  const changes = peaks.map(({ scope, name, peak, equity }) => ({ scope, name, oldPeak: peak, newPeak: equity }));
  if (options.json === true) terminal.outJson({ peaks: changes });
  else
    for (const { scope, name, oldPeak, newPeak } of changes)
      terminal.out(`${scopeText({ kind: scope, name })}: the peak was ${oldPeak}, and is now ${newPeak}`);
  for (const { scope, name, by } of kills)
    terminal.log(
      `${scopeText({ kind: scope, name })} is still stopped by ${by}. End that with: ${withDesk("tradeswarm resume", options.desk)}`,
    );
  return ExitCode.ok;
}
