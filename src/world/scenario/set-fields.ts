import { stringify } from "yaml";
import { type Problem, UserError } from "../../core/errors.ts";
import { fieldAt, resolvePath } from "./field-path.ts";
import { type Path, pathText } from "./finding.ts";
import { member } from "./member.ts";
import { mayHoldKey, refusePastedKey } from "./pasted-keys.ts";
import { YamlSource } from "./yaml-source.ts";

/** What YAML reads as a list, a mapping, a quoted text, a number, a boolean or null. All else is taken as it is typed. */
const YAML_VALUE = /^[[{"']|^(?:[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?|true|false|null)$/;
/** Holds the place of a removed field, so that later indices still count as in the file. */
const REMOVED = Symbol("removed");

/** One `path=value`, with the path resolved. */
export interface Setting {
  readonly path: Path;
  readonly valueText: string;
}

export interface ChangedFields {
  /** The scenario with the changes, as YAML. It has not been checked. */
  readonly text: string;
  readonly settings: readonly Setting[];
  /** The fields before the changes. */
  readonly original: unknown;
}

/**
 * Changes fields of a scenario's text. The value `null` removes a field or an item.
 * @param set such as `network.links[0].delay=10ms`
 * @throws {UserError} with every path that leads nowhere
 */
export function setFields(text: string, file: string, set: readonly string[]): ChangedFields {
  refusePastedKey(text, file);
  const original = new YamlSource(text, file).value;
  const settings: Setting[] = [];
  const problems: Problem[] = [];
  let fields = original;
  for (const given of set) {
    const [typed, ...valueParts] = given.split("=");
    const valueText = valueParts.join("=");
    try {
      if (valueText === "") throw new UserError("expected path=value, found no value");
      const path = resolvePath(typed, fields);
      refuseOverwriting(path, settings);
      fields = withField(fields, path, valueFor(path, valueText));
      settings.push({ path, valueText });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      problems.push({
        path: typed,
        message: [error.message, ...error.problems.map((each) => each.message)].join(": "),
      });
    }
  }
  if (problems.length > 0) throw new UserError(`${file} cannot be changed in this way`, { problems });
  const changed = stringify(withoutRemoved(fields), { aliasDuplicateObjects: false, lineWidth: 0 });
  refusePastedKey(changed, file);
  return { text: changed, settings, original };
}

/** A value of the command line, which is spelt as in a file. @throws {UserError} */
export function readValue(text: string): unknown {
  return YAML_VALUE.test(text) ? new YamlSource(text, "the value").value : text;
}

/** `agents[1].parameters.lagMs=40` */
export function settingText({ path, valueText }: Setting): string {
  return `${pathText(path)}=${mayHoldKey(path) ? "…" : valueText}`;
}

function valueFor(path: Path, text: string): unknown {
  const value = readValue(text);
  // An agent from a file gets its parameters as they are, as in a fork.
  const isOwnParameter = path[0] === "agents" && path[2] === "parameters" && path.length > 3;
  return value === null && !isOwnParameter ? REMOVED : value;
}

function refuseOverwriting(path: Path, earlier: readonly Setting[]): void {
  const lost = earlier.find((setting) => path.every((step, depth) => setting.path[depth] === step));
  if (lost !== undefined) throw new UserError(`this would undo the earlier change of ${pathText(lost.path)}`);
}

/** Copies what lies on the path, because an alias may share it with other parts of the file. */
export function withField(fields: unknown, path: Path, value: unknown): unknown {
  if (path.length === 0) return value;
  const above = path.slice(0, -1);
  const step = path[above.length];
  const holder = fieldAt(above, fields);
  if (value === REMOVED && member(holder, step) === undefined) throw new UserError("there is nothing to remove");
  if (typeof step !== "number") return withField(fields, above, { ...(holder as object | undefined), [step]: value });
  const items: readonly unknown[] = Array.isArray(holder) ? holder : [];
  return withField(fields, above, items.toSpliced(step, 1, value));
}

function withoutRemoved(value: unknown): unknown {
  if (Array.isArray(value)) return value.filter((item) => item !== REMOVED).map(withoutRemoved);
  if (!(value instanceof Object)) return value;
  const kept = Object.entries(value).filter(([, field]) => field !== REMOVED);
  return Object.fromEntries(kept.map(([key, field]) => [key, withoutRemoved(field)]));
}
