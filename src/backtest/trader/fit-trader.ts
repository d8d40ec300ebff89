import type { TokenUsage } from "../../agents/ai/model-protocol.ts";
import { TYPICAL_DECISION } from "../../agents/ai/prices.ts";
import type { TraderSettings } from "../../agents/ai/settings.ts";
import { DAY_MS, HOUR_MS, intervalText, WEEK_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { BarFacts } from "../../data/bar-types.ts";
import type { BacktestData } from "../inputs/backtest-data.ts";

const USUAL_BAR_MS = 4 * HOUR_MS;
const SYMBOLS_MAX = 20;
/** Fixed, so that a resumed backtest asks the same questions. */
const LATENCY_NS = 3 * NS_PER_SECOND;

export function tradedSeries({ bars, others }: BacktestData): BarFacts[] {
  return [bars, ...others].filter(({ role }) => role === undefined);
}

/** The longest bars that serve the trader's timeframes and pace; four hours if the data is too coarse for both. @throws {UserError} */
export function traderBarMs(
  { timeframes, wake }: TraderSettings,
  series: readonly BarFacts[],
  wantedMs?: number,
): number {
  const trades = series.find(({ kind }) => kind !== "candles");
  if (trades !== undefined)
    throw new UserError(
      `--data: an AI trader's backtest needs candles, found trades of ${trades.symbol}: make candles with tradeswarm data resample`,
    );
  if (series.length > SYMBOLS_MAX)
    throw new UserError(`--data: an AI trader takes at most ${SYMBOLS_MAX} instruments, found ${series.length}`);
  const rowMs = Math.max(...series.map(({ intervalMs }) => intervalMs));
  const paceMs = rowMs * Math.floor(wake.intervalMax / 1e6 / rowMs);
  const lengths = timeframes.map((ns) => ns / 1e6).filter((ms) => ms % rowMs === 0);
  let fittingMs =
    lengths.length > 0 ? Math.min(...lengths) : paceMs > 0 || USUAL_BAR_MS % rowMs > 0 ? rowMs : USUAL_BAR_MS;
  const dividesAll = (ms: number): boolean => [paceMs, ...lengths].every((each) => each % ms === 0);
  while (!dividesAll(fittingMs)) fittingMs -= rowMs;
  const barMs = wantedMs ?? fittingMs;
  if (barMs > WEEK_MS) throw new UserError(`an AI trader needs bars of at most a week, found ${intervalText(barMs)}`);
  return barMs;
}

/** Gives a trader the data's instruments, and stretches its times that are shorter than a bar. `changes` names each. */
export function fitTrader(
  given: TraderSettings,
  series: readonly BarFacts[],
  barMs: number,
): { settings: TraderSettings; changes: string[] } {
  const { wake, onFailure, model, news } = given;
  const changes: string[] = [];
  const text = (spans: readonly number[]): string => spans.map((ns) => intervalText(ns / 1e6)).join(" and ");
  const stretch = (name: string, ns: number, leastMs: number): number => {
    if (ns < leastMs * 1e6) changes.push(`${name} ${intervalText(leastMs)} (was ${text([ns])})`);
    return Math.max(ns, leastMs * 1e6);
  };
  const kept = given.timeframes.filter((ns) => (ns / 1e6) % barMs === 0);
  const usual = barMs < DAY_MS && DAY_MS % barMs === 0 ? [barMs, DAY_MS] : [barMs];
  const timeframes = kept.length > 0 ? kept : usual.map((ms) => ms * 1e6);
  if (kept.length < given.timeframes.length)
    changes.push(`timeframes ${text(timeframes)} (was ${text(given.timeframes)})`);
  // The day on which clocks go forward has 23 hours.
  const stepMs = barMs < DAY_MS ? barMs : barMs - HOUR_MS;
  const settings = {
    ...given,
    model: { ...model, latency: model.latency ?? LATENCY_NS },
    symbols: series.map(({ symbol }) => symbol).sort(),
    timeframes,
    wake: {
      ...wake,
      intervalMin: stretch("wake.intervalMin", wake.intervalMin, stepMs),
      intervalMax: stretch("wake.intervalMax", wake.intervalMax, stepMs),
    },
    horizon: stretch("horizon", given.horizon, barMs),
    onFailure: {
      ...onFailure,
      closeAfter: stretch("onFailure.closeAfter", onFailure.closeAfter, onFailure.noEntriesAfter * barMs),
    },
    indicatorsFrom: undefined,
    signals: [],
    leases: [],
    news: { ...news, topics: [] },
  };
  if (given.indicatorsFrom === "mid") changes.push("indicatorsFrom trades (was mid)");
  if (given.symbols.length > 0 && given.symbols.toSorted().join() !== settings.symbols.join())
    changes.push(`the data's symbols (was ${given.symbols.join(" and ")})`);
  for (const [name, list] of Object.entries({ signals: given.signals, leases: given.leases, news: news.topics }))
    if (list.length > 0) changes.push(`no ${name}`);
  return { settings, changes };
}

/** A snapshot has at most 240 bars of about 35 tokens each, and 300 tokens for each symbol. */
export function expectedUsage({ symbols, timeframes, barsShown = 0 }: TraderSettings): TokenUsage {
  const bars = Math.min(240, symbols.length * timeframes.length * barsShown);
  return { ...TYPICAL_DECISION, input: 3_000 + 35 * bars + 300 * symbols.length };
}

/** The fewest and the most decisions, warm-up and reviews aside. */
export function expectedDecisions({ wake }: TraderSettings, series: readonly BarFacts[], barMs: number): number[] {
  const bars = Math.max(...series.map(({ count, intervalMs }) => (count * intervalMs) / barMs));
  return [wake.intervalMax, wake.intervalMin].map((ns) => Math.ceil(bars / Math.ceil(ns / 1e6 / barMs)));
}

/** How many decisions a column of text adds, if it has news at every bar. */
export function newsDecisionsMax({ news }: TraderSettings, series: readonly BarFacts[], barMs: number): number {
  const spanMs = Math.max(...series.map(({ count, intervalMs }) => count * intervalMs));
  return Math.ceil(spanMs / Math.max(barMs, news.interval / 1e6));
}
