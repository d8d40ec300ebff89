// Finds the field that a user's path means, such as `network.links[0].delay`, `venues.LON.fees` or `maker.riskAversion`.
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { type Path, pathText } from "./finding.ts";
import { defaultOf, keysAt, unknownKeyText } from "./known-keys.ts";
import { member } from "./member.ts";
import { NESTING_MAX } from "./yaml-source.ts";

const GROUP_LISTS = ["population", "agents"] as const;
const WELL_FORMED = /^[^.[\]]+(?:\.[^.[\]]+|\[[^[\]]+\])*$/;
const INDEX = /^\d{1,9}$/;

/** A step as it was typed, and the steps after it, each of which begins with a point or a bracket. */
interface Split {
  readonly step: string;
  readonly rest: string;
}

/**
 * @param fields the scenario as its file has it
 * @returns keys and indices from the top. Whether the last key is known is left to the schema.
 * @throws {UserError} if the path leads nowhere
 */
export function resolvePath(typed: string, fields: unknown): Path {
  if (!WELL_FORMED.test(typed)) throw new UserError("expected a path such as network.links[0].delay");
  let { path, rest } = startOf(`.${typed}`, fields);
  while (rest !== "") {
    if (path.length === NESTING_MAX) throw new UserError(`expected at most ${NESTING_MAX} steps`);
    const holder = fieldAt(path, fields) ?? (/^\[\d/.test(rest) ? [] : {});
    if (!(holder instanceof Object)) throw new UserError(`${pathText(path)} is a single value, and has no parts`);
    const names = Array.isArray(holder) ? holder.map(nameOf) : Object.keys(holder);
    const next = split(rest, names);
    if (!Array.isArray(holder) && next.rest !== "" && !names.includes(next.step)) checkKey(next.step, path, fields);
    path = [...path, Array.isArray(holder) ? indexOf(next.step, names, path) : next.step];
    rest = next.rest;
  }
  return path;
}

/** The value at a path, or the default that stands for it. */
export function fieldAt(path: Path, fields: unknown): unknown {
  let value = fields;
  for (const [depth, step] of path.entries())
    value = member(value, step) ?? defaultOf(String(step), path.slice(0, depth), fields);
  return value;
}

/** A path begins with a section of the scenario, or with a group's name. */
function startOf(typed: string, fields: unknown): { path: Path; rest: string } {
  const sections = keysAt([], fields);
  const groups = GROUP_LISTS.flatMap((list) =>
    itemsOf(member(fields, list)).map((group, index) => ({ name: nameOf(group), path: [list, index] })),
  );
  const groupNames = groups.map(({ name }) => name);
  const { step, rest } = split(typed, [...sections, ...groupNames]);
  const group = groups.find(({ name }) => name === step);
  if (sections.includes(step) && (group === undefined || !isParameter(rest, group.path, fields)))
    return { path: [step], rest };
  if (group !== undefined) return { path: startInGroup(rest, group.path, fields), rest };
  const groupsText = groupNames.length === 0 ? "" : `; its groups are ${namesText(groupNames)}`;
  const hint = longerPathHint({ step, rest }, groupNames, fields) ?? didYouMean(step, [...sections, ...groupNames]);
  throw new UserError(`the scenario has no section or group ${step}${hint || groupsText}`);
}

/** For a path that begins with the name of a venue or a desk, or with the `dip` of a group `dip.ACME`. */
function longerPathHint({ step, rest }: Split, groupNames: readonly string[], fields: unknown): string | undefined {
  const list = ["venues", "desks"].find((each) => itemsOf(member(fields, each)).map(nameOf).includes(step));
  const group = groupNames.find((name) => name.startsWith(`${step}.`));
  if (list !== undefined && (group === undefined || keysAt([list, 0], fields).includes(split(rest, []).step)))
    return `; did you mean ${list}.${step}${rest}?`;
  return group === undefined ? undefined : `; did you mean ${group}${rest}?`;
}

/** After a group's name comes a parameter, as in a fork, or else a field of the group, such as `count`. */
function startInGroup(rest: string, group: Path, fields: unknown): Path {
  if (rest === "") return group;
  const parameters = [...group, "parameters"];
  if (isParameter(rest, group, fields)) return parameters;
  const { step } = split(rest, []);
  const groupKeys = keysAt(group, fields);
  if (groupKeys.includes(step)) return group;
  // An agent from a file takes any parameter.
  if (group[0] === "agents") return parameters;
  const known = [...keysAt(parameters, fields), ...groupKeys];
  throw new UserError(
    `the group has no parameter or field ${step}${didYouMean(step, known) || `; expected one of ${known.join(", ")}`}`,
  );
}

/** Whether the next step is a parameter that the file sets, or that the group's kind has. */
function isParameter(rest: string, group: Path, fields: unknown): boolean {
  const path = [...group, "parameters"];
  const names = [...Object.keys(fieldAt(path, fields) ?? {}), ...keysAt(path, fields)];
  return rest !== "" && names.includes(split(rest, names).step);
}

/** A name may hold points itself, as BRK.B does, so the longest one that fits is taken. */
function split(steps: string, names: readonly string[]): Split {
  if (steps.startsWith("[")) {
    const end = steps.indexOf("]");
    return { step: steps.slice(1, end), rest: steps.slice(end + 1) };
  }
  const text = steps.slice(1);
  const fitting = names.filter((name) => name === text || text.startsWith(`${name}.`) || text.startsWith(`${name}[`));
  const step = fitting.toSorted((a, b) => b.length - a.length).at(0) ?? text.split(/[.[]/)[0];
  return { step, rest: text.slice(step.length) };
}

function checkKey(key: string, path: Path, fields: unknown): void {
  const known = keysAt(path, fields);
  if (known.length > 0 && !known.includes(key))
    throw new UserError(`${pathText([...path, key])} is an ${unknownKeyText(key, path, fields)}`);
}

/** The index after the last item adds one. */
function indexOf(step: string, names: readonly string[], list: Path): number {
  const index = names.indexOf(step);
  if (index !== names.lastIndexOf(step))
    throw new UserError(`${pathText(list)} has several items called ${step}: give an index, such as [${index}]`);
  if (index >= 0) return index;
  if (INDEX.test(step) && Number(step) <= names.length) return Number(step);
  const named = names.filter((name) => name !== "");
  const indices = names.length === 0 ? "it is empty" : `its last index is ${names.length - 1}`;
  const choices = named.length === 0 ? indices : `${indices}, and it has ${namesText(named)}`;
  const meant = INDEX.test(step) ? "" : didYouMean(step, named);
  throw new UserError(`${pathText(list)} has no item ${step}${meant || `; ${choices}`}`);
}

/** An item of a list goes by its name or symbol, and a link by its two ends. Empty if it has none of them. */
function nameOf(item: unknown): string {
  const name = member(item, "name") ?? member(item, "symbol");
  return typeof name === "string" ? name : itemsOf(member(item, "between")).join("-");
}

function itemsOf(list: unknown): readonly unknown[] {
  return Array.isArray(list) ? list : [];
}
