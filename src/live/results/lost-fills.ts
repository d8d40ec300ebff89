import type { EarlierFill } from "../../desk/journal/earlier-fills.ts";
import { isNoTrade } from "../../desk/model/entries/ensemble-entry.ts";
import { fillTextOf, type FillText } from "../../results/events/desk-fills.ts";
import type { FillRow } from "../../results/summary/session-results.ts";
import type { Desk } from "../../desk-host/desk.ts";

/**
 * The journal's fills that come after the last one that each file has, in their order and with the times of their rows.
 * A power cut takes only the end of a file.
 */
export function lostFills(
  desk: Desk,
  last: Readonly<Record<"fills" | "transfers", readonly FillRow[]>>,
): EarlierFill[] {
  const all = withTimesOfRows(desk.earlierFills.all);
  const after = (rows: readonly FillRow[], booked: readonly EarlierFill[]): EarlierFill[] => {
    const written = new Set(rows.map((row) => keyOf(row)));
    return booked.slice(
      booked.findLastIndex(({ fill, agent }) => written.has(keyOf(fillTextOf(desk, fill, agent)))) + 1,
    );
  };
  const { transfers = [], fills = [] } = Object.groupBy(all, ({ cause }) => (isNoTrade(cause) ? "transfers" : "fills"));
  return [...after(last.fills, fills), ...after(last.transfers, transfers)];
}

/** A transfer has the time of the venue's fill that brought it about. */
function withTimesOfRows(all: readonly EarlierFill[]): EarlierFill[] {
  let last: EarlierFill | undefined;
  return all.map((each) => {
    if (each.cause === undefined) last = each;
    if (!isNoTrade(each.cause) || last?.bookedNs !== each.bookedNs) return each;
    return { ...each, fill: { ...each.fill, venueTimeNs: last.fill.venueTimeNs } };
  });
}

/** A trade inside the desk has no id. */
function keyOf({ agent, symbol, side, qty, timeNs, clientOrderId, fillId }: FillText): string {
  return clientOrderId === "" ? `${agent} ${symbol} ${side} ${qty} ${timeNs}` : `${clientOrderId} ${fillId} ${side}`;
}
