import type { z } from "zod";
import type { Problem } from "../../core/errors.ts";
import { brokerNameOf, isBrokerFile } from "../../model/broker-name.ts";
import { UserError } from "../../core/errors.ts";
import { checkScenario, DURATION_NS_MAX } from "./check.ts";
import { expectation, innermost } from "../../core/expectation.ts";
import { inlineLessons } from "./inline-lessons.ts";
import type { Finding, Path } from "./finding.ts";
import { PROBLEMS_MAX, pathText, SCENARIO_CHARS_MAX } from "./finding.ts";
import type { ReadFile } from "./graph-file.ts";
import { inlineGraph } from "./graph-file.ts";
import { unknownKeyText } from "./known-keys.ts";
import { member, valueAt } from "./member.ts";
import { mayHoldKey, refusePastedKey } from "./pasted-keys.ts";
import type { Scenario } from "./schema.ts";
import { scenarioSchema } from "./schema.ts";
import { nearest } from "../../core/suggestion.ts";
import { YamlSource } from "./yaml-source.ts";
import { NEVER_NS } from "../../core/instants.ts";
import { exchangesOf } from "./exchange-venues.ts";
import { describeInstruments } from "./described-instruments.ts";
import { withRemovalsNoted } from "./off-groups.ts";
import { dropRemovedFields } from "./removed-fields.ts";

export interface ScenarioUse {
  /** Whether a simulated market without a `duration` runs for as long as one can. */
  readonly isOpenEnded?: boolean;
  /** For an existing desk, which starts although its scenario has fields that only earlier releases knew. */
  readonly dropsRemovedFields?: boolean;
}

const CHOICES_AT_A_GLANCE = 7;

/**
 * Reads a scenario.
 * @param text YAML
 * @param file its name, for messages
 * @param readFile reads what the scenario names, by a path relative to it
 * @throws {UserError} with every problem at once, each with its line and column
 */
export function parseScenario(
  text: string,
  file: string,
  readFile: ReadFile = noFiles,
  use: ScenarioUse = {},
): Scenario {
  if (text.length > SCENARIO_CHARS_MAX) {
    throw new UserError(`${file} has ${text.length} characters: expected at most ${SCENARIO_CHARS_MAX}`);
  }
  refusePastedKey(text, file);
  const source = new YamlSource(text, file);
  if (member(source.value, "bridge") !== undefined && member(source.value, "chains") !== undefined)
    throw new UserError(`${file} is a scenario of two chains: start it with tradeswarm chain bridge ${file}`);
  const removed = use.dropsRemovedFields === true ? dropRemovedFields(source.value) : [];
  // Compiling the schema takes longer than checking one scenario without.
  const result = scenarioSchema.safeParse(source.value, { error: expectation, jitless: true });
  if (!result.success) {
    const { issues } = result.error;
    const findings = [
      ...schemaFindings(issues.flatMap(innermost), source),
      ...checkTheRest(issues, source.value, readFile),
    ];
    throw refuse(file, findings, source);
  }
  const { scenario, findings } = checked(withDefaults(withBrokerFiles(result.data), source, use), readFile);
  if (findings.length > 0) throw refuse(file, findings, source);
  return withRemovalsNoted(scenario, removed);
}

/** Gives each exchange that is a user's file its name. */
function withBrokerFiles(scenario: Scenario): Scenario {
  const venues = scenario.venues.map((venue) =>
    venue.exchange === undefined || !isBrokerFile(venue.exchange)
      ? venue
      : { ...venue, exchange: brokerNameOf(venue.exchange), brokerFile: venue.exchange },
  );
  return { ...scenario, venues };
}

/** Defaults that depend on other fields. */
function withDefaults(scenario: Scenario, source: YamlSource, { isOpenEnded = false }: ScenarioUse): Scenario {
  if (exchangesOf(scenario).length === 0)
    return isOpenEnded && scenario.duration === NEVER_NS ? { ...scenario, duration: DURATION_NS_MAX } : scenario;
  const venues = scenario.venues.map((venue, index) =>
    venue.exchange === undefined || valueAt(source.value, ["venues", index, "fees"]) !== undefined
      ? venue
      : { ...venue, fees: { ...venue.fees, ofExchange: true } },
  );
  return { ...scenario, venues };
}

function noFiles(): never {
  throw new Error("a scenario that is no file names none");
}

/** The scenario with the files that it names, and the findings of checks beyond the schema. */
function checked(given: Scenario, readFile: ReadFile): { scenario: Scenario; findings: readonly Finding[] } {
  const described = describeInstruments(given, readFile);
  if (described.findings.length > 0) return described;
  const taught = inlineLessons(described.scenario, readFile);
  if (taught.findings.length > 0) return taught;
  const { scenario, findings } = inlineGraph(taught.scenario, readFile);
  return { scenario, findings: findings.length > 0 ? findings : checkScenario(scenario) };
}

export function refuse(file: string, findings: readonly Finding[], source: YamlSource): UserError {
  const problems = new Map<string, Required<Problem>>();
  for (const { path, message } of findings) {
    const text = pathText(path);
    problems.set(`${text}: ${message}`, { path: text, message, ...source.place(path) });
  }
  const sorted = [...problems.values()].sort((a, b) => a.line - b.line || a.column - b.column);
  const count = sorted.length === 1 ? "1 problem" : `${sorted.length} problems`;
  const shown = sorted.length > PROBLEMS_MAX ? `${count}, of which these are the first ${PROBLEMS_MAX}` : count;
  return new UserError(`${file} has ${shown}`, {
    problems: [...source.pastingProblems(sorted), ...sorted].slice(0, PROBLEMS_MAX),
  });
}

/** What a part of the scenario's schema finds in fields that have no text. */
export function findingsBy(schema: z.ZodType, fields: unknown): Finding[] {
  const { error } = schema.safeParse(fields, { error: expectation, jitless: true });
  if (error === undefined) return [];
  return schemaFindings(error.issues.flatMap(innermost), new YamlSource(JSON.stringify(fields), "the fields"));
}

function schemaFindings(issues: readonly z.core.$ZodIssue[], source: YamlSource): Finding[] {
  return issues.flatMap((issue) => {
    const { path, message } = issue;
    if (issue.code === "unrecognized_keys") {
      return issue.keys.map((key) => ({ path: [...path, key], message: unknownKeyText(key, path, source.value) }));
    }
    if (mayHoldKey(path)) return [{ path, message }];
    const found = issue.code === "invalid_key" ? String(path.at(-1)) : source.textAt(path);
    if (found === undefined) return [{ path, message: `missing; ${message}` }];
    // A rule of our own objects to what a mapping holds, and not to its being a mapping.
    if (issue.code === "custom" && found === "a mapping") return [{ path, message }];
    return [{ path, message: `${message}, found ${found}${suggestionFor(issue, valueAt(source.value, path))}` }];
  });
}

function suggestionFor(issue: z.core.$ZodIssue, found: unknown): string {
  if (typeof found !== "string") return "";
  if (found === "none" && issue.code === "invalid_type" && issue.expected === "object")
    return "; leave it out, or remove it with --set FIELD=null";
  const suggestion = nearest(found, unseenChoices(issue).map(String));
  return suggestion === undefined ? "" : `; did you mean ${JSON.stringify(suggestion)}?`;
}

/** The choices among which a typo is worth a suggestion. A few values are taken in at a glance. */
function unseenChoices(issue: z.core.$ZodIssue): readonly unknown[] {
  if (issue.code === "invalid_value") return issue.values.length > CHOICES_AT_A_GLANCE ? issue.values : [];
  return issue.code === "invalid_union" && "options" in issue ? (issue.options ?? []) : [];
}

/**
 * Checks beyond the schema run on the sections that follow the schema, so that they need not wait until all of
 * them do. Without venues nothing can be checked.
 */
function checkTheRest(issues: readonly z.core.$ZodIssue[], found: unknown, readFile: ReadFile): readonly Finding[] {
  if (!(found instanceof Object)) return [];
  const unknownKeys = issues.flatMap((issue) =>
    issue.code === "unrecognized_keys" && issue.path.length === 0 ? issue.keys : [],
  );
  const spared = issues.flatMap(sparedFields);
  const broken = new Set([
    ...issues.filter((issue) => sparedFields(issue).length === 0).map(({ path }) => path[0]),
    ...unknownKeys,
  ]);
  // Places and entrants refer to groups by name.
  if (broken.has("population") || broken.has("agents")) broken.add("network").add("contest");
  if (broken.has("venues") || broken.has("instruments")) return [];
  const sections = Object.entries(withoutFields(found, spared)).filter(([key]) => !broken.has(key));
  const rest = scenarioSchema.safeParse({ ...STAND_INS, ...Object.fromEntries(sections) });
  const findings = rest.success ? checked(rest.data, readFile).findings : [];
  // Times cannot be held against a stand-in for the duration.
  const timed = broken.has("duration")
    ? findings.filter(({ path }) => path.at(-1) !== "at" || path.length < 3)
    : findings;
  // A desk's members may be among the groups that were left out.
  const isOfMembers = ({ path }: Finding): boolean =>
    path[0] === "desks" && (path.length === 2 || path.at(-1) === "of");
  return broken.has("population") || broken.has("agents") ? timed.filter((each) => !isOfMembers(each)) : timed;
}

/** What is wrong in a link or a desk that can do without it: where the link leads, and whose the desk is, can be looked at. */
function sparedFields(issue: z.core.$ZodIssue): readonly Path[] {
  const { path } = issue;
  if (path.length === 4 && path[0] === "network" && path[1] === "links" && path[3] !== "between") return [path];
  if (path[0] !== "desks") return [];
  if (path.length === 2 && issue.code === "unrecognized_keys") return issue.keys.map((key) => [...path, key]);
  return path.length > 2 && path[2] !== "name" ? [path.slice(0, 3)] : [];
}

function withoutFields(found: object, fields: readonly Path[]): object {
  const copy = structuredClone(found);
  for (const path of fields) {
    const holder = valueAt(copy, path.slice(0, -1));
    if (holder instanceof Object) Reflect.deleteProperty(holder, path[path.length - 1]);
  }
  return copy;
}

/** For what a scenario must have. */
const STAND_INS = { version: 1, name: "unnamed", duration: "1s" };
