import type { Lots } from "../../core/units.ts";
import type { AgentFactory } from "../port.ts";
import type { BasketParameters } from "./parts/basket.ts";
import { Basket, defaultBasketParameters } from "./parts/basket.ts";
import { UserError } from "../../core/errors.ts";
import { BPS } from "./parts/taker.ts";

export interface ArbitrageParameters extends BasketParameters {
  readonly edgeBps: number;
  readonly sizeLots: Lots;
  readonly positionLotsMax: Lots;
}

export const defaultArbitrageParameters: ArbitrageParameters = {
  ...defaultBasketParameters,
  edgeBps: 1.5,
  sizeLots: 50,
  positionLotsMax: 200,
};

/**
 * Buys at one venue's ask and sells at another's higher bid.
 *
 * Source: Makarov and Schoar (2020), "Trading and arbitrage in cryptocurrency markets". Known failure: on a slow network
 * the stale price is gone first, and the remaining leg is closed at a loss. A lasting gap uses up its position limit.
 */
export const crossMarketArbitrage: AgentFactory<ArbitrageParameters> = ({ market, markets, parameters }) => {
  const { lot, quote } = market.instrument;
  const listings = markets.filter(
    ({ symbol, instrument }) =>
      symbol === market.symbol && instrument.lot.text === lot.text && instrument.quote === quote,
  );
  if (listings.length < 2)
    throw new UserError(`expected two venues that list ${market.symbol} with the same lot, found only ${market.venue}`);
  const basket = new Basket(listings, parameters);
  const { legs } = basket;
  return basket.handlers((agent) => {
    const { edgeBps, sizeLots, positionLotsMax } = parameters;
    for (const cheap of legs) {
      for (const dear of legs) {
        const costs = cheap.askTicks * cheap.tick * (1 + edgeBps / BPS);
        if (cheap === dear || costs === 0 || dear.bidTicks * dear.tick <= costs) continue;
        const room = positionLotsMax - Math.max(agent.position(cheap.market), -agent.position(dear.market));
        const lots = Math.min(sizeLots, room, cheap.askLots, dear.bidLots);
        if (lots <= 0) continue;
        basket.trade(
          agent,
          legs.map((leg) => lots * (Number(leg === cheap) - Number(leg === dear))),
        );
        return;
      }
    }
  });
};
