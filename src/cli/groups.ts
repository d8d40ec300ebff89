import type { Command } from "commander";
import { assert } from "../core/assert.ts";

export const FIRST_STEPS = [
  ["tradeswarm new strategy dip", "writes dip.ts"],
  ["tradeswarm data download BTCUSDT --from 2022-01-01 --interval 1h --out data/BTCUSDT.parquet", "fetches candles"],
  ["tradeswarm backtest dip.ts --data data/ --dashboard", "tests it, and shows each trade"],
  [
    "tradeswarm paper dip.ts --exchange binance --symbol BTCUSDT",
    "real prices, and no money; --exchange local needs no network",
  ],
  [
    "tradeswarm live dip.ts --exchange binance --symbol BTCUSDT --cash 500 --confirm=dip",
    "with 500 USDT of your account",
  ],
] as const;

/** The commands in the order of the help, by the folder that has their code. */
const GROUPS = {
  // Scripts that read the help look for the commands after the usual heading.
  start: ["Commands:\n\nFirst steps", "new dashboard doctor"],
  data: ["Get market data", "data import record"],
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
export function addGroupedCommands(program: Command, examplesOf: (name: string) => string): (name: string) => Command {
  for (const [heading, names] of Object.values(GROUPS))
    for (const name of names.split(" "))
      program.command(name).helpGroup(`${heading}:`).addHelpText("before", examplesOf(name));
  program.commandsGroup(`${GROUPS.start[0]}:`).helpCommand("help [command]", "show a command's examples and options");
  program.configureHelp({ subcommandTerm: (command) => command.name() });
  return (name) => {
    const command = program.commands.find((each) => each.name() === name);
    assert(command !== undefined, "each command is in a group");
    return command;
  };
}
