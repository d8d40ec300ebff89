import { UserError } from "../../core/errors.ts";
import { percentText, plural } from "../../core/figure-text.ts";
import { netProfit } from "../../results/performance/performance.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import { BUDGET_ADVICE } from "./budget.ts";
import { compareProfits, judgedChange, skipsProfitChecks } from "./compare-profits.ts";
import { checkLookAhead } from "./look-ahead.ts";
import type { Check, CheckOutcome } from "./check.ts";
import { type CheckSubject, unfinishedCheck } from "./subject.ts";
import { checkTables, joinedOutcome, type TableVerdict } from "./table-checks.ts";
import { checkWarmUp } from "./warm-up.ts";
import { withLatency } from "../layers/market-layers.ts";
import { isOfMaker } from "./harder-markets.ts";

const DELAY = "delay";
const AMBIGUOUS_BARS = "ambiguous bars";
/** What the calls that check a table cost under a budget, in passes. */
const TABLE_COST = 0.25;

/** Undefined if the check has nothing to say. */
type Outcome = Promise<Omit<Finding, "check"> | undefined>;

/** @param sharers among how many checks the rest of a budget is divided, including this one */
type Judge = (subject: CheckSubject, sharers: number) => Outcome;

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
    { name: DELAY, judge: checkDelay, applies: isTaker },
    { name: AMBIGUOUS_BARS, judge: checkAmbiguousBars, applies: isTaker && record.counts.ambiguousBars > 0 },
  ];
  const chosen = all.filter(({ applies }) => applies);
  return chosen.map(({ name, judge }, at) => {
    const sharers = skipsProfitChecks(subject) ? 1 : chosen.length - at;
    return { name, run: () => outcomeOf(name, judge(subject, sharers)) };
  });
}

/** Puts the checks of tables in place of a check's reruns. A swarm that also has members with handlers gets both. */
function tableJudge(subject: CheckSubject): (name: keyof TableVerdict, byReruns: Judge) => Judge {
  const { tables = [], record, isThorough, budget } = subject;
  const isAllTables = tables.length === (record.members?.length ?? 1);
  // A callback can peek at a column's later rows, which only a rerun shows. Its columns alone need a warm-up.
  const hasCallbacks = tables.some(({ hasHandlers }) => hasHandlers);
  const check = (): TableVerdict => {
    budget?.spend((TABLE_COST * tables.length) / (record.members?.length ?? 1));
    return checkTables(tables, { isThorough, isBudgeted: budget !== undefined, isNamed: record.members !== undefined });
  };
  let verdict: TableVerdict | undefined;
  return (name, byReruns) => async (_, sharers) => {
    if (tables.length === 0) return byReruns(subject, sharers);
    verdict ??= await (subject.interruptibly?.(check) ?? check());
    const needsReruns = !isAllTables || (hasCallbacks && name === "lookAhead");
    const ofReruns = needsReruns ? await byReruns(subject, sharers) : undefined;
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

async function checkDelay(subject: CheckSubject, sharers: number): Outcome {
  const { record, settings } = subject;
  const model = record.hasTicks ? settings.marketModel : undefined;
  const slower =
    model === undefined
      ? { delayBars: settings.delayBars + 1 }
      : { marketModel: withLatency(model, (latencyMs) => latencyMs + 100) };
  const compared = await compareProfits(subject, { name: DELAY, change: slower, sharers });
  if ("sentence" in compared) return compared;
  const [prompt, late] = [compared.own, compared.other].map(({ profit }) => percentText(profit / record.startingCash));
  const [delay, advice] = model === undefined ? ["one bar", "test on finer data"] : ["100 ms", "measure your latency"];
  const figures = `If each order came ${delay} later, the return would be ${late} instead of ${prompt}`;
  return judgedChange(compared, { figures, advice });
}

async function checkAmbiguousBars(subject: CheckSubject, sharers: number): Outcome {
  const { record, settings } = subject;
  const change = { intrabar: settings.intrabar === "worst" ? "best" : "worst" } as const;
  const compared = await compareProfits(subject, { name: AMBIGUOUS_BARS, change, sharers });
  const mattered = `The order of high and low mattered in ${plural(record.counts.ambiguousBars, "bar")}`;
  if ("sentence" in compared) return { ...compared, sentence: `${mattered}. ${compared.sentence}` };
  const { own, other, rerun, stake, coverage } = compared;
  if (coverage !== undefined && rerun.counts.ambiguousBars === 0)
    return { severity: "not checked", sentence: `${mattered}, and a short rerun reached none: ${BUDGET_ADVICE}.` };
  const [ours, reversed] = [own, other].map(({ profit }) => percentText(profit / record.startingCash));
  const sentence = `${mattered}, and reversed it returns ${reversed} instead of ${ours}: use finer data with --interval.`;
  return {
    severity: Math.abs(other.profit - own.profit) > Math.abs(stake) / 5 ? "warning" : "note",
    sentence: coverage === undefined ? sentence : `${sentence} ${coverage}`,
  };
}

function returnOf(record: TrackRecord): number {
  return netProfit(record) / record.startingCash;
}
