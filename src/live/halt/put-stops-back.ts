import type { Lots } from "../../core/units.ts";
import type { MarketRules } from "../../desk/model/market-rules.ts";
import { closableUnder } from "../../desk/model/market-rules.ts";
import type { OutgoingOrder, RestingStop } from "../../desk/model/venue-port.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { persistently } from "../exchange-link/cancel-at-exchange.ts";
import type { PositionTally, TallyParts } from "./position-tally.ts";
import { sendOnce } from "./send-once.ts";

/** How much of a position has a stop at the exchange. */
export type Cover = "none" | "part" | "all";

/**
 * Protects what a flatten without the desk has left, with the journal's stops that it has canceled. They come back
 * without their take-profits. The desk cancels them when it starts, and then closes or protects the position itself.
 */
export async function putStopsBack(parts: TallyParts, tally: PositionTally, rules: MarketRules): Promise<Cover> {
  const { connector, terms, journal } = parts;
  const { market } = rules;
  const { tickLotUnits } = journal.portfolio.listing.markets[market].listed;
  const heldLots = await persistently(() => tally.heldLots());
  const side = heldLots > 0 ? Side.sell : Side.buy;
  let bareLots = Math.abs(heldLots);
  let cover: Cover = "none";
  for (const { lots, triggerTicks, limitTicks } of nearestStopsFirst(parts, market, side)) {
    const closable = (most: Lots): Lots => closableUnder(rules, most, triggerTicks * tickLotUnits);
    const qtyLots = closable(Math.min(bareLots, lots));
    if (qtyLots === 0) continue;
    const order: OutgoingOrder = {
      market,
      clientOrderId: "",
      side,
      qtyLots,
      limitTicks: limitTicks ?? triggerTicks,
      timeInForce: TimeInForce.GTC,
      postOnly: false,
      cancelsOwn: true,
      reducesAccount: true,
      stop: { triggerTicks, limitTicks },
    };
    const request = terms.requestOf(order);
    if (typeof request === "string") continue;
    const outcome = await sendOnce(connector, { ...request, clientOrderId: tally.nextStopId });
    // The price may have passed this stop, and not yet the next one.
    if (outcome instanceof Error) continue;
    tally.stops++;
    // It may have fired at once, and then the lots are no longer known.
    if (outcome.status !== "open") return cover;
    bareLots -= qtyLots;
    cover = closable(bareLots) === 0 ? "all" : "part";
  }
  return cover;
}

/** Only the desk can tell whose lots a flatten has closed, so the rest gets the stops that would lose least. */
function nearestStopsFirst({ journal }: TallyParts, market: number, side: Side): (RestingStop & { lots: Lots })[] {
  const stops = journal.orders.unfinished.flatMap(({ plan }) =>
    plan.stop !== undefined && plan.market === market && plan.side === side
      ? [{ ...plan.stop, lots: plan.qtyLots }]
      : [],
  );
  const rising = stops.toSorted((one, other) => one.triggerTicks - other.triggerTicks);
  return side === Side.sell ? rising.toReversed() : rising;
}
