import { defineAgent } from "../../src/agents/define-agent.ts";
import type { Market } from "../../src/agents/market.ts";
import type { AgentFactory, RunningAgent } from "../../src/agents/port.ts";
import type { StrategyView } from "./judge/evidence.ts";
import type { Call } from "./judge/steps.ts";

export interface Strings {
  /** The calls to make at this close, if any. */
  readonly callsAt: (view: StrategyView) => readonly Call[] | undefined;
  /** Hears why orders were refused, which explains most failures. */
  readonly onRefusal?: (text: string) => void;
}

/** A strategy that makes given calls. It counts them in its state, so that a crash neither loses nor repeats any. */
export function puppet({ callsAt, onRefusal }: Strings): AgentFactory {
  return defineAgent(({ markets }) => ({
    onOrder(_, { orderId, status, reason }) {
      if (status === "denied" || status === "rejected") onRefusal?.(`order ${orderId} was ${status}: ${reason}`);
    },
    onBars(agent, bars) {
      if (agent.isWarmingUp) return;
      const [{ closeMs }] = bars;
      const closes = Object.fromEntries(bars.map(({ market, close }) => [market.symbol, close]));
      const { turns = 0, calledMs = 0 } = agent.state as Partial<StrategyView>;
      const holdings = Object.fromEntries(markets.map(({ symbol }) => [symbol, { ...agent.holding(symbol) }]));
      const orders = agent.orders.map(({ market, orderType, tag, leavesQty }) => ({
        symbol: market.symbol,
        orderType,
        tag,
        qty: leavesQty,
      }));
      const calls = callsAt({ closeMs, turns, calledMs, closes, holdings, orders });
      if (calls === undefined) return;
      agent.state = { turns: turns + 1, calledMs: closeMs };
      for (const call of calls) make(agent, markets, call);
    },
  }));
}

function make(agent: RunningAgent, markets: readonly Market[], [method, subject, argument]: Call): void {
  if (method === "target") return agent.target(subject);
  if (method === "cancel" || method === "cancelMarketOrders") {
    const unwanted = agent.orders.filter(({ tag, orderType }) =>
      method === "cancel" ? tag === argument : orderType === "market",
    );
    for (const { market, id } of unwanted) agent.cancel(market, id);
    return;
  }
  // The guard checks the arguments, as it does for a strategy in JavaScript.
  const untyped = agent as unknown as Record<typeof method, (market: unknown, argument: unknown) => void>;
  untyped[method](
    markets.find(({ symbol }) => symbol === subject),
    argument,
  );
}
