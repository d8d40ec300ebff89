import { type Command, InvalidArgumentError, Option } from "commander";
import type { Windows } from "../../backtest/sweep/walk-forward.ts";
import { addBacktestFlags, addCapFlags, isYamlOrJson, withDefaultData } from "./backtest-options.ts";
import { UserError } from "../../core/errors.ts";
import { isScenarioFile } from "../trade/strategy-options.ts";
import { addLuckFlags } from "./luck-options.ts";
import { addMarketFlags } from "./market-options.ts";
import { addPythonFlags } from "./python-flags.ts";
import { collect } from "../shell/option-values.ts";
import type { SweepCommandOptions } from "./sweep-command.ts";
import { addAdviceFlags } from "./advice-flags.ts";
import { sharedOption } from "../shell/shared-options.ts";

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
  [
    "tradeswarm sweep my-market.yaml --vary 'network.links[0].delay=10ms,50ms,90ms'",
    "what a field of a scenario does to each group of agents",
  ],
] as const;

/** The only options that a scenario takes. */
const SCENARIO_OPTIONS = new Set([
  "--vary",
  "--where",
  "--set",
  "--seeds",
  "--seed",
  "--measure",
  "--data",
  "--workers",
  "--queue",
  "--no-cache",
  "--confirm-cost",
  "--runs",
  "--json",
  "--quiet",
]);
const SEARCH_OPTIONS = new Set(["--search", "--trials", "--objective", "--walk-forward", "--luck", "--all-histories"]);

export function addSweepCommand(command: Command, exitWith: (code: number) => void): void {
  command
    .description("backtest many parameters and report how much of the best is luck, or vary the fields of a scenario")
    .argument("<agent...>", "a strategy's file, a swarm (several files, or YAML with members), or a scenario (YAML)")
    .addOption(sharedOption("weight"))
    .option(
      "--vary <parameter=values>",
      "a parameter, or a scenario's field, with a range (5..50), a step (5..50:5) or a list (5,10,20); may be repeated. A Freqtrade file's parameter needs only its name (default: all that it declares)",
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
    .addOption(sharedOption("trials", "number of combinations for a random or direct search (default: 100)"))
    .addOption(sharedOption("seeds", "run each combination on this many seeds (default: 1, or 10 for a scenario)"))
    .addOption(
      sharedOption("measure", "of a scenario, show the measures whose name contains this, instead of the profits"),
    )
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
    .addOption(sharedOption("workers"))
    .addOption(sharedOption("noCache"));
  addCapFlags(addAdviceFlags(command));
  addMarketFlags(addBacktestFlags(addPythonFlags(addLuckFlags(command, "the whole search"))));
  command.action(async (files: string[]) => {
    const args = command.parent?.args ?? [];
    if (isYamlOrJson(files[0]) && (await isScenarioFile(files))) {
      refuseStrategyOptions(command, files[0]);
      const { scenarioSweepCommand } = await import("../simulate/scenario-sweep-command.ts");
      return exitWith(await scenarioSweepCommand(files[0], command.opts(), args));
    }
    if (command.getOptionValue("measure") !== undefined)
      throw new UserError("--measure is for a scenario: a strategy's variants are ranked by --objective");
    const { sweepCommand } = await import("./sweep-command.ts");
    const { seeds = 1 } = command.opts<Partial<SweepCommandOptions>>();
    const options = await withDefaultData(command.opts<SweepCommandOptions>());
    const search = command.getOptionValueSource("search") === "default" ? undefined : options.search;
    exitWith(await sweepCommand(files, { ...options, seeds, search }, args));
  });
}

/** @throws {UserError} with each option that a scenario would ignore */
function refuseStrategyOptions(command: Command, file: string): void {
  const given = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === "cli");
  const problems = given
    .map(({ long = "" }) => long)
    .filter((flag) => !SCENARIO_OPTIONS.has(flag))
    .map((flag) => ({
      path: flag,
      message: SEARCH_OPTIONS.has(flag)
        ? "is for the search for a strategy's best variant. A scenario runs every combination, and ranks none"
        : "is for a backtest. A scenario has its own settings: change them with --set PATH=VALUE",
    }));
  if (command.getOptionValue("queue") !== undefined)
    problems.push({ path: "--queue", message: "expected a redis:// URL: a simulated book needs no queue model" });
  if (problems.length > 0) throw new UserError(`${file} is a scenario`, { problems });
}

function windows(text: string): Windows {
  const [, trainDays, testDays] = (/^(\d{1,5})d?[:/,](\d{1,5})d?$/.exec(text) ?? []).map(Number);
  if (trainDays >= 2 && testDays >= 1) return { trainDays, testDays };
  throw new InvalidArgumentError("Expected days of training (2 or more) and of testing, such as 365:90.");
}
