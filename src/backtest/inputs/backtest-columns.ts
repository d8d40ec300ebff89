import type { AsOfColumn } from "../../agents/own-data/as-of-column.ts";
import { unknownColumn } from "../../agents/own-data/column-names.ts";
import type {
  ColumnRequest,
  KnownValue,
  OpenColumn,
  OpenTexts,
  OwnColumn,
  Staleness,
  OwnTexts,
} from "../../agents/strategy/own-column.ts";
import { memberColumnOf } from "../../agents/strategy/member-columns.ts";
import type { StrategyPort } from "../../agents/strategy/strategy-port.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { intervalText, timeText } from "../../data/time/bar-time.ts";
import type { Bars, BarSource } from "../../data/bar-types.ts";
import { isSpareColumn, isVendorColumn } from "../../data/own/further-table.ts";
import { furtherNames } from "../../data/own/further-values.ts";
import {
  codedColumn,
  columnNames,
  extraNames,
  extraTables,
  loadColumns,
  marketColumn,
  numericNames,
} from "../../data/own/market-columns.ts";
import type { WantedColumns } from "../../agents/strategy/tables/frame-columns.ts";
import { givenColumnsOf } from "./given-columns.ts";
import { ownFinding } from "./extra-data.ts";
import { withBareSymbol } from "../venues/venue-names.ts";
import { holdsText } from "../../data/own/table-texts.ts";
import { BacktestTexts } from "./backtest-texts.ts";

export interface ColumnOptions {
  /** False if nobody reads the findings on stale columns, as in a rerun. */
  readonly findsStaleColumns?: boolean | undefined;
  /** The user's own data as a session has recorded it, in place of the files'. */
  readonly openColumn?: OpenColumn | undefined;
  readonly openTexts?: OpenTexts | undefined;
  /** The names of the numbers that `openColumn` has. */
  readonly recordedColumns?: readonly string[] | undefined;
  /** Moves a column's values to the days that they have in another history. */
  readonly moveColumn?: ((column: OwnColumn, symbol: string) => OwnColumn) | undefined;
  readonly moveTexts?: ((texts: OwnTexts, symbol: string) => OwnTexts) | undefined;
  /** In a swarm: opens what another member plots. */
  readonly plottedColumn?: ((request: ColumnRequest) => AsOfColumn) | undefined;
}

/** The user's own data in one backtest: it opens the columns, and reports on those that were stale, empty or unused. */
export class BacktestColumns {
  readonly texts = new BacktestTexts();
  readonly #textOptions: Pick<ColumnOptions, "openTexts" | "moveTexts">;
  readonly #sources: readonly BarSource[];
  readonly #bySymbol: ReadonlyMap<string, BarSource>;
  readonly #names: readonly string[];
  readonly #watch: Watch;
  readonly #opened = new Map<string, WatchedColumn>();
  readonly #recorded: OpenColumn | undefined;
  readonly #recordedNames: readonly string[] | undefined;
  readonly #moveColumn: ColumnOptions["moveColumn"];
  readonly #plottedColumn: ColumnOptions["plottedColumn"];

  constructor(series: readonly Bars[], startMs: number, options: ColumnOptions = {}) {
    const { openColumn, moveColumn, plottedColumn } = options;
    this.#textOptions = options;
    this.#plottedColumn = plottedColumn;
    this.#recorded = openColumn;
    this.#recordedNames = options.recordedColumns;
    this.#moveColumn = moveColumn;
    this.#sources = series.flatMap(({ source }) => source ?? []);
    // A benchmark's file may repeat a traded symbol.
    this.#bySymbol = new Map(this.#sources.toReversed().map((source) => [source.facts.symbol, source]));
    this.#names = columnNames(this.#sources);
    this.#watch = { startMs, findsStaleness: options.findsStaleColumns !== false };
  }

  /** The files' columns of numbers that were read. */
  get read(): string[] {
    return [...this.#byName().keys()].filter((name) => !this.isOfMember(name));
  }

  /** The columns that were read, less those that a vendor has written beside the prices. */
  get madeByUser(): string[] {
    const extra = extraNames(this.#sources);
    return this.read.filter((name) => extra.includes(name) || !isVendorColumn(name));
  }

  /** What a table gets: the columns of numbers, and any other beside the candles that it names. @throws {UserError} */
  ofTable(words: readonly string[], port: Pick<StrategyPort, "notice">): WantedColumns {
    const numeric = this.numericNames(words, port);
    if (this.#recorded !== undefined) return { words, ownColumns: numeric };
    const given = [...givenColumnsOf(this.#sources)].filter(([name]) => numeric.includes(name) || words.includes(name));
    const givenColumns = new Map(given);
    return { words, ownColumns: [...new Set([...numeric, ...givenColumns.keys()])], givenColumns };
  }

  /** Whether the name stands for a plot of a swarm's member. A file's column of that name comes first. */
  isOfMember(name: string): boolean {
    return memberColumnOf(name) !== undefined && !this.#names.includes(name);
  }

  /** Whether a column of a swarm's member has never had a value. */
  get lacksPlot(): boolean {
    return [...this.#opened.values()].some((column) => this.isOfMember(column.request.name) && isEmpty(column));
  }

  /** See `StrategyPort.listColumns`. A column that cannot be read is left out with a notice, since it may be unused. */
  numericNames(words: readonly string[], port: Pick<StrategyPort, "notice">): readonly string[] {
    if (this.#recorded !== undefined) return this.#recordedNames ?? [];
    const extra = extraNames(this.#sources);
    const tables = this.#sources.flatMap((source) => [...(source.further?.values() ?? [])]);
    const wanted = this.#names.filter(
      (name) => extra.includes(name) || words.includes(name) || !isSpareColumn(name, tables),
    );
    return numericNames(this.#sources, wanted).filter((name) => {
      try {
        for (const source of this.#bySymbol.values()) marketColumn(withBareSymbol(source), name);
        return true;
      } catch (error) {
        if (!(error instanceof UserError) || words.includes(name)) throw error;
        port.notice(`the candles of the table lack the column ${name}: ${error.message}`);
        return false;
      }
    });
  }

  /** Opens columns before the start, where reading a long file counts against no handler's time. @throws {UserError} */
  prepare(requests: readonly ColumnRequest[]): void {
    const ofFiles = requests.map(({ name }) => name).filter((name) => !this.isOfMember(name));
    loadColumns(this.#sources, [...new Set(ofFiles)]);
    for (const request of requests) this.open(request);
  }

  /** @throws {UserError} */
  readonly open: OpenColumn = (request) => {
    if (this.#recorded !== undefined) return this.#recorded(request);
    const { name, market, staleAfterMs } = request;
    if (request.mayHoldText === true && this.#holdsText(name))
      return { at: () => undefined, texts: this.openTexts(request) };
    const symbol = this.#nameOf(market);
    const id = JSON.stringify([name, symbol, staleAfterMs]);
    const column = this.#opened.get(id) ?? new WatchedColumn(this.#valuesOf(request), request, this.#watch);
    this.#opened.set(id, column);
    // A member plots on the other history itself.
    return this.isOfMember(name) ? column : (this.#moveColumn?.(column, symbol) ?? column);
  };

  /** @throws {UserError} */
  readonly openTexts: OpenTexts = (request) => {
    const { openTexts, moveTexts } = this.#textOptions;
    if (openTexts !== undefined) return openTexts(request);
    const { name, market } = request;
    const symbol = this.#nameOf(market);
    const source = this.#bySymbol.get(symbol);
    if (source === undefined || !this.#names.includes(name))
      throw new UserError(unknownColumn(name, this.#names).message);
    if (!extraNames([source]).includes(name))
      throw new UserError(
        `the column "${name}" is beside the candles, where only numbers are read: give its file with --extra-data too`,
      );
    const texts = this.texts.open(source, request);
    return moveTexts?.(texts, symbol) ?? texts;
  };

  #holdsText(name: string): boolean {
    return holdsText(extraTables(this.#sources), name);
  }

  #nameOf({ symbol, venue }: ColumnRequest["market"]): string {
    const fullName = `${symbol}@${venue}`;
    return this.#bySymbol.has(fullName) ? fullName : symbol;
  }

  #valuesOf(request: ColumnRequest): AsOfColumn {
    const { name, market } = request;
    const source = this.#bySymbol.get(this.#nameOf(market));
    if (source !== undefined && request.isCoded === true) return codedColumn(source, name);
    if (source !== undefined && this.#names.includes(name)) return marketColumn(withBareSymbol(source), name);
    if (this.isOfMember(name) && this.#plottedColumn !== undefined) return this.#plottedColumn(request);
    const ofSwarm = this.isOfMember(name) ? `. If another strategy plots it, give that one's file too` : "";
    throw new UserError(unknownColumn(name, this.#names).message + ofSwarm);
  }

  *findings(): Generator<Finding> {
    const used = this.#byName();
    for (const [name, columns] of used) yield* columnFindings(name, columns, this.isOfMember(name));
    yield* this.texts.findings();

    const further = [...new Set(this.#sources.flatMap((source) => furtherNames(source.further)))];
    const usedFurther = further.filter((name) => used.has(name));
    const tables = this.#sources.flatMap((source) => [...(source.further?.values() ?? [])]);
    const hasKnownAt = tables.some(({ knownAt }) => knownAt !== undefined);
    if (usedFurther.length > 0)
      yield ownFinding(
        "note",
        `${namesText(usedFurther)}: A value counts from the close of its candle${hasKnownAt ? ", or from its known_at if that is later" : ""}.`,
      );

    const extra = extraNames(this.#sources);
    const read = new Set([...used.keys(), ...this.texts.names]);
    for (const { columns, textSymbols } of extraTables(this.#sources))
      if (textSymbols !== undefined && this.texts.names.some((name) => columns.has(name))) read.add(textSymbols.column);
    const unused = this.#names.filter(
      (name) => !read.has(name) && (extra.includes(name) || !isSpareColumn(name, tables)),
    );
    if (unused.length === 0) return;
    const isExtraIdle = extra.length > 0 && extra.every((name) => !read.has(name));
    const advice = read.size === 0 ? this.#adviceOn(unused) : "";
    const sentence = `Columns that were not used: ${namesText(unused)}.${advice}`;
    yield { ...ownFinding(isExtraIdle ? "warning" : "note", sentence), kind: "unused columns" };
  }

  #adviceOn(unused: readonly string[]): string {
    const ofNumbers = unused.find((name) => !this.#holdsText(name));
    const ofText = unused.find((name) => this.#holdsText(name));
    let advice = "";
    if (ofNumbers !== undefined)
      advice += ` A strategy reads one with indicators.column(${JSON.stringify(ofNumbers)}).`;
    if (ofText !== undefined)
      advice += ` A strategy reads text with indicators.texts(${JSON.stringify(ofText)}), and an AI trader if its parameter columns names it.`;
    return advice;
  }

  #byName(): Map<string, WatchedColumn[]> {
    return Map.groupBy(this.#opened.values(), ({ request }) => request.name);
  }
}

interface Watch {
  /** Earlier closes are not counted. */
  readonly startMs: number;
  readonly findsStaleness: boolean;
}

/** A column that counts the closes of the run at which it was empty or stale. */
class WatchedColumn implements OwnColumn {
  readonly request: ColumnRequest;
  closes = 0;
  emptyCloses = 0;
  staleCloses = 0;
  stalest: Staleness | undefined;
  readonly #column: AsOfColumn;
  readonly #findsStaleness: boolean;
  #countedMs: number;

  constructor(column: AsOfColumn, request: ColumnRequest, { startMs, findsStaleness }: Watch) {
    this.request = request;
    this.#column = column;
    this.#findsStaleness = findsStaleness && request.isSpare !== true;
    this.#countedMs = startMs;
  }

  at(closeMs: number): KnownValue | undefined {
    const known = this.#column.at(closeMs);
    if (closeMs <= this.#countedMs) return known;
    this.#countedMs = closeMs;
    this.closes++;
    if (known === undefined) this.emptyCloses++;
    if (!this.#findsStaleness) return known;
    const staleness = this.#column.staleAt(closeMs, this.request.staleAfterMs);
    if (staleness === undefined) return known;
    this.staleCloses++;
    if (staleness.ageMs > (this.stalest?.ageMs ?? 0)) this.stalest = staleness;
    return known;
  }

  staleAt(closeMs: number, staleAfterMs?: number): Staleness | undefined {
    return this.#column.staleAt(closeMs, staleAfterMs);
  }
}

function isEmpty({ closes, emptyCloses }: WatchedColumn): boolean {
  return closes > 0 && emptyCloses === closes;
}

function* columnFindings(name: string, columns: readonly WatchedColumn[], isOfMember: boolean): Generator<Finding> {
  const symbolsOf = (some: readonly WatchedColumn[]): string =>
    namesText([...new Set(some.map(({ request }) => request.market.symbol))]);
  const empty = columns.filter((column) => isEmpty(column));
  const advice = isOfMember ? "check that its member plots this name" : "check its dates and symbols";
  if (empty.length > 0)
    yield ownFinding("warning", `The column ${name} never had a value for ${symbolsOf(empty)}: ${advice}.`);

  const stale = columns.filter(({ staleCloses }) => staleCloses > 0).sort((a, b) => b.staleCloses - a.staleCloses);
  const worst = stale.at(0);
  if (worst?.stalest === undefined) return;
  const { sinceMs, ageMs, limitMs } = worst.stalest;
  const found = `The column ${name} of ${symbolsOf(stale)} was stale at ${worst.staleCloses} of ${plural(worst.closes, "close")}`;
  const spell = `its value of ${timeText(sinceMs)} was still in use at ${timeText(sinceMs + ageMs)}, and the limit is ${intervalText(limitMs)}`;
  yield ownFinding(
    "warning",
    `${found}: ${spell}. Entries are denied meanwhile, as staleData. Fill the gap, or give data that is slow by nature a longer staleAfter.`,
  );
}
