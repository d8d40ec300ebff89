import { printable } from "../../core/printable.ts";
import { twinFindings } from "../../lab/twin/report/findings.ts";
import type { TwinFacts } from "../../lab/twin/report/tables.ts";
import { figureTable, panelTables, remarksOf, scoreTable, titleOf } from "../../lab/twin/report/tables.ts";
import type { Judgement } from "../../lab/twin/twin.ts";
import { wrap } from "../../results/report/results/results-text.ts";
import { reportTableText } from "../shell/table-text.ts";
import { styled } from "../shell/terminal.ts";

const COLUMNS = 100;

/** A twin's report for a terminal. Without a judgement it has only the assumptions. */
export function twinText(twin: TwinFacts, judgement: Judgement | undefined): string {
  const remarks = remarksOf(twin, judgement).map(([title, sentences]) =>
    [styled("bold", title), ...sentences.map((sentence) => hanging("  - ", sentence))].join("\n"),
  );
  return [styled("bold", printable(titleOf(twin))), ...(judgement ? judgedParts(judgement) : []), ...remarks].join(
    "\n\n",
  );
}

function judgedParts(judgement: Judgement): string[] {
  const { figures, scores, panel } = judgement;
  const findings = twinFindings(judgement).map(({ severity, sentence }) =>
    hanging(`  ${severity.padEnd(10)}`, sentence),
  );
  const tables = [figureTable(figures), scoreTable(scores), ...(panel === null ? [] : panelTables(panel))]
    .filter(({ rows }) => rows.length > 0)
    .map(reportTableText);
  return [findings.join("\n"), ...tables];
}

function hanging(lead: string, sentence: string): string {
  return lead + wrap(sentence, COLUMNS - lead.length).join(`\n${" ".repeat(lead.length)}`);
}
