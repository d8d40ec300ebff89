import { UserError } from "../../core/errors.ts";
import { ln } from "../../core/portable-math.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Agent, AgentFactory, AgentSetup } from "../port.ts";
import type { Market } from "../market.ts";
import type { MeanReversionSettings } from "./mean-reversion.ts";
import { meanReversionRule } from "./mean-reversion.ts";
import type { BasketParameters } from "./parts/basket.ts";
import { Basket, defaultBasketParameters, REPAIR_TAG } from "./parts/basket.ts";
import { midOf } from "./parts/taker.ts";

export interface PairsParameters extends BasketParameters, MeanReversionSettings {
  readonly against: string;
  readonly interval: Nanos;
  readonly sizeLots: Lots;
}

export const defaultPairsParameters: PairsParameters = {
  ...defaultBasketParameters,
  against: "",
  interval: 5 * NS_PER_SECOND,
  sizeLots: 50,
  steps: 48,
  entryDeviations: 2,
};

/**
 * Sells the dearer and buys the cheaper of two related instruments, for equal amounts, when the ratio of their prices
 * is unusual. It leaves when the ratio is back at its average.
 *
 * Source: Gatev, Goetzmann and Rouwenhorst (2006), "Pairs trading: performance of a relative-value arbitrage rule".
 * Known failure: when the relation breaks, the ratio does not come back.
 */
export const pairs: AgentFactory<PairsParameters> = (setup) => {
  const { market, parameters } = setup;
  const basket = new Basket([market, partnerOf(setup)], parameters);
  const [own, other] = basket.legs;
  const rule = meanReversionRule(parameters);
  const handlers = basket.handlers();

  const decide = (agent: Agent): void => {
    if (midOf(own) * midOf(other) === 0) return;
    const ratio = (midOf(own) * own.tick * own.lot) / (midOf(other) * other.tick * other.lot);
    const target = rule.decide(ln(ratio), agent) * parameters.sizeLots;
    // An open pair is not rebalanced as the ratio moves.
    if (!basket.isIdle || (target !== 0 && own.isAt(agent, target))) return;
    basket.trade(agent, [target - agent.position(market), -Math.round(target * ratio) - agent.position(other.market)]);
  };

  return {
    ...handlers,
    onStart: (agent) => {
      handlers.onStart?.(agent);
      agent.setTimer(parameters.interval);
    },
    onTimer: (agent, tag) => {
      if (tag === REPAIR_TAG) return handlers.onTimer?.(agent, tag);
      agent.setTimer(parameters.interval);
      decide(agent);
    },
  };
};

function partnerOf({ market, markets, parameters: { against } }: AgentSetup<PairsParameters>): Market {
  const { quote } = market.instrument;
  const others = markets.filter(({ symbol, instrument }) => symbol !== market.symbol && instrument.quote === quote);
  const named = others.filter(({ symbol }) => against === "" || symbol === against);
  const partner = named.find(({ venue }) => venue === market.venue) ?? named.at(0);
  if (partner !== undefined) return partner;
  const listed = [...new Set(others.map(({ symbol }) => symbol))].join(", ") || "there is none";
  throw new UserError(`against: expected another instrument quoted in ${quote} (${listed}), found "${against}"`);
}
