import { hash } from "node:crypto";
import { appendFileSync, globSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { mirrorPath, storeUrlOf, writerSuffix } from "../../store/s3/store-paths.ts";
import { excessReturns, periodsPerYear } from "./performance.ts";
import { blockSums, overfittingProbability } from "./statistics/overfitting.ts";
import { sharpe } from "./statistics/sharpe.ts";
import type { TrackRecord, Trials } from "./track-record.ts";

const BLOCKS = 8;
const BLOCK_DAYS_MIN = 5;

const trialSchema = z.object({
  /** A hash of the equity curve, so that repeating a run does not count as a new trial. */
  id: z.string(),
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
    id: hash("sha256", Float64Array.from(record.daily.equity)).slice(0, 16),
    period: `${record.startMs}/${record.endMs}`,
    sharpe: sharpe(returns, periodsPerYear(record)),
    blocks: returns.length < BLOCKS * BLOCK_DAYS_MIN ? null : blockSums(returns, BLOCKS),
  };
}

export interface TrialLog {
  readonly runs: string;
  /** Identifies the data set, for example by its SHA-256. */
  readonly data: string;
}

/** The trials of a data set in the runs folder. One may be there twice. */
export function storedTrials(log: TrialLog): Trial[] {
  const { folder, name } = placeOf(log);
  // Nobody can append to an object in a store, so there each command adds a file of its own.
  const url = storeUrlOf(folder);
  const cwd = url === undefined ? folder : mirrorPath(url);
  return globSync(`${name}*.ndjson`, { cwd })
    .sort()
    .flatMap((file) => boundedFile(join(cwd, file), BytesMax.state).toString().split("\n").flatMap(parseTrial));
}

function placeOf({ runs, data }: TrialLog): { folder: string; name: string } {
  return { folder: join(runs, ".trials"), name: hash("sha256", data).slice(0, 16) };
}

/**
 * Adds trials to the log of a data set in the runs folder, and returns all that were ever tried on it.
 * Overfitting is measured among those with the same period as the first of `added`.
 */
export function countTrials(log: TrialLog, added: readonly Trial[]): Trials {
  const { folder, name } = placeOf(log);
  const stored = storedTrials(log);
  const known = new Set(stored.map(({ id }) => id));
  mkdirSync(folder, { recursive: true });
  // The line break comes first, so that a line cut short by a kill cannot spoil the next.
  const lines = added.map((trial) => (known.has(trial.id) ? "" : `\n${JSON.stringify(trial)}`)).join("");
  if (lines !== "") appendFileSync(join(folder, `${name}${writerSuffix(folder)}.ndjson`), lines);
  const trials = [...new Map([...stored, ...added].map((trial) => [trial.id, trial])).values()];
  const comparable = trials.flatMap(({ period, blocks }) => (blocks && period === added.at(0)?.period ? [blocks] : []));
  return { sharpes: trials.map((trial) => trial.sharpe), overfitting: overfittingProbability(comparable) };
}

function parseTrial(line: string): Trial[] {
  try {
    return [trialSchema.parse(JSON.parse(line))];
  } catch {
    return [];
  }
}
