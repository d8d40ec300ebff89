import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { Agent, AgentFactory } from "../port.ts";
import { BusinessTime } from "./business-time.ts";
import { DealerSide } from "./dealer-side.ts";
import type { InventoryMarketMakerParameters } from "./inventory-market-maker.ts";
import { MovingVolatility, shareGone } from "./moving-volatility.ts";
import { toTicks } from "./quantise.ts";
import { reservationQuotes } from "./reservation-quotes.ts";
import type { SupplyCurveShape } from "./supply-curve.ts";
import { SupplyCurve } from "./supply-curve.ts";

export interface DealerParameters extends InventoryMarketMakerParameters, SupplyCurveShape {
  /** How late it learns the value, in business time. */
  readonly newsDelay: Nanos;
  /** An order stays while its price is off by less than this share of its distance from the dealer's own price. */
  readonly slack?: number;
  /** Whether it moves an order with one replace, instead of a cancel and a new order. */
  readonly amends?: boolean;
}

const SLACK = 0.17;

export const defaultDealerParameters: DealerParameters = {
  requoteInterval: 1_500 * NS_PER_MILLISECOND,
  sizeLots: 150,
  inventoryLotsMax: 100_000,
  levels: 5,
  levelTicks: 2,
  riskAversion: 0.1,
  fillDecayPerTick: 0.2,
  holdingTime: 2 * NS_PER_SECOND,
  startSigmaPerSqrtNs: 3e-4,
  sigmaMaxPerSqrtNs: 4e-4,
  volatilityHalfLife: NS_PER_MINUTE,
  priceHalfLife: 0,
  newsDelay: 3 * NS_PER_SECOND,
  leanTicks: 14,
  leanExponent: 0.5,
  linearOrders: 1,
  slack: SLACK,
  amends: false,
};

/** It answers a fill after this time, by which the other fills of the same sweep have arrived. */
const REACTION_NS = 20 * NS_PER_MILLISECOND;
const REACTION_TAG = 1;

/**
 * A market maker that quotes a supply curve around the value as public news shows it. Its price leans against its
 * inventory by a square root, which is what a book gives whose depth grows in proportion to the distance from the value
 * (Tóth et al. 2011). The lean depends on the inventory alone, so it does not matter how or by whom an order was split.
 * Prices that others quote or print never enter it, so nobody can lead it away. Its spread is Avellaneda and Stoikov's.
 */
export const dealer: AgentFactory<DealerParameters> = (setup) => {
  const { parameters, market } = setup;
  const time = new BusinessTime(setup);
  const bids = new DealerSide(market, "buy");
  const asks = new DealerSide(market, "sell");
  const curve = new SupplyCurve(market.instrument, parameters);
  const volatility = new MovingVolatility(parameters.startSigmaPerSqrtNs * parameters.startSigmaPerSqrtNs);
  let value = 0;
  let valueTimeNs: Nanos = 0;
  let isReacting = false;

  const readNews = (agent: Agent): void => {
    const weight = value === 0 ? 1 : shareGone(agent.nowNs - valueTimeNs, parameters.priceHalfLife);
    value += weight * (time.valueBefore(agent, parameters.newsDelay) - value);
    valueTimeNs = agent.nowNs;
    volatility.see(agent.nowNs, value, parameters.volatilityHalfLife);
  };

  const plan = (agent: Agent, side: DealerSide, leans: readonly number[], halfSpread: number): void => {
    const { levels, levelTicks, slack = SLACK, amends = false } = parameters;
    const centre = value - curve.lean;
    for (let level = 0; level < levels; level++) {
      const price = value - leans[level] - side.sign * (halfSpread + level * levelTicks);
      const priceTicks = toTicks(side.sign > 0 ? Math.floor(price) : Math.ceil(price));
      if (side.plan(level, priceTicks, curve.lots[level]) <= slack * Math.abs(price - centre)) continue;
      if (amends) side.amend(agent, level);
      else side.cancel(agent, level);
    }
  };

  const requote = (agent: Agent): void => {
    readNews(agent);
    const { riskAversion, fillDecayPerTick: fillDecay, sigmaMaxPerSqrtNs: sigmaMax, holdingTime } = parameters;
    const variance = Math.min(volatility.varianceTicks2PerNs, sigmaMax * sigmaMax) * holdingTime;
    const halfSpread = reservationQuotes({ mid: 0, inventory: 0, riskAversion, variance, fillDecay }).ask;
    curve.fit(agent.position(market), parameters);
    // Both sides retreat before either advances, so that no order meets one of its own.
    plan(agent, bids, curve.bidLeans, halfSpread);
    plan(agent, asks, curve.askLeans, halfSpread);
    bids.place(agent, parameters);
    asks.place(agent, parameters);
  };

  const look = (agent: Agent): void => {
    if (!isReacting) requote(agent);
    time.wait(agent, parameters.requoteInterval * (0.5 + agent.random("arrivals").uniform()));
  };

  const update = (orderId: number, leavesLots: number): void => {
    bids.update(orderId, leavesLots);
    asks.update(orderId, leavesLots);
  };

  return {
    onStart: look,
    onTimer: (agent, tag) => {
      if (tag !== REACTION_TAG) return look(agent);
      isReacting = false;
      requote(agent);
    },
    onFill: (agent, { orderId, leavesLots }) => {
      update(orderId, leavesLots);
      if (!isReacting) agent.setTimer(REACTION_NS, REACTION_TAG);
      isReacting = true;
    },
    onOrder: (agent, { orderId, status, leavesLots }) => {
      if (status === "requestRejected") for (const side of [bids, asks]) side.withdraw(agent, orderId);
      else if (leavesLots === 0) update(orderId, 0);
    },
  };
};
