import type { RunningAgent } from "../../src/agents/port.ts";
import { scripted } from "../strategies/script.ts";

export const EXIT_PRICES = {
  closes: {
    A: [100, 100, 100, 100, 102, 102, 99, 99, 99],
    B: [50, 50, 50, 50, 48, 48, 49, 49, 49],
    C: [20, 20, 20, 20, 20, 20, 19.4, 19.4, 19.4],
  },
  past: 0,
};

function note({ state }: RunningAgent, list: string, item: unknown): void {
  ((state[list] ??= []) as unknown[]).push(item);
}

/** The twin of every_exit.py. */
export const everyExit = scripted(
  {
    1: (agent) => {
      const targets = [{ at: "1%", share: 0.5, thenStop: "entry" }, { at: 110 }];
      agent.buy("A", { risk: "0.2%", exits: { stopLoss: "2%", targets, afterFees: true }, tag: "in" });
      agent.sell("B", { equity: "10%", exits: { stopPrice: 52, takeProfit: { "0m": "9%", "8s": "1%" } } });
      agent.buy("C", { value: 2000, exits: { holdMax: "16s" } });
      agent.buy("C", { qty: 7, price: 19.5, expireAfter: "8s" });
    },
    2: (agent) => {
      agent.buy("A", { qty: 20 });
      agent.close("C", { share: 0.25 });
    },
    3: (agent) => agent.setExits("B", { trail: "1%", trailAfter: "2%", takeProfit: null }),
    9: (agent) => {
      for (const { side, entryMs, exitMs, exitReason, tag, net, funding, dividends } of [
        ...agent.trades("A"),
        ...agent.trades("B", 1),
      ]) {
        note(agent, "trades", [side, entryMs, exitMs, net, exitReason, tag ?? null, funding, dividends]);
        agent.plot(exitReason, net);
      }
    },
  },
  {
    onBars(agent) {
      for (const symbol of ["A", "B"]) {
        const { qty, stopPrice, stopQty, entryMs, barsHeld, entries, bestPrice, tag, gain } = agent.holding(symbol);
        const row = [qty, stopPrice, stopQty, entryMs, barsHeld, entries, bestPrice, tag, gain];
        note(
          agent,
          "held",
          row.map((field) => field ?? null),
        );
        agent.plot(symbol, gain + barsHeld);
      }
    },
    onFill(agent, { market, exit }) {
      if (exit !== undefined) note(agent, market.symbol, exit);
    },
  },
);
