import type { Lots } from "../../core/units.ts";
import type { Agent, Quote } from "../port.ts";

/** Trades towards a position, as far as the quoted price allows. */
export function takePosition(agent: Agent, { market, bidTicks, askTicks }: Quote, targetLots: Lots): void {
  const lots = targetLots - agent.position(market);
  const priceTicks = lots > 0 ? askTicks : bidTicks;
  if (lots === 0 || priceTicks === 0) return;
  agent.submit(market, { side: lots > 0 ? "buy" : "sell", qtyLots: Math.abs(lots), priceTicks, timeInForce: "IOC" });
}
