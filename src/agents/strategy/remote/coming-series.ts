import { assert } from "../../../core/assert.ts";
import type { Bar } from "../../bar.ts";
import type { BarSettings } from "../bar-settings.ts";
import { indicatorsInto } from "../indicators/declare-indicators.ts";
import type { DeclaredIndicator } from "../indicators/declared-indicator.ts";
import type { SeriesValues } from "../indicators/series-values.ts";
import { SeriesView } from "../indicators/series-view.ts";
import { Universe } from "../universe.ts";
import type { Made } from "./remote-protocol.ts";
import { RemoteSeries } from "./remote-series.ts";

/** A second set of a strategy's indicators. It gets the same bars as the first, but may get them earlier. */
export class ComingSeries {
  readonly #universe: Universe;
  readonly #values: readonly SeriesValues[];

  /** @param first the universe of one market without adjustments, before its first bar */
  constructor(first: Universe, settings: BarSettings, declarations: Made["indicators"]) {
    const { markets, intervalMs, traitsOf } = first;
    const [market] = markets;
    const rules = first.graph.seriesOf(market).at(0)?.rules;
    const indicators: DeclaredIndicator[] = [];
    const series = new RemoteSeries(indicatorsInto(indicators, { market, markets, rules }), () =>
      assert(false, "the function of a series is never asked about a coming bar"),
    );
    for (const { name, given, options } of declarations) series.declare(name, [...given, options]);
    this.#values = valuesOf(series);
    this.#universe = new Universe({ markets, intervalMs, settings, indicators, traitsOf });
    // The second set ignores the bars that it has had.
    first.seriesOf(market).follow({ add: (bar) => this.#take(bar) });
  }

  /** Takes the next bar ahead of the first set. @returns its `seriesRow` */
  add(bar: Bar): number[] {
    this.#take(bar);
    return seriesRow(bar, this.#values);
  }

  #take(bar: Bar): void {
    this.#universe.add(bar);
    this.#universe.close();
  }
}

export function valuesOf(series: RemoteSeries): SeriesValues[] {
  return series.all.map(({ view }) => SeriesView.valuesOf(view as unknown as SeriesView));
}

/** A bar, and of each series how many values the bar has added, its lines, and its lines before. */
export function seriesRow(bar: Bar, series: readonly SeriesValues[]): number[] {
  const row = [bar.openMs, bar.closeMs, bar.open, bar.high, bar.low, bar.close, bar.volume, bar.fundingRate ?? NaN];
  for (const values of series) {
    row.push(values.newRows);
    for (let back = 0; back < 2; back++)
      for (let line = 0; line < values.lines.length; line++) row.push(values.read(line, back));
  }
  return row;
}
