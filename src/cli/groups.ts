import type { Command } from "commander";
import { assert } from "../core/assert.ts";

export const FIRST_STEPS = [
  ["tradeswarm new strategy dip", "writes dip.ts"],
  ["tradeswarm backtest dip.ts", "tests it on sample candles"],
  ["tradeswarm backtest dip.ts --set oversold=25", "tests a change"],
  ["tradeswarm compare", "shows what the change did"],
  ["tradeswarm paper dip.ts --exchange local", "trades with play money, without a network"],
  ["tradeswarm data download BTCUSDT --from 2022-01-01 --out data/", "fetches real candles"],
  ["tradeswarm backtest dip.ts --data data/", "tests it on those"],
] as const;

/** The commands of the short help, in the order in which a user first needs them. */
export const MAIN_COMMANDS = "new backtest compare sweep data dashboard paper live status kill run doctor".split(" ");

/** All commands in the order of the long help, by the folder that has their code. */
const GROUPS = {
  start: ["First steps", "new dashboard doctor"],
  data: ["Get market data", "data record"],
  backtest: ["Test a strategy", "backtest sweep research worker upload"],
  learn: ["Train models", "train policy"],
  trade: ["Trade on paper and live", "paper rehearse live keys check-flight parity"],
  operate: ["Operate a desk", "status report kill resume adopt reset-peak switch reconcile give-up retry claim watch"],
  simulate: ["Simulate markets", "run calibrate stress compare study exchange serve mcp schema"],
  inspect: ["Look into a run", "replay export features decisions surveil"],
  ethereum: ["Ethereum", "chain wallet swap settle audit"],
  measure: ["Measure tradeswarm itself", "bench soak"],
} as const;

/** Adds all commands, still without options. @returns a function that finds one */
export function addGroupedCommands(program: Command): (name: string) => Command {
  for (const [heading, names] of Object.values(GROUPS))
    for (const name of names.split(" ")) program.command(name).helpGroup(heading);
  program.commandsGroup(GROUPS.start[0]).helpCommand("help [command]", "show a command's examples and options");
  return (name) => {
    const command = program.commands.find((each) => each.name() === name);
    assert(command !== undefined, "each command is in a group");
    return command;
  };
}
