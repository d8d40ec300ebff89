import { UserError } from "../../core/errors.ts";
import type { Market } from "../market.ts";
import type { Agent, AgentFactory } from "../port.ts";
import type { ArbitrageParameters } from "./cross-market-arbitrage.ts";
import { Basket } from "./parts/basket.ts";
import { BPS, midOf } from "./parts/taker.ts";

/**
 * Trades its market, say ETH/USD, against the way round through a third asset: ETH/BTC and BTC/USD.
 *
 * Source: Fenn, Howison, McDonald, Williams and Johnson (2009), "The mirage of triangular arbitrage in the spot foreign
 * exchange market". Known failure: it pays three spreads and three fees, and one missed leg costs several good trades.
 */
export const triangularArbitrage: AgentFactory<ArbitrageParameters> = ({ market, markets, parameters }) => {
  const basket = new Basket(triangleOf(market, markets), parameters);
  const [direct, cross, bridge] = basket.legs;
  /** What rounding to lots has left of the base and the third asset. The next trade takes it along. */
  let baseLeft = 0;
  let thirdLeft = 0;

  /** @param sign 1 buys directly and sells the way round */
  const tryRound = (agent: Agent, sign: 1 | -1): void => {
    const price = (sign > 0 ? direct.askTicks : direct.bidTicks) * direct.tick;
    const crossPrice = (sign > 0 ? cross.bidTicks : cross.askTicks) * cross.tick;
    const bridgePrice = (sign > 0 ? bridge.bidTicks : bridge.askTicks) * bridge.tick;
    if (sign * ((crossPrice * bridgePrice) / price - 1) * BPS <= parameters.edgeBps) return;
    const lots = Math.min(
      parameters.sizeLots,
      parameters.positionLotsMax - sign * agent.position(market),
      sign > 0 ? direct.askLots : direct.bidLots,
      Math.floor((sign > 0 ? cross.bidLots : cross.askLots) * (cross.lot / direct.lot)),
      Math.floor(((sign > 0 ? bridge.bidLots : bridge.askLots) * bridge.lot) / crossPrice / direct.lot),
    );
    if (lots <= 0) return;
    const crossLots = -Math.round((baseLeft + sign * lots * direct.lot) / cross.lot);
    const bridgeLots = -Math.round((thirdLeft - crossLots * cross.lot * crossPrice) / bridge.lot);
    basket.trade(agent, [sign * lots, crossLots, bridgeLots]);
  };

  const handlers = basket.handlers((agent) => {
    if (midOf(direct) * midOf(cross) * midOf(bridge) === 0) return;
    tryRound(agent, 1);
    if (basket.isIdle) tryRound(agent, -1);
  });
  return {
    ...handlers,
    onFill: (agent, fill) => {
      const lots = fill.side === "buy" ? fill.qtyLots : 0 - fill.qtyLots;
      if (fill.market === bridge.market) thirdLeft += lots * bridge.lot;
      else baseLeft += lots * (fill.market === market ? direct : cross).lot;
      if (fill.market === cross.market) thirdLeft -= lots * cross.lot * fill.priceTicks * cross.tick;
      handlers.onFill?.(agent, fill);
    },
  };
};

function triangleOf(direct: Market, markets: readonly Market[]): readonly Market[] {
  const { base, quote } = direct.instrument;
  const here = markets.filter(({ venue }) => venue === direct.venue);
  for (const cross of here.filter(({ instrument }) => instrument.base === base)) {
    const bridge = here.find(
      ({ instrument }) => instrument.base === cross.instrument.quote && instrument.quote === quote,
    );
    if (bridge !== undefined) return [direct, cross, bridge];
  }
  const found = here.map(({ instrument }) => `${instrument.base}/${instrument.quote}`).join(", ");
  throw new UserError(`expected ${direct.venue} to list ${base}/X and X/${quote} for some asset X, found ${found}`);
}
