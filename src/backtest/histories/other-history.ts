import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { RandomStream } from "../../core/random.ts";
import { type MarketTerms, termsOf } from "../instruments/market-terms.ts";
import { type GivenSettings, settingsOf } from "../settings.ts";
import { speltAsBars } from "../inputs/spellings.ts";
import type { BacktestOptions } from "../engine/stage.ts";
import type { BarFacts } from "../../data/bar-types.ts";
import { sharedSessions } from "../../data/time/market-calendar.ts";
import { Coins, flippedMoves } from "./coin-flips.ts";
import { movedColumn } from "./day-draw.ts";
import type { Moves } from "./moves.ts";
import { fittingTick, pricedBars } from "./priced-bars.ts";
import { longestRowMs, RealSeries } from "./real-series.ts";
import { RedrawnDays } from "./redrawn-days.ts";
import { type Strike, struckMoves } from "./strike.ts";
import { restoreBasis } from "./real-basis.ts";
import { movedTexts } from "../inputs/backtest-texts.ts";

interface Draw {
  /** `flipped` has no edge: coins decide each candle's direction. `redrawn` is made of blocks of real days. */
  readonly kind: "flipped" | "redrawn";
  readonly seed: number;
  /** Which of the seed's histories, from 1. */
  readonly number: number;
  /** Rows that open earlier stay real, for the warm-up. */
  readonly fromMs: number;
}

/** Says how to make a history, as JSON. A worker makes it from the real candles that it has. */
export type HistoryRecipe = Draw | ({ readonly kind: "struck" } & Strike);

/** The options of a backtest that make up its history. */
export type History = Pick<BacktestOptions, "bars" | "others" | "funding" | "moveColumn" | "moveTexts">;

/** What happens to all that is not a price, in the words of the reports. */
export const HISTORY_RULES = {
  flipped:
    "Each candle keeps its date, size and turnover, and a coin decides its direction, the same for all symbols. Each symbol keeps its total return. Funding, splits and your own series keep their dates and values, and dividends their dates and yields.",
  redrawn:
    "Real days are drawn in blocks of about ten, the same for all symbols, which breaks up slower signals. Funding and your own series move with their days. Listings and splits keep their dates, and dividends their dates and yields.",
} as const;

/**
 * Makes another history from a backtest's candles. Exchange rates and the benchmark get the same draws as what is traded.
 * @example runBacktest({ ...options, ...otherHistory(options, { kind: "flipped", seed: 1, number: 1, fromMs }) })
 */
export function otherHistory(real: History & GivenSettings, recipe: HistoryRecipe): History {
  const all = realSeriesOf(real);
  const { funding } = real;
  const { kind, fromMs } = recipe;
  const streamFor = (purpose: string): RandomStream =>
    kind === "struck"
      ? RandomStream.named(0, kind, purpose)
      : RandomStream.named(recipe.seed, `${kind} ${recipe.number}`, purpose);
  const priced = (moves: Moves): History["bars"] => {
    const { tick, bars } = moves.real.terms;
    // On another tick, the run up to a strike would not be the real one.
    return pricedBars(moves, kind === "struck" ? tick : fittingTick(moves), streamFor(`ticks of ${bars.symbol}`));
  };
  if (kind === "struck") return historyOf(struckMoves(all, recipe).map(priced), { funding });

  const rowMs = longestRowMs(all);
  if (kind === "flipped") {
    const coins = new Coins(streamFor("coins"), rowMs);
    const flipped = all.map((each) => priced(flippedMoves(each, fromMs, coins)));
    return historyOf(flipped, { funding });
  }

  const days = new RedrawnDays(all, { fromMs, rowMs }, streamFor("days"));
  const settings = settingsOf(real);
  const redrawn = all.map((each) => {
    const { moves, realTimeOf } = days.seriesOf(each);
    const bars = priced(moves);
    return { real: each, bars, tick: termsOf(bars, settings).tick, realTimeOf };
  });
  restoreBasis(redrawn, fromMs);
  const realTimesOf = (symbol: string): ((closeMs: number) => number) => {
    const found = redrawn.find(({ bars }) => bars.symbol === symbol);
    assert(found !== undefined, "a column belongs to one of the instruments");
    return found.realTimeOf;
  };
  const moveColumn: History["moveColumn"] = (column, symbol) => movedColumn(column, realTimesOf(symbol));
  const moveTexts: History["moveTexts"] = (texts, symbol) => movedTexts(texts, realTimesOf(symbol));
  const series = redrawn.map(({ bars }) => bars);
  return historyOf(series, { funding: funding && days.draw.fundingOf(funding), moveColumn, moveTexts });
}

export function realSeriesOf(real: History & GivenSettings): RealSeries[] {
  return instrumentsOf(real).map((terms) => RealSeries.of(terms));
}

/** The instruments as a backtest with these settings sees them. */
export function instrumentsOf(history: History & GivenSettings): MarketTerms[] {
  const settings = settingsOf(speltAsBars(history));
  const given = [history.bars, ...(history.others ?? [])];
  const sessions = sharedSessions(given);
  return given.map((bars, at) => termsOf(bars, settings, sessions[at]));
}

/** @param purpose the option or command that wants other histories @throws {UserError} */
export function checkCandles(series: readonly BarFacts[], purpose: string): void {
  const odd = series.find(({ kind }) => kind !== "candles");
  if (odd !== undefined)
    throw new UserError(
      `${purpose} needs candles, found ${odd.kind} of ${odd.symbol}: make candles with tradeswarm data resample`,
    );
}

function historyOf([bars, ...others]: readonly History["bars"][], rest: Omit<History, "bars" | "others">): History {
  return { bars, others, ...rest };
}
