import { UserError } from "../../core/errors.ts";
import type { Bars, BarSource } from "../../data/bar-types.ts";
import { extraNames, marketColumn, numericNames } from "../../data/own/market-columns.ts";
import { BarCursor } from "../../backtest/engine/bar-cursor.ts";

const DESCRIBED_MAX = 100;

export interface ResearchColumns {
  readonly names: readonly string[];
  /** For the user alone, since a fault may quote the hold-out. */
  readonly warnings: readonly string[];
}

/** The columns that a researcher is offered. @throws {UserError} for a fault in `--extra-data` */
export function researchColumns(sources: readonly BarSource[]): ResearchColumns {
  const names: string[] = [];
  const warnings: string[] = [];
  for (const name of numericNames(sources)) {
    try {
      for (const source of sources) marketColumn(source, name);
      names.push(name);
    } catch (error) {
      if (!(error instanceof UserError) || extraNames(sources).includes(name)) throw error;
      warnings.push(`A column is left out: ${error.message}`);
    }
  }
  return { names, warnings };
}

/** The lines of a brief on these columns. They tell only of the training part. */
export function columnLines(training: readonly Bars[], names: readonly string[]): string[] {
  const lines = names.slice(0, DESCRIBED_MAX).flatMap((name) => {
    const values = Float64Array.from(training.flatMap((bars) => valuesAtCloses(bars, name))).sort();
    if (values.length === 0) return [];
    const quantile = (share: number): number => Number(values[Math.round(share * (values.length - 1))].toPrecision(3));
    return `${JSON.stringify(name)}: at ${values.length} bars, from ${quantile(0)} to ${quantile(1)}, median ${quantile(0.5)}`;
  });
  if (lines.length === 0) return [];
  const more = names.length > DESCRIBED_MAX ? [`and ${names.length - DESCRIBED_MAX} more columns`] : [];
  return [
    "Further data, each as indicators.column(name), with the newest value that was known at the close and its .ageMs:",
    ...lines,
    ...more,
  ];
}

function valuesAtCloses(bars: Bars, name: string): number[] {
  const column = bars.source && marketColumn(bars.source, name);
  const values: number[] = [];
  for (const cursor = new BarCursor(bars, -Infinity); cursor.openMs < Infinity; cursor.next()) {
    const known = column?.at(cursor.closeMs);
    if (known !== undefined) values.push(known.value);
  }
  return values;
}
