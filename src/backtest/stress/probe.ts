import type { Period } from "../../core/bar-interval.ts";
import type { EquityPath } from "../../results/performance/equity-path.ts";
import { Rates } from "../instruments/rates.ts";
import type { BacktestRecord } from "../run-backtest.ts";
import type { GivenSettings } from "../settings.ts";
import { type History, instrumentsOf } from "../histories/other-history.ts";
import { byExposure, type Holdings, largestHoldings, type TradedRun } from "./positions.ts";
import { isWhole, markAt, monthsOf, type Span, spanOf, yearsOf } from "./spans.ts";

const POINTS_MAX = 400;
/** A drawing shows at least this many marks before and after the loss, where there are any. */
const MARGIN_MARKS = 12;

/** What a stress test wants to know about one run. The marks stay where it ran, as they can be millions. */
export interface Probe {
  /** The loss counts from then. By default it is the worst within any month. */
  readonly struckMs?: number;
  readonly findsLargest?: boolean;
  /** Periods whose losses are wanted too. */
  readonly windows?: readonly Period[];
}

export interface Loss {
  /** A fraction of the equity at `fromMs`, and the same in money. Zero or negative. */
  readonly share: number;
  readonly amount: number;
  readonly fromMs: number;
  readonly bottomMs: number;
  /** The most that was held on the way down; null if nothing was held at any close. */
  readonly held: Holdings | null;
  /** For a drawing. The price is the benchmark's. */
  readonly path: Pick<EquityPath, "timeMs" | "equity" | "price">;
}

export interface Probed {
  readonly loss: Loss;
  readonly months: readonly Span[];
  readonly years: readonly Span[];
  readonly whole: Span;
  /** Whether one of the run's own loss limits was reached. */
  readonly hasMetLimit: boolean;
  readonly hasMarginCall: boolean;
  readonly largest: readonly Holdings[];
  /** The same, counted after the orders that were under way. */
  readonly largestOrdered: readonly Holdings[];
  /** For each window: from its start to its lowest close. Null if the run does not cover it. */
  readonly windowLosses: readonly (number | null)[];
}

export function probeRun(
  probe: Probe,
  record: BacktestRecord,
  path: EquityPath,
  options: History & GivenSettings,
): Probed {
  const { struckMs, findsLargest = false, windows = [] } = probe;
  const instruments = instrumentsOf(options);
  const run = {
    path,
    fills: record.fills,
    instruments,
    rates: new Rates(record.currency, instruments, options.fixedRates),
  };
  const spanIn = (period: Period): Span => spanOf(path, period, record.daily.timeMs);
  const whole = spanIn(record);
  const months = monthsOf(record).map((month) => spanIn(month));
  const years = yearsOf(record).map((year) => spanIn(year));
  const worst = months.toSorted((a, b) => a.drawdown - b.drawdown).at(0) ?? whole;
  const fall =
    struckMs === undefined
      ? { startMs: worst.peakMs, endMs: worst.bottomMs }
      : { startMs: struckMs, endMs: record.endMs };
  // The liquidation of one venue among several does not show in the sum.
  const isForced = (exit: string | undefined): boolean =>
    exit === "marginCall" || (exit === "liquidation" && (record.venues?.length ?? 0) > 1);
  const covers = ({ startMs, endMs }: Period): boolean => endMs > record.startMs && startMs < record.endMs;
  return {
    loss: lossIn(run, fall),
    months: months.filter((month) => isWhole(month, 1)),
    years: years.filter((year) => isWhole(year, 12)),
    whole,
    hasMetLimit: record.counts.lossLimitsReached > 0,
    hasMarginCall: record.fills.some(({ exit, timeMs }) => isForced(exit) && timeMs >= (struckMs ?? -Infinity)),
    largest: findsLargest ? largestHoldings(run, record, "held") : [],
    largestOrdered: findsLargest ? largestHoldings(run, record, "ordered") : [],
    windowLosses: windows.map((window) => (covers(window) ? fallIn(path, window).share : null)),
  };
}

function lossIn(run: TradedRun, period: Period): Loss {
  const { timeMs, equity, price } = run.path;
  const { first, bottom, share } = fallIn(run.path, period);
  const down = { startMs: timeMs[first], endMs: timeMs[Math.max(first, bottom - 1)] };
  const held = [...largestHoldings(run, down, "held"), ...largestHoldings(run, down, "ordered")].sort(byExposure);
  const drawn = marksAround(first, bottom, timeMs.length);
  const thinned = (column: readonly number[]): number[] => drawn.map((mark) => column[mark]);
  return {
    share,
    amount: equity[bottom] - equity[first],
    fromMs: timeMs[first],
    bottomMs: timeMs[bottom],
    held: held.at(0) ?? null,
    path: { timeMs: thinned(timeMs), equity: thinned(equity), price: thinned(price) },
  };
}

function fallIn(path: EquityPath, { startMs, endMs }: Period): Record<"first" | "bottom" | "share", number> {
  const { equity } = path;
  const first = markAt(path, startMs);
  const last = markAt(path, endMs);
  let bottom = first;
  for (let mark = first; mark <= last; mark++) if (equity[mark] < equity[bottom]) bottom = mark;
  return { first, bottom, share: equity[bottom] / equity[first] - 1 };
}

/** Evenly spaced marks, with the top and the bottom among them. */
function marksAround(first: number, bottom: number, count: number): number[] {
  const margin = Math.max(MARGIN_MARKS, Math.ceil((bottom - first) / 5));
  const from = Math.max(0, first - margin);
  const to = Math.min(count - 1, bottom + margin);
  const step = Math.max(1, Math.ceil((to - from) / POINTS_MAX));
  const marks = new Set([first, bottom, to]);
  for (let mark = from; mark < to; mark += step) marks.add(mark);
  return [...marks].sort((a, b) => a - b);
}
