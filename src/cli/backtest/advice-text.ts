import type { CheckedBacktest } from "../../backtest/checked-backtest.ts";
import { printable } from "../../core/printable.ts";
import type { Results } from "../../runs/performance/results.ts";
import { wrap } from "../../runs/report/results/results-text.ts";
import { reportTableText } from "../shell/table-text.ts";

/** The advisers' tables, and the verdicts of `--against`. Those were asked for, so each gets a paragraph of its own. */
export function adviceLines({ record, against = [] }: Pick<CheckedBacktest, "record" | "against">): string {
  if (record.advisers === undefined || record.tables === undefined) return "";
  const tables = record.tables.map((table) => reportTableText(table));
  const verdicts = against.map(({ sentence }) => wrap(printable(sentence), 80).join("\n"));
  return `\n${[...tables, ...verdicts].join("\n\n")}\n\n`;
}

export function withoutAgainst(results: Results): Results {
  return { ...results, findings: results.findings.filter(({ check }) => check !== "against") };
}
