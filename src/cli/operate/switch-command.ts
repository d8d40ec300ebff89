import { ExitCode, UserError } from "../../core/errors.ts";
import type { StrategyState } from "../../desk/model/strategy-state.ts";
import { STRATEGY_STATES } from "../../desk/model/strategy-state.ts";
import { requestDesk } from "../../live/control/control-socket.ts";
import { findDesk } from "./find-desk.ts";
import type { StatusCommandOptions } from "./status-command.ts";
import { PATIENCE_MS } from "./status-command.ts";
import { createTerminal } from "../shell/terminal.ts";
import { withDesk } from "../../desk/model/block-kinds.ts";

/** `tradeswarm switch <strategy> <state>` @returns the exit code */
export async function switchCommand(strategy: string, state: string, options: StatusCommandOptions): Promise<number> {
  if (!STRATEGY_STATES.includes(state as StrategyState))
    throw new UserError(`expected ${STRATEGY_STATES.join(", ")}, found ${state}`);
  const terminal = createTerminal({});
  const folder = findDesk(options.desk);
  const request = { ask: "switch", strategy, to: state as StrategyState } as const;
  const answer = await requestDesk(folder, request, { patienceMs: PATIENCE_MS });
  if (answer === "absent") throw new UserError(`${folder.path} does not run: its switches are in its journal`);
  if (answer === "hangs")
    throw new UserError(`the desk hangs. Stop it with: ${withDesk("tradeswarm kill", options.desk)}`);
  if ("problem" in answer) throw new UserError(answer.problem);
  if (options.json === true) terminal.outJson({ strategy, state });
  else terminal.out(`${strategy}: ${state}`);
  return ExitCode.ok;
}
