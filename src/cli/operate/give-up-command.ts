import { ExitCode } from "../../core/errors.ts";
import { createTerminal } from "../shell/terminal.ts";
import { findDesk } from "./find-desk.ts";
import { requestRunningDesk } from "./request-running-desk.ts";
import type { StatusCommandOptions } from "./status-command.ts";
import { withDesk } from "../../desk/model/block-kinds.ts";

export interface GiveUpCommandOptions extends StatusCommandOptions {
  readonly price?: string | undefined;
  readonly of?: string | undefined;
}

/** `tradeswarm give-up <symbol>` @returns the exit code */
export async function giveUpCommand(symbol: string, { price, of, desk, json }: GiveUpCommandOptions): Promise<number> {
  const terminal = createTerminal({});
  await requestRunningDesk(findDesk(desk), { ask: "giveUp", symbol, price, of });
  if (json === true) terminal.outJson({ symbol, price, of });
  else {
    const which = of === undefined ? "that the desk cannot sell" : `of ${of} lose their exits and`;
    terminal.out(
      `The ${symbol} ${which} leave ${of === undefined ? "its" : "the desk's"} books, where they show as sold outside the desk at ${price}.`,
    );
    terminal.out(
      `Nothing is sold at the exchange. A loss counts towards the loss limits: see ${withDesk("tradeswarm status", desk)}`,
    );
  }
  return ExitCode.ok;
}
