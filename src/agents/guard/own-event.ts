import type { AgentSignal } from "../agent-desk.ts";
import type { AgentHandlers, BookSnapshot } from "../port.ts";

/** A desk hands one event to all of its agents. A user's agent gets a copy, which it may change. `DeskNotes` copies notes. */
export function ownEvent(handler: keyof AgentHandlers, event: unknown): unknown {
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

export function ownSignal(signal: AgentSignal): AgentSignal {
  return { ...signal, basis: structuredClone(signal.basis) };
}

function copyOf<Fields extends object>(fields: Fields): Fields {
  return { ...fields };
}
