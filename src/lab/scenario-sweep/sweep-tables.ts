import { plural } from "../../core/figure-text.ts";
import type { ReportTable } from "../../results/report/table.ts";
import { figure, signed } from "../compare/comparison-text.ts";
import { isTally } from "./run-figures.ts";
import type { ScenarioSweepResult, SweptMeasure, SweptPoint } from "./sweep-result.ts";

export const HOW_TO_READ =
  "A difference is to the first row, seed by seed. Each interval holds at 95 % by itself, so about one in twenty misleads by chance.";

/** "two-cities: 3 values of network.delay, 10 seeds each" */
export function sweepTitle({ scenario, varied, variants, seeds }: ScenarioSweepResult): string {
  const count = plural(variants.length, varied.length === 1 ? "value" : "combination");
  return `${scenario}: ${count} of ${varied.join(" and ")}, on ${plural(seeds.length, "seed")}`;
}

/** The groups' profits and tallies, or the measures whose name contains a text. */
export function chosenMeasures({ measures }: ScenarioSweepResult, text: string | undefined): SweptMeasure[] {
  if (text === undefined) return measures.filter(({ name, isProfit }) => isProfit || isTally(name));
  return measures.filter(({ name }) => name.toLowerCase().includes(text.toLowerCase()));
}

/** A row for each variant. */
export function measureTable({ varied, variants }: ScenarioSweepResult, { name, points }: SweptMeasure): ReportTable {
  const rows = points.map((point, index) => [
    ...Object.values(variants[index]).map(String),
    figure(point.mean),
    levelInterval(point),
    ...differenceCells(point),
  ]);
  return { title: name, head: [...varied, "mean", "95 % interval", "difference", "95 % interval", ""], rows };
}

function levelInterval({ low, high, values }: SweptPoint): string {
  const count = values.filter((value) => value !== null).length;
  const interval = low === null ? "-" : `${figure(low)} to ${figure(high)}`;
  return count === 0 || count === values.length ? interval : `${interval}, in ${count} of the seeds`;
}

function differenceCells({ difference }: SweptPoint): string[] {
  if (difference === null) return ["", "", ""];
  const { mean, low, high, verdict } = difference;
  if (verdict === "same") return ["0", "always the same", ""];
  if (verdict === "unpaired") return ["-", "no pairs", ""];
  const interval = low === null ? "too few seeds" : `${signed(low)} to ${signed(high)}`;
  return [signed(mean), interval, verdict === "open" ? "" : verdict];
}
