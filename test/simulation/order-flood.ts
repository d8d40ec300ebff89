import { vi } from "vitest";

import type { AgentFactory } from "../../src/agents/port.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import { KnownOrders } from "../../src/desk/portfolio/known-orders.ts";
import { extent } from "../../src/testing/extent.ts";

/** CI divides a desk's table of recent orders and the flood's pace by this. The soak fills the real table. */
export const SHRINK = extent({ suite: 20, soak: 1 });

/** For the rest of the test. @returns the orders that the table then holds */
export function shrinkKnownOrders(): number {
  const capacity = new KnownOrders().capacity / SHRINK;
  // A spy would remember each of millions of calls.
  if (SHRINK > 1) vi.spyOn(KnownOrders.prototype, "capacity", "get").mockReturnValue(capacity);
  return capacity;
}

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
