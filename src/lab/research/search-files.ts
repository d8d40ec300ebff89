import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { writeAtomically } from "../../store/write-atomically.ts";

const figure = z.number().nullable();
const severity = z.enum(["critical", "warning", "not checked", "note", "passed"]);

export const PROPOSAL = z.strictObject({
  hypothesis: z.string().describe("What the market does and why, in one or two sentences"),
  refutation: z.string().describe("Which result would show that it is wrong"),
  code: z.string().describe("The whole strategy file"),
});

const FIGURES = z.object({
  totalReturn: figure,
  sharpe: figure,
  maxDrawdown: z.number(),
  fills: z.number(),
  /** Earlier versions stored neither this nor the next two. */
  bets: z.number().optional(),
  barMs: z.number().optional(),
  /** What the code did, in sentences. */
  behaviour: z.array(z.string()).optional(),
  hasShorts: z.boolean(),
  /** The estimate's ratio, by the year. */
  edge: figure,
  estimate: z.object({ sharpe: z.number(), periods: z.number(), skew: z.number(), kurtosis: z.number() }).nullable(),
  findings: z.array(z.object({ check: z.string(), severity, sentence: z.string() })).readonly(),
});

const TRIAL = PROPOSAL.extend({
  number: z.int(),
  figures: FIGURES.optional(),
  error: z.string().optional(),
  /** What was unusable, if the trial failed before it saw any data. It then does not raise the bar. */
  refused: z.enum(["answer", "code"]).optional(),
});

const ACHIEVED = z.object({ score: figure, totalReturn: figure });
const LUCK_OUTCOMES = z.array(z.union([ACHIEVED, z.object({ failure: z.string() })]));

const LUCK = z.object({
  verdict: z.enum(["beats luck", "may be luck", "no profit", "cannot tell"]),
  sentence: z.string(),
  histories: z.int(),
  asGood: z.int(),
  failed: z.int(),
  pValue: figure,
  real: ACHIEVED,
  outcomes: LUCK_OUTCOMES.readonly(),
  doubts: z
    .array(z.object({ cause: z.enum(["column", "spread", "income", "variants"]), sentence: z.string() }))
    .readonly()
    .optional(),
  spreads: z.record(z.string(), z.number()).optional(),
  scoreName: z.string(),
  comparesReturns: z.boolean().optional(),
  method: z.string(),
});

const OPENED = z.object({
  trial: z.int(),
  counted: z.int(),
  /** How far the luck test has come. Its length is fixed here, so that nobody can stop it while it looks good. */
  luck: z.object({ histories: z.int(), outcomes: LUCK_OUTCOMES }).optional(),
});

const VERDICT = z.object({
  isFound: z.boolean(),
  sentence: z.string(),
  holdOut: FIGURES.optional(),
  /** Only if the candidate has met all other conditions. */
  luck: LUCK.optional(),
  /** "absolute dates", "absolute prices", both or neither. */
  dependsOn: z.array(z.string()).optional(),
  /** The candidate waits for the user's permission to open the hold-out. */
  isDeferred: z.boolean().optional(),
});

export const SEARCH_STATE = z.object({
  format: z.literal(1),
  /** The sentence on made-up prices, if the data has such. */
  madeUp: z.string().optional(),
  cutMs: z.number(),
  trials: z.array(TRIAL),
  /** A trial that is paid for, and has not finished. */
  pending: TRIAL.optional(),
  /** Includes the worst cost of each request that was never answered. */
  spentMicroUsd: z.number(),
  /** The trial that the researcher wants tested. */
  chosen: z.int().optional(),
  /** Written before the hold-out is read. */
  opened: OPENED.optional(),
  verdict: VERDICT.optional(),
});

export type Proposal = z.infer<typeof PROPOSAL>;
export type Figures = z.infer<typeof FIGURES>;
export type ResearchTrial = z.infer<typeof TRIAL>;
export type SearchState = z.infer<typeof SEARCH_STATE>;
export type Verdict = NonNullable<SearchState["verdict"]>;

/** A kill leaves the old file or the new one. */
export function writeWhole(path: string, value: unknown): void {
  mkdirSync(dirname(path), { recursive: true });
  writeAtomically(path, JSON.stringify(value), { isDurable: true });
}

/** @throws {UserError} because going on without the file would forget trials, or a used hold-out */
export function readWhole<Value>(path: string, schema: z.ZodType<Value>): Value {
  const text = boundedFile(path, BytesMax.state).toString();
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    throw new UserError(`${path} is damaged, or comes from a newer version: restore it, or upgrade`);
  }
}

/** Two processes on one search would each spend its budget. @returns how to unlock @throws {UserError} */
export function lockFolder(folder: string): () => void {
  const path = join(folder, "lock");
  const pid = existsSync(path) ? Number(boundedFile(path, BytesMax.note).toString()) : 0;
  if (pid > 0 && pid !== process.pid && isRunning(pid))
    throw new UserError(`process ${pid} is running this search; if it is not, delete ${path}`);
  const unlock = (): void => rmSync(path, { force: true });
  unlock();
  mkdirSync(folder, { recursive: true });
  writeFileSync(path, String(process.pid), { flag: "wx" });
  return unlock;
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
