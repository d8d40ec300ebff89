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
  await requestRunningDesk(findDesk(desk), { ask: "giveUp", symbol, price });
  if (json === true) terminal.outJson({ symbol, price });
  else {
    terminal.out(
      `The ${symbol} that the desk cannot sell leave its books, where they show as sold outside the desk at ${price}.`,
    );
    terminal.out("Nothing is sold at the exchange. A loss counts towards the loss limits: see tradeswarm status.");
  }
  return ExitCode.ok;
}
