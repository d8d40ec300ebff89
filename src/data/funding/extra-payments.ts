// A perpetual on a share pays its dividend as a second funding payment, which is stamped just after the regular one.
import { plural } from "../../core/figure-text.ts";
import { LINES_PER_FILE } from "../checks/defects.ts";
import { forEachRow, rewritten, RowSlot, type Spool } from "../series/row-spool.ts";
import { timeText } from "../time/bar-time.ts";

/** Two rates that are nearer than this are one payment, written with more or fewer decimals. */
const ROUNDING = 1e-6;
/** Dividends are rare. More pairs than this are two contracts in one table. */
const EXTRAS_MAX = { count: 2, share: 0.1 };

/** Adds each further payment of a file to the first that was due with it. @param spool in time order, with each stamp once */
export function withExtrasAdded(spool: Spool, dueMsOf: (timeMs: number) => number, assumptions: Set<string>): Spool {
  /** By the stamp of a first payment: the sum with its extras. */
  const sums = new Map<number, number>();
  const extrasMs = new Set<number>();
  let first = { timeMs: NaN, file: NaN, rates: [] as number[] };
  forEachRow(spool, ({ [RowSlot.time]: timeMs, [RowSlot.close]: rate, [RowSlot.position]: position }) => {
    const file = Math.floor(position / LINES_PER_FILE);
    if (dueMsOf(timeMs) !== dueMsOf(first.timeMs)) first = { timeMs, file, rates: [rate] };
    else if (file === first.file && first.rates.every((known) => Math.abs(known - rate) > ROUNDING)) {
      sums.set(first.timeMs, (sums.get(first.timeMs) ?? first.rates[0]) + rate);
      first.rates.push(rate);
      extrasMs.add(timeMs);
    }
  });
  if (sums.size === 0 || sums.size > Math.max(EXTRAS_MAX.count, EXTRAS_MAX.share * spool.count)) return spool;

  const [firstMs] = sums.keys();
  assumptions.add(
    `A second payment at one funding time, such as a dividend, is added to the first: ${plural(extrasMs.size, "payment")}, from ${timeText(dueMsOf(firstMs))} on.`,
  );
  return rewritten(spool, (row) => {
    const sum = sums.get(row[RowSlot.time]);
    if (sum !== undefined) row[RowSlot.close] = Number(sum.toPrecision(15));
    return !extrasMs.has(row[RowSlot.time]);
  });
}
