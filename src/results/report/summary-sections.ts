import { formatDuration } from "../../core/duration.ts";
import { countText, grouped } from "../../core/grouped.ts";
import type { InstrumentSummary, NetworkSummary, Summary } from "../summary/summary.ts";
import { deskSection } from "./desk-section.ts";
import { ledgerSection } from "./ledger-section.ts";
import { peersSections } from "./peers-section.ts";
import { rivalsSection } from "./rivals-section.ts";
import type { SummarySection } from "./summary-section.ts";
import { surveillanceSection } from "./surveillance-section.ts";
import { historySections } from "./history-section.ts";
import { auctionSections, headlineSections, incidentSections, leaderSections } from "./timeline-sections.ts";
import { chainSection } from "./chain-section.ts";

const PLACE_ROWS_MAX = 20;

/** A run's summary in words. What a run does not have takes no room. */
export function summarySections(summary: Summary): readonly SummarySection[] {
  const { instruments, groups, desks, recorded, network, surveillance, ledger, expectations, money } = summary;
  return [
    ...(summary.inputNotes === undefined ? [] : [notesSection(summary.inputNotes)]),
    ...historySections(summary.history),
    ...instruments.map(instrumentSection),
    ...(summary.chains ?? []).map(chainSection),
    ...incidentSections(summary),
    ...auctionSections(summary),
    ...headlineSections(summary),
    ...(groups.length === 0 ? [] : [groupSection(groups)]),
    ...(summary.places === undefined ? [] : [placeSection(summary.places)]),
    ...(summary.setAside === undefined ? [] : [setAsideSection(summary.setAside)]),
    ...desks.map((desk) => deskSection(desk, "simulation")),
    ...(recorded === undefined ? [] : [recordedSection(recorded)]),
    ...(network === undefined ? [] : [networkSection(network)]),
    ...peersSections(summary.peers),
    ...(surveillance === undefined ? [] : [surveillanceSection(surveillance)]),
    ...(ledger === undefined ? [] : [ledgerSection(ledger)]),
    ...leaderSections(summary),
    ...(expectations.length === 0 ? [] : [expectationSection(expectations)]),
    moneySection(money),
    ...(summary.rivals === undefined ? [] : [rivalsSection(summary.rivals)]),
  ];
}

function instrumentSection(instrument: InstrumentSummary): SummarySection {
  const { quote } = instrument;
  const priceDecimals = instrument.lastPrice.split(".").at(1)?.length ?? 0;
  const rows = [
    ["last price", `${grouped(instrument.lastPrice)} ${quote}`],
    ["average price", `${grouped(instrument.averagePrice)} ${quote}`],
    ["volume", grouped(instrument.volume)],
    ["trades", countText(instrument.trades)],
    ["turnover", `${grouped(instrument.turnover)} ${quote}`],
    ["mean spread", `${fixed(instrument.meanSpread, Math.max(4, priceDecimals + 2))} ${quote}`],
    ["volatility, 1 min", `${fixed(instrument.volatility1mBps, 2)} bp`],
    ["orders, cancels, replaces", countText(instrument.commands)],
    ["rejected", countText(instrument.rejected)],
    ...Object.entries(instrument.rejections).map(([reason, count]) => [`  ${reason}`, countText(count)]),
    ...Object.entries(instrument.charges).map(([reason, sum]) => [`charged, ${reason}`, `${grouped(sum)} ${quote}`]),
    ["still in the book", countText(instrument.restingOrders)],
    // Most instruments have neither.
    ...(instrument.auctions === 0 ? [] : [["auctions", countText(instrument.auctions)]]),
    ...(instrument.halts === 0 ? [] : [["halts", countText(instrument.halts)]]),
  ];
  const title = `${instrument.symbol} at ${instrument.venue}`;
  return { title, subject: title, tables: [{ head: [], rows, isFigures: true }] };
}

function setAsideSection(agents: NonNullable<Summary["setAside"]>): SummarySection {
  const rows = agents.map(({ agent, timeNs, reason }) => [agent, `after ${formatDuration(timeNs)}: ${reason}`]);
  return { title: "Agents set aside", subject: "set aside", tables: [{ head: [], rows, isFigures: false }] };
}

function groupSection(groups: Summary["groups"]): SummarySection {
  const rows = groups.map(({ name, kind, agents, profit, asset }) => [
    name,
    countText(agents),
    `${grouped(profit)} ${asset}`,
    kind,
  ]);
  const head = ["", "agents", "P&L", "kind"];
  return { title: "Profit and loss by kind of agent", tables: [{ head, rows, pageColumns: 1 }] };
}

function placeSection(places: NonNullable<Summary["places"]>): SummarySection {
  const rows = places.flatMap((place) =>
    [place, ...place.groups].map(({ name, agents, profit, asset }, index) => [
      index === 0 ? name : `  ${name}`,
      countText(agents),
      `${grouped(profit)} ${asset}`,
    ]),
  );
  // With many places, the groups at each are left to result.json.
  const shown = rows.length > PLACE_ROWS_MAX ? rows.filter(([name]) => !name.startsWith(" ")) : rows;
  return { title: "Profit and loss by place", tables: [{ head: ["", "agents", "P&L"], rows: shown }] };
}

function notesSection(notes: readonly string[]): SummarySection {
  return { title: "Notes on the input files", tables: [{ head: [], rows: notes.map((note) => [note]) }] };
}

function recordedSection(counts: NonNullable<Summary["recorded"]>): SummarySection {
  const { rows, orders, cancels, reductions, takes, notPlayed } = counts;
  const named = { rows, orders, cancels, reductions, executions: takes, "not played": notPlayed };
  const lines = Object.entries(named).map(([what, count]) => [what, countText(count)]);
  return { title: "Recorded order flow", tables: [{ head: [], rows: lines, isFigures: true }] };
}

function networkSection({ messages, delivered, packets, repeated, dropped }: NetworkSummary): SummarySection {
  const causes = Object.entries(dropped).filter(([, count]) => count > 0);
  const lines = Object.entries({ messages, delivered, packets, repeated }).concat(causes);
  const rows = lines.map(([what, count]) => [NETWORK_WORDS[what] ?? what, countText(count)]);
  return { title: "Network", tables: [{ head: [], rows, isFigures: true }] };
}

function expectationSection(expectations: Summary["expectations"]): SummarySection {
  const rows = expectations.map(({ value, wanted, found, isMet }) => [
    value,
    wanted,
    isMet ? "yes" : `NO, found ${String(found)}`,
  ]);
  return { title: "As expected?", tables: [{ head: [], rows }] };
}

function moneySection(money: Summary["money"]): SummarySection {
  const rows = money.map(({ asset, sum, conserved, fees }) => [
    asset,
    `${conserved ? "conserved" : "NOT CONSERVED"} (sum ${sum})`,
    `fees ${grouped(fees)}`,
  ]);
  return { title: "Money", tables: [{ head: [], rows }] };
}

/** Where the field's name would not do. */
const NETWORK_WORDS: Readonly<Record<string, string>> = {
  packets: "packets sent",
  repeated: "sent again",
  lost: "lost on the wire",
  overflowed: "queue full",
  thinned: "dropped by CoDel",
  cutOff: "cut off",
  unroutable: "without a way",
  damaged: "damaged",
  unreachable: "receiver down",
  forged: "forged, and found out",
};

function fixed(value: number, digits: number): string {
  return Number.isFinite(value) ? value.toFixed(digits) : "-";
}
