import { clockText, durationText, labelText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { atEvent } from "../session/address.ts";
import { Empty, Panel } from "../parts/panel.tsx";
import type { AlertView, DeskView, MarkRow, Moment } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";

const MARKS_SHOWN = 30;

/** Those of the network and of the selected desk, the critical ones first and then the newest. */
export function activeAlerts({ network }: Moment, desk: DeskView | undefined): AlertView[] {
  const rank = ({ severity }: AlertView): number => Number(severity === "critical");
  return [...(network?.alerts ?? []), ...(desk?.alerts ?? [])].sort(
    (a, b) => rank(b) - rank(a) || b.sinceNs - a.sinceNs,
  );
}

/** "Link cut: London–Tokyo" for an alert's mark. */
export function markText({ kind, label }: MarkRow): string {
  return kind === "alert" ? label.replace(/^\S+/, (name) => `${labelText(name)}:`) : label;
}

export function AlertsPanel(): ReactNode {
  const { run, now, desk, history, status, go } = useFlight();
  const alerts = activeAlerts(now, desk);
  const marks = history.marks
    .filter(({ kind, endNs, hasAlert }) => hasAlert !== true && (kind !== "alert" || endNs !== null))
    .slice(-MARKS_SHOWN)
    .reverse();
  const spanText = ({ kind, timeNs, endNs }: MarkRow): string => {
    if (endNs === null) return `${labelText(kind)} since ${clockText(run, timeNs)}`;
    if (endNs <= timeNs) return `${labelText(kind)} at ${clockText(run, timeNs)}`;
    return `${labelText(kind)} ended at ${clockText(run, endNs)}, after ${durationText(endNs - timeNs)}`;
  };
  return (
    <Panel title="Alerts" note={`${alerts.length + marks.filter(({ endNs }) => endNs === null).length} active`}>
      {alerts.length + marks.length === 0 && <Empty title="No alerts">Alerts, halts and faults appear here.</Empty>}
      {alerts.map(({ alert, severity, subject, detail, sinceNs }, index) => (
        <div className="entry" key={index}>
          <b className={severity}>
            {labelText(alert)}: {subject}
          </b>
          <p className="muted">
            {labelText(severity)} since {clockText(run, sinceNs)}: {detail}
          </p>
        </div>
      ))}
      {marks.map((mark) => (
        <button
          className="entry"
          key={mark.id}
          disabled={!status.can.includes("seek")}
          onClick={() => go(atEvent(mark.event))}
        >
          {markText(mark)}
          <small>{spanText(mark)}</small>
        </button>
      ))}
    </Panel>
  );
}
