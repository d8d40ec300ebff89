import { unitsText } from "../../core/units-text.ts";
import { placeNames } from "../../world/network.ts";
import { agentNameOf } from "../../world/scenario/groups.ts";
import type { Group, World } from "../../world/world.ts";
import type { DeskSummary } from "./desk-summary.ts";

interface Profit {
  readonly name: string;
  readonly agents: number;
  readonly profit: string;
  readonly asset: string;
}

/** The agents at one place that count their profit in one asset. */
export interface PlaceSummary extends Profit {
  /** The members of each group that are there, and the desks. */
  readonly groups: readonly Profit[];
}

/** Profit by place; empty if the network has no places. */
export function summarizePlaces(
  world: World,
  desks: readonly DeskSummary[],
  profitOf: (group: Group) => Profit,
): PlaceSummary[] {
  const placeOf = placeNames(world.scenario, world.network);
  if (placeOf === undefined) return [];
  const parts = [
    ...world.groups.flatMap((group) =>
      [...Map.groupBy(group.accounts, (_, index) => placeOf(agentNameOf(group.name, index + 1)))].map(
        ([place, accounts]) => ({ place, part: profitOf({ ...group, accounts }) }),
      ),
    ),
    ...desks.map(({ name, agents, profit, asset }) => ({
      place: placeOf(name),
      part: { name, agents: agents.length, profit, asset },
    })),
  ];
  return [...Map.groupBy(parts, ({ place, part }) => `${place} ${part.asset}`).values()].map((here) => {
    const groups = here.map(({ part }) => part);
    const agents = groups.reduce((sum, group) => sum + group.agents, 0);
    return {
      name: here[0].place,
      agents,
      profit: sumOf(groups.map(({ profit }) => profit)),
      asset: groups[0].asset,
      groups,
    };
  });
}

/** Amounts of one asset all have its decimals. A desk that cannot value its positions reports `?`. */
function sumOf(amounts: readonly string[]): string {
  if (amounts.includes("?")) return "?";
  const units = amounts.reduce((sum, amount) => sum + BigInt(amount.replace(".", "")), 0n);
  return unitsText(units, amounts[0].split(".")[1]?.length ?? 0);
}
