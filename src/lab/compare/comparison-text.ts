import type { TextTable } from "../../results/report/table.ts";
import { grouped } from "../../core/grouped.ts";
import type { Value } from "../../results/performance/statistics/estimate.ts";
import type { Compared } from "./differences.ts";

export function comparisonTable(measures: readonly Compared[]): TextTable {
  const rows = measures.map((measure) => {
    const { name, a, b, difference, verdict, pairs, values } = measure;
    const label = pairs === 0 || pairs === values.a.length ? name : `${name}, in ${pairs} of the seeds`;
    return [
      label,
      figure(a),
      figure(b),
      signed(difference),
      intervalText(measure),
      verdict === "higher" || verdict === "lower" ? verdict : "",
    ];
  });
  return { head: ["mean of", "A", "B", "difference", "95 % interval", ""], rows, terminalRows: Infinity };
}

/** A sentence for each difference that can be told from chance. */
export function findingsOf(measures: readonly Compared[]): string[] {
  return measures
    .filter(({ verdict }) => verdict === "higher" || verdict === "lower")
    .map((measure) => {
      const { name, verdict, a, b, difference } = measure;
      return `The ${name} is ${verdict} in B: ${figure(b)} against ${figure(a)}, a difference of ${signed(difference)} (${intervalText(measure)}).`;
    });
}

/** How to read the table, and what it leaves open. */
export function conclusionOf(measures: readonly Compared[]): string[] {
  const open = measures.filter(({ verdict }) => verdict === "open").length;
  const tests = open + findingsOf(measures).length;
  if (measures.every(({ pairs }) => pairs === 0)) return ["The scenarios have no measure in common."];
  if (tests === 0) return ["No difference: every measure that both have is the same in every seed."];
  return [
    `Differences that can be told from chance: ${tests - open} of ${tests}.${open > 0 ? " More seeds may settle the others." : ""}`,
    ...(tests > 1
      ? [
          `The intervals are widened for ${tests} comparisons (Bonferroni), to keep the chance of any false finding within 5 %.`,
        ]
      : []),
  ];
}

function intervalText({ verdict, low, high, a, b }: Compared): string {
  if (verdict === "same") return "always the same";
  if (verdict === "unpaired") return (a === null) === (b === null) ? "no pairs" : `only in ${a === null ? "B" : "A"}`;
  return low === null ? "too few seeds" : `${signed(low)} to ${signed(high)}`;
}

export function signed(value: Value): string {
  return ((value ?? 0) > 0 ? "+" : "") + figure(value);
}

export function figure(value: Value): string {
  if (value === null) return "-";
  return grouped(Math.abs(value) >= 1 ? value.toFixed(2) : String(Number(value.toPrecision(3))));
}
