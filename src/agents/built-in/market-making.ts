import type { Lots, Nanos } from "../../core/units.ts";
import type { AgentFactory } from "../port.ts";
import { twoQuotes } from "./parts/two-quotes.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { MovingVolatility } from "../population/moving-volatility.ts";
import { reservationQuotes } from "../population/reservation-quotes.ts";
import { midOf } from "./parts/taker.ts";

export interface MarketMakingParameters {
  readonly interval: Nanos;
  readonly sizeLots: Lots;
  readonly positionLotsMax: Lots;
  readonly riskAversion: number;
  readonly fillDecayPerTick: number;
  readonly holdingTime: Nanos;
  readonly heeds: string;
}

export const defaultMarketMakingParameters: MarketMakingParameters = {
  interval: 250 * NS_PER_MILLISECOND,
  sizeLots: 10,
  positionLotsMax: 50,
  riskAversion: 0.01,
  fillDecayPerTick: 0.1,
  holdingTime: 5 * NS_PER_SECOND,
  heeds: "",
};

/**
 * Quotes both sides around a reservation price that leans against its inventory. On a desk it withdraws the side that
 * the signal `heeds` says is about to be run over.
 *
 * Source: Avellaneda and Stoikov (2008), "High-frequency trading in a limit order book". Known failure: the model has
 * no informed traders, and those who see a move first take its stale quotes.
 */
export const marketMaking: AgentFactory<MarketMakingParameters> = (setup) => {
  const { market, parameters } = setup;
  const volatility = new MovingVolatility(0);
  return twoQuotes(setup, (agent, quote, { bid, ask }) => {
    const { sizeLots, positionLotsMax, heeds } = parameters;
    const held = agent.position(market);
    volatility.see(agent.nowNs, midOf(quote), NS_PER_MINUTE);
    const wanted = reservationQuotes({
      mid: midOf(quote),
      inventory: held / sizeLots,
      riskAversion: parameters.riskAversion,
      variance: volatility.varianceTicks2PerNs * parameters.holdingTime,
      fillDecay: parameters.fillDecayPerTick,
    });
    const pressure =
      heeds === "" ? undefined : agent.desk?.signals({ name: heeds, symbol: market.symbol }).at(-1)?.side;
    const bidLots = pressure === "sell" ? 0 : Math.min(sizeLots, positionLotsMax - held);
    const askLots = pressure === "buy" ? 0 : Math.min(sizeLots, positionLotsMax + held);
    bid.keep(agent, Math.min(Math.floor(wanted.bid), quote.askTicks - 1), bidLots);
    ask.keep(agent, Math.max(Math.ceil(wanted.ask), quote.bidTicks + 1), askLots);
  });
};
