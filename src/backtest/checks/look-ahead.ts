import { UserError } from "../../core/errors.ts";
import type { Finding } from "../../model/finding.ts";
import { timeText } from "../../data/time/bar-time.ts";
import type { Checkpoint } from "../orders/order-tape.ts";
import { DENSE_CHECKPOINTS, firstDifference, OrderTape } from "../orders/order-tape.ts";
import { BUDGET_ADVICE, type RerunBudget } from "./budget.ts";
import { FileCutter } from "./cut-files.ts";
import type { CheckSubject } from "./subject.ts";
import type { OutsideTest } from "./outside-tests.ts";
import { namesText } from "../../core/names-text.ts";
import { makingText, stampingText } from "../inputs/extra-data.ts";
import { NewQuestion } from "../model-calls/answers.ts";
import { findingText } from "../../results/performance/findings/finding-text.ts";

const ORDER_CUTS = 10;
const QUIET_CUTS = 2;
/** What the first rerun may cost under a budget, in passes, unless the first order comes later. */
const REPEAT_COST_MAX = 1 / 6;
/** What the cuts leave to the other checks. The delay also shows a row that was used too early. */
const RESERVED_COST = 0.2;
/** A purchase and a sale. They go before the other checks. */
const CUTS_MIN = 2;
/** The worst first. */
const FAILURES = ["critical", "warning", "not checked"] as const;

/** Cuts the data off when an order was sent. Runs are deterministic, so one changed order proves a look ahead. */
export async function checkLookAhead(subject: CheckSubject): Promise<Omit<Finding, "check">> {
  const { record, freeRerun: rerun = subject.rerun, settings, isThorough = false, budget } = subject;
  const wanted = subject.checkpoints.slice(0, isThorough ? undefined : ORDER_CUTS);
  const checkpoints = budget === undefined ? wanted : earlyAmong(wanted, budget);
  const cutter = new FileCutter(settings.timeZone);
  const lastMs = Math.max(record.startMs + 1, checkpoints.at(-1)?.[0] ?? 0);
  const tapeOf = async (toMs: number, cutMs: number): Promise<OrderTape> => {
    const tape = new OrderTape();
    budget?.spend(budget.costOf({ toMs }));
    try {
      await cutter.during(cutMs, () => rerun({ toMs, onCommand: tape.onCommand }));
    } catch (error) {
      // An agent that fails for want of later rows is judged by the orders that it sent until then.
      const mayLackRows = cutMs < Infinity && cutter.files.size > 0;
      if (!(error instanceof UserError && mayLackRows)) throw error;
    }
    return tape;
  };

  // First with whole files, to tell chance from foresight and to learn what the agent reads. A rerun that leaves no room for
  // another must do for both.
  const isOnlyRerun = budget !== undefined && 2 * budget.costOf({ toMs: lastMs }) > budget.left;
  let repeat: OrderTape;
  try {
    repeat = await tapeOf(lastMs, isOnlyRerun ? lastMs : Infinity);
  } catch (error) {
    if (!(error instanceof NewQuestion)) throw error;
    const sentence = "A second run asked an adviser other questions: keep Math.random and the clock out of its facts.";
    return { severity: "critical", sentence };
  }
  if (cutter.files.size + cutter.uncut.length > 0) budget?.chargeForReading();
  const files = namesText([...cutter.files]);
  const strayMs = firstDifference(checkpoints, repeat.checkpoints);
  if (strayMs !== undefined && isOnlyRerun && files !== "") {
    const sentence = `The agent looks ahead, or acts at random: its orders change when ${files} is cut off at ${timeText(lastMs)}. Read only earlier rows; --check tells the two apart.`;
    return { severity: "critical", sentence };
  }
  if (strayMs !== undefined) {
    const sentence = `A second run sent other orders by ${timeText(strayMs)}: use agent.random and the bar's times, not Math.random or the clock.`;
    return { severity: "critical", sentence };
  }

  const cuts = files === "" ? [] : cutsOf(subject);
  let cutsMade = Number(isOnlyRerun);
  for (const [toMs, digest] of cuts) {
    if (budget !== undefined && !hasRoomForCut(budget, toMs, cutsMade)) continue;
    cutsMade++;
    if ((await tapeOf(toMs, toMs)).digest === digest) continue;
    const sentence = `The agent looks ahead: its orders change when ${files} is cut off at ${timeText(toMs)}, so read only earlier rows.`;
    return { severity: "critical", sentence };
  }

  const gaps = gapsOf(subject, cutter);
  const passed = `No order changed when the future was cut off at ${timeText(lastMs)}.`;
  const sentences = gaps.length > 0 ? gaps : [passed];
  if (cutsMade < cuts.length) sentences.push(`It made ${cutsMade} of ${cuts.length} cuts: ${BUDGET_ADVICE}.`);
  else if (checkpoints.length < wanted.length)
    sentences.push(
      `It covered ${checkpoints.length} of the first ${wanted.length} bars with orders: ${BUDGET_ADVICE}.`,
    );
  else if (gaps.length === 0 && wanted.length < subject.checkpoints.length) sentences.push("--check goes further.");
  const isShortened = cutsMade < cuts.length || checkpoints.length < wanted.length;
  return {
    severity: gaps.length > 0 ? "not checked" : "passed",
    sentence: sentences.join(" "),
    ...(isShortened && { kind: "shortened" }),
  };
}

/** The first checkpoint, and those that a short rerun reaches. */
function earlyAmong(checkpoints: readonly Checkpoint[], budget: RerunBudget): Checkpoint[] {
  return checkpoints.filter(([toMs], at) => at === 0 || budget.costOf({ toMs }) <= REPEAT_COST_MAX);
}

function hasRoomForCut(budget: RerunBudget, toMs: number, cutsMade: number): boolean {
  const reserved = cutsMade < CUTS_MIN ? 0 : RESERVED_COST;
  return budget.costOf({ toMs }) <= budget.left - reserved;
}

/** Joins the caller's own tests and our check into one finding, with the worst outcome among them. */
export function withOutsideTests(findings: readonly Finding[], tests: readonly OutsideTest[]): readonly Finding[] {
  if (tests.length === 0) return findings;
  const ours = findings.find(({ check }) => check === "look-ahead");
  const outcomes = [...(ours === undefined ? [] : [ours]), ...tests];
  const worst = FAILURES.find((failure) => outcomes.some(({ severity }) => severity === failure));
  // Their tests alone do not pass the strategy.
  if (ours === undefined && worst === undefined) return findings;
  const told =
    worst === undefined
      ? outcomes
      : FAILURES.flatMap((failure) => outcomes.filter(({ severity }) => severity === failure));
  const sentence = told
    .map((outcome) => findingText(outcome))
    .join(" ")
    .trim();
  const kind = ours?.kind;
  return [
    { check: "look-ahead", severity: worst ?? "passed", sentence, ...(kind !== undefined && { kind }) },
    ...findings.filter((each) => each !== ours),
  ];
}

/** A sentence on each kind of thing that the reruns could not see. */
function gapsOf({ record, unseen, hasAnswers, outsideTests = [] }: CheckSubject, cutter: FileCutter): string[] {
  const hidden = [...cutter.uncut, ...(unseen?.sources ?? [])];
  if (unseen?.hasVariables === true && outsideTests.length === 0) hidden.push("the notebook's variables");
  if (unseen?.readsFiles === true && !cutter.hasSeenReading) hidden.push("the files that the strategy reads");
  if (hasAnswers === true) hidden.push("the answers of services");
  const untested = record.ownColumns ?? [];

  const gaps: string[] = [];
  if (hidden.length > 0)
    gaps.push(`Look-ahead could not be checked in ${namesText(hidden)}: give any series with --extra-data.`);
  if (cutter.files.size > 0)
    gaps.push(
      `Look-ahead could not be ruled out in ${namesText([...cutter.files])}: the strategy joins the rows itself, and may use one before it was known, such as a day's figure during that day. Use --extra-data.`,
    );
  if (untested.length > 0) gaps.push(makingText(untested));
  const { ownTexts = [] } = record;
  if (ownTexts.length > 0) gaps.push(stampingText(ownTexts));
  return gaps;
}

/** Early cuts make short runs. Quiet instants count too, because foresight also leaves orders out. */
function cutsOf({ checkpoints, record }: CheckSubject): Checkpoint[] {
  const { barMs } = record;
  const quiet = checkpoints
    .slice(1, DENSE_CHECKPOINTS)
    .flatMap(([timeMs], index): Checkpoint[] =>
      timeMs - barMs > checkpoints[index][0] ? [[timeMs - barMs, checkpoints[index][1]]] : [],
    );
  const cuts = [
    ...checkpoints.slice(0, ORDER_CUTS),
    ...quiet.slice(0, QUIET_CUTS),
    ...checkpoints.slice(ORDER_CUTS).slice(-1),
  ];
  return cuts.filter(([timeMs]) => timeMs > record.startMs);
}
