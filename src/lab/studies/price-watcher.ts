import type { AgentFactory } from "../../agents/port.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";

/** A public trade, and when the watcher received it. */
export interface SeenTrade {
  readonly timeNs: Nanos;
  readonly priceTicks: Ticks;
  readonly qtyLots: Lots;
}

/** Records every trade and sends no orders, so it does not affect the market. */
export function priceWatcher(seen: SeenTrade[]): AgentFactory {
  return ({ market }) => ({
    onStart: (agent) => agent.subscribe(market, { depth: "trades" }),
    onTrade: (agent, { priceTicks, qtyLots }) => void seen.push({ timeNs: agent.nowNs, priceTicks, qtyLots }),
  });
}
