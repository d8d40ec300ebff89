import { decimalGrid, parseOnGrid } from "../../../core/decimal.ts";
import { UserError } from "../../../core/errors.ts";
import { matchingNotes } from "../../../model/matching-notes.ts";
import { RecordingWriter } from "../../../store/columnar/recording-writer.ts";
import { applicable, type ImportJob, type SourceSummary } from "../../../store/import/import-types.ts";
import { PRICE_SCALE, priceText } from "../dbn/record.ts";
import type { DbnDownload } from "./dbn-download.ts";
import { InstrumentScan, refined } from "./dbn-scan.ts";
import { LevelRows } from "./level-rows.ts";
import { OrderRows } from "./order-rows.ts";
import { RowSink } from "./row-sink.ts";

const SYMBOLS_LISTED_MAX = 20;
const FINEST_GRID = decimalGrid(priceText(1));

/**
 * Imports one instrument in two passes: the first finds its grid and its opening, the second writes it.
 * @throws {UserError} where `symbol` does not choose one instrument, or no book can hold it
 */
export async function importDbn(download: DbnDownload, job: ImportJob): Promise<SourceSummary> {
  const scan = await scanChosen(download, job);
  const { symbol, contract } = scan.instrument;
  const startMs = scan.startMs - (scan.startMs % 1000);
  const { tick, bookTick } = ticksOf(scan, job);
  const [{ dataset, schema }] = download.files;
  const writer = new RecordingWriter(job.outputPath, {
    source: { kind: `databento-${schema}`, files: job.files, damages: [...download.damages] },
    instrument: {
      symbol,
      venue: dataset,
      tick: priceText(tick),
      lot: "1",
      tickFrom: job.tick === undefined ? "observed" : "given",
      lotFrom: "observed",
      bookTick: priceText(bookTick),
      contract,
    },
    startUnixNs: `${startMs}000000`,
    timeNote: "both times are ts_recv, Databento's time of capture in UTC",
  });
  try {
    const sink = new RowSink(writer, { startMs, tick });
    const rows = scan.hasOrders ? new OrderRows(sink, scan) : new LevelRows(sink, scan);
    await download.forEach(job.pass(writer), (record, instrument) => {
      if (instrument.symbol !== symbol) return;
      sink.begin(record);
      rows.take(record);
    });
    rows.end();
    if (writer.rows === 0) throw job.quarantine.nothingImported(job.inputPath);
    const { counts } = sink;
    writer.close(counts);
    const warnings = applicable([
      [scan.awaitsOpening, `The recording begins with the opening at ${new Date(startMs).toISOString()}`],
      [
        rows instanceof OrderRows && !rows.isComplete,
        "There is no snapshot, so older orders are missing: download from midnight UTC on",
      ],
      [
        counts.crossedBooks > 0,
        `Stretches without a book, because it was crossed as before an opening: ${counts.crossedBooks}`,
      ],
      [
        counts.pricesLeftOut > 0,
        `Prices left out because they are 0 or less, or too high for a book: ${counts.pricesLeftOut}`,
      ],
      [
        counts.doubtfulRecords > 0,
        `Records that Databento marks as following a gap in its capture: ${counts.doubtfulRecords}`,
      ],
      [
        contract?.kind === "future" && contract.multiplier === undefined,
        `The value of a point is unknown: put the definitions beside the file, or state the multiplier of ${symbol} where you trade it`,
      ],
    ]);
    warnings.unshift(...download.damages, ...download.notes, ...matchingNotes(symbol, contract));
    return { header: writer.header, rows: writer.rows, times: writer.times, counts, gaps: [], warnings };
  } finally {
    writer.discard();
  }
}

async function scanChosen(download: DbnDownload, job: ImportJob): Promise<InstrumentScan> {
  const scans = new Map<string, InstrumentScan>();
  await download.forEach(job.pass(), (record, instrument, file) => {
    let scan = scans.get(instrument.symbol);
    if (scan === undefined) scans.set(instrument.symbol, (scan = new InstrumentScan(record, instrument)));
    scan.take(record, file);
  });
  if (scans.size === 0) throw new UserError([`${job.inputPath}: holds no prices`, ...download.damages].join("; "));
  const chosen = [...scans].filter(([symbol]) => symbol.toUpperCase() === (job.symbol ?? symbol).toUpperCase());
  if (chosen.length !== 1) {
    // Spreads have the longer names.
    const names = [...scans.keys()].sort((a, b) => a.length - b.length).slice(0, SYMBOLS_LISTED_MAX);
    throw new UserError(
      `${job.inputPath}: a recording holds one instrument: choose with tradeswarm data import --symbol from ${names.join(", ")}${scans.size > names.length ? ", …" : ""}`,
    );
  }
  const [[, scan]] = chosen;
  if (scan.refusal !== undefined) throw scan.refusal;
  return scan;
}

/** The contract's tick, unless prices lie between its steps, as the legs of a spread may. */
function ticksOf(
  { instrument, bookStep, tradeStep }: InstrumentScan,
  job: ImportJob,
): Record<"tick" | "bookTick", number> {
  if (Number(job.lot ?? 1) !== 1)
    throw new UserError(`--lot: DBN counts whole contracts: expected 1, found ${job.lot}`);
  const stated = parseOnGrid(job.tick ?? instrument.contract?.tick ?? "0", FINEST_GRID);
  const bookTick = refined(stated, bookStep) || tradeStep || PRICE_SCALE;
  const tick = refined(bookTick, tradeStep);
  if (job.tick !== undefined && tick !== stated)
    throw new UserError(`--tick: expected a divisor of ${priceText(refined(bookStep, tradeStep))}, found ${job.tick}`);
  return { tick, bookTick };
}
