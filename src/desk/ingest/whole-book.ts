import type { Nanos } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { BookSnapshotEvent, PriceLevel } from "../model/market-event.ts";
import type { BookSync } from "./book-sync.ts";

/** A book as a snapshot event, for subscribers that followed another provider's book until now. */
export function wholeBook(
  market: number,
  { levels, sequence }: Pick<BookSync, "levels" | "sequence">,
  nowNs: Nanos,
): BookSnapshotEvent {
  const sideOf = (side: Side): PriceLevel[] =>
    Array.from({ length: levels.levelCount(side) }, (_, place) => ({
      priceTicks: levels.ticksAt(side, place),
      lots: levels.lotsAt(side, place),
    }));
  const [bids, asks] = [sideOf(Side.buy), sideOf(Side.sell)];
  return { kind: "bookSnapshot", market, sequence, eventNs: nowNs, receiveNs: nowNs, bids, asks };
}
