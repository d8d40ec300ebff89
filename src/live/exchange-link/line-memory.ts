import type { KeptSessions } from "../../desk/journal/kept-sessions.ts";
import type { ConnectorMemory } from "../../connectors/connector-memory.ts";
import type { LineParts } from "./line-parts.ts";

/** Lends a connector the journal of a running desk. Values queue behind the fills that the desk was told of before. */
export function lineMemory(
  { terms, books, tell }: LineParts,
  sessions: KeptSessions,
  ended: AbortSignal,
): ConnectorMemory {
  const { venue, originMs } = terms.options;
  const waiting: (() => void)[] = [];
  sessions.listeners.add((durableAt) => {
    if (durableAt === venue) waiting.shift()?.();
  });
  return {
    originMs,
    ended,
    read: () => sessions.at(venue),
    write: (values) =>
      new Promise((resolve) => {
        waiting.push(resolve);
        tell({ kind: "sessionKept", values });
      }),
    isOurs: (clientOrderId) => terms.isOurs({ clientOrderId }),
    settledMs: () => terms.msOf(books.account().settledNs),
  };
}
