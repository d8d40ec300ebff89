import { hash } from "node:crypto";
import { namesText } from "../../core/names-text.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { Side } from "../../model/side.ts";
import { hashInput, type InputFile } from "../../store/import/input-file.ts";
import { termsByName } from "../../connectors/databento/dbn/definition.ts";
import { type DbnRecord, PRICE_SCALE } from "../../connectors/databento/dbn/record.ts";
import { DbnDownload } from "../../connectors/databento/import/dbn-download.ts";
import { type DbnFile, withDbnFiles } from "../../connectors/databento/import/dbn-files.ts";
import { CONTINUOUS_SYMBOL, type NamedInstrument } from "../../connectors/databento/import/symbology.ts";
import type { BarColumns } from "../columns/bar-columns.ts";
import { timeText } from "../time/bar-time.ts";
import type { BarOptions } from "../bar-types.ts";
import { LINES_PER_FILE } from "../checks/defects.ts";
import type { Reading, Readings } from "./readings.ts";
import { isSound, logUnsound } from "../checks/row-checks.ts";
import { ROW_SLOTS, RowSlot } from "../series/row-spool.ts";
import { columnSets } from "../columns/wide-columns.ts";

const Slot = { ...RowSlot };
/** By type of record. */
const BAR_MS: Readonly<Partial<Record<number, number>>> = {
  32: 1000,
  33: 60_000,
  34: 3_600_000,
  35: DAY_MS,
  36: DAY_MS,
};
const CANDLES = columnsOf(["time", "open", "high", "low", "close", "volume"]);
const TRADES = columnsOf(["time", "price", "qty", "side"]);

interface Series {
  readonly reading: Reading;
  readonly rolls: { timeMs: number; rollGap: number }[];
  instrument: NamedInstrument;
  lastPrice: number;
}

/** Reads the bars or the trades of DBN files. @throws {UserError} */
export function readDbn(paths: readonly string[], readings: Readings, options: BarOptions): Promise<void> {
  return withDbnFiles(paths, async (files) => {
    const { signal, onProgress } = options;
    const download = await DbnDownload.open(files, { signal });
    const reader = new SeriesReader(readings, options);
    const total = download.files.reduce((sum, { bytes }) => sum + bytes, 0);
    let done = 0;
    await download.forEach({ signal, onBytesRead: (bytes) => onProgress?.((done += bytes) / total) }, reader.take);
    const all = [...reader.series.values()].filter((series) => series !== undefined);
    for (const series of all) finish(series, download);
    if (reader.incidental.size > 0)
      readings.skipped.push(
        `${paths[0]}: spreads and options are read only if --symbol names them: ${namesText([...reader.incidental])}`,
      );
    else if (reader.tables.size === 0) {
      const advice = download.isBook ? ": a recorded scenario can play its quotes" : "";
      readings.skipped.push(
        [`${paths[0]}: holds ${files[0].schema} without trades or bars${advice}`, ...download.damages].join("; "),
      );
    }
    // A point value from a file beside these decides the result too, so a rerun must notice if it is missing.
    const values = all.flatMap(({ instrument: { symbol, contract } }) =>
      contract?.multiplier === termsByName(symbol).multiplier ? [] : (contract?.multiplier ?? []),
    );
    const hashes = new Map<InputFile, string>();
    for (const { input } of reader.tables.keys()) {
      const own = hashes.get(input) ?? (await hashInput(input, { signal }));
      hashes.set(input, own);
      // Databento publishes no unfinished bar.
      readings.files.push({
        sha256: values.length === 0 ? own : hash("sha256", [own, ...values].join()),
        writtenMs: 0,
      });
    }
  });
}

class SeriesReader {
  /** Undefined for symbols that were not asked for. */
  readonly series = new Map<string, Series | undefined>();
  readonly tables = new Map<DbnFile, number>();
  readonly incidental = new Set<string>();
  readonly #readings: Readings;
  readonly #options: BarOptions;
  readonly #row = new Float64Array(ROW_SLOTS).fill(NaN);

  constructor(readings: Readings, options: BarOptions) {
    this.#readings = readings;
    this.#options = options;
  }

  readonly take = (record: DbnRecord, instrument: NamedInstrument, file: DbnFile): void => {
    const { isBar } = record;
    const { symbol } = instrument;
    if (!isBar && record.action !== "T") return;
    if (instrument.isIncidental && this.#options.symbol === undefined) return void this.incidental.add(symbol);
    let table = this.tables.get(file);
    if (table === undefined) this.tables.set(file, (table = this.#readings.places.push(file.place) - 1));
    const columns = isBar ? CANDLES : TRADES;
    if (!this.series.has(symbol)) {
      const reading = this.#readings.of({ symbol, isNamed: true }, columns);
      if (reading !== undefined) reading.intervalMs = BAR_MS[record.type];
      this.series.set(symbol, reading && { reading, instrument, rolls: [], lastPrice: NaN });
    }
    const series = this.series.get(symbol);
    if (series === undefined) return;
    if (!series.reading.tables.has(table)) series.reading.addTable(table, columns);
    const row = this.#row;
    const side = isBar ? undefined : record.side;
    row[Slot.time] = record.timeMs;
    for (let i = 0; i < 4; i++) row[Slot.open + i] = (isBar ? record.barField(i) : record.price) / PRICE_SCALE;
    row[Slot.volume] = isBar ? record.barField(4) : record.size;
    row[Slot.side] = side === undefined ? 0 : side === Side.buy ? 1 : -1;
    row[Slot.position] = table * LINES_PER_FILE + record.number;
    if (isSound(row)) add(series, instrument, row);
    else logUnsound(row, { reading: series.reading, lastMs: NaN });
  };
}

function add(series: Series, instrument: NamedInstrument, row: Float64Array): void {
  const { reading, lastPrice } = series;
  const timeMs = row[Slot.time];
  // DBN has its own mark for a missing price, so 0 and -1 are real.
  if (row[Slot.low] <= 0)
    reading.log.add("negative", row[Slot.position], () => `${timeText(timeMs)} has ${row[Slot.low]}`);
  if (
    instrument.instrumentId !== series.instrument.instrumentId &&
    CONTINUOUS_SYMBOL.test(instrument.symbol) &&
    !Number.isNaN(lastPrice)
  )
    series.rolls.push({ timeMs: timeMs - (timeMs % DAY_MS), rollGap: Number((row[Slot.open] - lastPrice).toFixed(9)) });
  // Definitions may cover only some of the days.
  if (instrument !== series.instrument || reading.contract === undefined)
    reading.contract =
      instrument.contract === undefined ? reading.contract : { ...reading.contract, ...instrument.contract };
  series.instrument = instrument;
  series.lastPrice = row[Slot.close];
  reading.rows.add(row);
}

function finish({ reading, rolls }: Series, { damages, notes }: DbnDownload): void {
  reading.log.addCuts([...damages]);
  for (const note of notes) reading.assumptions.add(`${note}.`);
  reading.rows.finish();
  if (rolls.length === 0) return;
  reading.contract = { kind: "future", ...reading.contract, rolls };
  delete reading.contract.expiresMs;
  const days = namesText(rolls.map(({ timeMs, rollGap }) => `${timeText(timeMs).slice(0, 10)} by ${rollGap}`));
  reading.assumptions.add(
    `The price jump from one contract to the next is not counted as profit or loss: ${reading.symbol} rolls on ${days}.`,
  );
}

function columnsOf(names: readonly string[]): BarColumns {
  return columnSets({ place: "DBN", names, rows: [[]] }, {})[0];
}
