import type { Bar } from "../../agents/bar.ts";
import type { HostedAgent } from "../../agents/hosted-agent.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import type { Lane } from "./bar-port.ts";

/** Gives an agent a close as the trade and the quote that it has asked for. @param sequence how many closes it has had */
export function showClose(agent: HostedAgent, lane: Lane, { market, close, volume }: Bar, sequence: number): void {
  const { quotes, trades, oneQuote } = lane.wants;
  const priceTicks = Math.round(close * stepsPerUnit(market.instrument.tick));
  const lotsPerUnit = stepsPerUnit(market.instrument.lot);
  const qtyLots = Math.round(volume * lotsPerUnit);
  lane.wants.oneQuote = false;
  if (trades) agent.handlers.onTrade?.(agent, { market, side: "none", priceTicks, qtyLots, tradeId: sequence });
  if (!quotes && !oneQuote) return;
  agent.handlers.onQuote?.(agent, {
    market,
    bidTicks: priceTicks,
    askTicks: priceTicks,
    lastTicks: priceTicks,
    bidLots: qtyLots,
    askLots: qtyLots,
    volumeLots: Math.round(lane.volume * lotsPerUnit),
    firstSequence: sequence,
    lastSequence: sequence,
  });
}
