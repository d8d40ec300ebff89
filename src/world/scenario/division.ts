// How a desk's money is divided among its venues.
import { parseDecimal } from "../../core/decimal.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { shareDecimalsOf, startingShares } from "../../desk/strategies/swarm-capital.ts";
import type { DeskSpec } from "./desk-schema.ts";
import type { Finding } from "./finding.ts";
import { hint } from "./name-checks.ts";
import type { Scenario } from "./schema.ts";

/** By venue: its share of the budget of the desk, or of one of its strategies. Undefined without a `division`. */
export function venueSharesOf({ venues }: Scenario, desk: DeskSpec, strategy?: string): number[] | undefined {
  const { division, swarm } = desk;
  if (division === undefined) return undefined;
  const own = Object.entries(swarm?.venues ?? {}).find(([member]) => member === strategy)?.[1];
  // A member that has been removed only hands its money back.
  if (own === undefined && strategy !== undefined && swarm?.venues !== undefined) return undefined;
  const weights = venues.map(({ name }) => (own === undefined ? division[name] : Number(own.includes(name))));
  return weights.map((weight) => weight / sum(weights));
}

/** What a desk's simulated or paper account at one venue begins with. */
export function cashAt({ venues }: Scenario, { cash, division }: DeskSpec, venue: number): DeskSpec["cash"] {
  if (division === undefined) return cash;
  const weights = venues.map(({ name }) => division[name]);
  const parts = Object.entries(cash).map(([asset, amount]) => {
    const part = startingShares(Number(amount), weights)[venue];
    const decimals = Math.max(parseDecimal(amount).scale, shareDecimalsOf(Number(amount)));
    return [asset, part.toFixed(decimals).replace(/\.?0+$/, "")] as const;
  });
  return Object.fromEntries(parts);
}

/** Paths begin at the desk. */
export function checkDivision(scenario: Scenario, { division, budget, swarm }: DeskSpec): Finding[] {
  const venues = scenario.venues.map(({ name }) => name);
  const findings: Finding[] = [];
  const add = (path: Finding["path"], message: string): void => void findings.push({ path, message });
  const expectEach = (path: Finding["path"], names: readonly string[], given: object): void => {
    const found = Object.keys(given);
    if (found.length !== names.length || names.some((name) => !found.includes(name)))
      add(path, `expected each of ${names.join(", ")}, found ${found.join(", ") || "none"}`);
  };

  if (division !== undefined) {
    expectEach(["division"], venues, division);
    if (budget === undefined) add(["division"], "expected a budget of the desk beside it, which the venues divide");
    if (sum(Object.values(division)) === 0) add(["division"], "expected a part above 0");
  }
  if (swarm?.venues === undefined) return findings;
  if (division === undefined) add(["swarm", "venues"], "expected a division of the desk beside it");
  expectEach(["swarm", "venues"], Object.keys(swarm.weights), swarm.venues);
  for (const [member, own] of Object.entries(swarm.venues))
    for (const unknown of own.filter((venue) => !venues.includes(venue)))
      add(["swarm", "venues", member], `there is no venue ${unknown}${hint(unknown, venues)}`);
  return findings;
}
