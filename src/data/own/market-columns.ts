import { createHash } from "node:crypto";

import { AsOfColumn, type DatedValues } from "../../agents/own-data/as-of-column.ts";
import { ambiguousColumn, EVERY_MARKET, marketKey } from "../../agents/own-data/column-names.ts";
import { UserError } from "../../core/errors.ts";
import { blocksOf, RowSlot } from "../series/row-spool.ts";
import { furtherFault, furtherNames, furtherValues, loadFurther } from "./further-values.ts";
import type { OwnTable, TableColumn } from "./table-types.ts";
import type { BarSource } from "../bar-types.ts";

/** The runs of a sweep, and the checks of a backtest, share each column. */
const built = new WeakMap<BarSource, Map<string, AsOfColumn>>();

/** The names of all columns that came with these markets. */
export function columnNames(sources: readonly BarSource[]): string[] {
  const besidePrices = sources.flatMap(({ further }) => furtherNames(further));
  return [...new Set([...extraNames(sources), ...besidePrices])];
}

/** Those of them that came from `--extra-data`. */
export function extraNames(sources: readonly BarSource[]): string[] {
  return extraTables(sources).flatMap(({ columns }) => [...columns.keys()]);
}

/** The columns of `--extra-data` that hold numbers. A user who names none means these. */
export function numericExtraNames(sources: readonly BarSource[]): string[] {
  const columns = extraTables(sources).flatMap((table) => [...table.columns]);
  return [...new Set(columns.filter(([, column]) => isNumeric(column)).map(([name]) => name))];
}

/** Those of these columns that hold numbers. It reads those of the candles. @throws {UserError} */
export function numericNames(sources: readonly BarSource[], among: readonly string[] = columnNames(sources)): string[] {
  if (among.length === 0) return [];
  loadColumns(sources, among);
  const tables = new Set(sources.flatMap(({ further }) => [...(further?.values() ?? [])]));
  const besidePrices = [...tables].flatMap(({ names, loaded }) => names.filter((name) => isNumeric(loaded.get(name))));
  return [...new Set([...numericExtraNames(sources), ...besidePrices])].filter((name) => among.includes(name));
}

/** A headline may happen to be a number, and a figure may be damaged, so the majority decides. */
export function isNumeric(column: TableColumn | undefined): boolean {
  return column !== undefined && column.values.filter((value) => !Number.isNaN(value)).length > (column.texts ?? 0);
}

/** Spares `marketColumn` a pass over the files for each market and name. @throws {UserError} */
export function loadColumns(sources: readonly BarSource[], names: readonly string[]): void {
  loadFurther(
    sources.flatMap(({ further }) => [...(further?.values() ?? [])]),
    names,
  );
}

/** One column of one market; empty if only other markets have it. @throws {UserError} if it has a fault, or two sources */
export function marketColumn(source: BarSource, name: string): AsOfColumn {
  const columns = built.get(source) ?? new Map<string, AsOfColumn>();
  const column = columns.get(name) ?? build(source, name);
  built.set(source, columns.set(name, column));
  return column;
}

/** The codes of a column of text beside a market's candles. */
export function codedColumn(source: BarSource, name: string): AsOfColumn {
  const column = new AsOfColumn();
  for (const holder of ofCandles(source, name, "codes")) column.add(holder);
  return column;
}

/** Changes with every value of every column, and with the time from which it counts. */
export function columnsHash(sources: readonly BarSource[]): string {
  const hash = createHash("sha256");
  for (const { facts, further } of sources) if (furtherNames(further).length > 0) hash.update(facts.sha256);
  for (const { timeMs, textKnownMs, markets, columns } of extraTables(sources)) {
    hash
      .update(timeMs)
      .update(textKnownMs)
      .update(JSON.stringify([...markets]));
    for (const [name, { values, knownMs, fault }] of columns) {
      hash.update(JSON.stringify([name, fault !== undefined])).update(values);
      if (knownMs.some((ms, row) => ms !== textKnownMs[row])) hash.update(knownMs);
    }
  }
  return hash.digest("hex");
}

/** Changes with every text and its symbols. It is apart from `columnsHash`, which stored searches hold. */
export function textsHash(sources: readonly BarSource[]): string {
  const hash = createHash("sha256");
  for (const { columns, textSymbols } of extraTables(sources)) {
    if (textSymbols !== undefined) hash.update(JSON.stringify([...textSymbols.markets]));
    for (const [name, { written = [] }] of columns)
      for (const cell of written) hash.update(JSON.stringify([name, cell]));
  }
  return hash.digest("hex");
}

export function extraTables(sources: readonly BarSource[]): OwnTable[] {
  return [...new Set(sources.flatMap(({ extra = [] }) => extra))];
}

interface Holder extends DatedValues {
  readonly place: string;
  readonly values: Float64Array;
  readonly fault: string | undefined;
}

function build(source: BarSource, name: string): AsOfColumn {
  const { facts, extra = [], cutMs = Infinity } = source;
  const all = [...ofCandles(source, name), ...extra.flatMap((table) => ofTable(table, name, facts))];
  const fault = all.find((holder) => holder.fault !== undefined)?.fault;
  // A fault quotes its row, which may lie beyond the cut.
  if (fault !== undefined) throw new UserError(cutMs < Infinity ? `the column "${name}" is not usable` : fault);
  const holders = all.filter(({ values }) => values.some((value) => !Number.isNaN(value)));
  if (holders.length > 1)
    throw new UserError(
      ambiguousColumn(
        name,
        facts.symbol,
        holders.map(({ place }) => place),
      ).message,
    );

  const column = new AsOfColumn();
  for (const { timeMs, knownMs, values } of holders)
    column.add({
      timeMs,
      knownMs,
      values: cutMs === Infinity ? values : values.map((value, row) => (knownMs[row] <= cutMs ? value : NaN)),
    });
  return column;
}

function ofTable(table: OwnTable, name: string, { symbol, formerly = [] }: BarSource["facts"]): Holder[] {
  const column = table.columns.get(name);
  if (column === undefined) return [];
  // A market's own rows come last, so that they win over those for every market.
  const lists = [EVERY_MARKET, ...formerly, symbol].map((each) => table.markets.get(marketKey(each))?.rows ?? []);
  // `flatMap` would copy them one by one.
  const rows = lists.reduce((all, list) => all.concat(list));
  const picked = (all: Float64Array): Float64Array => {
    const some = new Float64Array(rows.length);
    for (let at = 0; at < rows.length; at++) some[at] = all[rows[at]];
    return some;
  };
  const times = { timeMs: picked(table.timeMs), knownMs: picked(column.knownMs) };
  return [{ place: table.place, ...times, values: picked(column.values), fault: column.fault }];
}

function ofCandles({ facts, spool, further }: BarSource, name: string, field?: "codes"): Holder[] {
  const first = [...(further?.values() ?? [])].find(({ names }) => names.includes(name));
  if (further === undefined || first === undefined) return [];
  loadFurther(further.values(), [name]);
  const timeMs = Array.from(blocksOf(spool), (block) => Array.from(block[RowSlot.time])).flat();
  const knownMs = furtherValues(further, blocksOf(spool), ({ knownAt }) => knownAt).map((statedMs, row) => {
    // Months, and days on which the clocks change, can be shorter than the usual interval.
    const closeMs = Math.min(timeMs[row] + facts.intervalMs, timeMs.at(row + 1) ?? Infinity);
    return statedMs > closeMs ? statedMs : closeMs;
  });
  const values = new Float64Array(furtherValues(further, blocksOf(spool), () => name, field));
  return [{ place: first.head.place, timeMs, knownMs, values, fault: furtherFault(further, name) }];
}
