import { defineAgent } from "../../../src/agents/define-agent.ts";
import type { Market } from "../../../src/agents/market.ts";
import type { AgentFactory, RunningAgent } from "../../../src/agents/port.ts";
import type { OrderCall } from "./order-steps.ts";
import { lotsOf, SYMBOL, ticksOf } from "./order-steps.ts";
import type { CloseEntry, DiaryEntry } from "./records.ts";

interface Progress {
  readonly turns?: number;
  readonly entries?: number;
}

/**
 * A strategy that makes given calls, and writes down all that it hears. Its state has the diary's length, so a crash takes
 * back exactly the entries that any strategy would forget. No report may therefore be lost or repeated, even then.
 * @param turns the calls of each close, to which more are added while it runs
 */
export function diarist(turns: readonly (readonly OrderCall[])[], diary: DiaryEntry[]): AgentFactory {
  const write = (agent: RunningAgent, entry: DiaryEntry): void => {
    diary.length = (agent.state as Progress).entries ?? 0;
    agent.state["entries"] = diary.push(entry);
  };
  return defineAgent(({ markets }) => {
    const [market] = markets.filter(({ symbol }) => symbol === SYMBOL);
    return {
      onOrder(agent, { orderId: id, side, status, reason, priceTicks, filledLots, leavesLots }) {
        const amounts = { priceTicks, filledLots, leavesLots };
        write(agent, { kind: "report", atMs: msOf(agent), id, side, status, reason, ...amounts });
      },
      onFill(agent, { orderId: id, side, priceTicks, qtyLots: lots, leavesLots, exit }) {
        write(agent, { kind: "fill", atMs: msOf(agent), id, side, priceTicks, lots, leavesLots, exit });
      },
      onBars(agent, bars) {
        const bar = bars.find((each) => each.market === market);
        if (agent.isWarmingUp || bar === undefined) return;
        write(agent, lookAt(agent, market, bar.close));
        const turn = (agent.state as Progress).turns ?? 0;
        if (turn === turns.length) return;
        agent.state["turns"] = turn + 1;
        for (const call of turns[turn]) {
          const id = make(agent, market, call, diary);
          write(agent, { kind: "call", atMs: msOf(agent), call, id });
        }
      },
    };
  });
}

function lookAt(agent: RunningAgent, market: Market, price: number): CloseEntry {
  const { qty, stopQty } = agent.holding(market);
  const orders = agent.orders.map((order) => ({
    id: order.id,
    side: order.side,
    priceTicks: order.price && ticksOf(order.price),
    totalLots: lotsOf(order.qty),
    filledLots: lotsOf(order.filledQty),
  }));
  const holding = { heldLots: lotsOf(qty), stopLots: lotsOf(stopQty) };
  return { kind: "close", atMs: msOf(agent), priceTicks: ticksOf(price), equity: agent.equity, ...holding, orders };
}

/** @returns the id of the order that the call has made or concerns */
function make(agent: RunningAgent, market: Market, call: OrderCall, diary: readonly DiaryEntry[]): number {
  // The guard checks the arguments, as it does for a strategy in JavaScript.
  const untyped = agent as unknown as Record<OrderCall[0], (...parts: unknown[]) => unknown>;
  if (call[0] === "target") {
    agent.target({ [SYMBOL]: call[1] }, call[2]);
    return 0;
  }
  if (call[0] === "cancel" || call[0] === "replace") {
    const id = idOf(call[1], diary);
    if (id !== 0) untyped[call[0]](market, id, ...call.slice(2));
    return id;
  }
  const result = untyped[call[0]](market, ...call.slice(1));
  return typeof result === "number" ? result : 0;
}

/** 0 in a shrunk case that has lost the order. */
function idOf(tag: string, diary: readonly DiaryEntry[]): number {
  for (const entry of diary) {
    if (entry.kind !== "call") continue;
    const [, order] = entry.call;
    if (typeof order === "object" && "tag" in order && order.tag === tag) return entry.id;
  }
  return 0;
}

function msOf({ nowNs }: RunningAgent): number {
  return Math.round(nowNs / 1e6);
}
