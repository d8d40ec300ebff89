import { type Command, InvalidArgumentError, Option } from "commander";
import type { Windows } from "../../backtest/sweep/walk-forward.ts";
import { addBacktestFlags, addCapFlags, weightOption } from "./backtest-options.ts";
import { addLuckFlags } from "./luck-options.ts";
import { addMarketFlags } from "./market-options.ts";
import { addPythonFlags } from "./python-flags.ts";
import { aboveZero, collect } from "../shell/option-values.ts";
import type { SweepCommandOptions } from "./sweep-command.ts";
import { addAdviceFlags } from "./advice-flags.ts";

export const SWEEP_EXAMPLES = [
  ["tradeswarm sweep my-agent.ts --data btc-1h.csv --vary fast=5..50:5 --vary slow=100,200", "tries every combination"],
  [
    "tradeswarm sweep my-agent.ts --data btc-1h.csv --vary fast=5..50 --walk-forward 365:90",
    "and tests the choice on unseen days",
  ],
  [
    "tradeswarm sweep turtle.ts dip.ts --data btc-1h.csv --vary dip.oversold=25..35:5",
    "one member's, judged by the swarm",
  ],
] as const;

export function addSweepCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("backtest many parameters and seeds, and report how much of the best result is luck")
    .argument("<agent...>", "a strategy's file, or a swarm: several files, or a YAML file with members")
    .addOption(weightOption())
    .option(
      "--vary <parameter=values>",
      "a range (5..50), with a step (5..50:5), or a list (5,10,20); may be repeated",
      collect,
      [],
    )
    .option(
      "--where <condition>",
      'try only combinations that meet a condition, such as "fast<slow"; may be repeated',
      collect,
      [],
    )
    .addOption(
      new Option("--search <method>", "search method: grid, random, or direct (the DIRECT optimiser)")
        .choices(["grid", "random", "direct"])
        .default("grid"),
    )
    .option("--trials <count>", "number of combinations for a random or direct search (default: 100)", aboveZero)
    .option("--seeds <count>", "run each combination on this many seeds, and rank by the mean", aboveZero, 1)
    .addOption(
      new Option("--objective <figure>", "what to maximise")
        .choices(["sharpe", "sortino", "calmar", "totalReturn"])
        .default("sharpe"),
    )
    .option(
      "--walk-forward <train:test>",
      "in-sample and out-of-sample window in trading days, such as 365:90",
      windows,
    )
    .option("--workers <count>", "number of threads (default and maximum: one per core)", aboveZero)
    .option("--no-cache", "repeat runs that are already in the cache");
  addCapFlags(addAdviceFlags(command));
  addMarketFlags(addBacktestFlags(addPythonFlags(addLuckFlags(command, "the whole search")))).action(
    async (files: string[], options: SweepCommandOptions) => {
      const { sweepCommand } = await import("./sweep-command.ts");
      exitWith(await sweepCommand(files, options, command.parent?.args ?? []));
    },
  );
}

function windows(text: string): Windows {
  const [, trainDays, testDays] = (/^(\d{1,5})d?[:/,](\d{1,5})d?$/.exec(text) ?? []).map(Number);
  if (trainDays >= 2 && testDays >= 1) return { trainDays, testDays };
  throw new InvalidArgumentError("Expected days of training (2 or more) and of testing, such as 365:90.");
}
