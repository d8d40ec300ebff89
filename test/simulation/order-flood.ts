import type { AgentFactory } from "../../src/agents/port.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";

/** Sends orders far from the market, and trades with one of each thousand. */
export function sending(perSecond: number, seconds: number, timeInForce: "IOC" | "GTC" = "IOC"): AgentFactory {
  let sent = 0;
  return ({ market }) => ({
    onStart: (agent) => void agent.setTimer(2 * NS_PER_SECOND),
    onTimer: (agent) => {
      const priceTicks = ++sent % 1_000 === 0 ? 100_010 : 1;
      agent.submit(market, { side: "buy", qtyLots: 1, priceTicks, timeInForce });
      if (sent < perSecond * seconds) agent.setTimer(NS_PER_SECOND / perSecond);
    },
  });
}
