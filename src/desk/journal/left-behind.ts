import type { Problem } from "../../core/errors.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { Roster } from "../model/roster.ts";

/**
 * Positions and orders of removed agents, which would be left unmanaged. Their kills are harmless, and still apply if
 * they return.
 * @param entries the desk's durable state
 * @param markets their names
 */
export function leftBehind(
  entries: Iterable<DeskEntry>,
  { agents, former }: Roster,
  markets: readonly string[],
): readonly Problem[] {
  return commitmentsOf(entries, markets)
    .filter(({ agent }) => former.has(agent))
    .map(({ agent, message }) => ({ path: agents[agent], message }));
}

interface Commitment {
  readonly agent: number;
  readonly market: number;
  readonly message: string;
}

/** The positions and orders in a desk's durable state. */
export function commitmentsOf(entries: Iterable<DeskEntry>, markets: readonly string[]): readonly Commitment[] {
  const found: Commitment[] = [];
  const add = ({ agent, market }: Omit<Commitment, "message">, what: string): void =>
    void found.push({ agent, market, message: `${what} ${markets[market]}` });
  for (const entry of entries) {
    if (entry.kind === "positionKept" && entry.position.lots !== 0)
      add({ agent: entry.subAccount ?? 0, market: entry.market }, `it holds ${entry.position.lots} lots of`);
    else if (entry.kind === "orderKept" && entry.closed === undefined)
      add(entry.plan, "an order of it may be working:");
    else if (entry.kind === "contingentHeld") add(entry.order, "an order of it waits for its price:");
    else if (entry.kind === "parentHeld") add(entry.plan, "a large order of it is being worked:");
  }
  return found;
}
