import { clockText, durationText, labelText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { atEvent } from "../session/address.ts";
import { useIsPhone } from "../session/phone.ts";
import { ALERT_KINDS, type AlertName } from "../../src/desk/monitor/alert-kinds.ts";
import { Empty, Panel } from "../parts/panel.tsx";
import type { AlertView, DeskView, MarkRow, Moment } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";
import { alertDetail } from "../../src/desk/model/block-kinds.ts";
import { commandText } from "../shell/desk-banners.tsx";

const MARKS_SHOWN = 30;
const MEANINGS = new Map<string, string>(ALERT_KINDS.map(({ name, meaning }) => [name, meaning]));
/** For the alerts whose names say little as words. */
const TITLES = new Map<string, string>(
  Object.entries({
    deskBehind: "Desk overloaded",
    journalBehind: "Slow disk",
    feedStale: "No prices",
    feedDegraded: "Late or patchy prices",
    feedFailedOver: "Prices from a fallback",
    providerDown: "Market data disconnected",
    providerDegraded: "Poor market data",
    strayEvent: "Unknown order",
    fillQuarantined: "Fills without an order",
    reconciliationHalted: "Account differs",
    skillDecayed: "Model does worse",
  } satisfies Partial<Record<AlertName, string>>),
);

/** Those of the network and of the selected desk, the critical ones first and then the newest. */
export function activeAlerts({ network }: Moment, desk: DeskView | undefined): AlertView[] {
  const rank = ({ severity, isFading }: AlertView): number =>
    isFading === true ? -1 : Number(severity === "critical");
  return [...(network?.alerts ?? []), ...(desk?.alerts ?? [])].sort(
    (a, b) => rank(b) - rank(a) || b.sinceNs - a.sinceNs,
  );
}

/** "Link cut: London–Tokyo". An alert about the whole desk needs no subject. */
export function alertText(name: string, subject: string): string {
  const title = TITLES.get(name) ?? labelText(name);
  return subject === "" || subject === "desk" ? title : `${title}: ${subject}`;
}

export function markText({ alert, label }: MarkRow): string {
  return alert === undefined ? label : alertText(alert, label);
}

/** The halts of markets and the faults that go on, and of which no alert tells. Each kill has an alert. */
export function lastingMarks(marks: readonly MarkRow[]): MarkRow[] {
  return marks
    .filter(({ kind, endNs, hasAlert }) => endNs === null && hasAlert !== true && (kind === "halt" || kind === "fault"))
    .reverse();
}

export function AlertsPanel(): ReactNode {
  const flight = useFlight();
  const { run, now, desk, history, status, go } = flight;
  const isPhone = useIsPhone();
  const alerts = activeAlerts(now, desk);
  const lasting = lastingMarks(history.marks);
  const ended = history.marks
    .filter(({ endNs, hasAlert }) => hasAlert !== true && endNs !== null)
    .slice(-MARKS_SHOWN)
    .reverse();
  const spanText = ({ kind, timeNs, endNs }: MarkRow): string => {
    if (endNs === null) return `${labelText(kind)} since ${clockText(run, timeNs)}`;
    if (endNs <= timeNs) return `${labelText(kind)} at ${clockText(run, timeNs)}`;
    return `${labelText(kind)} ended at ${clockText(run, endNs)}, after ${durationText(endNs - timeNs)}`;
  };
  const entryOf = (mark: MarkRow): ReactNode => (
    <button
      className="entry"
      key={mark.id}
      disabled={!status.can.includes("seek")}
      onClick={() => go(atEvent(mark.event))}
    >
      {markText(mark)}
      <small>{spanText(mark)}</small>
    </button>
  );
  return (
    <Panel title="Alerts" note={`${alerts.length + lasting.length} active`}>
      {alerts.length + lasting.length + ended.length === 0 && (
        <Empty title="No alerts">Alerts, halts and faults appear here.</Empty>
      )}
      {alerts.map(({ alert, severity, subject, detail, command, sinceNs, isFading }, index) => (
        <div className="entry" key={index}>
          <b className={isFading === true ? undefined : severity}>
            {isFading === true && "Just over · "}
            {alertText(alert, subject)}
          </b>
          <p className="muted">
            {labelText(severity)} since {clockText(run, sinceNs)}:{" "}
            {alertDetail({ detail, command: command && commandText(flight, command) })}
          </p>
          {MEANINGS.has(alert) && <small>{MEANINGS.get(alert)}</small>}
        </div>
      ))}
      {lasting.map(entryOf)}
      {ended.length > 0 && (
        <details className="group" open={!isPhone}>
          <summary>{ended.length} ended</summary>
          {ended.map(entryOf)}
        </details>
      )}
    </Panel>
  );
}
