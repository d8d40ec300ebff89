import { parseInterval } from "../../core/bar-interval.ts";
import { powerOfTen } from "../../core/decimal.ts";
import type { LimitSetting } from "../../desk/model/limits.ts";
import type { Roster } from "../../desk/model/roster.ts";
import type { SwarmPolicy } from "../../desk/strategies/capital-steps.ts";
import { startingShares } from "../../desk/strategies/swarm-capital.ts";
import type { DeskSpec } from "../scenario/desk-schema.ts";

/** @param decimals of the reporting asset */
export function swarmPolicyOf(
  { swarm, division }: DeskSpec,
  { roster, budget = 0, decimals }: { roster: Roster; budget: number | undefined; decimals: number },
): SwarmPolicy | undefined {
  if (swarm === undefined) return undefined;
  const scale = powerOfTen(decimals);
  const names = Object.keys(swarm.weights).toSorted((a, b) => (a < b ? -1 : 1));
  const weights = names.map((name) => swarm.weights[name]);
  const units = startingShares(budget, weights).map((share) => Math.floor(Number((share * scale).toPrecision(15))));
  // The heaviest member gets what rounding leaves of the desk's budget.
  units[weights.indexOf(Math.max(...weights))] += Math.floor(budget * scale) - units.reduce((sum, each) => sum + each);
  return {
    members: roster.strategies.map((name) => {
      const at = names.indexOf(name);
      if (at < 0) return { name, weight: 0, cashUnits: 0 };
      const venues = division && (swarm.venues?.[name] ?? Object.keys(division));
      return {
        name,
        weight: weights[at],
        cashUnits: units[at],
        ...(venues && { place: venues.toSorted((a, b) => (a < b ? -1 : 1)).join(" and ") }),
      };
    }),
    rule: swarm.rebalanceBy ?? "fixed",
    everyMs: parseInterval(swarm.rebalance ?? ""),
    request: swarm.rebalanceNow,
    fileColumns: swarm.fileColumns ?? [],
  };
}

/** A member without weight may only reduce, even while it still has money. */
export function limitsOfWeightless({ swarm }: DeskSpec): LimitSetting[] {
  return Object.entries(swarm?.weights ?? {}).flatMap(([name, weight]) =>
    weight > 0 ? [] : { scope: "strategy", name, limit: "isRestricted", value: 1 },
  );
}
