import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { AgentTrace, TracedOrder } from "./agent-trace.ts";

/** A process acts later than a backtest, by the time that it needs and waits. */
export const SLACK_NS: Nanos = NS_PER_SECOND / 2;

export interface TraceComparison {
  /** The session's orders and replaces, and how many came before the first difference. */
  readonly orders: number;
  readonly equal: number;
  readonly tradedLots: Pair<number>;
  readonly difference: (Pair<TracedOrder | null> & { readonly timeNs: Nanos; readonly cause: TraceCause }) | null;
}

interface TraceCause {
  readonly kind: "refusal" | "fills" | "peers" | "timing";
  readonly sentence: string;
}

interface Pair<Value> {
  readonly session: Value;
  readonly backtest: Value;
}

type Trace = Pick<AgentTrace, "orders" | "fills" | "refusals">;

/** Compares orders until shortly before the end of the data, where one side may have been cut off. */
export function compareTraces({ session, backtest, endNs }: Pair<Trace> & { readonly endNs: Nanos }): TraceComparison {
  const traded = ({ fills }: Trace): number => fills.reduce((sum, { lots }) => sum + Math.abs(lots), 0);
  const tradedLots = { session: traded(session), backtest: traded(backtest) };
  for (let equal = 0; ; equal++) {
    const pair = [session.orders.at(equal), backtest.orders.at(equal)];
    const timeNs = Math.min(...pair.map((order) => order?.timeNs ?? Infinity));
    if (timeNs > endNs - SLACK_NS) return { orders: equal, equal, tradedLots, difference: null };
    const [ours, theirs] = pair.map((order) =>
      order !== undefined && order.timeNs <= timeNs + SLACK_NS ? order : null,
    );
    if (ours?.action === theirs?.action) continue;
    const states = {
      session: stateAt(session, equal, ours?.timeNs ?? timeNs),
      backtest: stateAt(backtest, equal, theirs?.timeNs ?? timeNs),
    };
    const cause = causeOf(states, (ours ?? theirs)?.handler);
    return {
      orders: session.orders.length,
      equal,
      tradedLots,
      difference: { timeNs, session: ours, backtest: theirs, cause },
    };
  }
}

interface State {
  readonly lots: number;
  readonly tickLots: number;
  /** Since the last order that both sent. */
  readonly refusals: Trace["refusals"];
}

function stateAt({ orders, fills, refusals }: Trace, equal: number, nowNs: Nanos): State {
  const lastNs = equal === 0 ? 0 : orders[equal - 1].timeNs;
  const past = fills.filter(({ timeNs }) => timeNs <= nowNs);
  return {
    lots: past.reduce((sum, { lots }) => sum + lots, 0),
    tickLots: past.reduce((sum, { lots, priceTicks }) => sum + lots * priceTicks, 0),
    refusals: refusals.filter(({ timeNs }) => timeNs >= lastNs && timeNs <= nowNs),
  };
}

function causeOf(states: Pair<State>, handler: string | undefined): TraceCause {
  const { session, backtest } = states;
  if (handler === "onNote" || handler === "onPeerMessage" || handler === "onSignal" || handler === "onInput")
    return { kind: "peers", sentence: `The order came from ${handler}, and the agent is alone in the backtest.` };
  if (session.refusals.length !== backtest.refusals.length) {
    const where = session.refusals.length > backtest.refusals.length ? "session" : "backtest";
    return {
      kind: "refusal",
      sentence: `The last order was refused only in the ${where}: ${states[where].refusals.at(-1)?.reason}.`,
    };
  }
  if (session.lots !== backtest.lots)
    return {
      kind: "fills",
      sentence: `Probably fills: the position was ${session.lots} lots, in the backtest ${backtest.lots}.`,
    };
  if (session.tickLots !== backtest.tickLots)
    return { kind: "fills", sentence: "Probably fills: the same position, but at other prices." };
  return { kind: "timing", sentence: `Fills were the same, so ${handler} probably saw the market at another instant.` };
}
