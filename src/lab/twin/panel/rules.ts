import type { Agent, AgentFactory, Quote } from "../../../agents/port.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import type { SideName } from "../../../model/side.ts";
import type { PanelScale, RuleKind } from "./panel-result.ts";

/** A maker's largest position, in orders, as in examples/touch-maker.ts. */
const HELD_ORDERS_MAX = 20;
/** An execution rule buys so many orders' worth in so many paces, then sells them in as many, and so on. */
export const TASK_PACES = 4;

type Decide = (agent: Agent, quote: Quote) => void;

/** A rule has at most one resting order on each side. */
export interface PanelRule {
  readonly name: string;
  readonly kind: RuleKind;
  readonly description: string;
  readonly create: (scale: PanelScale) => AgentFactory;
}

export const PANEL_RULES: readonly PanelRule[] = [
  {
    name: "touch maker",
    kind: "maker",
    description: "Quotes the best bid and ask, anew each second",
    create: touchMaker,
  },
  {
    name: "patient maker",
    kind: "maker",
    description: "Quotes the best bid and ask, and keeps its place in the queue until the price changes",
    create: patientMaker,
  },
  {
    name: "deep maker",
    kind: "maker",
    description: "Quotes half a spread behind the best bid and ask, anew each second",
    create: ({ orderLots }) => every(1, requoting(orderLots, 0.5)),
  },
  {
    name: "momentum taker",
    kind: "taker",
    description: "Holds one order's worth in the direction of the mid's last move",
    create: (scale) => taker(scale, (now, before) => moveOf(now, before)),
  },
  {
    name: "reversion taker",
    kind: "taker",
    description: "Holds one order's worth against the mid's last move",
    create: (scale) => taker(scale, (now, before) => -moveOf(now, before)),
  },
  {
    name: "imbalance taker",
    kind: "taker",
    description: "Goes long when the best bid is twice as large as the best ask, and short in the opposite case",
    create: (scale) =>
      taker(scale, ({ bidLots, askLots }) => Number(bidLots >= 2 * askLots) - Number(askLots >= 2 * bidLots)),
  },
  {
    name: "TWAP rule",
    kind: "execution",
    description: "Buys or sells in four equal market orders",
    create: ({ orderLots, paceSeconds }) =>
      every(paceSeconds, (agent, quote) => {
        const { side, pace } = taskAt(agent, paceSeconds);
        takeTo(agent, quote, orderLots * (side === "buy" ? pace : TASK_PACES - pace));
      }),
  },
  {
    name: "passive rule",
    kind: "execution",
    description: "Waits at the best price three times, then takes the rest",
    create: ({ orderLots, paceSeconds }) =>
      every(paceSeconds, (agent, quote) => {
        const { side, pace } = taskAt(agent, paceSeconds);
        const targetLots = side === "buy" ? orderLots * TASK_PACES : 0;
        const qtyLots = (targetLots - agent.position(quote.market)) * (side === "buy" ? 1 : -1);
        agent.cancelAll(quote.market);
        if (pace === TASK_PACES) takeTo(agent, quote, targetLots);
        else if (qtyLots > 0 && isTwoSided(quote))
          agent.submit(quote.market, { side, qtyLots, priceTicks: bestOf(quote, side), postOnly: "slide" });
      }),
  },
];

const SIDES = ["buy", "sell"] as const;

export function touchMaker({ orderLots }: PanelScale): AgentFactory {
  return every(1, requoting(orderLots, 0));
}

export function every(seconds: number, onQuote: Decide): AgentFactory {
  return ({ market }) => ({
    onStart: (agent) => agent.subscribe(market, { mode: "snapshots", intervalNs: seconds * NS_PER_SECOND }),
    onQuote,
  });
}

function requoting(qtyLots: number, spreadsBehind: number): Decide {
  return (agent, quote) => {
    agent.cancelAll(quote.market);
    if (spreadsBehind > 0 && !isTwoSided(quote)) return;
    const behindTicks = Math.ceil(spreadsBehind * (quote.askTicks - quote.bidTicks));
    for (const side of SIDES) {
      const priceTicks = bestOf(quote, side) + (side === "buy" ? -behindTicks : behindTicks);
      if (priceTicks > 0 && hasRoom(side, agent.position(quote.market) / qtyLots))
        agent.submit(quote.market, { side, qtyLots, priceTicks, postOnly: "slide" });
    }
  };
}

function patientMaker({ orderLots: qtyLots }: PanelScale): AgentFactory {
  const resting = new Map<SideName, { readonly orderId: number; readonly priceTicks: number }>();
  const forget = (_: Agent, event: { side: SideName; orderId: number; leavesLots: number }): void => {
    if (event.leavesLots === 0 && resting.get(event.side)?.orderId === event.orderId) resting.delete(event.side);
  };
  const quoting = every(1, (agent, quote) => {
    for (const side of SIDES) {
      const priceTicks = bestOf(quote, side);
      const old = resting.get(side);
      if (old?.priceTicks === priceTicks) continue;
      if (old !== undefined) agent.cancel(quote.market, old.orderId);
      resting.delete(side);
      if (priceTicks === 0 || !hasRoom(side, agent.position(quote.market) / qtyLots)) continue;
      const orderId = agent.submit(quote.market, { side, qtyLots, priceTicks, postOnly: "slide" });
      resting.set(side, { orderId, priceTicks });
    }
  });
  return (setup) => ({ ...quoting(setup), onFill: forget, onOrder: forget });
}

/** @param signalOf positive to be long, negative to be short, 0 to stay */
function taker({ orderLots, paceSeconds }: PanelScale, signalOf: (now: Quote, before: Quote) => number): AgentFactory {
  let before: Quote | undefined;
  return every(paceSeconds, (agent, quote) => {
    if (!isTwoSided(quote)) return;
    const signal = signalOf(quote, before ?? quote);
    before = { ...quote };
    if (signal !== 0) takeTo(agent, quote, Math.sign(signal) * orderLots);
  });
}

function takeTo(agent: Agent, quote: Quote, targetLots: number): void {
  const lots = targetLots - agent.position(quote.market);
  if (lots === 0 || !isTwoSided(quote)) return;
  agent.submit(quote.market, { side: lots > 0 ? "buy" : "sell", qtyLots: Math.abs(lots), orderType: "market" });
}

/** The side of the present task, and which of its paces this is, from 1. */
function taskAt({ nowNs }: Agent, paceSeconds: number): { readonly side: SideName; readonly pace: number } {
  const paces = Math.floor(nowNs / (paceSeconds * NS_PER_SECOND));
  return { side: SIDES[Math.floor(paces / TASK_PACES) % 2], pace: (paces % TASK_PACES) + 1 };
}

function hasRoom(side: SideName, heldOrders: number): boolean {
  return (side === "buy" ? heldOrders : -heldOrders) < HELD_ORDERS_MAX;
}

function moveOf(now: Quote, before: Quote): number {
  return now.bidTicks + now.askTicks - before.bidTicks - before.askTicks;
}

function bestOf(quote: Quote, side: SideName): number {
  return side === "buy" ? quote.bidTicks : quote.askTicks;
}

function isTwoSided({ bidTicks, askTicks }: Quote): boolean {
  return bidTicks > 0 && askTicks > 0;
}
