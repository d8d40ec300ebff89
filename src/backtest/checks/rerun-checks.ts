import { UserError } from "../../core/errors.ts";
import { percentText, plural } from "../../runs/performance/figure-text.ts";
import { netProfit } from "../../runs/performance/performance.ts";
import type { Finding, TrackRecord } from "../../runs/performance/track-record.ts";
import { checkLookAhead } from "./look-ahead.ts";
import { type CheckSubject, unfinishedCheck } from "./subject.ts";
import { checkWarmUp } from "./warm-up.ts";
import { withLatency } from "../layers/market-layers.ts";
import { isOfMaker } from "./harder-markets.ts";

/** Undefined if the check does not apply. */
type Outcome = Promise<Omit<Finding, "check"> | undefined>;

const CHECKS: Readonly<Record<string, (subject: CheckSubject) => Outcome>> = {
  "look-ahead": checkLookAhead,
  "warm-up": checkWarmUp,
  fees: checkFees,
  delay: checkDelay,
  "ambiguous bars": checkAmbiguousBars,
};

/** The checks that run the backtest again. */
export async function rerunChecks(subject: CheckSubject, onCheck?: (check: string) => void): Promise<Finding[]> {
  const findings: Finding[] = [];
  if (subject.record.fills.length === 0) return findings;
  for (const [check, run] of Object.entries(CHECKS)) {
    onCheck?.(check);
    try {
      const outcome = await run(subject);
      if (outcome !== undefined) findings.push({ check, ...outcome });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      findings.push(unfinishedCheck(check, error));
    }
  }
  return findings;
}

async function checkFees({ record, isThorough, rerun }: CheckSubject): Outcome {
  // The report has its own estimate of the fee at which the profit is gone.
  if (isThorough !== true || record.costs.fees <= 0) return undefined;
  const returnAt = async (times: number): Promise<number> => returnOf(await rerun({ feeScale: times }));
  const [free, double, fourfold] = [await returnAt(0), await returnAt(2), await returnAt(4)];
  const figures = `The return is ${percentText(free)} without fees, ${percentText(double)} at twice and ${percentText(fourfold)} at four times the fee`;
  if (free > 0 && double <= 0)
    return { severity: "warning", sentence: `${figures}: trade less, or check your venue's fees.` };
  return { severity: fourfold > 0 ? "passed" : "note", sentence: `${figures}.` };
}

async function checkDelay({ record, settings, rerun }: CheckSubject): Outcome {
  // A maker has the check of its latency instead.
  if (isOfMaker(record)) return undefined;
  const model = record.hasTicks ? settings.marketModel : undefined;
  const slower =
    model === undefined
      ? { delayBars: settings.delayBars + 1 }
      : { marketModel: withLatency(model, (latencyMs) => latencyMs + 100) };
  const [prompt, late] = [returnOf(record), returnOf(await rerun(slower))];
  const [delay, advice] = model === undefined ? ["one bar", "test on finer data"] : ["100 ms", "measure your latency"];
  const figures = `Acting ${delay} later, the return is ${percentText(late)} instead of ${percentText(prompt)}`;
  if (prompt > 0 && late < prompt / 2) return { severity: "warning", sentence: `${figures}: ${advice}.` };
  if (Math.abs(late - prompt) <= Math.abs(prompt) / 5) return { severity: "passed", sentence: `${figures}.` };
  return { severity: "note", sentence: `${figures}: treat differences of that size as noise.` };
}

async function checkAmbiguousBars({ record, settings, rerun }: CheckSubject): Outcome {
  if (isOfMaker(record)) return undefined;
  const { ambiguousBars } = record.counts;
  if (ambiguousBars === 0)
    return { severity: "passed", sentence: "No stop depended on whether a bar's high or its low came first." };
  const [ours, other] = [
    returnOf(record),
    returnOf(await rerun({ intrabar: settings.intrabar === "worst" ? "best" : "worst" })),
  ];
  return {
    severity: Math.abs(other - ours) > Math.abs(ours) / 5 ? "warning" : "note",
    sentence: `The order of high and low mattered in ${plural(ambiguousBars, "bar")}, and reversed it returns ${percentText(other)} instead of ${percentText(ours)}: use finer data with --interval.`,
  };
}

function returnOf(record: TrackRecord): number {
  return netProfit(record) / record.startingCash;
}
