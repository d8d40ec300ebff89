import type { AsOfColumn } from "../../agents/own-data/as-of-column.ts";
import { unknownColumn } from "../../agents/own-data/column-names.ts";
import type { SeriesScale } from "../../agents/tasks/portfolio.ts";
import { OBSERVATION_MAX } from "../../agents/tasks/task.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { printable } from "../../core/printable.ts";
import { deviation, mean } from "../../core/statistics/descriptive.ts";
import { timeText } from "../../data/time/bar-time.ts";
import type { BarSource } from "../../data/bar-types.ts";
import { isVendorColumn } from "../../data/own/further-table.ts";
import { columnNames, loadColumns, marketColumn } from "../../data/own/market-columns.ts";
import { furtherNames } from "../../data/own/further-values.ts";

/** The columns of the user's own data that a portfolio observes, over all of its bars. */
export class ObservedSeries {
  readonly #sources: readonly BarSource[];
  /** By name, and then by market. */
  readonly #columns: ReadonlyMap<string, readonly AsOfColumn[]>;

  /** @throws {UserError} if a column is unknown or has a fault */
  constructor(sources: readonly BarSource[], names: readonly string[]) {
    const known = columnNames(sources);
    const unknown = names.find((name) => !known.includes(name));
    if (unknown !== undefined) throw new UserError(`series: ${unknownColumn(unknown, known).message}`);
    loadColumns(sources, names);
    this.#sources = sources;
    this.#columns = new Map(names.map((name) => [name, sources.map((source) => marketColumn(source, name))]));
  }

  /** The first bar before which one market has a value in every column. @throws {UserError} if there is none */
  firstBar(opensMs: readonly number[]): number {
    const all = [...this.#columns.values()];
    const first = opensMs.findIndex((openMs) =>
      this.#sources.some((_, market) => all.every((columns) => columns[market].at(openMs) !== undefined)),
    );
    if (first >= 0) return first;
    throw new UserError(
      `series: no market has values of ${namesText([...this.#columns.keys()])} in the period: check their dates and symbols`,
    );
  }

  /** Scales for the columns that would be clipped. @param closesMs those of the training part alone */
  scales(closesMs: readonly number[]): Record<string, SeriesScale> {
    const scales = new Map<string, SeriesScale>();
    for (const [name, columns] of this.#columns) {
      const values = columns.flatMap((column) => closesMs.flatMap((closeMs) => column.at(closeMs)?.value ?? []));
      if (values.some((value) => Math.abs(value) > OBSERVATION_MAX))
        scales.set(name, { mean: mean(values), deviation: deviation(values) || 1 });
    }
    return Object.fromEntries(scales);
  }

  /** Sentences on the columns that are empty or go stale. */
  *warnings(closesMs: readonly number[]): Generator<string> {
    for (const [name, columns] of this.#columns) {
      const symbols = this.#sources.map(({ facts }) => facts.symbol);
      const empty = symbols.filter((_, market) => columns[market].at(closesMs[closesMs.length - 1]) === undefined);
      if (empty.length > 0)
        yield printable(`The column ${name} has no value for ${namesText(empty)}, and is observed as 0.`);
      const isStale = (closeMs: number): boolean =>
        columns.some(
          (column, market) => closeMs <= this.#sources[market].facts.lastMs && column.staleAt(closeMs) !== undefined,
        );
      const staleMs = closesMs.find(isStale);
      if (staleMs !== undefined)
        yield printable(
          `The column ${name} goes stale, first at ${timeText(staleMs)}: its last value is observed meanwhile.`,
        );
    }
  }

  /** A sentence on the further columns of the candles that are not among them. */
  *unobserved(): Generator<string> {
    const further = new Set(this.#sources.flatMap((source) => furtherNames(source.further)));
    const others = [...further].filter((name) => !this.#columns.has(name) && !isVendorColumn(name));
    if (others.length > 0)
      yield printable(
        `Columns that are not observed: ${namesText(others)}. The setting series chooses them, as in series=${JSON.stringify(others.slice(0, 1))}.`,
      );
  }
}
