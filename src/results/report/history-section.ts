import type { Disguise } from "../../agents/ai/history.ts";
import { printable } from "../../core/printable.ts";
import type { HistorySummary } from "../summary/history-summary.ts";
import type { SummarySection } from "./summary-section.ts";
import { countText } from "../../core/grouped.ts";

/** The stamp at the top of a report on a recording, and what anonymising hid. */
export function historySections(history: HistorySummary | undefined): SummarySection[] {
  if (history === undefined) return [];
  const { isContaminated, models, disguise } = history;
  const rows = models.flatMap((each) => [
    [each.group, `${each.isContaminated ? "contaminated" : "clean"} for ${printable(each.model)}`],
    ["  data begins", each.dataFrom ?? "unknown"],
    ["  knowledge ends", each.knowledgeEnds ?? "unknown; state it in model.knowledgeEnds"],
    ...(each.isStandIn ? [["  in this run", "a scripted stand-in decided, which remembers nothing"]] : []),
  ]);
  const title = isContaminated
    ? "CONTAMINATED: a model may remember this data"
    : "Clean history: the data is newer than the models' knowledge";
  return [{ title, tables: [{ head: [], rows, align: "left" }] }, ...(disguise ? [disguiseSection(disguise)] : [])];
}

function disguiseSection({ names, shiftDays, divisor }: Disguise): SummarySection {
  const rows = [
    ["names", names.map(([name, alias]) => `${name} as ${alias}`).join(", ")],
    ["dates", `${countText(shiftDays)} days later`],
    ["prices", `divided by ${divisor}; quantities multiplied by ${divisor}`],
    ["also lost", "real knowledge of the asset, its calendar and round prices"],
    ["not hidden", "returns, time of day, weekday, money, the ratio of price to tick,"],
    ["", "and any other names, dates or prices in your own prompt"],
  ];
  return { title: "Anonymised: what was hidden from the model", tables: [{ head: [], rows, align: "left" }] };
}
