import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { symbolOfName } from "./bar-columns.ts";
import { gridsOf } from "./bar-grids.ts";
import { alignRows, findGaps, type Spacing, spacingOf } from "./bar-spacing.ts";
import { DAY_MS, timeText } from "./bar-time.ts";
import type { BarFacts, BarOptions, Funding } from "./bar-types.ts";
import { inherited } from "./defects.ts";
import { readFiles, type SortedRows } from "./read-files.ts";
import { type Block, blocksOf, copyRow, lastRow, ROW_SLOTS, RowSlot, type Spool, SpoolWriter } from "./row-spool.ts";
import { blocksWithin, chunksOf, extentOf, type SpooledBars, spooledBars } from "./spooled-bars.ts";

export type { BarChunk, BarFacts, BarOptions, Bars, Funding } from "./bar-types.ts";

/**
 * Reads candles or trades from a file, a folder or several files, in any format of docs/backtesting/data.md. Each file is parsed
 * once; long series wait in a temporary file.
 *
 * @throws {UserError} where the files hold something else or several instruments, or no bar is in the period
 */
export async function openBars(path: string | readonly string[], options: BarOptions = {}): Promise<SpooledBars> {
  const paths = [path].flat();
  const bars = await openSeries(paths, options);
  if (bars.kind === "funding") throw new UserError(`${paths[0]}: holds funding rates, expected candles or trades`);
  return bars;
}

/** Like `openBars`, and also reads funding rates. */
export async function openSeries(paths: readonly string[], options: BarOptions): Promise<SpooledBars> {
  const rows = await readFiles(paths, options);
  const { kind } = rows.columns;
  const { log, stored, symbols, assumptions, emptyStepMs } = rows.reading;
  const measured = kind === "candles" ? spacingOf(rows.spool) : undefined;
  const spacing = measured && {
    ...measured,
    intervalMs: stored.at(0)?.intervalMs || measured.intervalMs || emptyStepMs,
  };
  const spool = spacing === undefined ? rows.spool : settleCandles(rows, spacing);
  const { fromMs = -Infinity, toMs = Infinity } = options;
  const blocks = (): Iterable<Block> => blocksWithin(spool, { fromMs, toMs });
  const extent = extentOf(blocks());
  if (extent.count === 0) {
    const { firstMs, lastMs } = extentOf(blocksOf(spool));
    const asked =
      (Number.isFinite(fromMs) ? ` from ${timeText(fromMs)}` : "") +
      (Number.isFinite(toMs) ? ` before ${timeText(toMs)}` : "");
    throw new UserError(
      `${paths[0]}: has no ${kind}${asked}: it covers ${timeText(firstMs)} to ${timeText(lastMs)} UTC`,
    );
  }
  if (spacing !== undefined) findGaps(blocks(), spacing, log);
  const facts: BarFacts = {
    kind,
    symbol: printable(
      options.symbol ??
        [...symbols.values()].at(0) ??
        stored.at(0)?.symbol ??
        symbolOfName(log.files[0].replace(/^.*: /, "")),
    ),
    intervalMs: spacing?.intervalMs ?? 0,
    ...extent,
    // Of the whole file, so that the choice of a period does not change the instrument.
    ...gridsOf(chunksOf(blocksOf(spool))),
    sha256: rows.sha256,
    defects: [...inherited(stored.flatMap(({ defects }) => defects)), ...log.list()],
    assumptions: [...new Set([...stored.flatMap((each) => each.assumptions), ...assumptions])],
  };
  return spooledBars({ facts, spool });
}

/** Reads a table with a time and a funding rate. @throws {UserError} where the files hold something else */
export async function openFunding(path: string | readonly string[], options: BarOptions = {}): Promise<Funding> {
  const { columns, spool, reading } = await readFiles([path].flat(), options);
  if (columns.kind !== "funding") {
    throw new UserError(`${reading.log.files[0]}: holds ${columns.kind}, expected a time and a column funding_rate`);
  }
  const column = (slot: number): Float64Array =>
    Float64Array.from(Array.from(blocksOf(spool), (block) => [...block[slot]]).flat());
  // Exchanges stamp a payment a few milliseconds after it was due.
  const timeMs = column(RowSlot.time).map((ms) => Math.round(ms / 1000) * 1000);
  return { timeMs, rate: column(RowSlot.close), defects: reading.log.list() };
}

/** Applies the rules that need the interval. */
function settleCandles({ spool: sorted, columns, reading, writtenMs }: SortedRows, spacing: Spacing): Spool {
  const { intervalMs } = spacing;
  let spool = alignRows(sorted, spacing, reading.log);
  if (columns.isStampedAtClose) {
    reading.assumptions.add("Times mark the close of each candle and were moved to its opening.");
    spool = rewrite(spool, RowSlot.time, (ms) => Math.round(ms / 1000) * 1000 - intervalMs);
  }
  if (columns.origin === "yahoo" && intervalMs <= DAY_MS && spacing.hasWeekends) {
    reading.assumptions.add("Yahoo gives a coin's volume in dollars, so volumes were left out.");
    spool = rewrite(spool, RowSlot.volume, () => NaN);
  }
  const { [RowSlot.time]: lastMs, [RowSlot.position]: position } = lastRow(spool);
  const isUnfinished = reading.stored.length === 0 && lastMs <= writtenMs && writtenMs < lastMs + intervalMs;
  if (!isUnfinished || spool.count === 1) return spool;
  reading.log.add("unfinished", position, () => `${timeText(lastMs)} was still open when the file was written`);
  return { ...spool, count: spool.count - 1 };
}

function rewrite(spool: Spool, slot: number, change: (value: number) => number): Spool {
  const writer = new SpoolWriter();
  const row = new Float64Array(ROW_SLOTS);
  for (const block of blocksOf(spool)) {
    for (let i = 0; i < block[slot].length; i++) {
      copyRow(block, i, row);
      row[slot] = change(row[slot]);
      writer.add(row);
    }
  }
  return writer.finish();
}
