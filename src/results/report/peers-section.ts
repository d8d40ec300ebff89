import { printable } from "../../core/printable.ts";
import { countText, grouped } from "../../core/grouped.ts";
import type { PeersSummary } from "../summary/peers-summary.ts";
import type { SummarySection } from "./summary-section.ts";

const ROWS_MAX = 40;

export function peersSections(peers: PeersSummary | undefined): readonly SummarySection[] {
  if (peers === undefined) return [];
  const { sent, delivered, dropped } = peers;
  const totals = Object.entries({ sent, delivered, ...dropped }).map(([what, count]) => [what, countText(count)]);
  const drops = peers.drops.map(({ from, cause, count, detail }) => [from, `${countText(count)} ${cause}: ${detail}`]);
  const figures = Object.entries(peers.figures).flatMap(([agent, own]) =>
    Object.entries(own).map(([figure, amount]) => [
      `${agent}: ${printable(figure)}`,
      grouped(amount.toFixed(Number.isInteger(amount) ? 0 : 2)),
    ]),
  );
  return [
    { title: "Peer messages", tables: [{ head: [], rows: totals, isFigures: true }] },
    { title: "Dropped messages by sender", tables: [{ head: [], rows: shortened(drops), isFigures: false }] },
    { title: "Reported by agents", tables: [{ head: [], rows: shortened(figures), isFigures: true }] },
  ].filter(({ tables }) => tables[0].rows.length > 0);
}

function shortened(rows: readonly string[][]): readonly string[][] {
  if (rows.length <= ROWS_MAX) return rows;
  return [...rows.slice(0, ROWS_MAX), ["more rows in --json", countText(rows.length - ROWS_MAX)]];
}
