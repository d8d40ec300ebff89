import { UserError } from "../../core/errors.ts";
import type { Finding } from "../../runs/performance/track-record.ts";
import { timeText } from "../../data/bar-time.ts";
import type { Checkpoint } from "../order-tape.ts";
import { DENSE_CHECKPOINTS, firstDifference, OrderTape } from "../order-tape.ts";
import { FileCutter } from "./cut-files.ts";
import type { CheckSubject } from "./subject.ts";
import type { OutsideTest } from "./outside-tests.ts";
import { namesText } from "../../core/names-text.ts";
import { makingText, stampingText } from "../extra-data.ts";
import { NewQuestion } from "../answers.ts";

const ORDER_CUTS = 10;
const QUIET_CUTS = 2;
/** The worst first. */
const FAILURES = ["critical", "warning", "not checked"] as const;

/** Cuts the data off when an order was sent. Runs are deterministic, so one changed order proves a look ahead. */
export async function checkLookAhead(subject: CheckSubject): Promise<Omit<Finding, "check">> {
  const { record, freeRerun: rerun = subject.rerun, settings, isThorough = false } = subject;
  const checkpoints = subject.checkpoints.slice(0, isThorough ? undefined : ORDER_CUTS);
  const cutter = new FileCutter(settings.timeZone);
  // First with whole files, to tell chance from foresight and to learn what the agent reads.
  const whole = new OrderTape();
  const lastMs = Math.max(record.startMs + 1, checkpoints.at(-1)?.[0] ?? 0);
  try {
    await cutter.during(Infinity, () => rerun({ toMs: lastMs, onCommand: whole.onCommand }));
  } catch (error) {
    if (!(error instanceof NewQuestion)) throw error;
    const sentence = "A second run asked an adviser other questions: keep Math.random and the clock out of its facts.";
    return { severity: "critical", sentence };
  }
  const strayMs = firstDifference(checkpoints, whole.checkpoints);
  if (strayMs !== undefined) {
    const sentence = `A second run sent other orders by ${timeText(strayMs)}: use agent.random and the bar's times, not Math.random or the clock.`;
    return { severity: "critical", sentence };
  }
  const files = [...cutter.files].join(", ");
  const cuts = files === "" ? [] : cutsOf(subject);
  for (const [toMs, digest] of cuts) {
    const tape = new OrderTape();
    try {
      await cutter.during(toMs, () => rerun({ toMs, onCommand: tape.onCommand }));
    } catch (error) {
      // An agent that fails for want of later rows is judged by the orders that it sent until then.
      if (!(error instanceof UserError)) throw error;
    }
    if (tape.digest === digest) continue;
    const sentence = `The agent looks ahead: its orders change when ${files} is cut off at ${timeText(toMs)}, so read only earlier rows.`;
    return { severity: "critical", sentence };
  }
  const gaps = gapsOf(subject, cutter);
  if (gaps.length > 0) return { severity: "not checked", sentence: gaps.join(" ") };
  return { severity: "passed", sentence: `No order changed when the future was cut off at ${timeText(lastMs)}.` };
}

/** Joins the caller's own tests and our check into one finding, with the worst outcome among them. */
export function withOutsideTests(findings: readonly Finding[], tests: readonly OutsideTest[]): readonly Finding[] {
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
    .map((outcome) => outcome.sentence)
    .join(" ")
    .trim();
  return [{ check: "look-ahead", severity: worst ?? "passed", sentence }, ...findings.filter((each) => each !== ours)];
}

/** A sentence on each kind of thing that the reruns could not see. */
function gapsOf({ record, unseen, hasAnswers, outsideTests = [] }: CheckSubject, cutter: FileCutter): string[] {
  const hidden = [...cutter.uncut, ...(unseen?.sources ?? [])];
  if (unseen?.hasVariables === true && !outsideTests.some(({ coversVariables }) => coversVariables))
    hidden.push("the notebook's variables");
  if (unseen?.readsFiles === true && !cutter.hasSeenReading) hidden.push("the files that the strategy reads");
  if (hasAnswers === true) hidden.push("the answers of services");
  const tested = new Set(outsideTests.flatMap(({ columns }) => columns));
  const untested = (record.ownColumns ?? []).filter((name) => !tested.has(name));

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
