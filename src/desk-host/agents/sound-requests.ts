import type { OrderRequest } from "../../agents/hosted-agent.ts";
import type { FeedOptions } from "../../agents/port.ts";
import { isSoundLeg } from "../../desk/contingent/leg.ts";
import { isWorkable } from "../../desk/execution/algorithms/plan.ts";
import { channelOf } from "../../market/feed/subscription.ts";
import { isPrice } from "../../model/instrument.ts";
import { Depth, FeedMode } from "../../model/market-data.ts";

/** Whether the desk can work on an order, which has its quantity by now. */
export function isSoundOrder(request: OrderRequest): boolean {
  const { algorithm, route, legs } = request;
  const isWhole = Number.isSafeInteger(request.qtyLots) && request.qtyLots >= 1;
  const isPlain = (legs ?? algorithm ?? route) === undefined;
  return (
    isWhole &&
    (legs ?? []).every(isSoundLeg) &&
    (algorithm === undefined || isWorkable(algorithm)) &&
    // The desk chooses the handling of child orders, so requested handling is denied rather than ignored.
    (isPlain || request.handling === undefined) &&
    // Such orders are journaled before the risk stage has seen a part of them.
    (isPlain || hasSoundPrices(request))
  );
}

/** Whether venues have such a feed. */
export function isFeed({ depth = "quotes", mode = "everyChange", levels = 0, intervalNs = 0 }: FeedOptions): boolean {
  return channelOf({ instrument: 0, depth: Depth[depth], mode: FeedMode[mode], levels, intervalNs }) !== undefined;
}

function hasSoundPrices({ limitTicks, exits = {} }: OrderRequest): boolean {
  const prices = [limitTicks, exits.stopTicks, exits.trailTicks, exits.profitTicks];
  return prices.every((ticks) => ticks === undefined || isPrice(ticks));
}
