import { deviation } from "../../core/statistics/descriptive.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { numberText, percentText, plural, signed } from "../../core/figure-text.ts";
import { periodsPerYear } from "../../results/performance/performance.ts";
import { type Results, resultsOf } from "../../results/performance/results.ts";
import { deflatedSharpe } from "../../results/performance/statistics/deflated-sharpe.ts";
import type { Finding } from "../../model/finding.ts";
import { countTrials } from "../../results/performance/trials.ts";
import { LOSS_LIMITS } from "../../desk/model/limits.ts";
import { ReportClock } from "../../results/report/results/clock.ts";
import { withOutsideTests } from "../checks/look-ahead.ts";
import type { OutsideTest } from "../checks/outside-tests.ts";
import { luckFindings } from "../luck/backtest-luck.ts";
import { WORST_PRICES } from "../portfolio/margin-breach.ts";
import { trialLogOf } from "../results/trial-log.ts";
import { SCORE_NAMES, type Sweep } from "./run-sweep.ts";
import { parametersText, sizeOf } from "./space.ts";
import { FAULT_FINDING } from "./short-cut/short-cut-watch.ts";
import { isOfMaker } from "../checks/harder-markets.ts";

export interface JudgedSweep extends Sweep {
  /** Of the best variant, with the findings about the search. */
  readonly results: Results;
  /** Distinct variants ever tried on this market in the runs folder. The deflated Sharpe ratio counts them all. */
  readonly trials: number;
  readonly deflatedSharpe: number | null;
  /** Among the variants of this strategy. */
  readonly overfitting: number | null;
}

/** Logs the sweep's trials, and asks how much of the best result is luck. */
export function judgeSweep(sweep: Sweep, outsideTests: readonly OutsideTest[] = []): JudgedSweep {
  const { plan, variants, best } = sweep;
  const trials = countTrials(
    trialLogOf(best, { ...plan.inputs, runs: plan.runs }),
    variants.map(({ runs }) => runs[0].trial),
  );
  const findings = withOutsideTests(
    [
      ...tableFindings(sweep),
      ...walkForwardFindings(sweep),
      ...objectiveFindings(sweep),
      ...searchFindings(sweep),
      ...(best.findings ?? []),
      ...marginFindings(sweep),
    ],
    outsideTests,
  );
  const ofBest = resultsOf({ ...best, trials, findings });
  const given = new Set(findings);
  const labelled = ofBest.findings.map((finding) => (given.has(finding) ? finding : asInSample(finding)));
  const results = sweep.walkForward === undefined ? ofBest : { ...ofBest, findings: labelled };
  const sharpes = trials.sharpes.map((each) => each ?? 0);
  const spread = { trials: sharpes.length, variance: deviation(sharpes) ** 2 / periodsPerYear(best) };
  const deflated = results.estimate && deflatedSharpe(results.estimate, spread);
  return {
    ...sweep,
    results,
    trials: sharpes.length,
    deflatedSharpe: deflated,
    overfitting: trials.overfitting ?? null,
  };
}

/** Beside a walk-forward test, the figures of the best variant are not the result, and cannot void it. */
function asInSample({ severity, sentence, ...rest }: Finding): Finding {
  return {
    ...rest,
    severity: severity === "critical" ? "warning" : severity,
    sentence: `Best variant, in sample: ${sentence}`,
  };
}

/** Nobody has years of order books. */
export function unseenDataAdvice({ plan }: Pick<Sweep, "plan">): string {
  return plan.inputs.book === undefined ? "add --walk-forward 365:90" : "backtest the best on another recording";
}

function* tableFindings({ tableVerdict, hasShortCutFault }: Sweep): Generator<Finding> {
  if (tableVerdict !== undefined) {
    yield { check: "look-ahead", ...tableVerdict.lookAhead };
    yield { check: "warm-up", ...tableVerdict.warmUp };
  }
  if (hasShortCutFault === true) yield FAULT_FINDING;
}

function* walkForwardFindings({ walkForward, best }: Sweep): Generator<Finding> {
  if (walkForward === undefined) return;
  const check = "walk-forward";
  const { inSampleSharpe, sharpe, totalReturn, record } = walkForward;
  const found = `The chosen variants had a Sharpe ratio of ${numberText(inSampleSharpe)} in training and ${numberText(sharpe)} afterwards`;
  if ((totalReturn ?? 0) < 0)
    yield {
      check,
      severity: "critical",
      sentence: `${found}: out of sample they lost ${percentText(-(totalReturn ?? 0))}.`,
    };
  else if ((sharpe ?? 0) > Math.max(0, inSampleSharpe / 2)) yield { check, severity: "passed", sentence: `${found}.` };
  else yield { check, severity: "warning", sentence: `${found}: expect the second figure.` };

  const stoppedMs = record.defaultLimitsMs?.drawdown;
  const { share, defaultPercent } = LOSS_LIMITS.drawdown;
  if (stoppedMs === undefined || !(share in best.defaultLimits)) return;
  const gain = record.daily.equity[record.daily.timeMs.indexOf(stoppedMs)] / record.startingCash - 1;
  const sentence = `Out of sample the equity was ${defaultPercent}% below its peak on ${new ReportClock(record).closing(stoppedMs)}, at a return of ${signed(percentText(gain))}. By default, paper and live stop new entries there.`;
  yield { check: "walk-forward limits", severity: "warning", sentence };
}

function* objectiveFindings({ plan, objective, variants, windowsByReturn }: Sweep): Generator<Finding> {
  const name = SCORE_NAMES[plan.objective];
  if (objective !== plan.objective) {
    const lacking = variants.filter(({ performance }) => performance[plan.objective] === null).length;
    const sentence = `The variants are ranked by return, because the ${name} is undefined for ${lacking} of ${variants.length}: it needs more days, with gains and losses.`;
    yield { check: "objective", severity: "warning", sentence };
  }
  if (windowsByReturn > 0) {
    const sentence = `In ${plural(windowsByReturn, "training window")} the choice went by return, because the ${name} was undefined: train on more days.`;
    yield { check: "objective", severity: "warning", sentence };
  }
}

/** The best variant's own findings tell only of its first seed, and a walk-forward trades other variants too. */
function* marginFindings({ variants, best, walkForward }: Sweep): Generator<Finding> {
  const doubtful = variants.flatMap(({ parameters, runs }, rank) => {
    const breachMs = Math.min(...runs.map(({ marginBreachMs = Infinity }) => marginBreachMs));
    const name = parametersText(parameters);
    const isWalked = walkForward?.folds.some((fold) => fold.parameters === parameters && breachMs < fold.toMs) === true;
    const role = rank === 0 ? "the best" : isWalked ? "which the walk-forward chose" : undefined;
    return breachMs === Infinity || (rank === 0 && best.marginBreachMs !== undefined) ? [] : { name, role, breachMs };
  });
  if (doubtful.length === 0) return;
  const { name, role, breachMs } = doubtful.find((each) => each.role !== undefined) ?? doubtful[0];
  const count = plural(doubtful.length, best.marginBreachMs === undefined ? "variant" : "other variant");
  const example = [name, role, `in the candle of ${timeText(breachMs)}`].filter(Boolean).join(", ");
  const sentence = `${count} may have been liquidated with all positions at their worst prices together (${example}): test on finer candles, or hold less.`;
  yield { check: WORST_PRICES, severity: role === undefined ? "warning" : "critical", sentence };
}

function* searchFindings(sweep: Sweep): Generator<Finding> {
  const { plan, variants, failures, walkForward, start, best, luck } = sweep;
  const warning = (check: string, sentence: string): Finding => ({ check, severity: "warning", sentence });
  if (luck !== undefined) yield* luckFindings(luck, best.ownColumns);
  const trading = variants.find(({ runs }) => runs[0].fills > 0);
  if (best.fills.length === 0 && trading !== undefined) {
    const sentence = `The first variant, ${parametersText(variants[0].parameters)}, had no fill, and none that traded did better. The best of those is ${parametersText(trading.parameters)}.`;
    yield { check: "profit", severity: "critical", sentence };
  }
  const cold = variants.filter(({ runs }) => runs[0].lacksHistory);
  if (cold.length > 0) {
    const named = `${cold[0] === variants[0] ? "the best, " : ""}${parametersText(cold[0].parameters)}`;
    yield warning(
      "history",
      `${cold.length} of ${plural(variants.length, "variant")} had too little history and sat in cash while warming up${variants.length > 1 ? ` (including ${named})` : ""}: start later with --from.`,
    );
  }
  if (start !== undefined && cold.length === 0) {
    const found = `All variants and the benchmark count from ${start.from}, when the slowest (${parametersText(start.parameters) || best.name}) has warmed up`;
    const series = [plan.inputs.bars, ...(plan.inputs.others ?? [])].filter(({ facts }) => facts.role === undefined);
    const warmUpMs = start.fromMs - Math.min(...series.map(({ facts }) => facts.firstMs));
    yield warmUpMs > best.endMs - start.fromMs
      ? warning("history", `${found}. That leaves less than half of the period: add earlier data, or narrow the range.`)
      : { check: "history", severity: "note", sentence: `${found}.` };
  }
  if (failures.length > 0) {
    const [{ parameters, failure }] = failures;
    yield warning(
      "failures",
      `${plural(failures.length, "run")} failed, first ${parametersText(parameters)}: ${failure.split("\n")[0]}`,
    );
  }
  if (walkForward === undefined) {
    yield {
      check: "walk-forward",
      severity: "note",
      sentence: `The best variant was chosen on the data that scores it: ${unseenDataAdvice({ plan })}.`,
    };
  }
  for (const [axis, { name, values }] of plan.space.axes.entries()) {
    const groups = Map.groupBy(variants, ({ point }) => point.toSpliced(axis, 1).join());
    const isIdle =
      groups.size <= variants.length / 2 &&
      [...groups.values()].every((group) => new Set(group.map(({ runs }) => runs[0].trial.id)).size === 1);
    const value = variants[0].parameters[name];
    const size = sizeOf(value);
    const isEdge = values.every((other) => sizeOf(other) >= size) || values.every((other) => sizeOf(other) <= size);
    const dot = best.members === undefined ? -1 : name.indexOf(".");
    const reading = `${dot < 0 ? "the agent" : name.slice(0, dot)} reads parameters.${name.slice(dot + 1)}`;
    if (isIdle) yield warning("no effect", `Varying ${name} changed nothing: check that ${reading}.`);
    else if (typeof size === "number" && values.length > 2 && isEdge) {
      yield {
        check: "range",
        severity: "note",
        sentence: `The best ${name}, ${value}, is at the end of its range: widen the range.`,
      };
    }
  }
  const sentence = `${uncheckedText(sweep)} not checked: run backtest on the best variant.`;
  yield { check: "reruns", severity: "not checked", sentence };
}

function uncheckedText({ best, tableVerdict }: Sweep): string {
  if (tableVerdict === undefined)
    return `Look-ahead, ${isOfMaker(best) ? "latency and queue" : "warm-up and delay"} were`;
  return best.members === undefined
    ? "Delay was"
    : "Delay, and the look-ahead and warm-up of members with handlers, were";
}
