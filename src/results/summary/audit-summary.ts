import { compareBooks } from "../../world/audit/compare-books.ts";
import type { Breach } from "../../world/audit/desk-audit.ts";
import type { World } from "../../world/world.ts";

/** What an audit of a desk found. */
export interface AuditSummary {
  /** Orders that were held against the limits once more, and how often one had passed a limit. */
  readonly orders: number;
  readonly breaches: number;
  readonly firstBreaches: readonly Breach[];
  /** Orders that a venue had before the desk's disk did. */
  readonly unwritten: number;
  /** In what the desk's books differ from the venues'. */
  readonly differences: readonly string[];
  readonly booksAreEqual: boolean;
}

/** Undefined if the scenario has no expectations, and therefore no audit. */
export function auditOf(world: World, desk: number): AuditSummary | undefined {
  const audit = world.audits.at(desk);
  if (audit === undefined) return undefined;
  const differences = compareBooks(world.desks[desk], world);
  return {
    orders: audit.ordersAudited,
    breaches: audit.breachCount,
    firstBreaches: audit.breaches,
    unwritten: audit.unwritten.size,
    differences,
    booksAreEqual: differences.length === 0,
  };
}
