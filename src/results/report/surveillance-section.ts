import type { SurveillanceSummary } from "../summary/alerts.ts";
import type { SummarySection } from "./summary-section.ts";
import { countText } from "../../core/grouped.ts";

/** A line for each alert of the detectors: accounts, pattern and count; a page also has the finding and its evidence. */
export function surveillanceSection({ alerts, dropped }: SurveillanceSummary): SummarySection {
  const title = "Surveillance";
  if (alerts.length === 0) return { title, tables: [{ head: [], rows: [["no alerts"]] }] };
  const rows = alerts.map(({ detector, nature, agents, score, occurrences, first, finding, evidence }) => [
    detector,
    listed(agents),
    nature,
    score.toFixed(2),
    countText(occurrences),
    first,
    finding,
    evidence.map(({ sequence }) => `#${sequence}`).join(" "),
  ]);
  const head = ["", "agents", "", "score", "times", "first", "finding", "evidence: events of the venue"];
  const lost = dropped === 0 ? [] : [{ head: [], rows: [[`and ${countText(dropped)} for which there was no room`]] }];
  return { title, tables: [{ head, rows, pageColumns: 2 }, ...lost] };
}

/** Some names, and how many more there are. */
export function listed(agents: readonly string[]): string {
  return agents.length <= 4 ? agents.join(", ") : `${agents.slice(0, 3).join(", ")} and ${agents.length - 3} more`;
}
