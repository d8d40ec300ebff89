import { withoutLifted } from "../../backtest/orders/stated-desk.ts";
import { parse } from "node:path";
import { historyStamp } from "../../agents/ai/history.ts";
import { knownCostMicroUsd, tokensOf } from "../../agents/ai/prices.ts";
import { intervalText } from "../../core/bar-interval.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import { UserError } from "../../core/errors.ts";
import type { BacktestInputs, BacktestSources } from "../../backtest/inputs/backtest-inputs.ts";
import { rateText } from "../../backtest/instruments/describe-instruments.ts";
import { openBacktest } from "../../backtest/run-backtest.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import { loadCandles, withTrader } from "../../backtest/trader/cast-trader.ts";
import type { CandleTrader } from "../../backtest/trader/cast-trader.ts";
import {
  expectedDecisions,
  expectedUsage,
  fitTrader,
  newsDecisionsMax,
  tradedSeries,
  traderBarMs,
} from "../../backtest/trader/fit-trader.ts";
import { readTrader } from "../../backtest/trader/read-trader.ts";
import type { ScenarioTrader } from "../../backtest/trader/read-trader.ts";
import { moneyText, numberText } from "../../core/figure-text.ts";
import { modelCaveats } from "../../results/performance/findings/models.ts";
import { isYamlOrJson, pairs, requestOfFlags } from "./backtest-options.ts";
import type { BacktestFlags } from "./backtest-options.ts";
import { extraTables, numericExtraNames } from "../../data/own/market-columns.ts";
import { COLUMNS_MAX, type TraderSettings } from "../../agents/ai/settings.ts";
import { holdsText } from "../../data/own/table-texts.ts";
import { UNPRICED_TOKENS_MAX, USD_MAX } from "../../backtest/model-calls/capped-model.ts";
import type { AdviceFlags } from "./advice-flags.ts";

export interface TraderFlags extends AdviceFlags, BacktestFlags {
  readonly trader?: string;
  readonly against?: readonly string[];
  readonly anonymise?: boolean;
  readonly repeat?: number;
  readonly cache?: boolean;
}

export interface Entrant {
  readonly trader: CandleTrader;
  /** How it differs from the first. */
  readonly label: string;
  /** The fewest and the most. `usd` is null if the price is unknown. */
  readonly expected: { readonly decisions: readonly number[]; readonly usd: readonly number[] | null };
  /** What the user is told before the run, and the report repeats. */
  readonly rows: readonly (readonly [string, string])[];
}

type ReadTrader = ScenarioTrader & CandleTrader & Pick<Entrant, "label">;

export interface TraderPlan {
  readonly sources: BacktestSources;
  readonly inputs: BacktestInputs;
  /** All entrants get the first one's account and bars. */
  readonly settings: BacktestSettings;
  /** A swarm is one entrant, whatever its number of traders. */
  readonly entrants: readonly Entrant[];
  /** Whether the advisers of a swarm's other members have a model. */
  readonly paysAdvisers?: boolean;
  /** How often each entrant is run. It is 1 without `--repeat`. */
  readonly runs: number;
  /** Of `--no-cache`: whether services, and the questions that failed in a stopped command, are asked again. */
  readonly asksAnew: boolean;
  readonly usdMax: number;
  readonly tokensMax: number;
}

/** Reads and checks everything before anything is paid. @throws {UserError} */
export async function planTraders(file: string, flags: TraderFlags): Promise<TraderPlan> {
  const { sources, settings: given } = await requestOfFlags(file, flags);
  if ((flags.model ?? flags.modelOption ?? flags.modelBudget) !== undefined)
    throw new UserError(
      "--model and its options are for advisers: an AI trader takes --set model.name=… and --set budget.usdPerDay=…",
    );
  const read = readTraders(file, flags, given.parameters);
  const [first] = read;
  const inputs = await loadCandles(sources);
  const series = tradedSeries(inputs);
  const intervalMs = traderBarMs(first.settings, series, given.intervalMs);
  const settings = {
    ...given,
    intervalMs,
    cash: flags.cash === undefined ? (first.cash ?? given.cash) : given.cash,
    limits: { ...first.limits, ...given.limits },
  };
  const entrants = read.map((own) =>
    entrantOf({ ...own, longOnly: first.longOnly, leftOut: first.leftOut }, { inputs, settings, flags }),
  );
  return {
    sources,
    inputs,
    settings,
    entrants,
    runs: flags.repeat ?? 1,
    asksAnew: flags.cache === false,
    ...capsOf(entrants, flags),
  };
}

export function capsOf(entrants: readonly Entrant[], flags: TraderFlags): Pick<TraderPlan, "usdMax" | "tokensMax"> {
  const isPriced = entrants.every(({ expected }) => expected.usd !== null);
  return {
    usdMax: flags.maxCost ?? USD_MAX,
    tokensMax: flags.maxTokens ?? (isPriced ? Infinity : UNPRICED_TOKENS_MAX),
  };
}

interface Arena {
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings & { readonly intervalMs: number };
  readonly flags: TraderFlags;
}

/** Fits a trader to the data, and works out what it will cost. @throws {UserError} */
export function entrantOf(read: ReadTrader, { inputs, settings, flags }: Arena): Entrant {
  const { name, label, isAnonymised, settings: own } = read;
  const { intervalMs } = settings;
  const series = tradedSeries(inputs);
  const limits = Object.entries(withoutLifted(settings.limits));
  const { settings: fitted, changes } = fitTrader(withColumns(own, inputs), series, intervalMs);
  const longOnly = fitted.symbols.filter((symbol) => read.longOnly.some((each) => pairKey(each) === pairKey(symbol)));
  const trader = { name, settings: fitted, isAnonymised, ...(longOnly.length > 0 && { longOnly }) };
  const { currency, originMs } = openBacktest({ ...settings, ...withTrader(inputs, trader) });
  const microUsd = knownCostMicroUsd(own.model, expectedUsage(fitted));
  if ((microUsd ?? 0) > 0 && !currency.includes("USD") && own.budget.usdRate === undefined)
    throw new UserError(
      `the model is paid in dollars, and the account is in ${currency}: add --set budget.usdRate=<${currency} for one dollar>`,
    );
  if (microUsd === undefined && flags.maxCost !== undefined)
    throw new UserError(
      `--max-cost: the price of ${own.model.name} is unknown; set model.usdPerMillionTokens, or use --max-tokens`,
    );
  const ofText = (fitted.columns ?? []).filter((column) => holdsText(extraTables([inputs.bars.source]), column));
  const [fewest, most] = expectedDecisions(fitted, series, intervalMs);
  const decisions = [fewest, most + (ofText.length > 0 ? newsDecisionsMax(fitted, series, intervalMs) : 0)];
  const expected = {
    decisions,
    usd: microUsd === undefined ? null : decisions.map((count) => (count * microUsd) / 1e6),
  };
  const history = historyStamp(own.model, {
    startsAt: new Date(originMs).toISOString(),
    speed: 1,
    disguise: undefined,
  });
  const { stamps } = modelCaveats([{ model: own.model.name, isStandIn: own.model.provider === "standIn", history }]);
  const account = [
    `${numberText(settings.cash)} ${currency}`,
    settings.fee === undefined ? "each market's own fee" : `fee ${rateText(settings.fee)}`,
    ...limits.map((each) => each.join(" ")),
  ];
  const rows = Object.entries({
    Trader: [`${name} (${label}) on ${intervalText(intervalMs)} bars of ${fitted.symbols.join(", ")}`, ...stamps].join(
      "; ",
    ),
    Pace: `at most one decision for each ${intervalText(intervalMs)} bar; --interval changes that, and the cost with it`,
    "Expected cost": costText(trader, expected),
    ...(fitted.columns && {
      "Own data": `${fitted.columns.join(", ") || "none"}${isAnonymised ? "; its values are not disguised, and columns of times are withheld" : ""}`,
    }),
    ...(ofText.length > 0 && {
      News: `new text in ${ofText.join(", ")} adds a reading at its bar, and a decision that may only reduce risk`,
    }),
    Account: account.join(", "),
    ...(longOnly.length > 0 && {
      "Short sales": `refused in ${longOnly.join(", ")}, as at the scenario's spot exchange; one with perpetuals, such as binance-usdm, allows them`,
    }),
    ...(own.leases.length > 0 && { Warning: leaseWarning(own) }),
    "Fitted to the data": changes.join(", ") || "nothing",
    "Left out": read.leftOut.join("; "),
  });
  return { trader, label, expected, rows };
}

function leaseWarning({ leases }: TraderSettings): string {
  const names = leases.map(({ group, parameter }) => `${group}.${parameter}`).join(", ");
  return `leases do not work on candles, so this result says nothing about the tuning of ${names}. Test that with tradeswarm run, or let the strategy ask an adviser`;
}

/** A trader that names no columns sees those of `--extra-data`. @throws {UserError} if they are too many */
function withColumns(settings: TraderSettings, { bars }: BacktestInputs): TraderSettings {
  const columns = settings.columns ?? numericExtraNames([bars.source]);
  if (columns.length > COLUMNS_MAX)
    throw new UserError(
      `--extra-data: a trader sees at most ${COLUMNS_MAX} columns, found ${columns.length}: name some in its parameter columns`,
    );
  return columns.length === 0 ? settings : { ...settings, columns };
}

/** The trader, and then those that it is compared with. `--set` applies to all. */
function readTraders(
  file: string,
  { trader: name, against = [], anonymise }: TraderFlags,
  changes: BacktestSettings["parameters"],
): ReadTrader[] {
  const first = { ...readTrader(file, { name, changes }), label: parse(file).base, isAnonymised: false };
  const rivalOf = (text: string): ScenarioTrader => {
    if (text.includes("=")) return readTrader(file, { name, changes: { ...changes, ...pairs("--against", [text]) } });
    return isYamlOrJson(text) ? readTrader(text, { name, changes }) : readTrader(file, { name: text, changes });
  };
  const all = [first];
  for (const label of against) {
    const rival = rivalOf(label);
    if (JSON.stringify(rival.settings) === JSON.stringify(first.settings))
      throw new UserError(`--against ${label}: expected a trader with other parameters, found the same`);
    const isTaken = all.some((each) => each.name === rival.name);
    all.push({ ...rival, name: isTaken ? `${rival.name}-${all.length + 1}` : rival.name, label, isAnonymised: false });
  }
  if (anonymise === true)
    all.push({ ...first, name: `${first.name}-anonymised`, label: "anonymised copy", isAnonymised: true });
  return all;
}

function costText({ settings }: CandleTrader, { decisions }: Entrant["expected"]): string {
  const range = (each: number, text = (value: number): string => numberText(value, 0)): string =>
    [...new Set(decisions.map((count) => text(count * each)))].join(" to ");
  const [{ model }, usage] = [settings, expectedUsage(settings)];
  const isStandIn = model.provider === "standIn";
  const microUsd = knownCostMicroUsd(isStandIn ? { ...model, provider: "anthropic" } : model, usage);
  const cost =
    microUsd === undefined
      ? `unknown (about ${range(tokensOf(usage))} tokens)`
      : `about ${range(microUsd / 1e6, moneyText)} USD`;
  return `${isStandIn ? "nothing with the stand-in; " : ""}${cost} for ${range(1)} decisions of ${model.name}`;
}
