import { UserError } from "../../core/errors.ts";
import { percentText, plural } from "../../runs/performance/figure-text.ts";
import { netProfit } from "../../runs/performance/performance.ts";
import type { Finding, TrackRecord } from "../../runs/performance/track-record.ts";
import { checkLookAhead } from "./look-ahead.ts";
import type { Check, CheckOutcome } from "./check.ts";
import { type CheckSubject, unfinishedCheck, type WholeChange } from "./subject.ts";
import { checkTables, joinedOutcome, type TableVerdict } from "./table-checks.ts";
import { checkWarmUp } from "./warm-up.ts";
import { withLatency } from "../layers/market-layers.ts";
import { isOfMaker } from "./harder-markets.ts";

const AMBIGUOUS_BARS = "ambiguous bars";

/** Undefined if the check has nothing to say. */
type Outcome = Promise<Omit<Finding, "check"> | undefined>;

type Judge = (subject: CheckSubject) => Outcome;

/** The findings of all checks that run the backtest again. */
export async function rerunChecks(subject: CheckSubject): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const check of checksOf(subject)) {
    const { finding } = await check.run();
    if (finding !== undefined) findings.push(finding);
  }
  return [...findings, ...unambiguousFindings(subject.record)];
}

/** Those that apply, in their order. */
export function checksOf(subject: CheckSubject): Check[] {
  const { record, isThorough } = subject;
  if (record.fills.length === 0) return [];
  // A maker's inventory always depends on when it began, and it has the check of its latency in place of the delay.
  const isTaker = !isOfMaker(record);
  const withTables = tableJudge(subject);
  const all = [
    { name: "look-ahead", judge: withTables("lookAhead", checkLookAhead), applies: true },
    { name: "warm-up", judge: withTables("warmUp", checkWarmUp), applies: isTaker },
    // The report has its own estimate of the fee at which the profit is gone.
    { name: "fees", judge: checkFees, applies: isThorough === true && record.costs.fees > 0 },
    { name: "delay", judge: checkDelay, applies: isTaker },
    { name: AMBIGUOUS_BARS, judge: checkAmbiguousBars, applies: isTaker && record.counts.ambiguousBars > 0 },
  ];
  return all
    .filter(({ applies }) => applies)
    .map(({ name, judge }) => ({ name, run: () => outcomeOf(name, judge(subject)) }));
}

/** Puts the checks of tables in place of a check's reruns. A swarm that also has members with handlers gets both. */
function tableJudge(subject: CheckSubject): (name: keyof TableVerdict, byReruns: Judge) => Judge {
  const { tables = [], record, isThorough } = subject;
  const isAllTables = tables.length === (record.members?.length ?? 1);
  const check = (): TableVerdict => checkTables(tables, { isThorough, isNamed: record.members !== undefined });
  let verdict: TableVerdict | undefined;
  return (name, byReruns) => async () => {
    if (tables.length === 0) return byReruns(subject);
    verdict ??= await (subject.interruptibly?.(check) ?? check());
    const ofReruns = isAllTables ? undefined : await byReruns(subject);
    return ofReruns === undefined ? verdict[name] : joinedOutcome([verdict[name], ofReruns]);
  };
}

/** A run without ambiguous bars passes that check without a rerun. */
export function unambiguousFindings(record: CheckSubject["record"]): Finding[] {
  if (record.fills.length === 0 || isOfMaker(record) || record.counts.ambiguousBars > 0) return [];
  const sentence = "No stop depended on whether a bar's high or its low came first.";
  return [{ check: AMBIGUOUS_BARS, severity: "passed", sentence }];
}

async function outcomeOf(check: string, judging: Outcome): Promise<CheckOutcome> {
  try {
    const outcome = await judging;
    return { finding: outcome && { check, ...outcome } };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { finding: unfinishedCheck(check, error) };
  }
}

async function checkFees({ rerun }: CheckSubject): Outcome {
  const returnAt = async (times: number): Promise<number> => returnOf(await rerun({ feeScale: times }));
  const [free, double, fourfold] = [await returnAt(0), await returnAt(2), await returnAt(4)];
  const figures = `The return is ${percentText(free)} without fees, ${percentText(double)} at twice and ${percentText(fourfold)} at four times the fee`;
  if (free > 0 && double <= 0)
    return { severity: "warning", sentence: `${figures}: trade less, or check your venue's fees.` };
  return { severity: fourfold > 0 ? "passed" : "note", sentence: `${figures}.` };
}

async function checkDelay(subject: CheckSubject): Outcome {
  const { record, settings } = subject;
  const model = record.hasTicks ? settings.marketModel : undefined;
  const slower =
    model === undefined
      ? { delayBars: settings.delayBars + 1 }
      : { marketModel: withLatency(model, (latencyMs) => latencyMs + 100) };
  const prompt = returnOf(record);
  const late = await returnWith(slower, subject);
  const [delay, advice] = model === undefined ? ["one bar", "test on finer data"] : ["100 ms", "measure your latency"];
  const figures = `If each order came ${delay} later, the return would be ${percentText(late)} instead of ${percentText(prompt)}`;
  if (prompt > 0 && late < prompt / 2) return { severity: "warning", sentence: `${figures}: ${advice}.` };
  if (Math.abs(late - prompt) <= Math.abs(prompt) / 5) return { severity: "passed", sentence: `${figures}.` };
  return { severity: "note", sentence: `${figures}: treat differences of that size as noise.` };
}

async function checkAmbiguousBars(subject: CheckSubject): Outcome {
  const { record, settings } = subject;
  const { ambiguousBars } = record.counts;
  const ours = returnOf(record);
  const other = await returnWith(reversedBars(settings), subject);
  return {
    severity: Math.abs(other - ours) > Math.abs(ours) / 5 ? "warning" : "note",
    sentence: `The order of high and low mattered in ${plural(ambiguousBars, "bar")}, and reversed it returns ${percentText(other)} instead of ${percentText(ours)}: use finer data with --interval.`,
  };
}

export function reversedBars({ intrabar }: CheckSubject["settings"]): WholeChange {
  return { intrabar: intrabar === "worst" ? "best" : "worst" };
}

async function returnWith(change: WholeChange, subject: CheckSubject): Promise<number> {
  return (await subject.returnWith?.(change)) ?? returnOf(await subject.rerun(change));
}

function returnOf(record: TrackRecord): number {
  return netProfit(record) / record.startingCash;
}
