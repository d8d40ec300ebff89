import { plural } from "../../core/figure-text.ts";
import { grouped } from "../../core/grouped.ts";
import type { AlertSummary, EvidenceSummary, SurveillanceSummary } from "../../results/summary/alerts.ts";
import { listed } from "../../results/report/surveillance-section.ts";
import { styled, table } from "../shell/terminal.ts";

/** Events of an alert's evidence that are shown; `--json` has all of them. */
const EVIDENCE_SHOWN = 9;

/** Every alert with its finding and the events that made it. */
export function alertsText(summary: SurveillanceSummary): string {
  const { alerts, dropped } = summary;
  const title = plural(alerts.length, "alert");
  const lost = dropped === 0 ? [] : [`and ${grouped(String(dropped))} for which there was no room`];
  return [styled("bold", title), ...lost, ...alerts.flatMap((alert) => ["", alertText(alert)])].join("\n");
}

function alertText(alert: AlertSummary): string {
  const { detector, nature, agents, venue, symbol, score, occurrences, first, last, finding, evidence } = alert;
  const color = nature === "offence" ? "red" : nature === "accident" ? "yellow" : "cyan";
  const when = occurrences === 1 ? `at ${first}` : `${grouped(String(occurrences))} times, ${first} to ${last}`;
  const skipped = evidence.length - EVIDENCE_SHOWN;
  return [
    `${styled(color, detector)}  ${styled("bold", listed(agents))}, ${symbol} at ${venue}, ${when}, score ${score.toFixed(2)} (${nature})`,
    `  ${finding}`,
    table(evidence.slice(-EVIDENCE_SHOWN).map(evidenceRow), { indent: "    " }),
    ...(skipped > 0 ? [`    and ${skipped} events before these: --json has all`] : []),
  ].join("\n");
}

function evidenceRow({ sequence, time, event, agent, orderId, side, qty, price, against }: EvidenceSummary): string[] {
  const what = [side, qty, price === "" ? "" : `@ ${price}`].filter((word) => word !== "").join(" ");
  const whom = against === undefined ? "" : `against ${against}`;
  return [time, `#${sequence}`, event, agent, orderId > 0 ? `order ${orderId}` : "", what, whom];
}
