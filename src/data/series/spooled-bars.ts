import { firstFrom } from "../../core/first-from.ts";
import type { BarChunk, BarFacts, Bars, BarSource } from "../bar-types.ts";
import { type Block, blocksOf, type Needs, RowSlot, type Spool } from "./row-spool.ts";

/** What `chunksOf` needs. */
export const BAR_COLUMNS: Needs = {
  slots: [RowSlot.time, RowSlot.open, RowSlot.high, RowSlot.low, RowSlot.close, RowSlot.volume, RowSlot.side],
};

/** Bars whose `source` can be posted to a worker thread, where `spooledBars` opens it again. */
export interface SpooledBars extends Bars {
  readonly source: BarSource;
}

export function spooledBars(source: SpooledBars["source"]): SpooledBars {
  const { facts, spool } = source;
  const within = (fromMs: number, toMs: number): Iterable<BarChunk> =>
    chunksOf(blocksWithin(spool, { fromMs, toMs }, BAR_COLUMNS));
  return {
    ...facts,
    source,
    allChunks: (fromMs = -Infinity) => within(fromMs, Infinity),
    chunks: (fromMs = -Infinity) => within(Math.max(fromMs, facts.firstMs), facts.lastMs + 1),
  };
}

export function* chunksOf(blocks: Iterable<Block>): Generator<BarChunk> {
  for (const [openMs, open, high, low, close, volume, side] of blocks)
    yield { openMs, open, high, low, close, volume, side };
}

/** The sorted rows from `fromMs` on and before `toMs`, in blocks that are never empty. */
export function* blocksWithin(
  spool: Spool,
  { fromMs, toMs }: { fromMs: number; toMs: number },
  { slots }: Needs = {},
): Generator<Block> {
  for (const block of blocksOf(spool, { slots, fromMs })) {
    const [times] = block;
    if (times[0] >= toMs) return;
    if (times[times.length - 1] < fromMs) continue;
    const start = firstFrom(times, fromMs);
    const end = firstFrom(times, toMs);
    if (end - start === times.length) yield block;
    else if (start < end) yield block.map((column) => column.subarray(start, end));
  }
}

export function extentOf(blocks: Iterable<Block>): Pick<BarFacts, "count" | "firstMs" | "lastMs"> {
  const extent = { count: 0, firstMs: NaN, lastMs: NaN };
  for (const [times] of blocks) {
    if (extent.count === 0) extent.firstMs = times[0];
    extent.count += times.length;
    extent.lastMs = times[times.length - 1];
  }
  return extent;
}
