import type { AgentSignal } from "../agent-desk.ts";
import type { Agent, AgentHandlers, BookSnapshot, Fill, OrderEvent } from "../port.ts";
import { priceOf, qtyOf } from "../strategy/plain-numbers.ts";
import type { PlainReport } from "../strategy/strategy-calls.ts";

/** A desk hands one event to all of its agents. A user's agent gets a copy, which it may change. `DeskNotes` copies notes. */
export function ownEvent(handler: keyof AgentHandlers, event: unknown, { desk }: Agent): unknown {
  if (handler === "onFill" || handler === "onOrder") return plainReport(event as Fill);
  if (desk === undefined) return event;
  switch (handler) {
    case "onQuote":
    case "onLevel":
    case "onTrade":
    case "onOrderChange":
    case "onPhase":
    case "onIndication":
      return { ...(event as object) };
    case "onSnapshot": {
      const book = event as BookSnapshot;
      return { ...book, bids: book.bids.map(copyOf), asks: book.asks.map(copyOf) };
    }
    case "onSignal":
      return ownSignal(event as AgentSignal);
    default:
      return event;
  }
}

/** Adds price and quantities to a fill or an order event. */
function plainReport(report: Fill | OrderEvent): PlainReport {
  const { market, priceTicks, qtyLots, leavesLots } = report;
  return {
    price: priceOf(market, priceTicks),
    qty: qtyOf(market, qtyLots),
    leavesQty: qtyOf(market, leavesLots),
    ...report,
  };
}

export function ownSignal(signal: AgentSignal): AgentSignal {
  return { ...signal, basis: structuredClone(signal.basis) };
}

function copyOf<Fields extends object>(fields: Fields): Fields {
  return { ...fields };
}
