import type { Lots, Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Market } from "../market.ts";
import type { Agent, AgentFactory, AgentHandlers } from "../port.ts";

export interface BuyAndHoldParameters {
  readonly sizeLots: Lots;
}

export interface RandomTraderParameters {
  /** Bought plus sold, over the whole run. */
  readonly turnoverLots: Lots;
  readonly roundTrips: number;
}

export const defaultBuyAndHoldParameters: BuyAndHoldParameters = { sizeLots: 100 };
export const defaultRandomTraderParameters: RandomTraderParameters = { turnoverLots: 1_000, roundTrips: 10 };

const LOOK_NS = NS_PER_SECOND;
/** A round trip opens in the first 40 % of its slot and closes between 50 and 90 %, which leaves time for the fills. */
const WINDOW = 0.4;
/** In a shorter slot, a round trip could fall between two looks. */
const SLOT_NS_MIN: Nanos = 10 * LOOK_NS;

/** Buys as soon as the market lets it, and never sells. */
export const buyAndHold: AgentFactory<BuyAndHoldParameters> = ({ parameters, market, endNs }) =>
  followTarget(market, endNs, () => parameters.sizeLots);

/** Trades without skill: one round trip in each equal slot of the run, at random times and to a random side. */
export const randomTrader: AgentFactory<RandomTraderParameters> = ({ parameters, market, endNs }) => {
  const { turnoverLots } = parameters;
  const roundTrips = Math.max(1, Math.min(parameters.roundTrips, Math.floor(endNs / SLOT_NS_MIN)));
  const openedBefore = (slot: number): Lots => Math.round((turnoverLots * slot) / (2 * roundTrips));
  let trip = { slot: -1, opens: 0, closes: 0, lots: 0 };
  return followTarget(market, endNs, (agent) => {
    const now = (agent.nowNs / endNs) * roundTrips;
    const slot = Math.floor(now);
    if (slot !== trip.slot) {
      const random = agent.random("trips");
      const lots = (random.chance(0.5) ? 1 : -1) * (openedBefore(slot + 1) - openedBefore(slot));
      trip = { slot, lots, opens: slot + WINDOW * random.uniform(), closes: slot + 0.5 + WINDOW * random.uniform() };
    }
    return now >= trip.opens && now < trip.closes ? trip.lots : 0;
  });
};

/** Moves the position to a target with market orders, one at a time. */
function followTarget(market: Market, endNs: Nanos, targetLots: (agent: Agent) => Lots): AgentHandlers {
  let isWorking = false;
  const onReport = (_: Agent, { leavesLots }: { readonly leavesLots: Lots }): void => {
    if (leavesLots === 0) isWorking = false;
  };
  return {
    onStart: (agent) => void agent.setTimer(LOOK_NS),
    onTimer: (agent) => {
      if (agent.nowNs + LOOK_NS < endNs) agent.setTimer(LOOK_NS);
      if (!isWorking && targetLots(agent) !== agent.position(market)) agent.requestQuote(market);
    },
    onQuote: (agent, { bidTicks, askTicks }) => {
      const lots = targetLots(agent) - agent.position(market);
      if (isWorking || lots === 0 || bidTicks === 0 || askTicks === 0) return;
      isWorking = true;
      agent.submit(market, { side: lots > 0 ? "buy" : "sell", qtyLots: Math.abs(lots), orderType: "market" });
    },
    onFill: onReport,
    onOrder: onReport,
  };
}
