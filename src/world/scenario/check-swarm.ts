import { LOSS_NAMES } from "../../desk/model/limits.ts";
import type { DeskSpec } from "./desk-schema.ts";
import type { Finding } from "./finding.ts";

/** Paths begin at the desk. @param names of its strategies */
export function checkSwarm(desk: DeskSpec, names: readonly string[]): Finding[] {
  const { swarm, budget, allocation, strategies, limits } = desk;
  if (swarm === undefined) return [];
  const findings: Finding[] = [];
  const add = (path: Finding["path"], message: string): void => void findings.push({ path, message });
  const weighted = Object.keys(swarm.weights);
  if (budget === undefined) add(["swarm"], "expected a budget of the desk beside it, which the members divide");
  if (allocation !== undefined) add(["allocation"], "expected none beside swarm, which divides the money itself");
  if (weighted.length !== names.length || names.some((name) => !weighted.includes(name)))
    add(["swarm", "weights"], `expected a weight for each of ${names.join(", ")}, found ${weighted.join(", ")}`);
  else if (Object.values(swarm.weights).every((weight) => weight === 0))
    add(["swarm", "weights"], "expected a weight above 0");
  if (swarm.rebalanceBy !== undefined && swarm.rebalance === undefined)
    add(["swarm", "rebalanceBy"], "expected a period beside it, such as rebalance: 1mo");
  for (const [at, strategy] of strategies.entries())
    if (strategy.budget !== undefined)
      add(["strategies", at, "budget"], "expected none: a member's follows its weight");
  for (const [at, { scope, limit }] of limits.entries())
    if (scope === "swarm" && !LOSS_NAMES.includes(limit))
      add(["limits", at, "limit"], `expected one of ${LOSS_NAMES.join(", ")} for a swarm, found ${limit}`);
  return findings;
}
