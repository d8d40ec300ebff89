import { z } from "zod";
import { excessReturns, periodsPerYear } from "./performance.ts";
import { blockSums, overfittingProbability } from "./statistics/overfitting.ts";
import { sharpe } from "./statistics/sharpe.ts";
import type { TrackRecord, Trials } from "./track-record.ts";
import { shortHash } from "./tried-market.ts";
import { appendToLog, linesOfMarket, linesOfOwnLog, type TrialLog } from "./trial-logs.ts";

const BLOCKS = 8;
const BLOCK_DAYS_MIN = 5;
const STEM_CHANGES = 30;
/** Up to this share of a period, a longer file leaves the blocks of two trials comparable. */
const GROWTH_MAX = 0.02;

const trialSchema = z.object({
  /** A hash of the equity curve, so that repeating a run does not count as a new trial. */
  id: z.string(),
  /** The same for its first days alone, which a longer file does not change. */
  stem: z.string().optional(),
  /** See `TrialLog`. Releases up to 0.4.0 stored neither this nor the stem. */
  strategy: z.string().optional(),
  period: z.string(),
  sharpe: z.number().nullable(),
  blocks: z
    .array(z.tuple([z.number(), z.number()]).readonly())
    .length(BLOCKS)
    .readonly()
    .nullable(),
});

/** What is remembered of a variant: a few hundred bytes of JSON. */
export type Trial = z.infer<typeof trialSchema>;

export function trialOf(record: TrackRecord): Trial {
  // The steady cents of a model that never trades make a huge ratio, which would deflate all other trials.
  const hasOnlyPaid = record.fills.length === 0 && record.costs.model > 0;
  const returns = hasOnlyPaid ? excessReturns(record).map(() => 0) : excessReturns(record);
  return {
    id: shortHash(Float64Array.from(record.daily.equity)),
    stem: stemOf(record),
    period: `${record.startMs}/${record.endMs}`,
    sharpe: sharpe(returns, periodsPerYear(record)),
    blocks: returns.length < BLOCKS * BLOCK_DAYS_MIN ? null : blockSums(returns, BLOCKS),
  };
}

/** A hash of the start and the first changes of the equity. Undefined if it has had too few. */
function stemOf({ startMs, daily: { equity } }: TrackRecord): string | undefined {
  let changes = 0;
  // The last day may not be over.
  for (let day = 1; day < equity.length - 1; day++) {
    if (equity[day] !== equity[day - 1] && ++changes === STEM_CHANGES)
      return shortHash(Float64Array.from([startMs, ...equity.slice(0, day + 1)]));
  }
  return undefined;
}

/** The trials in the runs folder that were made on the same market in an overlapping period, and the added ones. Each is there once. */
export function trialsWith(log: TrialLog, added: readonly Trial[]): Trial[] {
  const overlaps = ({ period }: Trial): boolean => {
    const [fromMs, toMs] = period.split("/").map(Number);
    // A trial of research whose code failed has no period.
    return period === "" || (fromMs < log.period.endMs && toMs > log.period.startMs);
  };
  const stored = parseTrials(linesOfMarket(log)).filter(overlaps);
  const distinct = [...new Map([...stored, ...added].map((trial) => [trial.id, trial])).values()];
  return withoutRepeats(distinct, new Set(added.map(({ id }) => id)));
}

/**
 * A variant that runs again on a longer file keeps its stem, but so do variants that differ only later. So of the trials with
 * one stem, as many count as there were in any one period: the added ones first, and then the latest.
 */
function withoutRepeats(trials: readonly Trial[], addedIds: ReadonlySet<string>): Trial[] {
  const stems = Map.groupBy(trials, ({ stem, id }) => stem ?? id);
  return Array.from(stems.values(), (alike) => {
    const count = Math.max(...Array.from(Map.groupBy(alike, ({ period }) => period).values(), ({ length }) => length));
    const rankOf = (trial: Trial): number => (addedIds.has(trial.id) ? Number.MAX_VALUE : endOf(trial));
    return alike.sort((a, b) => rankOf(b) - rankOf(a)).slice(0, count);
  }).flat();
}

/**
 * Adds trials to the runs folder, and returns all that count with them. Overfitting is measured among those of the same
 * strategy and nearly the same period as the first of `added`.
 */
export function countTrials(log: TrialLog, added: readonly Trial[]): Trials {
  const { strategy } = log;
  const own = added.map((trial) => ({ ...trial, strategy }));
  const known = new Set(parseTrials(linesOfOwnLog(log)).flatMap((each) => (each.strategy === strategy ? each.id : [])));
  appendToLog(
    log,
    own.filter(({ id }) => !known.has(id)).map((trial) => JSON.stringify(trial)),
  );

  const trials = trialsWith(log, own);
  const first = own.at(0);
  const compared = trials.flatMap((trial) =>
    first && trial.blocks && trial.strategy === strategy && hasSameDays(trial, first) ? [trial.blocks] : [],
  );
  return {
    sharpes: trials.map((trial) => trial.sharpe),
    overfitting: overfittingProbability(compared),
    compared: compared.length,
  };
}

function hasSameDays(trial: Trial, other: Trial): boolean {
  const [fromMs, toMs] = other.period.split("/").map(Number);
  return trial.period.startsWith(`${fromMs}/`) && Math.abs(endOf(trial) - toMs) <= GROWTH_MAX * (toMs - fromMs);
}

function endOf({ period }: Trial): number {
  return Number(period.split("/").at(-1));
}

function parseTrials(lines: readonly string[]): Trial[] {
  return lines.flatMap((line) => parseTrial(line));
}

function parseTrial(line: string): Trial[] {
  try {
    return [trialSchema.parse(JSON.parse(line))];
  } catch {
    return [];
  }
}
