// Which orders of agents the desk keeps and works itself at a pool, because the pool would give them one attempt at most.
import type { OrderRequest } from "../../agents/hosted-agent.ts";
import type { Lots } from "../../core/units.ts";
import type { DeskListing } from "../../desk/model/listing.ts";
import { isRestingOfStrategy } from "../../desk/model/order-record.ts";
import type { Holder } from "../../desk/order-path/closing-orders.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";

/**
 * Those are a market order that closes, and a strategy's limit order.
 * @returns the lots that the limits allow; 0 if the order is to be sent, or denied, like any other
 */
export function lotsToKeepAtPool(desk: DeskAgentsDependencies, holder: Holder, request: OrderRequest): Lots {
  const { agent, market } = holder;
  if (desk.options.listing.markets[market].swaps === undefined) return 0;
  const closableLots = desk.strategies.pathOf(agent).risk.desk.exposure.closable(agent, market, request.side);
  const isKept = request.limitTicks === undefined ? closesAtMarket(request, closableLots) : isPlainLimit(request);
  return isKept ? desk.intents.vet(agent, market, request, request.signal) : 0;
}

/** What a desk's start says of each venue that has pools. */
export function poolNotices({ venues, markets }: DeskListing, sellsHoldings: boolean | undefined): string[] {
  return venues.flatMap((name, venue) => {
    const { swaps } = markets.find((market) => market.venue === venue) ?? {};
    if (swaps === undefined) return [];
    const bound = `${swaps.exitSlippageMillionths / 10_000}%`;
    const stops = `no stop rests at the pools of ${name}: stops, take-profits and limit orders wait at the desk, and work only while it runs. An exit may trade up to ${bound} worse than the pool's price for its size`;
    const sales =
      sellsHoldings === undefined ? ", and agents may sell them only if the desk has sellsHoldings: true" : "";
    const coins = `coins in the wallet that no strategy has bought also count in the loss limits of ${name} and of the portfolio${sales}`;
    return swaps.mayReorganise ? [stops, coins] : stops;
  });
}

function closesAtMarket(request: OrderRequest, closableLots: Lots): boolean {
  const { reduceOnly, label, qtyLots, timeInForce } = request;
  if (closableLots <= 0 || timeInForce === TimeInForce.FOK) return false;
  return reduceOnly === true || (label?.joins !== undefined && qtyLots <= closableLots);
}

/** A post-only order is a range order there, and the pool refuses an iceberg. */
function isPlainLimit(request: OrderRequest): boolean {
  return isRestingOfStrategy(request) && request.postOnly !== true && request.handling?.displayLots === undefined;
}
