// Keeps the short cut honest during one job, and tells the user what became of it.
import { numberText, plural } from "../../../core/figure-text.ts";
import type { Finding } from "../../../model/finding.ts";

/** Of so many runs, one is made both ways. A fault that most variants have shows early, so later runs need fewer checks. */
const RUNS_PER_COMPARISON = { early: 50, later: 250 };
const EARLY_RUNS = 100;

/** The reasons for a whole run that lie in the short cut itself. */
export const COMPARED = "a spot check";
export const FAULTY = "a fault in the short cut";

/** How a table's run was made: by the short cut, or whole for this reason. */
export type Way = "short" | { readonly whole: string };

/** A table takes the short cut if it can, runs both ways, or must not take it. */
export type ShortCutAsk = "take" | "compare" | "faulty";

interface Run {
  readonly way?: Way | undefined;
}

/** How the variants of a table's sweep were run. Those from the cache count as they were made. */
export interface ShortCutCounts {
  /** The variants that took the short cut on all seeds. */
  readonly taken: number;
  readonly whole: number;
  /** How many ran whole for each reason, the most frequent first. */
  readonly reasons: Readonly<Record<string, number>>;
}

export class ShortCutWatch {
  /** Whether the short cut and the whole engine have disagreed. */
  hasFault = false;
  /** Whether any run has taken it. */
  isTaken = false;

  /** @param number of a run, in an order that does not depend on the threads */
  askFor(number: number): ShortCutAsk {
    if (this.hasFault) return "faulty";
    return number % RUNS_PER_COMPARISON[number <= EARLY_RUNS ? "early" : "later"] === 0 ? "compare" : "take";
  }

  onRun({ way }: Run): void {
    this.isTaken ||= way === "short";
    this.hasFault ||= typeof way === "object" && way.whole === FAULTY;
  }

  /** An earlier job with the same inputs has found one. */
  onFault(): void {
    this.hasFault = true;
  }

  /** Does the work again, with the whole engine alone, if it has used a short cut that has shown a fault. */
  async runSoundly<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = await work();
    return this.hasFault && this.isTaken ? work() : result;
  }
}

export const FAULT_FINDING: Finding = {
  check: "short cut",
  severity: "warning",
  sentence:
    "The short cut for tables gave another result than the whole engine. That is a fault of tradeswarm, not of the strategy: please report it. All runs were made with the whole engine instead, so these results hold.",
};

/** @returns undefined unless the strategy is a table */
export function countWays(variants: readonly { readonly runs: readonly Run[] }[]): ShortCutCounts | undefined {
  if (variants.every(({ runs }) => runs[0].way === undefined)) return undefined;
  const ofWhole = variants.flatMap(
    ({ runs }) => runs.map(({ way }) => way).find((way) => typeof way === "object") ?? [],
  );
  const counts = Array.from(
    Map.groupBy(ofWhole, ({ whole }) => whole),
    ([reason, all]) => [reason, all.length] as const,
  );
  const reasons = Object.fromEntries(counts.sort((a, b) => b[1] - a[1]));
  return { taken: variants.length - ofWhole.length, whole: ofWhole.length, reasons };
}

/** As a row of a sweep's headline. */
export function wholeRunsRow({ taken, whole, reasons }: ShortCutCounts): string[] {
  const why = Object.entries(reasons).map(([reason, count]) => `${numberText(count, 0)} for ${reason}`);
  const remark = whole === 0 ? `${plural(taken, "variant")} took the short cut` : why.join("; ");
  return ["Ran whole", `${numberText(whole, 0)} of ${numberText(taken + whole, 0)}`, remark];
}
