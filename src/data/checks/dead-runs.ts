// After Binance has settled a contract, its archive goes on publishing flat candles without volume, and funding rates.
// Vendors pad the prices of delisted shares in the same way.
import { plural } from "../../core/figure-text.ts";
import { DAY_MS, HOUR_MS, timeText } from "../time/bar-time.ts";
import type { BarOptions } from "../bar-types.ts";
import type { Reading } from "../formats/readings.ts";
import { blocksOf, rewritten, RowSlot, type Spool } from "../series/row-spool.ts";
import { FRIDAY, SATURDAY, weekdayOf } from "../time/time-zones.ts";

/** A shorter run of candles without a trade is a quiet spell or an outage. */
const RUN_MIN = { lengthMs: DAY_MS, count: 5 };
/** A coin that trades again is another listing if it has rested this long, or returns at a price this far away. */
const RELISTING = { lengthMs: 30 * DAY_MS, priceFactor: 1.5 };
/** A market that rarely trades has other pauses that are at least this share as long. */
const SIMILAR_SHARE = 1 / 3;

/** Consecutive candles with one price and a volume of 0, which follow a candle with trades. */
interface DeadRun {
  readonly firstMs: number;
  /** Of its first candle: the place among all rows, and that in the files. */
  readonly index: number;
  readonly position: number;
  readonly price: number;
  count: number;
  lengthMs: number;
  /** The candle after it. Left out where the run lasts to the end. */
  next?: { readonly openMs: number; readonly open: number };
}

interface Market extends Pick<BarOptions, "fromMs" | "toMs" | "endsAtDelisting"> {
  readonly intervalMs: number;
  /** Whether it trades around the clock. A share may be suspended for months, and is then still the same. */
  readonly isCoin: boolean;
}

/**
 * Logs a delisting, and the long halts of a coin, within the chosen period.
 * @returns all rows, or with `endsAtDelisting` those of the listing in which the period begins, up to its first dead candle
 */
export function withinListing(spool: Spool, { log }: Reading, market: Market): { spool: Spool; settledMs?: number } {
  const { fromMs = -Infinity, toMs = Infinity, isCoin } = market;
  const runs = unusualRuns(deadRunsOf(spool, market.intervalMs));
  const endsListing = (run: DeadRun): boolean => run.next === undefined || (isCoin && isRelisted(run));
  const earlier = runs.findLast((run) => endsListing(run) && run.next !== undefined && run.firstMs <= fromMs);
  const end = runs.find((run) => endsListing(run) && run.firstMs > (earlier?.firstMs ?? -Infinity));
  for (const run of runs) {
    const isInPeriod = run.firstMs < Math.min(toMs, end?.firstMs ?? Infinity) && run.firstMs + run.lengthMs > fromMs;
    if (isCoin && isInPeriod && !endsListing(run)) log.add("halt", run.position, () => runText(run));
  }
  const isDelistedInPeriod = end !== undefined && end.firstMs < toMs;
  if (isDelistedInPeriod) log.add("delisted", end.position, () => runText(end) + returnText(end));
  if (market.endsAtDelisting !== true) return { spool };

  const upToEnd = end === undefined ? spool : { ...spool, count: end.index + 1 };
  const listedMs = earlier?.next?.openMs;
  return {
    spool: listedMs === undefined ? upToEnd : rewritten(upToEnd, (row) => row[RowSlot.time] >= listedMs),
    ...(end !== undefined && { settledMs: end.firstMs }),
  };
}

function deadRunsOf(spool: Spool, intervalMs: number): DeadRun[] {
  const runs: DeadRun[] = [];
  if (!hasZeroVolume(spool)) return runs;
  let run: DeadRun | undefined;
  let followsTrades = false;
  let index = 0;
  for (const [times, open, high, low, , volume, , , positions] of blocksOf(spool)) {
    for (let i = 0; i < times.length; i++, index++) {
      const isDead = volume[i] === 0 && high[i] === low[i];
      if (run !== undefined && !(isDead && open[i] === run.price)) {
        run.next = { openMs: times[i], open: open[i] };
        if (run.lengthMs < RUN_MIN.lengthMs * SIMILAR_SHARE) runs.pop();
        // The last candle with trades may be followed by a few at its close, before those at the settlement price.
        followsTrades = run.count < RUN_MIN.count;
        run = undefined;
      }
      if (isDead && run === undefined && followsTrades) {
        run = { firstMs: times[i], index, position: positions[i], price: open[i], count: 0, lengthMs: 0 };
        runs.push(run);
      }
      if (!isDead) followsTrades = volume[i] > 0;
      if (run === undefined) continue;
      run.count++;
      run.lengthMs = times[i] + intervalMs - run.firstMs;
    }
  }
  return runs;
}

/** Most series have volume in every candle, and their other columns then need not be fetched. */
function hasZeroVolume(spool: Spool): boolean {
  for (const block of blocksOf(spool, { slots: [RowSlot.time, RowSlot.volume] }))
    if (block[RowSlot.volume].includes(0)) return true;
  return false;
}

/** The long runs, unless the series has many of their length. It may have two, if it was listed twice. */
function unusualRuns(runs: readonly DeadRun[]): DeadRun[] {
  const thirdLongestMs = runs.map(({ lengthMs }) => lengthMs).sort((a, b) => b - a)[2] ?? 0;
  return runs.filter(
    (run) =>
      run.count >= RUN_MIN.count &&
      run.lengthMs >= RUN_MIN.lengthMs &&
      run.lengthMs * SIMILAR_SHARE > thirdLongestMs &&
      !isWeekend(run),
  );
}

/** Some brokers fill the weekends of currency pairs with flat candles, from Friday evening on. */
function isWeekend({ firstMs, lengthMs }: DeadRun): boolean {
  const beginsWithWeekend = weekdayOf(firstMs + 4 * HOUR_MS) === SATURDAY && weekdayOf(firstMs - HOUR_MS) === FRIDAY;
  return beginsWithWeekend && lengthMs <= 2 * DAY_MS + 4 * HOUR_MS;
}

function isRelisted({ lengthMs, price, next }: DeadRun): boolean {
  const ratio = (next?.open ?? price) / price;
  return lengthMs >= RELISTING.lengthMs || Math.max(ratio, 1 / ratio) >= RELISTING.priceFactor;
}

function runText({ firstMs, count, price }: DeadRun): string {
  return `from ${timeText(firstMs)} on, ${plural(count, "candle")} are flat at ${price} and have no volume`;
}

function returnText({ next }: DeadRun): string {
  if (next === undefined) return "";
  const time = timeText(next.openMs);
  return `. The symbol returns at ${next.open}, perhaps as another coin: test that part alone, with --from ${time.replace(" ", "T")}`;
}
