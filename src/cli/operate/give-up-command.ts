import { ExitCode } from "../../core/errors.ts";
import { createTerminal } from "../shell/terminal.ts";
import { findDesk } from "./find-desk.ts";
import { requestRunningDesk } from "./request-running-desk.ts";
import type { StatusCommandOptions } from "./status-command.ts";

export interface GiveUpCommandOptions extends StatusCommandOptions {
  readonly price?: string | undefined;
}

/** `tradeswarm give-up <symbol>` @returns the exit code */
export async function giveUpCommand(symbol: string, { price, desk, json }: GiveUpCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  // A desk answers with its status from just before the request takes effect.
  const { holdings } = await requestRunningDesk(findDesk(desk), { ask: "giveUp", symbol, price });
  const givenUp = holdings.filter((holding) => holding.symbol === symbol);
  if (json === true) terminal.outJson({ givenUp, price });
  else
    for (const { agent, qty } of givenUp)
      terminal.out(`${agent} has given up ${qty} ${symbol} at ${price}. The coins stay in the account, without a stop`);
  return ExitCode.ok;
}
