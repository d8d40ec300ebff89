import type { Command } from "commander";
import { InvalidArgumentError, Option } from "commander";
import { errorMessage, UserError } from "../../core/errors.ts";
import type { BacktestSources } from "../../backtest/backtest-inputs.ts";
import type { BacktestRequest } from "../../backtest/backtest-request.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import { collect, milliseconds, positive, wholeNumber } from "../shell/option-values.ts";
import { usedAs } from "../shell/path-use.ts";
import { AN_INTERVAL, parseFixedInterval, parseInterval } from "../../core/bar-interval.ts";
import { type Rules, rulesOf } from "../../core/rules.ts";
import { RELEASES } from "../../core/changed-rules.ts";
import { extraFiles } from "../../data/own/extra-files.ts";
import type { Swarm } from "../../runs/inputs/swarm-file.ts";
import {
  decimalMarkOption,
  fundingIntervalOption,
  fundingUnitOption,
  priceScaleOption,
  stampsOption,
} from "../shell/reading-options.ts";
import { byVenue, pathByVenue } from "./venue-flags.ts";
import { DEFAULT_SAMPLE, SAMPLES } from "../../data/sample-names.ts";

/** The options that say what a backtest runs on and what it assumes. */
export interface BacktestFlags extends Omit<
  BacktestRequest<string>,
  "columns" | "fundingColumns" | "extraData" | "weights"
> {
  readonly extraData?: readonly string[];
  readonly extraDelay?: readonly string[];
  readonly columns?: string;
  readonly fundingColumns?: string;
  readonly rate: readonly string[];
  readonly set: readonly string[];
  readonly weight?: readonly string[] | undefined;
  readonly limit: readonly string[];
  readonly interval?: number;
  readonly delay?: number;
  readonly timeout?: number;
}

export function addBacktestFlags(command: Command): Command {
  return command
    .addOption(
      usedAs(
        "input",
        new Option(
          "--data <file>",
          "candles, trades or order books: a file or a folder; repeat it for more periods or instruments; binance=FILE names its venue; sample:pattern and sample:random are made up (default for a strategy: sample:pattern)",
        ),
      ).argParser((file, files?: string[]) => collect(file, files ?? [])),
    )
    .option("--from <date>", "first day or time, such as 2022-01-01")
    .option("--to <date>", "end of the period, which is not included")
    .option("--set <parameter=value>", "set a strategy parameter; may be repeated", collect, [])
    .option("--cash <amount>", "starting balance; binance=6000 is one venue's part (default: 10000)", byVenue(positive))
    .option(
      "--fee <rate>",
      "fee on each fill, such as 0.05% or 5bp; binance=5bp at one venue (default: 0.1%; with books at binance-usdm 5bp, and 2bp for makers)",
      byVenue(rate(0, 10)),
    )
    .option(
      "--maker-fee <rate>",
      "fee for resting orders, negative for a rebate (default: --fee)",
      byVenue(rate(-1, 10)),
    )
    .option("--slippage <rate>", "how much worse market and stop orders fill (default: 0)", byVenue(rate(0, 50)))
    .option(
      "--volume-share <rate>",
      "maximum share of a bar's volume to fill; 0 for no limit (default: 10%)",
      rate(0, 100),
    )
    .option("--leverage <factor>", "largest position as a multiple of equity (default: 1)", byVenue(positive))
    .option("--maintenance <rate>", "margin at which the account is liquidated (default: 0.5%)", byVenue(rate(0, 50)))
    .addOption(
      usedAs(
        "input",
        new Option(
          "--funding <file>",
          "file of funding rates for a perpetual, or a folder with a file per symbol; okx-perp=FILE at one venue",
        ),
      ).argParser(pathByVenue),
    )
    .addOption(fundingUnitOption())
    .addOption(fundingIntervalOption())
    .option("--funding-columns <names>", "map the columns of funding rates, such as time=Datum,rate=Satz")
    .option("--funding-time-zone <zone>", "time zone of the funding rates' timestamps (default: --time-zone)")
    .addOption(extraDataOption())
    .addOption(extraDelayOption())
    .option("--borrow <rate>", "yearly interest on shorts and borrowed cash (default: 0)", rate(0, 1000))
    .option("--cash-rate <rate>", "yearly interest on idle cash, and the risk-free rate (default: 0)", rate(-10, 100))
    .option("--limit <name=value>", "a risk limit, such as drawdownMax=2000; may be repeated", collect, [])
    .addOption(
      usedAs(
        "input",
        new Option(
          "--instruments <file>",
          "file of instrument kinds, currencies, multipliers, margins and fees (default: inferred)",
        ),
      ),
    )
    .option(
      "--instrument <field=value>",
      "set one instrument field, such as ES:multiplier=50; may be repeated",
      collect,
      [],
    )
    .option("--currency <code>", "the account's currency (default: that of the instruments)", (code) =>
      code.toUpperCase(),
    )
    .addOption(
      usedAs("input", new Option("--rates <file>", "exchange rates, such as USDJPY.csv; may be repeated")).argParser(
        (file, files?: string[]) => collect(file, files ?? []),
      ),
    )
    .option("--rate <currency=number>", "a fixed rate into the account's currency, such as USDT=1", collect, [])
    .option("--benchmark <symbol>", "symbol or file to compare with (default: all instruments, equally weighted)")
    .option("--tick <step>", "price step (default: from the data)", byVenue(String))
    .option("--lot <step>", "quantity step (default: from the data)", byVenue(String))
    .option("--min-notional <amount>", "smallest value of an order that opens a position", byVenue(String))
    .option("--interval <length>", "give the agent longer bars, such as 4h or 1mo; fills still use every row", interval)
    .option("--delay <bars>", "let the agent act this many bars late (default: 0)", wholeNumber)
    .option("--symbol <symbol>", "instrument to use, if the data has several")
    .option("--columns <names>", "map unrecognised columns, such as time=Datum,close=Schluss")
    .option("--time-zone <zone>", "time zone for trading days and for timestamps that have none (default: UTC)")
    .addOption(new Option("--date-order <order>", "how to read 01/02/2024").choices(["dmy", "mdy"]))
    .addOption(decimalMarkOption())
    .addOption(stampsOption())
    .addOption(priceScaleOption())
    .option(
      "--rules <release>",
      `use the rules of an earlier release (${RELEASES.slice(0, -1).join(", ")}), or turn some off, such as no-fair-start; docs/live/upgrades.md lists them`,
      chosenRules,
    )
    .addOption(new Option("--legacy-bars", "the same as --rules ccf46b9").hideHelp())
    .addOption(new Option("--legacy-instruments", "the same as --rules no-instrument-kinds").hideHelp())
    .option("--seed <number>", "seed for agent.random and all other randomness (default: 1)", wholeNumber)
    .option("--timeout <duration>", "time limit for each call of a strategy's handler (default: 5s)", milliseconds);
}

/** The options that choose an AI trader and cap its cost. */
export function addTraderFlags(command: Command): Command {
  return addCapFlags(command.option("--trader <group>", "which AI trader, if the scenario has several"));
}

export function addCapFlags(command: Command): Command {
  return command
    .option(
      "--max-cost <usd>",
      "spending limit for language models, counting cached answers too (default: 10)",
      positive,
    )
    .option(
      "--max-tokens <count>",
      "token limit for language models (default: 5000000 if a price is unknown)",
      wholeNumber,
    );
}

export function isYamlOrJson(path: string): boolean {
  return /\.(?:ya?ml|json)$/i.test(path);
}

/** The first AI trader that a swarm's file would run with these options, if it has any. @throws {UserError} */
export async function payingMemberOf(file: string, flags: BacktestFlags): Promise<string | undefined> {
  const { isSwarmFile, payingMembers, readSwarmFile, withChanges } = await import("../../runs/inputs/swarm-file.ts");
  if (!isSwarmFile(file)) return undefined;
  const swarm = withChanges(readSwarmFile(file), { weights: pairs("--weight", flags.weight ?? []) });
  return payingMembers(swarm).at(0)?.name;
}

export function weightOption(): Option {
  const option = new Option(
    "--weight <member=number>",
    "a swarm member's share of the cash, relative to the others (default: 1); may be repeated",
  );
  return option.argParser((weight, weights?: string[]) => collect(weight, weights ?? []));
}

export function extraDataOption(): Option {
  const option = new Option("--extra-data <file>", "a table of your own, for indicators.column; may be repeated");
  return usedAs("input", option).argParser((file, files?: string[]) => collect(file, files ?? []));
}

export function extraDelayOption(): Option {
  const option = new Option(
    "--extra-delay <duration>",
    "publication delay of --extra-data, such as 2h, or mood.csv=2h for one file",
  );
  return option.argParser((delay, delays?: string[]) => collect(delay, delays ?? []));
}

/** Without `--data`, a strategy is tested on a sample. */
export function withDefaultData<Flags extends Partial<Pick<BacktestFlags, "data">>>(flags: Flags): Flags {
  return { ...flags, data: flags.data ?? [DEFAULT_SAMPLE] };
}

/** @throws {UserError} */
export async function requestOfFlags(
  agent: string,
  flags: BacktestFlags,
): Promise<{ sources: BacktestSources; settings: BacktestSettings; swarm: Swarm | undefined }> {
  if ((flags as Partial<BacktestFlags>).data === undefined)
    throw new UserError(
      `--data is missing: give a file or a folder from tradeswarm data download, or the made-up ${SAMPLES.join(" or ")}`,
    );
  // Loaded late, because every command reads this file.
  const [{ settleRequest }, { parseColumns }, { askedSwarm, namesExchanges }] = await Promise.all([
    import("../../backtest/backtest-request.ts"),
    import("../../data/named-columns.ts"),
    import("../../backtest/asked-swarm.ts"),
  ]);
  const fixedRates = pairs("--rate", flags.rate) as Record<string, number>;
  const wrong = Object.entries(fixedRates).find(([, value]) => !(Number.isFinite(value) && value > 0));
  if (wrong !== undefined) throw new UserError(`--rate ${wrong[0]}: expected a number above 0, found ${wrong[1]}`);
  const { sources, settings } = await settleRequest({
    ...flags,
    parameters: pairs("--set", flags.set),
    weights: flags.weight && (pairs("--weight", flags.weight) as BacktestSettings["weights"]),
    limits: pairs("--limit", flags.limit) as BacktestSettings["limits"],
    fixedRates,
    extraData: extraFiles(flags.extraData, flags.extraDelay),
    columns: flags.columns === undefined ? undefined : parseColumns(flags.columns),
    fundingColumns:
      flags.fundingColumns === undefined ? undefined : parseColumns(flags.fundingColumns, "--funding-columns"),
    intervalMs: flags.interval,
    delayBars: flags.delay,
    timeoutMs: flags.timeout,
    wantsVenues: namesExchanges(agent),
    takesInverse: agent === "",
  });
  if (agent === "" && sources.reading.venues !== undefined)
    throw new UserError(
      "--data: only a strategy's backtest, sweep and stress keep venues apart: give the data of one venue, without its name",
    );
  return { sources: { ...sources, agent }, settings, swarm: askedSwarm(agent, settings) };
}

/** A bare number is refused: 0.05 could be a fraction or per cent. */
export function rate(percentMin: number, percentMax: number): (text: string) => number {
  return (text) => {
    const [, digits, unit] = /^(-?\d*\.?\d+) ?(%|bps?)$/.exec(/^0(?:\.0+)?$/.test(text) ? "0%" : text) ?? [];
    const millionths = Number(`${digits}e${unit === "%" ? 4 : 2}`);
    if (Number.isInteger(millionths) && millionths >= percentMin * 1e4 && millionths <= percentMax * 1e4)
      return millionths / 1e6;
    throw new InvalidArgumentError(
      `Expected a rate with its unit, such as 0.05% or 5bp, from ${percentMin}% to ${percentMax}% in steps of 0.0001%.`,
    );
  };
}

export function interval(text: string): number {
  const intervalMs = parseInterval(text);
  if (intervalMs === undefined) throw new InvalidArgumentError(`Expected ${AN_INTERVAL}.`);
  return intervalMs;
}

export function fixedInterval(text: string): number {
  const lengthMs = parseFixedInterval(text);
  if (lengthMs === undefined) throw new InvalidArgumentError("Expected a length such as 15m, 4h or 1d.");
  return lengthMs;
}

function chosenRules(text: string): Rules {
  try {
    return rulesOf({ rules: text });
  } catch (error) {
    throw new InvalidArgumentError(errorMessage(error).replace(/^expected/, "Expected"));
  }
}

/** A value is JSON where it can be, and otherwise text. */
export function pairs(flag: string, texts: readonly string[]): Record<string, unknown> {
  const entries = texts.map((text): [string, unknown] => {
    const [, name, value] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
    if (name === undefined) throw new UserError(`${flag}: expected name=value, found ${text}`);
    try {
      return [name, JSON.parse(value)];
    } catch {
      return [name, value];
    }
  });
  return Object.fromEntries(entries);
}
