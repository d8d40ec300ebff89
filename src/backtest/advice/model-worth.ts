// Whether a model has added anything to a fixed answer: the figures, the verdict and its words.
import { DAY_MS, HOUR_MS, WEEK_MS } from "../../core/bar-interval.ts";
import { percentText, plural, signed } from "../../core/figure-text.ts";
import { estimate, sideOf } from "../../results/performance/statistics/estimate.ts";
import type { Estimate } from "../../results/performance/statistics/estimate.ts";
import type { Finding } from "../../model/finding.ts";
import type { BacktestRecord } from "../backtest-record.ts";
import { type Dice, isGapBeyondDice, rangeText } from "../repeat/dice.ts";
import { edgesOf, returnsOf } from "../results/period-returns.ts";
import { type FixedAnswers, fixedText } from "./fixed-answers.ts";
import { dayText } from "../../data/time/time-zones.ts";
import type { ReportTable } from "../../results/report/table.ts";

const STEPS_MS = { week: WEEK_MS, day: DAY_MS, hour: HOUR_MS, minute: 60_000 } as const;
/** A shorter run is divided into shorter steps. */
const STEPS_MIN = 8;

type Step = keyof typeof STEPS_MS;

/** A part of the run. Returns are fractions, after the model's cost. */
export interface ComparedPeriod {
  readonly from: string;
  readonly to: string;
  readonly mayBeInTraining: boolean;
  readonly withModel: number;
  readonly withFixed: number;
  /** The mean difference of their returns in one step, with its 95% interval. */
  readonly gap: Estimate;
}

interface Gaps {
  readonly step: Step;
  /** The whole run. If the model's knowledge ends within it, the parts before and after that follow. */
  readonly periods: readonly ComparedPeriod[];
}

/** Runs with the model's own answers, moved to other questions. */
export interface Shifts {
  readonly count: number;
  readonly beaten: number;
}

export interface ModelWorth extends Gaps {
  readonly label: string;
  readonly fixedAnswers: string;
  readonly verdict: "better" | "worse" | "no clear difference";
  /** Only tried for a model that is ahead. */
  readonly shifts?: Shifts;
  /** Whether only a period that the model may remember supports a verdict of "better". */
  readonly mayBeMemory: boolean;
  readonly sentence: string;
}

export function gapsOf(record: BacktestRecord, fixed: BacktestRecord): Gaps {
  const lengthMs = Math.max(record.endMs, fixed.endMs) - record.startMs;
  const steps = (Object.keys(STEPS_MS) as Step[]).filter((each) => each === "week" || STEPS_MS[each] >= record.barMs);
  const step = steps.find((each) => lengthMs >= STEPS_MIN * STEPS_MS[each]) ?? steps[steps.length - 1];
  const [ours, theirs] = [record, fixed].map(({ daily, curve }) => (STEPS_MS[step] < DAY_MS ? curve : daily));
  const knownUntilMs = knowledgeEndMs(record);
  const periodOf = (edges: readonly number[]): ComparedPeriod => {
    const ends = [edges[0], edges[edges.length - 1]];
    const [withModel, withFixed] = [ours, theirs].map((series) => returnsOf(series, "equity", edges));
    return {
      from: dayText(ends[0], "UTC"),
      to: dayText(Math.min(ends[1], record.startMs + lengthMs) - 1, "UTC"),
      mayBeInTraining: ends[0] < knownUntilMs,
      withModel: returnsOf(ours, "equity", ends)[0],
      withFixed: returnsOf(theirs, "equity", ends)[0],
      gap: estimate(withModel.map((each, at) => each - withFixed[at])),
    };
  };
  const all = edgesOf([ours, theirs], STEPS_MS[step]);
  const cut = all.findIndex((edgeMs) => edgeMs >= knownUntilMs);
  const parts = cut > 0 && cut < all.length - 1 ? [all.slice(0, cut + 1), all.slice(cut)] : [];
  return { step, periods: [all, ...parts].map((edges) => periodOf(edges)) };
}

/** The first moment that none of the run's models can know. Infinity if that is unknown. */
function knowledgeEndMs({ advisers = [] }: BacktestRecord): number {
  const ends = advisers.flatMap(({ history }) => {
    if (history === undefined) return [];
    if (history.knowledgeEnds === null) return Infinity;
    const [year, month] = history.knowledgeEnds.split("-").map(Number);
    return Date.UTC(year, month);
  });
  return Math.max(...ends);
}

interface Evidence {
  readonly rival: FixedAnswers;
  readonly record: BacktestRecord;
  readonly fixed: BacktestRecord;
  readonly gaps: Gaps;
  readonly shifts: Shifts | undefined;
  /** Of `--repeat`. */
  readonly dice: Dice | undefined;
}

export function judgeGaps(evidence: Evidence): ModelWorth {
  const { rival, record, gaps, shifts } = evidence;
  const { verdict, words } = verdictOf(evidence);
  const [whole] = gaps.periods;
  const seen = gaps.periods.findLast(({ mayBeInTraining }) => mayBeInTraining);
  const unseen = gaps.periods.find(({ mayBeInTraining }) => !mayBeInTraining);
  const mayBeMemory = verdict === "better" && (unseen === undefined || sideOf(unseen.gap) !== "above");
  const isCostUnknown = record.advisers?.some(({ costUsd }) => costUsd === null) === true;
  const ofCost = isCostUnknown ? "Without its cost, which is unknown" : "After its cost";
  const sentences = [words, `${ofCost}, the gap is ${gapText(whole.gap, gaps.step)}.`];
  if (seen !== undefined)
    sentences.push(
      `It may have seen ${seen.from} to ${seen.to} in training${mayBeMemory ? ", so this may be memory" : ""}.`,
    );
  if (seen !== undefined && unseen !== undefined)
    sentences.push(`Since then, the gap is ${gapText(unseen.gap, gaps.step)}.`);
  const sentence = sentences.join(" ");
  return {
    label: rival.label,
    fixedAnswers: fixedText(rival),
    verdict,
    ...gaps,
    ...(shifts && { shifts }),
    mayBeMemory,
    sentence,
  };
}

function verdictOf({ rival: { label }, record, fixed, gaps, shifts, dice }: Evidence): {
  verdict: ModelWorth["verdict"];
  words: string;
} {
  const open = (words: string): ReturnType<typeof verdictOf> => ({ verdict: "no clear difference", words });
  const { gap, withFixed } = gaps.periods[0];
  if ((record.advisers ?? []).every(({ answered }) => answered === 0))
    return open(`The model gave no answer, so the comparison with ${label} says nothing about it.`);
  const hasDice = dice !== undefined && dice.high > dice.low;
  if (hasDice && !isGapBeyondDice(sideOf(gap), dice.mean - withFixed, dice))
    return open(
      `The model's runs, from ${rangeText(dice)}, show no clear difference from the ${signed(percentText(withFixed))} of ${label}.`,
    );
  if (!hasDice && haveSameTrades(record, fixed))
    return open(`The model added nothing to ${label}: both made the same trades.`);
  if (sideOf(gap) === "below") return { verdict: "worse", words: `The model did worse than ${label}.` };
  if (sideOf(gap) === "open" || shifts === undefined)
    return open(`There is no clear sign that the model added anything to ${label}.`);
  if (shifts.beaten < shifts.count)
    return open(
      `The model is ahead of ${label}, but shows no skill: given at the wrong times, its answers did as well in ${shifts.count - shifts.beaten} of ${shifts.count} runs. Try another fixed answer.`,
    );
  return {
    verdict: "better",
    words: `The model did better than ${label}, and than all ${shifts.count} runs with its answers at the wrong times.`,
  };
}

/** The model's cost lowers the equity, and with it the sizes. */
function haveSameTrades(record: BacktestRecord, fixed: BacktestRecord): boolean {
  const tolerance = 0.001 + (2 * record.costs.model) / record.startingCash;
  const isSame = ({ timeMs, instrument, side, price, qty }: BacktestRecord["fills"][number], at: number): boolean => {
    const other = fixed.fills[at];
    const isSameOrder = timeMs === other.timeMs && instrument === other.instrument && side === other.side;
    const isSamePrice = Math.abs(price - other.price) <= 1e-6 * Math.abs(other.price);
    return isSameOrder && isSamePrice && Math.abs(qty - other.qty) <= Math.min(tolerance, 0.02) * other.qty;
  };
  return record.fills.length === fixed.fills.length && record.fills.every(isSame);
}

export function worthFinding({ verdict, mayBeMemory, sentence }: ModelWorth): Finding {
  return { check: "against", severity: verdict === "better" && !mayBeMemory ? "passed" : "warning", sentence };
}

export function worthTable({ label, verdict, mayBeMemory, fixedAnswers, step, periods }: ModelWorth): ReportTable {
  const nameOf = ({ mayBeInTraining }: ComparedPeriod, at: number): string => {
    if (at === 0) return "whole run";
    return mayBeInTraining ? "may be in training" : "after training";
  };
  const words = verdict === "no clear difference" ? verdict : `the model is ${verdict}`;
  return {
    title: `Against ${label}: ${words}${mayBeMemory ? ", perhaps from memory" : ""}`,
    remark: fixedAnswers,
    head: ["", "model", "fixed", `gap per ${step}`, "95% interval"],
    rows: periods.map((period, at) => [
      nameOf(period, at),
      signed(percentText(period.withModel)),
      signed(percentText(period.withFixed)),
      change(period.gap.mean),
      intervalText(period.gap),
    ]),
  };
}

function gapText(gap: Estimate, step: Step): string {
  return `${change(gap.mean)} per ${step} over ${plural(gap.count, step)} (95% interval: ${intervalText(gap)})`;
}

function intervalText({ low, high, count }: Estimate): string {
  return count < 2 ? "none" : `${change(low)} to ${change(high)}`;
}

/** A gap may be far below a hundredth of a percent. */
function change(fraction: number): string {
  return `${(100 * fraction).toLocaleString("en-US", { maximumSignificantDigits: 2, signDisplay: "exceptZero" })}%`;
}
