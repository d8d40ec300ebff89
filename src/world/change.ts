import { z } from "zod";
import { UserError } from "../core/errors.ts";
import { populationKind } from "./population-kinds.ts";
import { expectation } from "../core/expectation.ts";
import { nearest } from "../core/suggestion.ts";
import type { Group, World } from "./world.ts";

/** A parameter change during a run. */
export interface Change {
  /** After how many events. */
  readonly events: number;
  /** `<group>.<parameter>`, such as `momentum.meanInterval`. */
  readonly path: string;
  readonly value: unknown;
}

const READ_ONCE =
  "agents of this kind read it once, at the start: a change would do nothing. Set it in the scenario, and run that";

/**
 * Gives a group's parameter another value from the present event on. Agents of one's own take any value.
 * @throws {UserError} when there is no such parameter, it cannot have that value, or the agents would not notice
 */
export function applyChange(world: Pick<World, "groups">, change: Change): void {
  const { group, parameter } = targetOf(world, change.path);
  const obstacle = obstacleToChange(group, parameter);
  if (obstacle !== undefined) throw refusal(change.path, obstacle);
  const value = checkedValue(group, parameter, change);
  const fixedParts = populationKind(group.kind)?.partsReadOnce?.[parameter] ?? [];
  for (const part of fixedParts) {
    const partOf = (whole: unknown): unknown => (whole as Record<string, unknown>)[part];
    const isChanged = partOf(change.value) !== undefined && partOf(value) !== partOf(group.parameters[parameter]);
    if (isChanged) throw refusal(`${change.path}.${part}`, READ_ONCE);
  }
  group.parameters[parameter] = value;
}

/** Makes a change that was accepted before. An earlier release may have accepted one that does nothing. */
export function repeatChange(world: Pick<World, "groups">, change: Change): void {
  const { group, parameter } = targetOf(world, change.path);
  group.parameters[parameter] = checkedValue(group, parameter, change);
}

function checkedValue(group: Group, parameter: string, { path, value }: Change): unknown {
  const fields: Readonly<Record<string, z.ZodType | undefined>> = populationKind(group.kind)?.parameters.shape ?? {};
  const result = z.safeParse(fields[parameter] ?? z.unknown(), value, { error: expectation });
  if (!result.success) throw refusal(path, `${result.error.issues[0].message}, found ${JSON.stringify(value)}`);
  return result.data;
}

/** Why a change would not reach the group's agents; undefined if it would. */
export function obstacleToChange(group: Group, parameter: string): string | undefined {
  const kind = populationKind(group.kind);
  if (kind === undefined) return group.watch?.obstacleTo("lasting", parameter);
  const fixed = [...kind.readOnce, ...(kind.alsoReadOnce?.(group.parameters) ?? [])];
  return fixed.includes(parameter) ? READ_ONCE : undefined;
}

/** Whether the user's agents have yet to read a changed value. */
export function isUnread(world: Pick<World, "groups">, { path }: Change): boolean {
  const { group, parameter } = targetOf(world, path);
  return group.watch?.isUnread(parameter) === true;
}

function targetOf({ groups }: Pick<World, "groups">, path: string): { group: Group; parameter: string } {
  // A group's name may hold points itself.
  const group = groups.find(({ name }) => parameterNames(name, groups).includes(path));
  if (group === undefined) throw refusal(path, unknownParameter(groups, path));
  return { group, parameter: path.slice(group.name.length + 1) };
}

function refusal(path: string, message: string): UserError {
  return new UserError("the change cannot be made", { problems: [{ path, message }] });
}

function parameterNames(groupName: string, groups: readonly Group[]): string[] {
  const group = groups.find(({ name }) => name === groupName);
  return Object.keys(group?.parameters ?? {}).map((key) => `${groupName}.${key}`);
}

function unknownParameter(groups: readonly Group[], path: string): string {
  const possible = groups.flatMap(({ name }) => parameterNames(name, groups));
  if (/^(?:network|venues|desks|fundamentals|peers)[.[]/.test(path) && !possible.some((each) => path.startsWith(each)))
    return "a fork changes only the parameters of agents; for any other field, start a new run with run --set";
  if (possible.length === 0) return "the scenario sets no parameter; list this one under its group's `parameters`";
  const whole = possible.find((each) => path.startsWith(`${each}.`));
  if (whole !== undefined) return `a part of a parameter cannot change alone; set all of ${whole}, as JSON`;
  const suggestion = nearest(path, possible);
  const hint = suggestion === undefined ? `expected one of ${possible.join(", ")}` : `did you mean ${suggestion}?`;
  return `there is no parameter that can change during a run; ${hint}`;
}
