// A backtest cannot know whether a person would resume a desk that its loss limits have stopped, so it shows both results.
import { UserError } from "../../core/errors.ts";
import { LOSS_KINDS, LOSS_LIMITS, type LimitTexts, type LossKind } from "../../desk/model/limits.ts";
import { percentText, signed } from "../../core/figure-text.ts";
import { withPairsJoined } from "../../results/performance/hedged-trades.ts";
import { headlineFigures } from "../../results/performance/headline-figures.ts";
import { netProfit } from "../../results/performance/performance.ts";
import { resultsOf } from "../../results/performance/results.ts";
import type { LimitedRerun, TrackRecord } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import { ReportClock } from "../../results/report/results/clock.ts";
import type { BacktestRecord } from "../backtest-record.ts";
import { resultHash } from "../orders/order-tape.ts";

export const LIVE_LIMITS = "live limits";

/** What is left of a position that was closed in parts, as a share of the last part. */
const ROUNDING = 1e-9;
const LOSS_WORDS: Readonly<Record<LossKind, string>> = { dailyLoss: "lost in a day", drawdown: "below the peak" };

/** Empty if the default limits leave the result as it is. */
export interface LimitsOutcome {
  readonly finding?: Finding | undefined;
  readonly limited?: LimitedRerun | undefined;
}

/** Runs the backtest again with these further limits. It must not pay for anything. @throws {UserError} if it cannot */
export type RerunUnder = (limits: LimitTexts) => Promise<BacktestRecord>;

/** A loss limit only holds entries back, so it changes nothing unless one follows after it was reached. */
export function mayMeetDefaultLimits(record: BacktestRecord): boolean {
  const first = reachedDefaults(record).at(0);
  return first !== undefined && hasEntryFrom(record, first.timeMs);
}

/** Reruns a backtest under the default loss limits of `paper` and `live`, if they may have held an entry back. */
export async function tryDefaultLimits(record: BacktestRecord, rerun: RerunUnder): Promise<LimitsOutcome> {
  if (!mayMeetDefaultLimits(record)) return {};
  const limits = record.defaultLimits;
  let other: BacktestRecord;
  try {
    other = await rerun(limits);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const sentence = `It reached the default loss limits of paper and live (${reachedText(record)}), and no rerun could show what they would cost: ${error.message.split("\n")[0]}.`;
    return { finding: { check: LIVE_LIMITS, severity: "warning", sentence } };
  }
  if (resultHash(other) === resultHash(record)) return {};

  const results = resultsOf(other);
  const figures = headlineFigures({ ...results, record: withPairsJoined(other) });
  const limited = { limits, performance: results.performance, costs: other.costs, figures };
  return { finding: findingOf(record, other), limited };
}

/** The record with the rerun's figures and its finding. */
export function withLimitsOutcome(record: BacktestRecord, { finding, limited }: LimitsOutcome): BacktestRecord {
  return finding === undefined ? record : { ...record, limited, findings: [...(record.findings ?? []), finding] };
}

/** For a strategy that may pay a model in each run. @param client such as "openai" */
export function refuseRerun(client: string): never {
  throw new UserError(`it would call ${client} again, which may cost money`);
}

function findingOf(record: BacktestRecord, other: BacktestRecord): Finding {
  const gainOf = (run: TrackRecord): string => signed(percentText(netProfit(run) / run.startingCash));
  const stoppedMs = other.defaultLimitsMs?.drawdown;
  const isStopped = stoppedMs !== undefined && LOSS_LIMITS.drawdown.share in record.defaultLimits;
  const effect = isStopped
    ? `stopped new entries on ${new ReportClock(record).closing(stoppedMs)} (${lossText("drawdown")})`
    : `held entries back (${reachedText(record)})`;
  const [limited, free] = [gainOf(other), gainOf(record)];
  const gain = limited === free ? `still returns ${free}` : `returns ${limited} instead of ${free}`;
  const sentence = `In live trading, the default loss limits would have ${effect}. The rerun with these limits ${gain}.`;
  return { check: LIVE_LIMITS, severity: "warning", sentence };
}

/** The defaults that no stated limit has replaced and that the run has reached, the earliest first. */
function reachedDefaults({
  defaultLimits,
  defaultLimitsMs = {},
}: BacktestRecord): { kind: LossKind; timeMs: number }[] {
  const reached = LOSS_KINDS.flatMap((kind) => {
    const timeMs = defaultLimitsMs[kind];
    return timeMs !== undefined && LOSS_LIMITS[kind].share in defaultLimits ? { kind, timeMs } : [];
  });
  return reached.sort((a, b) => a.timeMs - b.timeMs);
}

function reachedText(record: BacktestRecord): string {
  const [{ kind, timeMs }] = reachedDefaults(record);
  return `${lossText(kind)}, first on ${new ReportClock(record).closing(timeMs)}`;
}

function lossText(kind: LossKind): string {
  return `${LOSS_LIMITS[kind].defaultPercent}% ${LOSS_WORDS[kind]}`;
}

/** Whether a fill opens a position or adds to one. An order that trades at a close bears the millisecond before it. */
function hasEntryFrom({ fills }: TrackRecord, fromMs: number): boolean {
  const positions = new Map<string, number>();
  for (const { timeMs, agent, instrument, side, qty, splitFactor = 1 } of fills) {
    const position = `${agent} ${instrument}`;
    const change = (side === "buy" ? qty : -qty) / splitFactor;
    const held = (positions.get(position) ?? 0) + change;
    if (timeMs >= fromMs - 1 && held / change > ROUNDING) return true;
    positions.set(position, held);
  }
  return false;
}
