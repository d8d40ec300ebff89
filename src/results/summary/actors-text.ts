import { numberedGroupsOf, groupNameOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

const NAMED_MAX = 4;
const LISTED_MAX = 8;

/** Names a few actors of a group, and counts many: `maker-2`, `20 of 60 noise`. */
export function actorsByGroup(scenario: Scenario, actors: Iterable<string>): string[] {
  const counts = new Map(numberedGroupsOf(scenario).map(({ name, count }) => [name, count]));
  return [...Map.groupBy(new Set(actors), (name) => groupNameOf(name))].flatMap(([group, names]) => {
    const count = counts.get(group);
    if (count === undefined || names.length <= NAMED_MAX) return names.sort();
    return names.length === count ? `all ${count} ${group}` : `${names.length} of ${count} ${group}`;
  });
}

/** A long list cut short, with a last item that counts the rest. */
export function shortened(items: readonly string[]): readonly string[] {
  return items.length <= LISTED_MAX + 1
    ? items
    : [...items.slice(0, LISTED_MAX), `and ${items.length - LISTED_MAX} more`];
}
