// Fields that earlier releases took in a scenario. A stored run or an existing desk may still have them.
import { type Path, pathText } from "./finding.ts";
import { member, valueAt } from "./member.ts";

interface Removal {
  readonly section: "agents" | "population";
  /** The built-in kind of agent that had the field. */
  readonly kind?: string;
  /** Where the field stood in its group. */
  readonly path: readonly string[];
  /** The value that meant what the product does today. */
  readonly today: unknown;
}

const REMOVALS: readonly Removal[] = [
  { section: "agents", path: ["legacyBars"], today: false },
  { section: "agents", path: ["legacySeries"], today: false },
  { section: "population", kind: "aiTrader", path: ["parameters", "answerReader"], today: 2 },
  { section: "population", kind: "aiTrader", path: ["parameters", "wake", "onlyIfAble"], today: true },
  { section: "population", kind: "aiTrader", path: ["parameters", "wake", "atCloses"], today: true },
  { section: "population", kind: "networkMomentum", path: ["parameters", "checksLag"], today: true },
  { section: "population", kind: "coalitionMember", path: ["parameters", "delivers"], today: true },
];

export interface RemovedField {
  /** Where it stood in the scenario, such as `agents[0].legacyBars`. */
  readonly place: string;
  readonly value: unknown;
  /** The name of the group of agents that had it. */
  readonly group: string;
  /** Whether it asked for a behaviour that is gone, so that the group would trade otherwise without it. */
  readonly wasInUse: boolean;
}

/** A copy of a stored scenario without the removed fields. */
export function withoutRemovedFields<Fields>(stored: Fields): Fields {
  const copy = structuredClone(stored);
  dropRemovedFields(copy);
  return copy;
}

/**
 * Deletes the removed fields from a scenario, whether it has been checked or not.
 * @returns those that it has found
 */
export function dropRemovedFields(scenario: unknown): RemovedField[] {
  const found = REMOVALS.flatMap((removal) => occurrences(scenario, removal));
  // Only now, since groups may share their parameters through a YAML alias.
  for (const { path } of found)
    Reflect.deleteProperty(valueAt(scenario, path.slice(0, -1)) as object, path.at(-1) ?? "");
  return found.map(({ field }) => field);
}

function occurrences(scenario: unknown, removal: Removal): { path: Path; field: RemovedField }[] {
  const groups = member(scenario, removal.section);
  if (!Array.isArray(groups)) return [];
  return groups.flatMap((group: unknown, index) => {
    const value = valueAt(group, removal.path);
    if (value === undefined || member(group, "kind") !== removal.kind) return [];
    const path = [removal.section, index, ...removal.path];
    const name = String(member(group, "name"));
    return { path, field: { place: pathText(path), value, group: name, wasInUse: value !== removal.today } };
  });
}
