// What each kind of run has stored, in short. No code of the run is executed.
import { basename, dirname, join } from "node:path";
import { z } from "zod";
import { percentText, plural } from "../../core/figure-text.ts";
import type { KindLabel } from "./kind-name.ts";
import { BACKTEST_FILE, deskSummaries, hasFile, readRunJson } from "./run-files.ts";
import { withoutConfig } from "../../agents/strategy/config-parameter.ts";

export interface RunDescription {
  /** Its data, seed, parameters or verdict. */
  readonly detail: string;
  readonly performance?: Readonly<Record<string, unknown>>;
  /** The same figures under the default loss limits of a desk, where they would change the result. */
  readonly limited?: Readonly<Record<string, unknown>> | undefined;
  /** Given where the files say more than the kind does: whether desks traded on paper or live. */
  readonly label?: KindLabel;
  readonly problem?: string | undefined;
  /** The sentence on made-up prices, if it has such. */
  readonly madeUp?: string | undefined;
  /** The command that made it. */
  readonly command?: string;
}

const UNFINISHED = "it has no result: it was cut off, or is still going";

// Only what is shown, so that the files of all versions fit.
const values = z.record(z.string(), z.unknown()).default({});
const sentence = z.string().optional();
const RESULT = z.object({
  madeUp: sentence,
  performance: values,
  failure: z.string().optional(),
  rivals: z.object({}).optional(),
});
const CHECKED = z.object({
  performance: values,
  unfinishedChecks: z.array(z.string()).optional(),
  summary: z.object({ madeUp: sentence }).optional().catch(undefined),
});
const BACKTEST = z.object({
  data: z.array(z.object({ name: z.string() })),
  settings: z.object({ parameters: values }),
});
const SWEEP = z.object({
  madeUp: sentence,
  runs: z.number(),
  best: z.object({ parameters: values, performance: values }),
  withDefaultLimits: z.object({ performance: values }).optional(),
});
const figure = z.number().nullish();
const WALK_FORWARD = z.object({
  madeUp: sentence,
  runs: z.number(),
  walkForward: z.object({
    totalReturn: figure,
    cagr: figure,
    maxDrawdown: figure,
    sharpe: figure,
    folds: z.array(z.unknown()),
  }),
});
const MANIFEST = z.object({ scenario: z.object({ seed: z.number() }) });
const SUMMARY = z.object({
  madeUp: sentence,
  name: z.string(),
  profit: z.string(),
  asset: z.string(),
  hasEnded: z.boolean(),
  mode: z.enum(["paper", "live"]).optional(),
});
const CANDLE_STRESS = z.object({
  madeUp: sentence,
  command: z.string(),
  worst: z.object({ cause: z.string(), share: z.number() }).nullable(),
});
const TWIN_STRESS = z.object({ command: z.string(), strategy: z.string(), market: z.string() });
const STUDY = z.object({ command: z.string(), question: z.string() });
const SCENARIO_SWEEP = z.object({ command: z.string(), scenario: z.string(), varied: z.array(z.string()) });
const CONTEST = z.object({ ranking: z.array(z.object({ name: z.string() })) });
const SEARCH = z.object({
  madeUp: sentence,
  trials: z.array(z.unknown()),
  verdict: z.object({ sentence: z.string() }).optional(),
});

export function describeBacktest(folder: string): RunDescription {
  const { data, settings } = readRunJson(folder, BACKTEST_FILE, BACKTEST);
  const words = [...pairs(settings.parameters), ...data.map(({ name }) => basename(name))];
  const stored = hasFile(folder, "performance.json") ? readRunJson(folder, "performance.json", CHECKED) : undefined;
  const unfinished = stored?.unfinishedChecks?.join(", ");
  const problem = unfinished && `it was interrupted, or is still being checked: no result yet for ${unfinished}`;
  return { detail: words.join(" "), performance: stored?.performance ?? {}, problem, madeUp: stored?.summary?.madeUp };
}

export function describeSweep(folder: string): RunDescription {
  const { runs, best, withDefaultLimits, madeUp } = readRunJson(folder, "sweep.json", SWEEP);
  return {
    detail: `best of ${runs} runs: ${pairs(best.parameters).join(" ")}`,
    performance: best.performance,
    limited: withDefaultLimits?.performance,
    madeUp,
  };
}

export function describeWalkForward(folder: string): RunDescription {
  const { runs, walkForward, madeUp } = readRunJson(folder, "sweep.json", WALK_FORWARD);
  const { folds, ...performance } = walkForward;
  return {
    detail: `out of sample, in ${plural(folds.length, "window")} that chose among ${runs} runs`,
    performance,
    madeUp,
  };
}

export function describeCandleStress(folder: string): RunDescription {
  const { command, worst, madeUp } = readRunJson(folder, "stress.json", CANDLE_STRESS);
  return { command, madeUp, detail: worst === null ? "" : `worst loss ${percentText(-worst.share)}: ${worst.cause}` };
}

export function describeTwinStress(folder: string): RunDescription {
  const { command, strategy, market } = readRunJson(folder, "result.json", TWIN_STRESS);
  return { command, detail: `${strategy} in ${market}` };
}

export function describeStudy(folder: string): RunDescription {
  const { command, question } = readRunJson(folder, "result.json", STUDY);
  return { command, detail: question };
}

export function describeScenarioSweep(folder: string): RunDescription {
  const { command, scenario, varied } = readRunJson(folder, "result.json", SCENARIO_SWEEP);
  return { command, detail: `${scenario} by ${varied.join(" and ")}` };
}

export function describeContest(folder: string): RunDescription {
  if (!hasFile(folder, "result.json")) return { detail: "", problem: UNFINISHED };
  const { ranking } = readRunJson(folder, "result.json", CONTEST);
  return { detail: `by mean profit: ${ranking.map(({ name }) => name).join(", ")}` };
}

export function describeResearch(folder: string): RunDescription {
  const { trials, verdict, madeUp } = readRunJson(folder, "search.json", SEARCH);
  return { madeUp, detail: verdict?.sentence ?? `not finished, after ${plural(trials.length, "trial")}` };
}

export function describeSimulation(folder: string): RunDescription {
  // The market of `paper --simulated` is there for its desks.
  if (deskSummaries(folder).length > 0) return describeDesks(folder);
  const detail = `seed ${readRunJson(folder, "manifest.json", MANIFEST).scenario.seed}`;
  if (!hasFile(folder, "result.json")) return { detail, problem: UNFINISHED };
  const { performance, failure, rivals, madeUp } = readRunJson(folder, "result.json", RESULT);
  const problem = hasFile(folder, "journal.tsj") ? failure : "journal.tsj is missing";
  return { detail, performance: rivals === undefined ? performance : {}, problem, madeUp };
}

export function describeDesks(folder: string): RunDescription {
  const files = deskSummaries(folder);
  if (files.length === 0) return { detail: "", problem: UNFINISHED };
  const desks = files.map((file) => readRunJson(folder, file, SUMMARY));
  const profits = desks.map(({ name, profit, asset }) => {
    const amount = Number(profit);
    return `${name}: ${Math.abs(amount) < 0.01 ? amount : amount.toFixed(2)} ${asset}`;
  });
  const remark = desks.every(({ hasEnded }) => hasEnded) ? "" : "; other figures as of its last report";
  return {
    label: desks[0].mode ?? (hasFile(folder, "desks") ? "paper" : "live"),
    detail: profits.join(", ") + remark,
    madeUp: desks.find((desk) => desk.madeUp !== undefined)?.madeUp,
    performance: desks.length === 1 ? storedPerformance(join(folder, dirname(files[0]))) : {},
  };
}

function storedPerformance(folder: string): Readonly<Record<string, unknown>> {
  return hasFile(folder, "performance.json") ? readRunJson(folder, "performance.json", RESULT).performance : {};
}

function pairs(parameters: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(withoutConfig(parameters)).map(
    ([name, value]) => `${name}=${typeof value === "string" ? value : JSON.stringify(value)}`,
  );
}
