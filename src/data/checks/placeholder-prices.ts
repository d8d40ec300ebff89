import type { SeriesTerms } from "../bar-types.ts";
import type { DefectLog } from "./defects.ts";
import { blocksOf, rewritten, RowSlot, type Spool } from "../series/row-spool.ts";
import { dayText } from "../time/time-zones.ts";

/** What vendors write for a missing price. */
const PLACEHOLDER = /^(?:0|-1|-99+(?:\.9+)?)$/;
/** Rows on either side that show how a price moves. */
const NEIGHBOURS = 10;
/** How many of its usual steps a price may go to reach a value that is also a placeholder. */
const STEPS_MAX = 5;

/** Of the rows with a price of 0 or less, keeps those of a market that really went there, as oil and spreads do. */
export function withoutPlaceholders(spool: Spool, { realJumps, timeZone }: SeriesTerms, log: DefectLog): Spool {
  const closes = new Float64Array(spool.count);
  let at = 0;
  for (const block of blocksOf(spool)) {
    closes.set(block[RowSlot.close], at);
    at += block[RowSlot.close].length;
  }
  const goesBelowZero =
    closes.some((close) => close < 0 && !isPlaceholder(close)) || (closes.includes(0) && closes.includes(-1));
  at = -1;
  return rewritten(spool, (row) => {
    at++;
    if (row[RowSlot.low] > 0) return true;
    const [timeMs, open, high, low, close] = row;
    if (realJumps?.includes(dayText(timeMs, timeZone)) === true) return true;
    const around = [
      ...closes.subarray(Math.max(0, at - NEIGHBOURS), at),
      ...closes.subarray(at + 1, at + 1 + NEIGHBOURS),
    ].filter((each) => !isPlaceholder(each));
    const steps = around
      .slice(1)
      .map((each, i) => Math.abs(each - around[i]))
      .sort((a, b) => a - b);
    const isInReach = around.some((each) => Math.abs(each - low) <= STEPS_MAX * steps[steps.length >> 1]);
    // CRSP marks the middle of a quote with a minus sign.
    const isMirrored = [closes[at - 1], closes[at + 1]].every((each) => Math.abs(each + close) < 0.1 * each);
    const isReal = isPlaceholder(low)
      ? goesBelowZero && isInReach
      : isInReach || around.some((each) => each < 0) || (Math.min(open, close) < 0 && !isMirrored);
    const prices = `open ${open}, high ${high}, low ${low}, close ${close}`;
    if (isReal) log.add("negative", row[RowSlot.position], () => `${dayText(timeMs, timeZone)} has ${prices}`);
    else
      log.add(
        "impossible",
        row[RowSlot.position],
        () => `expected prices above 0, found ${prices} (\`realJumps\` in the --instruments file keeps a day)`,
      );
    return isReal;
  });
}

function isPlaceholder(price: number): boolean {
  return price <= 0 && PLACEHOLDER.test(String(price));
}
