import { TradingPhase } from "../../model/phase.ts";
import type { Broker } from "./broker.ts";
import type { BrokerMarket, Listing } from "./broker-market.ts";

/** A timer tag that the venue does not use. */
export const REOPENING_TAG = -(1 << 29);

/** Stops or resumes all trading in a symbol. It reopens by itself after `forNs` of market time. */
export function setListing(broker: Broker, market: BrokerMarket, listing: Listing, forNs = Infinity): void {
  market.listing = listing;
  market.reopensNs = forNs === Infinity ? Infinity : broker.link.wakeAfter(forNs, REOPENING_TAG);
  broker.link.setPhase(market, listing === "trading" ? TradingPhase.continuous : TradingPhase.halted);
}

export function reopenDue(broker: Broker, nowNs: number): void {
  for (const market of broker.markets) if (market.reopensNs <= nowNs) setListing(broker, market, "trading");
}
