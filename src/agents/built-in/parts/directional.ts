import type { Lots, Nanos } from "../../../core/units.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import type { Agent, AgentHandlers, AgentSetup, Quote } from "../../port.ts";
import { midOf, Taker } from "./taker.ts";

export interface DirectionalParameters {
  readonly interval: Nanos;
  readonly sizeLots: Lots;
  readonly slippageBps: number;
  readonly longOnly?: boolean;
}

export const defaultDirectionalParameters: DirectionalParameters = {
  interval: 5 * NS_PER_SECOND,
  sizeLots: 50,
  slippageBps: 1,
};

/** A view of one market. It sends no orders, so that several can be held and scored side by side. */
export interface Rule {
  onQuote?(quote: Quote): void;
  /** Called once an interval. @returns the position wanted, from -1 (fully short) to 1 (fully long) */
  decide(midTicks: number, agent: Agent): number;
}

/** Trades a rule. On a desk it also publishes the rule's view as a signal of this name. */
export function directional(
  name: string,
  { market, parameters }: AgentSetup<DirectionalParameters>,
  rule: Rule,
): AgentHandlers {
  const taker = new Taker(market);
  // Agents with the same interval decide at the same moments, which lets a desk net their orders.
  const wait = (agent: Agent): void => void agent.setTimer(parameters.interval - (agent.nowNs % parameters.interval));
  return {
    onStart: (agent) => {
      agent.subscribe(market);
      wait(agent);
    },
    onQuote: (_agent, quote) => {
      taker.onQuote(quote);
      rule.onQuote?.(quote);
    },
    onTimer: (agent) => {
      wait(agent);
      if (midOf(taker) === 0) return;
      const stance = rule.decide(midOf(taker), agent);
      const share = parameters.longOnly === true ? Math.max(0, stance) : stance;
      taker.moveTo(agent, Math.round(share * parameters.sizeLots), parameters.slippageBps);
      if (stance === 0) return;
      const side = stance > 0 ? "buy" : "sell";
      agent.desk?.publish({ name, market, side, horizonNs: parameters.interval, confidence: Math.abs(stance) });
    },
    onOrder: (_agent, event) => taker.onReport(event),
    onFill: (_agent, fill) => taker.onReport(fill),
  };
}

/** Enters when a score passes the threshold, and leaves only when it changes sign: noise then costs no spread. */
export function nextStance(stance: number, score: number, threshold: number): number {
  if (Math.abs(score) > threshold) return Math.sign(score);
  return stance * score > 0 ? stance : 0;
}
