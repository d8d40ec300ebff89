import { exp, ln } from "../../core/portable-math.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { Agent, AgentFactory } from "../port.ts";
import { BusinessTime } from "./business-time.ts";
import { toLots, toTicks } from "./quantise.ts";

/** Times are business time. */
export interface InvestorParameters {
  /** Mean pause between two decisions, and between two orders of one decision. */
  readonly meanInterval: Nanos;
  readonly sliceInterval: Nanos;
  /** A decision takes n orders or more with probability n^-tail, and at most `slicesMax`. */
  readonly tail: number;
  readonly slicesMax: number;
  /** Mean order size while it holds nothing. */
  readonly typicalLots: Lots;
  readonly positionLotsMax: Lots;
  /** Share of the decisions that follow the value's move over the last `newsWindow`; the others toss a coin. */
  readonly informedShare: number;
  readonly newsWindow: Nanos;
  /** It pays at most this much more than the value. */
  readonly limitPercent: number;
}

export const defaultInvestorParameters: InvestorParameters = {
  meanInterval: 140 * NS_PER_SECOND,
  sliceInterval: 1_800 * NS_PER_MILLISECOND,
  tail: 1.3,
  slicesMax: 130,
  typicalLots: 120,
  positionLotsMax: 700,
  informedShare: 1,
  newsWindow: 3 * NS_PER_SECOND,
  limitPercent: 2,
};

/**
 * Trades on fresh news, and splits each decision into a power-law number of immediate-or-cancel orders, which gives trade
 * signs their long memory (Lillo, Mike and Farmer 2005). Its orders shrink as it nears its position limit and grow on the
 * way back, so its purchases and sales cancel out over time although their signs persist.
 */
export const investor: AgentFactory<InvestorParameters> = (setup) => {
  const { parameters, market } = setup;
  const time = new BusinessTime(setup);
  let slicesLeft = 0;
  let sign = 1;

  const decide = (agent: Agent, value: number): void => {
    const chance = agent.random("decision");
    const coin = chance.chance(0.5) ? 1 : -1;
    const news = Math.sign(value - time.valueBefore(agent, parameters.newsWindow));
    sign = chance.chance(parameters.informedShare) && news !== 0 ? news : coin;
    slicesLeft = Math.min(parameters.slicesMax, Math.floor(exp(-ln(1 - chance.uniform()) / parameters.tail)));
  };

  const sendSlice = (agent: Agent, value: number): void => {
    const { positionLotsMax, typicalLots, limitPercent } = parameters;
    const room = positionLotsMax - sign * agent.position(market);
    // A long decision takes smaller slices, so that all of them fit into the room that is left.
    const share = 1 / (positionLotsMax / typicalLots + slicesLeft - 1);
    const qtyLots = toLots(room * share * (0.5 + agent.random("size").uniform()), market.instrument);
    if (qtyLots > room) return;
    const priceTicks = toTicks(value * (1 + (sign * limitPercent) / 100));
    agent.submit(market, { side: sign > 0 ? "buy" : "sell", qtyLots, priceTicks, timeInForce: "IOC" });
  };

  const wait = (agent: Agent): void => {
    const meanNs = slicesLeft > 0 ? parameters.sliceInterval : parameters.meanInterval;
    time.wait(agent, agent.random("arrivals").exponential(meanNs));
  };

  return {
    onStart: wait,
    onTimer: (agent) => {
      const value = time.valueBefore(agent, 0);
      if (slicesLeft === 0) decide(agent, value);
      sendSlice(agent, value);
      slicesLeft--;
      wait(agent);
    },
  };
};
