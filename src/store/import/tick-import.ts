import { UserError } from "../../core/errors.ts";
import { RecordingWriter } from "../columnar/recording-writer.ts";
import { chooseGrids, levelsLeftOutWarning } from "./import-grids.ts";
import { applicable, type ImportJob, type SourceSummary } from "./import-types.ts";
import { OVERLONG, type TextSource } from "./line-reader.ts";
import { readMerged } from "./merged-lines.ts";
import { ObservedGrid } from "./observed-grid.ts";
import type { LineFault } from "./quarantine.ts";
import { FAR_TIME, isNear, receiveMicros, secondsBefore } from "./recording-time.ts";
import { MergedRepeats } from "./repeated-rows.ts";
import { dataFields } from "./table-layout.ts";
import { numericId, TickRows } from "./tick-rows.ts";
import type { Tick, TickTable } from "./tick-table.ts";

/** Most rows that are sorted in memory when a table is out of order. Tables in order have no limit. */
const ROWS_SORTED_MAX = 2_000_000;
const INSTRUMENTS_LISTED_MAX = 20;

export interface TickSource extends TextSource {
  readonly table: TickTable;
}

/**
 * Imports tables of trades and price levels in two passes: the first finds the instrument, its grids and whether the rows
 * are in order, the second writes them.
 * @throws {UserError} where no row can be read, or `symbol` does not choose one of several instruments.
 */
export async function importTicks(sources: readonly TickSource[], job: ImportJob): Promise<SourceSummary> {
  const [{ table }] = sources;
  const scan = new TickScan(table, job.symbol);
  await readTables(sources, job, { onTick: (tick) => scan.take(tick) });
  const first = scan.chosen(job);
  const { startSeconds } = scan;
  const { grids, described } = chooseGrids(job, scan);
  const symbol = first.symbol ?? job.symbol;
  const writer = new RecordingWriter(job.outputPath, {
    source: { kind: table.kind, files: job.files },
    instrument: { symbol: symbol ?? "UNKNOWN", venue: first.venue, ...described },
    startUnixNs: `${startSeconds}000000000`,
    timeNote: table.timeNote,
  });
  try {
    const rows = new TickRows(writer, { grids, startSeconds });
    const unsorted: (readonly [Tick, part: number])[] = [];
    const repeats = sources.length > 1 || !scan.isSorted ? new MergedRepeats() : undefined;
    const partOf = partNumbering();
    let rowsRepeated = 0;
    const write = (tick: Tick, part: number): void => {
      if (tick.id === "" && repeats?.isRepeated(keyOf(tick), { time: receiveMicros(tick), part }) === true)
        rowsRepeated++;
      else rows.write(tick);
    };
    const onTick = (tick: Tick, source: TickSource): LineFault | undefined => {
      if (!scan.isWanted(tick) || !scan.isPlausible(tick)) return undefined;
      const fault = rows.faultOf(tick);
      if (fault !== undefined) return fault;
      if (scan.isSorted) write(tick, partOf(tick, source));
      else unsorted.push([tick, partOf(tick, source)]);
      return undefined;
    };
    const damages = await readTables(sources, job, { onTick, writer });
    for (const [tick, part] of unsorted.sort(([a], [b]) => scan.compare(a, b))) write(tick, part);
    rows.endFrame();
    if (writer.rows === 0) throw job.quarantine.nothingImported(job.inputPath);
    const counts = { ...rows.counts, linesQuarantined: job.quarantine.lines };
    writer.close(counts);
    const warnings = applicable([
      [counts.linesQuarantined > 0, `${counts.linesQuarantined} lines were quarantined`],
      [symbol === undefined, "neither the rows nor the file's name give the symbol: set it with --symbol"],
      [counts.snapshots === 0, "there is no snapshot of the book, so a run on this dataset has no recorded orders"],
      [!scan.isSorted, "the rows were out of order and were sorted by time"],
      [first.isZoneAssumed, "the times have no zone and were read as UTC"],
      [counts.tradesRepeated > 0, `${counts.tradesRepeated} trades had come before and were left out`],
      [rowsRepeated > 0, `${rowsRepeated} rows had come before and were left out`],
      [table.hasConsecutiveIds && rows.idsSkipped > 0, `${rows.idsSkipped} trade ids are missing`],
      levelsLeftOutWarning(counts.levelsLeftOut),
    ]);
    return {
      header: writer.header,
      rows: writer.rows,
      times: writer.times,
      counts,
      gaps: [],
      warnings: [...damages, ...warnings],
    };
  } finally {
    writer.discard();
  }
}

/** One pass. Lines that cannot be parsed are quarantined by the first one, which has no writer. */
function readTables(
  sources: readonly TickSource[],
  job: ImportJob,
  { onTick, writer }: { onTick: (tick: Tick, source: TickSource) => LineFault | undefined; writer?: RecordingWriter },
): Promise<string[]> {
  return readMerged(sources, {
    ...job.pass(writer),
    parse: (line, { table }) => {
      if (line.isOverlong) return OVERLONG;
      const fields = dataFields(line, table.layout);
      return fields && table.read(fields);
    },
    timeOf: (tick) => (tick === undefined || "code" in tick ? undefined : receiveMicros(tick)),
    onItem: (tick, { number, text }, source) => {
      if (tick === undefined || ("code" in tick && writer !== undefined)) return;
      const fault = "code" in tick ? tick : onTick(tick, source);
      if (fault !== undefined) job.quarantine.add({ file: source.name, line: number, text, ...fault });
    },
  });
}

/** What the first pass learns. */
class TickScan {
  readonly prices = new ObservedGrid();
  readonly bookPrices = new ObservedGrid();
  readonly qtys = new ObservedGrid();
  startSeconds = Infinity;
  isSorted = true;
  readonly #table: TickTable;
  readonly #wanted: string | undefined;
  readonly #names = new Set<string>();
  #first: Tick | undefined;
  #last: Tick | undefined;
  #isAmbiguous = false;
  #rows = 0;

  constructor(table: TickTable, wanted: string | undefined) {
    this.#table = table;
    this.#wanted = wanted?.toLowerCase();
  }

  take(tick: Tick): LineFault | undefined {
    if (this.#names.size < INSTRUMENTS_LISTED_MAX) this.#names.add(nameOf(tick));
    if (!this.isWanted(tick)) return undefined;
    if (!this.isPlausible(tick)) return FAR_TIME;
    this.#first ??= tick;
    this.#isAmbiguous ||= nameOf(tick).toLowerCase() !== nameOf(this.#first).toLowerCase();
    this.isSorted &&= this.compare(this.#last ?? tick, tick) <= 0;
    this.#last = tick;
    if (++this.#rows > ROWS_SORTED_MAX && !this.isSorted) {
      throw new UserError(
        `the rows are out of order, and at most ${ROWS_SORTED_MAX} are sorted: sort the file by time, or split it`,
      );
    }
    this.startSeconds = Math.min(this.startSeconds, secondsBefore(tick));
    this.prices.observe(tick.price);
    this.qtys.observe(tick.qty);
    if (tick.kind !== "trade") this.bookPrices.observe(tick.price);
    return undefined;
  }

  isWanted(tick: Tick): boolean {
    if (this.#wanted === undefined || tick.symbol === undefined) return true;
    return tick.symbol.toLowerCase() === this.#wanted || nameOf(tick).toLowerCase() === this.#wanted;
  }

  isPlausible(tick: Tick): boolean {
    return isNear(tick, tick.receiveSeconds) && isNear(tick, (this.#first ?? tick).receiveSeconds);
  }

  compare(a: Tick, b: Tick): number {
    return receiveMicros(a) - receiveMicros(b) || (this.#table.hasConsecutiveIds ? numericId(a) - numericId(b) : 0);
  }

  /** The first tick of the one instrument to import. */
  chosen({ inputPath, quarantine }: ImportJob): Tick {
    if (this.#first !== undefined && !this.#isAmbiguous) return this.#first;
    if (this.#names.size === 0 || (this.#first ?? this.#wanted) === undefined)
      throw quarantine.nothingImported(inputPath);
    throw new UserError(
      `${inputPath}: a dataset holds one instrument: choose with --symbol from ${[...this.#names].join(", ")}`,
    );
  }
}

/** Numbers the stretches of the files in which the time never steps back. */
function partNumbering(): (tick: Tick, source: TickSource) => number {
  const latest = new Map<TickSource, { readonly part: number; time: number }>();
  let parts = 0;
  return (tick, source) => {
    const time = receiveMicros(tick);
    let last = latest.get(source);
    if (last === undefined || time < last.time) {
      last = { part: parts++, time };
      latest.set(source, last);
    }
    last.time = time;
    return last.part;
  };
}

function keyOf({ kind, side, price, qty, eventMicros }: Tick): string {
  return `${kind} ${side} ${price} ${qty} ${eventMicros}`;
}

function nameOf({ venue, symbol = "?" }: Tick): string {
  return `${venue}:${symbol}`;
}
