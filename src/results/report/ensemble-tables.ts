import { ALLOCATED } from "../../desk/strategies/allocation.ts";
import type { DeskSummary } from "../summary/desk-summary.ts";
import { grouped } from "../../core/grouped.ts";
import { countsText, timeText } from "./summary-section.ts";
import type { TextTable } from "./table.ts";

export function ensembleTables({ allocation = {}, nettedLots, reserves = [], limitChanges }: DeskSummary): TextTable[] {
  const capital = Object.entries(allocation).map(([name, last]) => {
    const amounts = limitChanges.filter(({ by, of }) => by === ALLOCATED && of === name).map(({ value }) => value);
    const sorted = amounts.toSorted((a, b) => Number(a) - Number(b));
    return [name, ...[amounts.at(0), sorted.at(0), sorted.at(-1), last].map((amount) => grouped(amount ?? last))];
  });
  const facts = [
    ...(nettedLots === undefined ? [] : [["lots netted", countsText(nettedLots)]]),
    ...reserves.map(({ name, primary, stage, sinceNs }) => [
      "reserve",
      `${name} for ${primary}: ${stage}${stage === "standing by" ? "" : ` at ${timeText(sinceNs)}`}`,
    ]),
  ];
  return [
    { head: ["capital", "first", "least", "most", "last"], rows: capital },
    { head: [], rows: facts, align: "left" },
  ];
}
