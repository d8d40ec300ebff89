import { UserError } from "../../core/errors.ts";
import { correlation } from "../../core/statistics/descriptive.ts";
import { numberText } from "../../core/figure-text.ts";
import { returnsOf } from "../../results/performance/statistics/returns.ts";
import type { Finding } from "../../model/finding.ts";
import { type TrialRun, yearlyEdge } from "./edge.ts";
import { DATE_SHIFT, type DateShift } from "./sandbox/date-shift.ts";
import type { Scaling } from "./scaled-prices.ts";

const DATES = "absolute dates";
const PRICES = "absolute prices";
const CORRELATION_MIN = 0.9;
/** Of the edge, or of 1 for smaller edges. */
const EDGE_TOLERANCE = 0.1;

/**
 * A price level in the code changes the result under all of these. A fixed quantity, a fixed sum of money, the code's own
 * rounding and a column of prices each leave it alone under at least one.
 */
const SCALINGS: readonly Scaling[] = [
  { price: 8, qty: 1 / 8 },
  { price: 8, qty: 1 },
  { price: 1 / 8, qty: 8 },
  { price: 8, qty: 1, hasColumns: true },
];

export interface Reruns {
  readonly shifted: (shift: DateShift) => Promise<TrialRun>;
  readonly scaled: (scaling: Scaling) => Promise<TrialRun>;
}

/** Finds out whether a result rests on dates or price levels in the code, which its author may remember. */
export async function hindsightFindings(real: TrialRun, reruns: Reruns): Promise<Finding[]> {
  if (real.record.fills.length === 0) return [];
  return [await checkDates(real, reruns), await checkPrices(real, reruns)];
}

export function uncheckedHindsight(reason: string): Finding[] {
  return [DATES, PRICES].map((check) => ({
    check,
    severity: "not checked",
    sentence: `The check for ${check} did not finish: ${reason}.`,
  }));
}

export function isHindsightCheck({ check }: Finding): boolean {
  return check === DATES || check === PRICES;
}

/** @returns "absolute dates", "absolute prices", both or neither */
export function dependenciesIn(findings: readonly Finding[]): string[] {
  return [DATES, PRICES].filter((name) =>
    findings.some(({ check, severity }) => check === name && severity === "critical"),
  );
}

async function checkDates(real: TrialRun, { shifted }: Reruns): Promise<Finding> {
  const change = `with all dates ${DATE_SHIFT.years} years later`;
  const rerun = await shifted(DATE_SHIFT).catch(failureOf);
  if (isAlike(real, rerun)) return { check: DATES, severity: "passed", sentence: `The result holds ${change}.` };
  const sentence = `The result depends on ${DATES}: ${change}, ${differenceText(real, rerun)}. A date in the code may be hindsight.`;
  return { check: DATES, severity: "critical", sentence };
}

async function checkPrices(real: TrialRun, { scaled }: Reruns): Promise<Finding> {
  let difference: string | undefined;
  for (const scaling of SCALINGS) {
    const change = `with all prices multiplied by ${scaling.price}`;
    const rerun = await scaled(scaling).catch(failureOf);
    if (isAlike(real, rerun)) return { check: PRICES, severity: "passed", sentence: `The result holds ${change}.` };
    if (rerun !== "failed") difference ??= `${change}, ${differenceText(real, rerun)}`;
  }
  if (difference === undefined)
    return {
      check: PRICES,
      severity: "not checked",
      sentence: "Every run on scaled prices failed: look for price levels in the code.",
    };
  const sentence = `The result depends on ${PRICES}: ${difference}. A price in the code may be hindsight.`;
  return { check: PRICES, severity: "critical", sentence };
}

function failureOf(error: unknown): "failed" {
  if (error instanceof UserError) return "failed";
  throw error;
}

/** Neither figure changes with the size of the positions. */
function isAlike(real: TrialRun, rerun: TrialRun | "failed"): boolean {
  if (rerun === "failed" || rerun.record.fills.length === 0) return false;
  const edge = yearlyEdge(real) ?? 0;
  const keepsEdge = Math.abs((yearlyEdge(rerun) ?? 0) - edge) <= EDGE_TOLERANCE * Math.max(1, Math.abs(edge));
  const hasOtherDays =
    correlation(returnsOf(real.record.daily.equity), returnsOf(rerun.record.daily.equity)) < CORRELATION_MIN;
  return keepsEdge && !hasOtherDays;
}

function differenceText(real: TrialRun, rerun: TrialRun | "failed"): string {
  if (rerun === "failed") return "it fails";
  if (rerun.record.fills.length === 0) return "it never trades";
  return `it trades differently, with an edge of ${numberText(yearlyEdge(rerun))} instead of ${numberText(yearlyEdge(real))}`;
}
