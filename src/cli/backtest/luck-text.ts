import { LUCK, type Luck } from "../../lab/luck/luck.ts";
import type { Results } from "../../runs/performance/results.ts";
import { wrap } from "../../runs/report/results/results-text.ts";

/** The verdict was asked for, so it gets a paragraph of its own, also if it is good. */
export function luckLines(luck: Luck | undefined): string {
  return luck === undefined ? "" : `\n${wrap(`Luck: ${luck.sentence}`, 80).join("\n")}\n\n`;
}

export function withoutLuck(results: Results): Results {
  return { ...results, findings: results.findings.filter(({ check }) => check !== LUCK) };
}
