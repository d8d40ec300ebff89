import type { Agent, AgentFactory, AgentHandlers } from "../../agents/port.ts";
import type { Market } from "../../agents/market.ts";
import { NS_PER_SECOND } from "../../core/units.ts";

export type Act = (agent: Agent, market: Market) => void;

/** Does things at the times that they stand under, in seconds. */
export function scripted(acts: Readonly<Record<number, Act>>, handlers: AgentHandlers = {}): AgentFactory {
  return ({ market }) => ({
    ...handlers,
    onStart: (agent) => {
      for (const time of Object.keys(acts)) agent.setTimer(Number(time) * NS_PER_SECOND, Number(time));
    },
    onTimer: (agent, time) => acts[time](agent, market),
  });
}

/** Records an agent's order events. */
export function hearing(told: string[]): AgentHandlers {
  return {
    onOrder: (_, { orderId, status, priceTicks, leavesLots, filledLots, reason }) => {
      told.push(`${orderId} ${status}: ${filledLots} filled, ${leavesLots} left at ${priceTicks}, ${reason}`);
    },
    onFill: (_, { orderId, side, qtyLots, priceTicks, leavesLots }) => {
      told.push(`${orderId} ${side} ${qtyLots} at ${priceTicks}, ${leavesLots} left`);
    },
  };
}

/** Quotes so many lots on both sides of a price, in place of what it has quoted before. */
export function quote(midTicks: number, lots = 1_000): Act {
  return (agent, market) => {
    agent.cancelAll(market);
    agent.submit(market, { side: "buy", qtyLots: lots, priceTicks: midTicks - 10 });
    agent.submit(market, { side: "sell", qtyLots: lots, priceTicks: midTicks + 10 });
  };
}
