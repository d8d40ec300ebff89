import { UserError } from "../../core/errors.ts";
import { Calendar } from "../../runs/performance/calendar.ts";
import type { Dialect } from "../../store/import/delimited-text.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { parseBoolean } from "../../store/import/tick-table.ts";
import type { BarColumns } from "./bar-columns.ts";
import { HOUR_MS, timeText, wallToUtc } from "./bar-time.ts";
import type { BarFacts, BarOptions } from "./bar-types.ts";
import { DefectLog, LINES_PER_FILE } from "./defects.ts";
import { readNumber, readTime, unixMs } from "./field-text.ts";
import { LineScanner } from "./line-scanner.ts";
import { ROW_SLOTS, RowSlot, SpoolWriter } from "./row-spool.ts";

const Slot = { ...RowSlot };
const SYMBOLS_MAX = 10_000;
/** Adjusted prices miss their own high or low by a rounding error. */
const TOLERANCE = 1 + 1e-12;
const NUMBERS = ["open", "high", "low", "close", "volume"] as const;
const ZONES = {
  metatrader: { zone: "America/New_York", aheadMs: 7 * HOUR_MS, name: "broker time (New York + 7 h)" },
  histdata: { zone: "UTC", aheadMs: -5 * HOUR_MS, name: "UTC-5, as HistData writes them" },
};

/** A field of a text file, or a typed value of a binary one. */
export type Field = string | number | Date;

/** What the tables of one or more files add up to. */
export class Reading {
  readonly rows = new SpoolWriter();
  readonly log = new DefectLog();
  readonly assumptions = new Set<string>();
  /** As written, by their form in capitals. */
  readonly symbols = new Map<string, string>();
  /** What earlier imports noted in the files. */
  readonly stored: BarFacts[] = [];
  columns: BarColumns | undefined;
  /** The step to the first row without prices: the interval of a file with only one candle. */
  emptyStepMs = 0;
}

/** Checks the rows of one table, and adds them to a `Reading` or to its defects. */
export class TableReader {
  readonly #reading: Reading;
  readonly #columns: BarColumns;
  readonly #dialect: Dialect;
  readonly #options: BarOptions;
  readonly #place: string;
  readonly #row = new Float64Array(ROW_SLOTS).fill(NaN);
  readonly #scanner: LineScanner;
  readonly #firstPosition: number;
  readonly #calendar: Calendar;
  readonly #aheadMs: number;
  #zoneNote: string | undefined;
  #isWanted = true;
  #lastMs = NaN;

  constructor(reading: Reading, table: { place: string; columns: BarColumns; dialect: Dialect }, options: BarOptions) {
    const { place, columns, dialect } = table;
    const first = (reading.columns ??= columns);
    if (first.kind !== columns.kind) {
      throw new UserError(`${place}: holds ${columns.kind}, expected ${first.kind} as in ${reading.log.files[0]}`);
    }
    if (first.isStampedAtClose !== columns.isStampedAtClose) {
      throw new UserError(
        `${place}: stamps candles at the other end than ${reading.log.files[0]}: import each on its own first`,
      );
    }
    this.#reading = reading;
    this.#columns = columns;
    this.#dialect = dialect;
    this.#options = options;
    this.#place = place;
    this.#row[Slot.side] = 0;
    this.#scanner = new LineScanner(columns, dialect, this.#row);
    this.#firstPosition = (reading.log.files.push(place) - 1) * LINES_PER_FILE;
    const { timeZone = "UTC" } = options;
    const { zone, aheadMs, name } =
      options.timeZone === undefined && (columns.origin === "metatrader" || columns.origin === "histdata")
        ? ZONES[columns.origin]
        : { zone: timeZone, aheadMs: 0, name: timeZone };
    this.#calendar = new Calendar({ timeZone: zone });
    this.#aheadMs = aheadMs;
    this.#zoneNote = `Times have no zone and were read as ${name}.`;
  }

  /** @returns false where the line must be given to `addFields` */
  addBytes(bytes: Buffer, start: number, end: number, line: number): boolean {
    if (!this.#scanner.scan(bytes, start, end)) return false;
    if (this.#scanner.isWall) this.#toUtc();
    if (this.#isWanted) this.#addRow(line);
    return true;
  }

  addFields(fields: readonly Field[], line: number): void {
    const { at } = this.#columns;
    const row = this.#row;
    const problem = this.#readTime(fields, line);
    if (problem !== undefined) return this.reject(line, problem);
    if (at.symbol >= 0) this.select(String(fields[at.symbol] ?? ""));
    if (!this.#isWanted) return;
    for (let i = 0; i < NUMBERS.length; i++) {
      const column = at[NUMBERS[i]];
      const value = this.#number(fields, column);
      if (value === undefined)
        return this.reject(line, `${NUMBERS[i]}: expected a number, found ${excerpt(String(fields[column]))}`);
      row[Slot.open + i] = value;
    }
    row[Slot.extra] = this.#number(fields, Math.max(at.id, at.adjusted, at.quoteVolume)) ?? NaN;
    if (at.maker >= 0) {
      const isBuyerMaker = parseBoolean(String(fields[at.maker]));
      row[Slot.side] = isBuyerMaker === undefined ? 0 : isBuyerMaker ? -1 : 1;
    } else if (at.side >= 0) {
      const side = String(fields[at.side]);
      row[Slot.side] = /^b(?:uy)?$/i.test(side) ? 1 : /^s(?:ell)?$/i.test(side) ? -1 : 0;
    }
    this.#addRow(line);
  }

  reject(line: number, reason: string): void {
    this.#reading.log.add("unreadable", this.#firstPosition + line, () => reason);
  }

  /** Names the instrument of the rows that follow. */
  select(symbol: string): void {
    if (symbol === this.#scanner.symbol || symbol === "") return;
    const { symbols } = this.#reading;
    this.#scanner.symbol = symbol;
    if (symbols.size < SYMBOLS_MAX) symbols.set(symbol.normalize().toUpperCase(), symbol);
    const wanted = this.#options.symbol;
    this.#isWanted = wanted === undefined ? symbols.size === 1 : wanted.toUpperCase() === symbol.toUpperCase();
  }

  #number(fields: readonly Field[], column: number): number | undefined {
    const field = column < 0 ? NaN : (fields[column] ?? NaN);
    return typeof field === "number" ? field : readNumber(String(field), this.#dialect);
  }

  #readTime(fields: readonly Field[], line: number): string | undefined {
    const { at } = this.#columns;
    const field = fields[at.time] ?? "";
    this.#row[Slot.time] =
      typeof field === "string" ? NaN : typeof field === "number" ? unixMs(field) : field.getTime();
    if (!Number.isNaN(this.#row[Slot.time])) return undefined;
    const clock = at.clock < 0 ? "" : ` ${String(fields[at.clock] ?? "")}`;
    const time = readTime(String(field) + clock, this.#dialect, this.#options.dateOrder);
    if (typeof time === "string") {
      if (time.includes("spreadsheet has rounded")) throw new UserError(`${this.#place}: line ${line}: ${time}`);
      return time;
    }
    this.#row[Slot.time] = time.ms;
    if (time.isWall) this.#toUtc();
    return undefined;
  }

  #toUtc(): void {
    if (this.#zoneNote !== undefined) this.#reading.assumptions.add(this.#zoneNote);
    this.#zoneNote = undefined;
    // Trades may share a time; candles may not.
    const afterMs = this.#lastMs - (this.#columns.kind === "trades" ? 1 : 0);
    this.#row[Slot.time] = wallToUtc(this.#calendar, this.#row[Slot.time] - this.#aheadMs, afterMs);
  }

  #addRow(line: number): void {
    const row = this.#row;
    const { kind, origin } = this.#columns;
    const close = row[Slot.close];
    row[Slot.position] = this.#firstPosition + line;
    if (kind !== "candles") row[Slot.open] = row[Slot.high] = row[Slot.low] = close;
    const open = row[Slot.open];
    const isWithin =
      row[Slot.high] * TOLERANCE >= Math.max(open, close) && row[Slot.low] <= Math.min(open, close) * TOLERANCE;
    const isSound =
      isWithin &&
      row[Slot.low] > 0 &&
      row[Slot.high] < 1e15 &&
      !(row[Slot.volume] < 0 || row[Slot.volume] === Infinity);
    if (kind === "funding" ? Math.abs(close) < 1 : isSound) {
      if (kind === "candles" && row[Slot.extra] > 0) this.#applyExtra();
      // Most brokers report no volume, and MetaTrader then writes 0.
      if (row[Slot.volume] === 0 && origin === "metatrader") row[Slot.volume] = NaN;
      this.#reading.rows.add(row);
    } else this.#logUnsound();
    this.#lastMs = row[Slot.time];
  }

  #applyExtra(): void {
    const row = this.#row;
    const extra = row[Slot.extra];
    row[Slot.extra] = NaN;
    if (this.#columns.at.adjusted >= 0) {
      if (extra === row[Slot.close]) return;
      for (let slot = Slot.open; slot <= Slot.close; slot++) row[slot] = extra * (row[slot] / row[Slot.close]);
      this.#reading.assumptions.add("Prices were scaled to the adjusted close, so returns include dividends.");
      return;
    }
    // In COIN-M files the volume counts contracts of 10 or 100 dollars, and the "quote volume" counts coins.
    const volume = row[Slot.volume];
    if (this.#spans(extra / volume) || !(this.#spans((100 * volume) / extra) || this.#spans((10 * volume) / extra)))
      return;
    row[Slot.volume] = extra;
    this.#reading.assumptions.add("The volume column counts contracts, so volumes were taken from quote_volume.");
  }

  #spans(price: number): boolean {
    return price > this.#row[Slot.low] * 0.999 && price < this.#row[Slot.high] * 1.001;
  }

  #logUnsound(): void {
    const [timeMs, open, high, low, close, volume, , , position] = this.#row;
    const reading = this.#reading;
    if (Number.isNaN(open + high + low + close)) {
      reading.emptyStepMs ||= Math.abs(timeMs - this.#lastMs) || 0;
      return reading.log.add("empty", position, () => `${timeText(timeMs)} lacks a price`);
    }
    const rule =
      low <= 0 ? "prices above 0" : volume < 0 ? "a volume of 0 or more" : "open and close between low and high";
    reading.log.add("impossible", position, () =>
      this.#columns.kind === "funding"
        ? `expected a rate between -1 and 1, found ${close}`
        : `expected ${rule}, found open ${open}, high ${high}, low ${low}, close ${close}${volume < 0 ? `, volume ${volume}` : ""}`,
    );
  }
}
