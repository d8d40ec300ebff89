import type { ColumnRequest } from "../strategy/own-column.ts";
import { AsOfColumn } from "./as-of-column.ts";
import { ambiguousColumn, EVERY_MARKET, marketKey, unknownColumn } from "./column-names.ts";

/** One row of the user's own data. Times are in milliseconds since 1970 UTC. */
export interface OwnRow {
  /** The time that the row is about. */
  readonly timeMs: number;
  /** The time from which it counts. */
  readonly knownMs: number;
  /** Left out for a row that counts for every market. */
  readonly symbol?: string | undefined;
  /** By column. One that is left out has no news. */
  readonly values: Readonly<Record<string, number>>;
}

interface Source {
  readonly names: Set<string>;
  /** By `marketKey`. */
  readonly rows: Map<string, OwnRow[]>;
}

interface OpenedColumn {
  readonly name: string;
  readonly key: string;
  readonly column: AsOfColumn;
  /** The first source with values for it. No other is heard afterwards. */
  source: string | undefined;
}

/** The user's own data from sources that may grow, as of when each row was known. */
export class OwnData {
  readonly #sources = new Map<string, Source>();
  readonly #opened = new Map<string, OpenedColumn>();

  /** Names a source's columns, so that they can be opened before they have rows. */
  declare(source: string, names: Iterable<string>): void {
    for (const name of names) this.#sourceNamed(source).names.add(name);
  }

  /** Takes rows in any order. To keep the past as it was, give them a `knownMs` after the last close that was asked for. */
  append(source: string, rows: readonly OwnRow[]): void {
    const all = this.#sourceNamed(source).rows;
    const added = Map.groupBy(rows, ({ symbol = EVERY_MARKET }) => marketKey(symbol));
    for (const [key, own] of added) {
      const kept = all.get(key) ?? [];
      for (const row of own) kept.push(row);
      all.set(key, kept);
    }
    for (const { values } of rows) this.declare(source, Object.keys(values));
    for (const opened of this.#opened.values())
      if ((opened.source ?? source) === source) feed(opened, source, rowsFor(opened, added));
  }

  /** An `OpenColumn`. @throws {TypeError} if no source has the column, or two have it for this market */
  readonly open = ({ name, market }: ColumnRequest): AsOfColumn => {
    const key = marketKey(market.symbol);
    const id = JSON.stringify([name, key]);
    const earlier = this.#opened.get(id);
    if (earlier !== undefined) return earlier.column;

    const names = [...this.#sources.values()].flatMap((source) => [...source.names]);
    if (!names.includes(name)) throw unknownColumn(name, names);
    const opened: OpenedColumn = { name, key, column: new AsOfColumn(), source: undefined };
    const holders: string[] = [];
    for (const [source, { rows }] of this.#sources) {
      feed(opened, source, rowsFor(opened, rows));
      if (opened.source === source) holders.push(source);
    }
    if (holders.length > 1) throw ambiguousColumn(name, market.symbol, holders);
    this.#opened.set(id, opened);
    return opened.column;
  };

  #sourceNamed(name: string): Source {
    const source = this.#sources.get(name) ?? { names: new Set(), rows: new Map() };
    this.#sources.set(name, source);
    return source;
  }
}

/** A market's own rows come last, so that they win over those for every market. */
function rowsFor({ name, key }: OpenedColumn, rows: Source["rows"]): OwnRow[] {
  return [EVERY_MARKET, key]
    .flatMap((each) => rows.get(each) ?? [])
    .filter(({ values }) => Object.hasOwn(values, name));
}

function feed(opened: OpenedColumn, source: string, rows: readonly OwnRow[]): void {
  if (rows.length === 0) return;
  opened.source = source;
  opened.column.add({
    timeMs: rows.map(({ timeMs }) => timeMs),
    knownMs: rows.map(({ knownMs }) => knownMs),
    values: rows.map(({ values }) => values[opened.name]),
  });
}
