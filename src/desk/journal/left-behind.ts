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
  const problems: Problem[] = [];
  const add = (agent: number, message: string): void => {
    if (former.has(agent)) problems.push({ path: agents[agent], message });
  };
  for (const entry of entries) {
    if (entry.kind === "positionKept" && entry.position.lots !== 0)
      add(entry.subAccount ?? 0, `it holds ${entry.position.lots} lots of ${markets[entry.market]}`);
    else if (entry.kind === "orderKept" && entry.closed === undefined)
      add(entry.plan.agent, `an order of it may be working: ${markets[entry.plan.market]}`);
    else if (entry.kind === "contingentHeld")
      add(entry.order.agent, `an order of it waits for its price: ${markets[entry.order.market]}`);
    else if (entry.kind === "parentHeld")
      add(entry.plan.agent, `a large order of it is being worked: ${markets[entry.plan.market]}`);
  }
  return problems;
}
