import { REPEAT } from "../../backtest/repeat/one-run.ts";
import type { Results } from "../../results/performance/results.ts";
import type { Finding } from "../../model/finding.ts";
import { wrap } from "../../results/report/results/results-text.ts";

/**
 * What `--repeat` has found, or the pointer to it. Empty for a backtest without a model.
 * @param told the doubts that stand above it, and are not repeated
 */
export function repeatText({ findings }: Results, told: readonly Finding[]): string {
  const finding = findings.find(({ check }) => check === REPEAT);
  if (finding === undefined || told.some(({ check }) => check === REPEAT)) return "";
  return wrap(finding.sentence, 80).join("\n");
}
