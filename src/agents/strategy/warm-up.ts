import type { BarSeries } from "./bar-series.ts";
import type { DeclaredIndicator } from "./indicators/declared-indicator.ts";
import type { Market } from "../market.ts";
import { intervalText } from "../../core/bar-interval.ts";
import { ColumnIndicator, SampledSeries } from "./indicators/sampled-series.ts";
import type { Timeline } from "./indicators/series-values.ts";

/** A wait for a series that lasts longer is hardly its warm-up. */
const PATIENT_CLOSES = 250;

/** What a strategy must have before its first decision. A need that is met once stays met. */
export class WarmUp {
  readonly #intervalMs: number;
  readonly #nameOf: (market: Market) => string;
  /** By interval: the bars that one traded market must have. */
  readonly #bars = new Map<number, { count: number; readonly series: readonly BarSeries[] }>();
  /** Series whose first value does not follow from a count of traded bars. All of these must be ready. */
  #required: DeclaredIndicator[] = [];
  /** Of the traded markets, one must have all of its own ready. */
  readonly #ofTraded = new Map<Market, DeclaredIndicator[]>();
  #closesWaited = 0;

  constructor(intervalMs: number, nameOf: (market: Market) => string) {
    this.#nameOf = nameOf;
    this.#intervalMs = intervalMs;
  }

  /** @param series those of the traded markets at that interval */
  needBars(lengthMs: number, count: number, series: () => BarSeries[]): void {
    const need = this.#bars.get(lengthMs) ?? { count, series: series() };
    need.count = Math.max(need.count, count);
    this.#bars.set(lengthMs, need);
  }

  needValue(indicator: DeclaredIndicator, isRequired: boolean): void {
    if (isRequired) this.#required.push(indicator);
    else this.#ofTraded.set(indicator.market, [...(this.#ofTraded.get(indicator.market) ?? []), indicator]);
  }

  /** Before the first bar: how many it needs of each kind. A kind can come more than once. */
  *needs(): Generator<[kind: string, count: number]> {
    for (const [lengthMs, { count }] of this.#bars) yield [String(lengthMs), count];
    for (const each of this.#required) yield [`${each.market.symbol} ${kindOf(each)}`, each.needs];
    for (const each of [...this.#ofTraded.values()].flat()) yield [kindOf(each), each.needs];
  }

  /** Whether it waits for a series from a function, whose first value follows from no count. */
  get waitsForFunction(): boolean {
    const awaited = [this.#required, ...this.#ofTraded.values()].flat();
    return awaited.some(({ root }) => root instanceof SampledSeries && !(root instanceof ColumnIndicator));
  }

  /**
   * Asked once at each close. Data from elsewhere must not keep a strategy from leaving a position.
   * @param isExposed whether it has a position or a working order
   */
  isOver(isExposed: () => boolean, timeline: Timeline): boolean {
    if (this.lackOfBars(0) !== undefined) return false;
    const series = this.lackOfValues();
    if (series === undefined) return true;
    if (isExposed()) {
      timeline.warn(
        `the series ${series} has no value, and the strategy runs without one so that it can leave its position`,
      );
      this.#endWaitForValues();
      return true;
    }
    this.#closesWaited++;
    if (this.#closesWaited === 1)
      timeline.warn(`too little history: the first decision waits for a value of ${series}`);
    if (this.#closesWaited === PATIENT_CLOSES)
      timeline.warn(
        `the series ${series} had no value for the first ${PATIENT_CLOSES} bars or more, and the strategy makes no decision without one`,
      );
    return false;
  }

  #endWaitForValues(): void {
    this.#required = [];
    this.#ofTraded.clear();
  }

  /** The bars that are missing, in words. @param ahead bars that will have come by then */
  lackOfBars(ahead: number): string | undefined {
    if (this.#bars.size === 0) return undefined;
    for (const [lengthMs, { count: needed, series }] of this.#bars) {
      let found = 0;
      for (const { count } of series) found = Math.max(found, count);
      if (found >= needed) this.#bars.delete(lengthMs);
      else if (found + (lengthMs === this.#intervalMs ? ahead : 0) < needed)
        return `expected ${needed} bars of ${intervalText(lengthMs)} at the first decision, found ${found}`;
    }
    return undefined;
  }

  /** How much more trading time its bars need; 0 once it has them all. */
  get missingMs(): number {
    let missingMs = 0;
    for (const [lengthMs, { count: needed, series }] of this.#bars) {
      const found = series.reduce((most, { count }) => Math.max(most, count), 0);
      missingMs = Math.max(missingMs, (needed - found) * lengthMs);
    }
    return missingMs;
  }

  /** The first series that has had no value, by name. */
  lackOfValues(): string | undefined {
    if (this.#required.length + this.#ofTraded.size === 0) return undefined;
    const ofTraded = Array.from(this.#ofTraded.values(), (all) => all.find(isEmpty));
    const missing = this.#required.find(isEmpty) ?? (ofTraded.includes(undefined) ? undefined : ofTraded.at(0));
    if (missing === undefined) this.#endWaitForValues();
    return missing && `${missing.values.title} of ${this.#nameOf(missing.market)}`;
  }
}

/** Of the bars or values that an indicator counts. */
function kindOf({ root, interval = "" }: DeclaredIndicator): string {
  if (root instanceof ColumnIndicator) return `column ${root.request.name} ${interval}`;
  return `${root instanceof SampledSeries ? "function" : "prices"} ${interval}`;
}

function isEmpty({ values }: DeclaredIndicator): boolean {
  return values.count === 0;
}
