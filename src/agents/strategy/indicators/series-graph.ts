import type { Bar } from "../../bar.ts";
import type { BarReader, BarSeries } from "../bar-series.ts";
import type { DeclaredIndicator } from "./declared-indicator.ts";
import type { BarsAhead } from "./bars-ahead.ts";
import { FormulaFeed } from "./formula-feed.ts";
import { FormulaIndicator } from "./formula-indicator.ts";
import type { Market } from "../../market.ts";
import { SampledSeries } from "./sampled-series.ts";
import { type SeriesValues, Timeline } from "./series-values.ts";
import { assert } from "../../../core/assert.ts";

/** How the host runs a strategy's own functions. */
export interface SeriesRunner {
  /** Runs a step once the calls before it have ended, which is usually at once. */
  inTurn(step: () => void): void;
  /** Runs the strategy's code behind its guard. */
  compute(code: () => void): void;
}

const AT_ONCE: SeriesRunner = { inTurn: (step) => step(), compute: (code) => code() };

/** Work that waits for the other bars of its close. */
interface Due {
  readonly rank: number;
  readonly bar: Bar;
  readonly reader: BarReader;
}

export interface Placement {
  readonly bars: BarSeries;
  readonly lengthMs: number;
  readonly isWatched: boolean;
}

/**
 * Computes a strategy's series in the right order. A formula follows its bars or its source at once. A function may read
 * any market, so it waits until all bars of the close have come.
 */
export class SeriesGraph {
  readonly timeline: Timeline;
  /** How far back bars are needed for every chain to forget where it began. */
  readonly spanMs: number;
  runner = AT_ONCE;
  /** Whether anything waits for all bars of a close, so that markets must get their bars close by close. */
  spansMarkets = false;
  /** Hears that a value is missing which more past bars would give. */
  onShort: ((market: Market, call: string, spanMs: number) => void) | undefined;
  /** Called before older values are looked for among the bars. */
  onLookBack: (() => void) | undefined;
  readonly #placements = new Map<DeclaredIndicator, Placement>();
  readonly #byValues = new Map<SeriesValues, DeclaredIndicator>();
  readonly #byMarket: ReadonlyMap<Market, readonly DeclaredIndicator[]>;
  readonly #functions: SampledSeries[] = [];
  /** Chains that an adjustment has left with their last values only, because nothing has asked for more. */
  readonly #shallow = new Set<DeclaredIndicator>();
  #due: Due[] = [];
  /** Whether those have come in the order of their closes and ranks, as they mostly do. */
  #isDueInOrder = true;
  /** Whether all that ever waits only reads a column or a rate, and so never has to wait for another process. */
  #onlyReadsData = true;
  /** By the first series of a chain, if that is computed ahead. */
  readonly #feeds = new Map<DeclaredIndicator, FormulaFeed>();

  constructor(
    indicators: readonly DeclaredIndicator[],
    size: number,
    place: (indicator: DeclaredIndicator) => Placement,
  ) {
    this.timeline = indicators.at(0)?.values.timeline ?? new Timeline();
    this.timeline.size = size;
    this.timeline.onMissing = (values, back) => this.#onMissing(values, back);
    this.#byMarket = Map.groupBy(indicators, ({ market }) => market);
    for (const [rank, indicator] of indicators.entries()) {
      const placement = place(indicator);
      this.#placements.set(indicator, placement);
      this.#byValues.set(indicator.values, indicator);
      if (indicator instanceof SampledSeries) this.#addSampled(indicator, rank);
      else if (indicator.root === indicator) placement.bars.follow(indicator);
    }
    this.spanMs = this.#longestSpanMs();
    this.#keepForRebuilds();
  }

  /** Has the formulas on a market's own bars computed ahead. Call it before the first bar. */
  computeAhead(market: Market, bars: BarSeries, ahead: BarsAhead): void {
    // A function looks the others up by their closing times, which are not known ahead.
    if (this.#functions.length > 0) return;
    const roots = this.seriesOf(market)
      .filter((each) => each instanceof FormulaIndicator)
      .filter((each) => each.root === each && this.#placeOf(each).bars === bars);
    if (roots.length === 0) return;
    const feed = new FormulaFeed(roots, ahead, this.timeline);
    bars.replace(roots, feed);
    for (const root of roots) this.#feeds.set(root, feed);
  }

  /** Calls back for each bar, once all series have their values for its close. */
  followLast(bars: BarSeries, run: (bar: Bar) => void): void {
    this.#onlyReadsData = false;
    this.#followInTurn(bars, this.#placements.size, { add: run });
  }

  /** Computes all that has waited for the bars added so far. */
  settle(): void {
    this.timeline.hasDueSeries = false;
    const due = this.#isDueInOrder ? this.#due : this.#due.sort(byTurn);
    this.#due = [];
    this.#isDueInOrder = true;
    if (this.#onlyReadsData) this.runner.inTurn(() => addAll(due));
    else for (const { bar, reader } of due) this.runner.inTurn(() => reader.add(bar));
  }

  seriesOf(market: Market): readonly DeclaredIndicator[] {
    return this.#byMarket.get(market) ?? [];
  }

  /** Computes anew all that follows from a market's prices, which have been adjusted. */
  rebuild(market: Market): void {
    const changed = new Set<SeriesValues>();
    for (const indicator of this.seriesOf(market)) {
      if (indicator.root instanceof SampledSeries) continue;
      changed.add(indicator.values);
      if (indicator.root === indicator) this.#rebuild(indicator, this.#functions.length > 0);
    }
    for (const series of this.#functions) {
      if (series.market !== market && ![...series.inputs].some((input) => changed.has(input))) continue;
      this.runner.compute(() => this.#rebuild(series, true));
      for (const { values } of series.chain()) changed.add(values);
    }
  }

  #followInTurn(bars: BarSeries, rank: number, reader: BarReader): void {
    this.spansMarkets = true;
    bars.follow({ add: (bar) => this.#enqueue({ rank, bar, reader }) });
  }

  #enqueue(next: Due): void {
    const due = this.#due;
    if (due.length > 0 && byTurn(due[due.length - 1], next) > 0) this.#isDueInOrder = false;
    due.push(next);
    this.timeline.hasDueSeries = true;
  }

  #addSampled(series: SampledSeries, rank: number): void {
    const { bars } = this.#placeOf(series);
    if (!series.readsPrices) return this.#followInTurn(bars, rank, series);
    const add = (bar: Bar): void => {
      const { runner } = this;
      runner.compute(() => series.begin(bar));
      runner.inTurn(() => runner.compute(() => series.finish(bar)));
    };
    this.#followInTurn(bars, rank, { add });
    this.#functions.push(series);
    this.#onlyReadsData = false;
    // A function over a whole universe must not wait for the market that is listed last.
    series.dependsOn = (values) => {
      const input = this.#byValues.get(values);
      return input !== undefined && (input.market === series.market || this.#placeOf(input).isWatched);
    };
  }

  /** What a function reads shows only when it runs, so it counts as following all that was declared before it. */
  #longestSpanMs(): number {
    let longestMs = 0;
    for (const ofMarket of this.#byMarket.values()) {
      const leadsMs = new Map<DeclaredIndicator, number>();
      let spanMs = 0;
      for (const indicator of ofMarket) {
        if (indicator instanceof SampledSeries && indicator.readsPrices) leadsMs.set(indicator, spanMs);
        // The first longer bar may be a fragment.
        const ownMs = (indicator.wants + 1) * this.#placeOf(indicator).lengthMs;
        spanMs = Math.max(spanMs, (leadsMs.get(indicator.root) ?? 0) + ownMs);
      }
      longestMs = Math.max(longestMs, spanMs);
    }
    const mayCrossMarkets = this.#functions.length > 0 && this.#byMarket.size > 1;
    return mayCrossMarkets ? 2 * longestMs : longestMs;
  }

  #keepForRebuilds(): void {
    if (![...this.#placements.values()].some(({ bars }) => bars.isAdjusted)) return;
    const hasFunctions = this.#functions.length > 0;
    for (const [indicator, { bars, lengthMs }] of this.#placements) {
      const spanBars = hasFunctions ? Math.ceil(this.spanMs / lengthMs) : 0;
      const depth = this.timeline.size + Math.max(indicator.rereads, spanBars);
      if (hasFunctions || bars.isAdjusted) bars.keep(depth);
      if (hasFunctions) indicator.values.depth = depth;
    }
  }

  #rebuild(root: DeclaredIndicator, isDeep: boolean): void {
    const count = isDeep ? Infinity : Math.max(...root.chain().map(({ rereads }) => rereads));
    const { bars } = this.#placeOf(root);
    const feed = this.#feeds.get(root);
    const compute = (): void => root.rebuild(() => bars.replay(root, count));
    if (feed === undefined) compute();
    else feed.rebuild(root, bars.lastOpenMs, compute);
    if (isDeep) this.#shallow.delete(root);
    else this.#shallow.add(root);
  }

  #onMissing(values: SeriesValues, back: number): void {
    const indicator = this.#byValues.get(values);
    if (indicator === undefined) return;
    this.onLookBack?.();
    if (this.#shallow.has(indicator.root)) this.#rebuild(indicator.root, true);
    const { bars, lengthMs } = this.#placeOf(indicator);
    if (bars.count < indicator.needs + back)
      this.onShort?.(indicator.market, `${values.title}.ago(${back})`, back * lengthMs);
  }

  #placeOf(indicator: DeclaredIndicator): Placement {
    const placement = this.#placements.get(indicator);
    assert(placement !== undefined, "each series has its bars");
    return placement;
  }
}

function byTurn(one: Due, other: Due): number {
  return one.bar.closeMs - other.bar.closeMs || one.rank - other.rank;
}

function addAll(due: readonly Due[]): void {
  for (const { bar, reader } of due) reader.add(bar);
}
