import { type BookLevel, defineAgent, NS_PER_MILLISECOND } from "tradeswarm/agents";
import { LadderRule } from "./ladder-rule.ts";

/** Sends and cancels each order itself, as it must in hftbacktest. */
export default defineAgent<{ qty?: number; everyMs?: number }>(
  ({ market, parameters: { qty = 0.002, everyMs = 100 } }) => {
    const tick = Number(market.instrument.tick.text);
    const rule = new LadderRule(everyMs);
    return {
      onStart(agent) {
        agent.subscribe(market, {
          depth: "levels",
          mode: "snapshots",
          levels: 10,
          intervalNs: everyMs * NS_PER_MILLISECOND,
        });
      },
      onSnapshot(agent, { bids, asks }) {
        if (bids.length === 0 || asks.length === 0) return;
        const imbalance = (lotsOf(bids) - lotsOf(asks)) / (lotsOf(bids) + lotsOf(asks));
        const held = agent.holding(market).qty / qty;
        const missing = rule.prices(bids[0].priceTicks * tick, asks[0].priceTicks * tick, imbalance, held);
        for (const { id, side, price = NaN } of agent.orders) {
          const at = missing[side].indexOf(price);
          if (at < 0) agent.cancel(market, id);
          else missing[side].splice(at, 1);
        }
        for (const side of ["buy", "sell"] as const)
          for (const price of missing[side]) agent.submit(market, { side, qty, price, postOnly: "reject" });
      },
    };
  },
);

function lotsOf(levels: readonly BookLevel[]): number {
  return levels.reduce((sum, { lots }) => sum + lots, 0);
}
