import type { Bar } from "../../bar.ts";
import type { ColumnSeries, Indicator, Indicators } from "../indicators/series-types.ts";
import { isObject } from "../../guard/shape.ts";
import type { IndicatorName } from "../indicators/indicator-table.ts";

/** A series of the other side: its place among the declarations, and one of its lines or null for all. */
export type SeriesName = readonly [at: number, line: string | null];

/** The series of a strategy that runs elsewhere: in Python, or in the sandbox of a search. */
export class RemoteSeries {
  readonly all: { readonly view: Indicator; readonly lines: "value"[] }[] = [];
  readonly #indicators: Indicators;
  readonly #compute: (at: number, bar: Bar) => unknown;

  /** @param compute calls the function of the series at that place */
  constructor(indicators: Indicators, compute: (at: number, bar: Bar) => unknown) {
    this.#indicators = indicators;
    this.#compute = compute;
  }

  /** @param given the call's arguments, without the function of a `series` @returns its lines */
  declare(name: string, given: readonly unknown[]): string[] {
    if (!Object.hasOwn(this.#indicators, name)) throw new TypeError("expected an indicator");
    if (name === "texts")
      throw new TypeError("indicators.texts: a search reads only numbers, since a text may tell its date");
    const at = this.all.length;
    const terms: unknown[] = given.map((term) =>
      isObject(term) && Array.isArray(term["source"])
        ? { ...term, source: this.#named(term["source"] as never) }
        : term,
    );
    if (name === "series") terms.splice(1, 0, (bar: Bar) => this.#compute(at, bar));
    const view = this.#indicators[name as IndicatorName](...(terms as number[]));
    const lines = Object.keys(view.previous) as "value"[];
    this.all.push({ view, lines });
    return lines;
  }

  /** Answers what does not travel with each bar. @returns numbers, with 1 for true */
  ask(name: SeriesName, question: string, term: unknown): number[] {
    const view = this.#named(name);
    if (question === "ago") return Object.values(view.ago(term as number)) as number[];
    if (question === "isReady") return [Number(view.isReady)];
    if (question === "ageMs") return [(view as Partial<ColumnSeries>).ageMs ?? NaN];
    const other = Array.isArray(term) ? this.#named(term as never) : (term as number);
    return [Number(question === "crossedAbove" ? view.crossedAbove(other) : view.crossedBelow(other))];
  }

  #named([at, line]: SeriesName): Indicator {
    const view = this.all.at(at)?.view;
    if (view === undefined) throw new TypeError("expected a series of this strategy");
    return line === null ? view : view.line(line as "value");
  }
}
