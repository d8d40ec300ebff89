import { formatTimeOfDay } from "../../core/duration.ts";
import { type Nanos, NS_PER_DAY } from "../../core/units.ts";
import { shortened } from "../summary/actors-text.ts";
import { countText, grouped } from "../../core/grouped.ts";
import type { Incident } from "../summary/incident.ts";
import { EPOCHS_LISTED_MAX } from "../summary/leader-summary.ts";
import type { Summary } from "../summary/summary.ts";
import type { SummarySection } from "./summary-section.ts";
import { timeText } from "./summary-section.ts";
import type { TextTable } from "./table.ts";

/** Halts and faults, numbered as in the charts, and the alerts of the network. */
export function incidentSections(summary: Summary): SummarySection[] {
  const { halts = [], faults = [], faultNotes = [] } = summary;
  const notes = faultNotes.length === 0 ? [] : [{ head: [], rows: faultNotes.map((note) => [note]) }];
  return [
    { title: "Halts", tables: incidentTables(summary, halts, "H") },
    { title: "Faults", tables: [...incidentTables(summary, faults, "F"), ...notes] },
    { title: "Network alerts", tables: networkAlertTables(summary) },
  ].filter(({ tables }) => tables.length > 0);
}

function incidentTables(summary: Summary, incidents: readonly Incident[], letter: string): TextTable[] {
  const rows = incidents.map(({ fromNs, untilNs, cause, hit, changes }, index) => [
    `${letter}${index + 1}  ${clockText(summary, fromNs)} ${untilNs === null ? "to the end" : `for ${timeText(untilNs - fromNs)}`}`,
    cause,
    hit.length === 0 ? "nobody" : shortened(hit).join(", "),
    changes.join("\n"),
  ]);
  const head = ["when", "cause", "who was hit", "what changed"];
  return rows.length === 0 ? [] : [{ head, rows, align: "left", isProse: true, terminalRows: 10 }];
}

function networkAlertTables(summary: Summary): TextTable[] {
  const rows = summary.networkAlerts?.map(({ severity, alert, subject, sinceNs, endedNs }) => [
    `${severity}: ${alert}`,
    subject,
    clockText(summary, sinceNs),
    endedNs === null ? "not by the end" : `${clockText(summary, endedNs)}, after ${timeText(endedNs - sinceNs)}`,
  ]);
  const head = ["alert", "about", "raised", "ended"];
  return rows === undefined ? [] : [{ head, rows, align: "left", terminalRows: 12 }];
}

export function auctionSections(summary: Summary): SummarySection[] {
  const { auctions, instruments } = summary;
  if (auctions === undefined) return [];
  const rows = auctions.map(({ name, venue, symbol, timeNs, price, volume, surplus }) => [
    clockText(summary, timeNs),
    `${symbol} at ${venue}`,
    name,
    price === null ? "no trade" : grouped(price),
    grouped(volume),
    Number(surplus) === 0 ? "none" : `${grouped(surplus.replace("-", ""))} to ${Number(surplus) > 0 ? "buy" : "sell"}`,
  ]);
  const total = instruments.reduce((sum, instrument) => sum + instrument.auctions, 0);
  const title = total > rows.length ? `Auctions (${countText(rows.length)} of ${countText(total)})` : "Auctions";
  return [
    { title, tables: [{ head: ["time", "market", "auction", "price", "volume", "surplus"], rows, terminalRows: 10 }] },
  ];
}

export function headlineSections(summary: Summary): SummarySection[] {
  const rows = summary.headlines?.map(({ symbol, timeNs, percent }) => [
    clockText(summary, timeNs),
    symbol,
    moveText(percent),
  ]);
  if (rows === undefined) return [];
  return [{ title: "Headlines", tables: [{ head: ["time", "instrument", "value"], rows, terminalRows: 10 }] }];
}

export function moveText(percent: number): string {
  return `${percent < 0 ? "down" : "up"} ${Math.abs(percent)} %`;
}

export function leaderSections(summary: Summary): SummarySection[] {
  const { leaders, ledger } = summary;
  if (leaders === undefined) return [];
  const isElected = ledger?.protocol === "raft";
  const rows = leaders.map(({ name, term, fromNs, untilNs }) => [
    name,
    countText(term),
    clockText(summary, fromNs),
    clockText(summary, untilNs),
  ]);
  const head = ["leader", isElected ? "term" : "epoch", "from", "until"];
  const limit = !isElected && rows.length === EPOCHS_LISTED_MAX ? ` (the first ${countText(rows.length)} epochs)` : "";
  return [{ title: `Who led the ledger${limit}`, tables: [{ head, rows, ...(!isElected && { terminalRows: 4 }) }] }];
}

function clockText({ startNs = 0 }: Summary, timeNs: Nanos): string {
  const day = Math.floor((startNs + timeNs) / NS_PER_DAY);
  return (day === 0 ? "" : `day ${day + 1}, `) + formatTimeOfDay(startNs + timeNs, 3).replace(".000", "");
}
