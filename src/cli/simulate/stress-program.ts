import { Command, Option } from "commander";
import { UserError } from "../../core/errors.ts";
import { MARKET_LAYERS } from "../../backtest/layers/market-layers.ts";
import { DEFAULT_HISTORIES } from "../../backtest/histories/history-counts.ts";
import { addBacktestFlags, addTraderFlags, withDefaultData } from "../backtest/backtest-options.ts";
import type { CandleStressOptions } from "../backtest/candle-stress-command.ts";
import { confirmCostOption, historyCount } from "../backtest/luck-options.ts";
import { addMarketFlags } from "../backtest/market-options.ts";
import { aboveZero } from "../shell/option-values.ts";
import { usedAs, useOf } from "../shell/path-use.ts";
import { addStrategyFlags } from "../trade/strategy-options.ts";
import type { StressCommandOptions } from "./stress-command.ts";
import { sharedOption } from "../shell/shared-options.ts";

export const STRESS_EXAMPLES = [
  ["tradeswarm stress dip.ts --data data/", "a gap, an outage, the worst real days, and redrawn histories"],
  ["tradeswarm stress dip.ts --data data/ --stress gap=30%", "a larger gap against its largest position"],
  ["tradeswarm stress dip.ts --market amzn.yaml", "on a twin, 10 days each: calm, a crash, a dry book, an outage"],
  ["tradeswarm stress dip.ts --market amzn.yaml --stress crash=20%+outage", "cut off while the price falls"],
] as const;

const TWIN_ONLY = ["days", "duration", "latency"];
/** Options of a twin too, which with `--data` may name a venue. */
const BY_VENUE = ["cash", "fee", "makerFee", "leverage"] as const;

type StressFlags = Partial<StressCommandOptions> & { readonly data?: readonly string[]; readonly queue?: string };

export function addStressCommand(command: Command, exitWith: (code: number) => void): void {
  addStrategyFlags(command)
    .description("find out how much a strategy can lose, on your candles or on a market's twin")
    .argument(
      "<strategy...>",
      "a strategy's file (.ts, .js or .py), or a swarm: several, or a YAML file with members; with --data, also a scenario with an AI trader",
    )
    .option("--days <count>", "on a twin: how many days under each condition", aboveZero, 10)
    .addOption(sharedOption("seed", "random seed for the resampled histories, or for a twin's first day").default(1))
    .addOption(sharedOption("workers"))
    .addOption(confirmCostOption());
  const dataOnly = addDataFlags(command);
  const isGiven = (name: string): boolean => command.getOptionValueSource(name) === "cli";

  command.action(async (files: string[], flags: StressFlags & { readonly runs: string }) => {
    const file = (await import("../../loading/inputs/swarm-list.ts")).fileOfList(files, flags.runs);
    if (flags.data !== undefined || flags.market === undefined) {
      const foreign = TWIN_ONLY.find((name) => isGiven(name));
      if (foreign !== undefined)
        throw new UserError(
          `--${foreign} is for a twin, which --market names: on candles, use --histories, --from, --to or --delay`,
        );
      const { candleStressCommand } = await import("../backtest/candle-stress-command.ts");
      return exitWith(
        await candleStressCommand(
          file,
          asBacktestFlags(await withDefaultData(flags)),
          command.parent?.args ?? [],
          files,
        ),
      );
    }
    const foreign = dataOnly.find((option) => isGiven(option.attributeName()));
    if (foreign !== undefined) throw new UserError(`${foreign.long} needs --data, found --market ${flags.market}`);
    if (BY_VENUE.some((name) => typeof flags[name] === "object"))
      throw new UserError("a twin is one venue: give --cash, --fee, --maker-fee and --leverage without a venue's name");
    if ((flags.leverage ?? 1) > 1)
      throw new UserError(
        "--leverage above 1 needs --data. On a twin, state a future's margin instead, as in --instrument ES:margin.initial=12000",
      );
    const { stressCommand } = await import("./stress-command.ts");
    return exitWith(await stressCommand(file, flags as StressCommandOptions));
  });
}

/** Adds those options of `backtest` that a twin does not have. @returns them */
function addDataFlags(command: Command): Option[] {
  const [data, ...ofBacktest] = addTraderFlags(addMarketFlags(addBacktestFlags(new Command()))).options;
  const own = [
    new Option("--histories <count>", "number of resampled histories")
      .argParser(historyCount)
      .default(DEFAULT_HISTORIES),
    sharedOption("jobQueue"),
  ];
  const added: Option[] = [];
  for (const option of [data, ...own, ...ofBacktest]) {
    const present = command.options.find(({ long }) => long === option.long);
    const use = useOf(option);
    if (present === undefined) {
      command.addOption(option.helpGroup("with --data"));
      added.push(option);
    } else if (use !== undefined) usedAs(use, present);
  }
  return added;
}

/** @throws {UserError} */
function asBacktestFlags({ market, queue, set = [], limit = [], ...rest }: StressFlags): CandleStressOptions {
  const layer = MARKET_LAYERS.find((name) => name === market);
  if (layer !== market)
    throw new UserError(`--market: with --data, expected one of ${MARKET_LAYERS.join(", ")}, found ${market}`);
  return { ...rest, set, limit, market: layer, queueUrl: queue } as CandleStressOptions;
}
