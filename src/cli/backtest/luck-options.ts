import { type Command, InvalidArgumentError, Option } from "commander";
import { HISTORIES_MAX } from "../../backtest/histories/history-counts.ts";
import { aboveZero } from "../shell/option-values.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const CONFIRM_COST = "--confirm-cost";

/** The option that the user would have to add before many runs may connect to a server. Undefined if it is there. */
export function unconfirmedOf({ confirmCost }: { readonly confirmCost?: boolean | undefined }): string | undefined {
  return confirmCost === true ? undefined : CONFIRM_COST;
}

/** @param subject what is run again */
export function addLuckFlags(command: Command, subject: string): Command {
  const text = `rerun ${subject} on this many randomised histories, to see how often luck does as well`;
  return command
    .addOption(sharedOption("luck", text).argParser(historyCount))
    .option("--all-histories", "run every history of --luck, also once the rest cannot change the verdict")
    .addOption(confirmCostOption());
}

export function confirmCostOption(): Option {
  return new Option(CONFIRM_COST, "allow many runs of a strategy that asks a paid model or connects to a server");
}

export function historyCount(text: string): number {
  const count = aboveZero(text);
  if (count <= HISTORIES_MAX) return count;
  throw new InvalidArgumentError(`Expected at most ${HISTORIES_MAX}.`);
}
