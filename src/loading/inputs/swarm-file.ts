// A swarm as the user states it: a list of strategies' files, or a YAML file with `members`.
import { basename, dirname, parse, resolve } from "node:path";
import * as z from "zod";
import { AN_INTERVAL, parseInterval } from "../../core/bar-interval.ts";
import { errorMessage, UserError } from "../../core/errors.ts";
import { brokerNameOf, isBrokerFile, whyNoBrokerFile } from "../../model/broker-name.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { LIMITS, type LimitTexts, withSharesNamed } from "../../desk/model/limits.ts";
import { ALLOCATION_RULES, type AllocationRule } from "../../desk/strategies/allocation-rules.ts";
import { pathText, PROBLEMS_MAX, SCENARIO_CHARS_MAX } from "../../world/scenario/finding.ts";
import { strictFields } from "../../world/scenario/strict-fields.ts";
import { hasTopKey, YamlSource } from "../../world/scenario/yaml-source.ts";
import { viewOf } from "../code/kept-code.ts";
import { deskReader } from "./desk-fields/desk-reader.ts";
import type { StatedDesk } from "./desk-fields/stated-desk.ts";
import { readText } from "./read-text.ts";

/** The name of a swarm that is only a list of files. */
export const LIST_NAME = "swarm";
const MEMBERS_MAX = 200;
const NAME = /^[A-Za-z][\w-]{0,39}$/;
const A_NAME = "expected a name of up to 40 letters, digits, - and _ that begins with a letter";

export type { LimitTexts };

export interface Member {
  readonly name: string;
  /** An absolute path: a strategy, or a scenario with an AI trader. Where the swarm's code is kept, it is the copy's. */
  readonly file: string;
  /** Relative to the others'. A member with 0 opens no position. */
  readonly weight: number;
  readonly parameters: Readonly<Record<string, unknown>>;
  /** Undefined if it trades what it would trade alone. */
  readonly symbols: readonly string[] | undefined;
  /** Its `exchange`, in lower case. Absent if it trades at all of the command's. */
  readonly exchanges?: readonly string[] | undefined;
  /** In place of `--interval`. */
  readonly intervalMs: number | undefined;
  /** They count against its own equity. */
  readonly limits: LimitTexts;
}

export interface Rebalancing {
  readonly everyMs: number;
  readonly rule: AllocationRule;
}

export interface Swarm {
  readonly name: string;
  /** Sorted by name, so that the order in which they were given changes nothing. */
  readonly members: readonly Member[];
  readonly rebalancing: Rebalancing | undefined;
  /** What its file says under `desk`. The limits that this gives to single members are among their own. */
  readonly desk?: StatedDesk | undefined;
  /** By exchange: the whole paths of the user's files that its members name as their exchanges. */
  readonly brokerFiles?: Readonly<Record<string, string>>;
}

/** What a command line changes in a swarm. */
export interface SwarmChanges {
  /** By member. */
  readonly weights?: Readonly<Record<string, unknown>> | undefined;
  /** By `member.parameter`. */
  readonly parameters?: Readonly<Record<string, unknown>> | undefined;
}

const WEIGHT = "expected a weight of 0 or more";
const weightSchema = z.number({ error: WEIGHT }).min(0, WEIGHT).max(1e12, "expected a weight of at most 1e12");
const PERIOD = `expected ${AN_INTERVAL}`;
const intervalSchema = z.string({ error: PERIOD }).refine((text) => parseInterval(text) !== undefined, PERIOD);
const LIMIT_NAMES = LIMITS.map(({ name }) => name);
const limitSchema = z.union([z.string(), z.number(), z.boolean()], { error: "expected a value such as 20% or 500" });
const FILE = "expected a strategy's .ts, .js or .py file, or an AI trader's .yaml file";
const SYMBOLS = "expected a list of symbols, such as [BTCUSDT]";
const EXCHANGE = "expected an exchange such as binance, or a list of different ones";
const exchangeName = z.string().refine((text) => /^[A-Za-z][\w.-]*$/.test(text) || isBrokerFile(text), EXCHANGE);
const exchangesSchema = z
  .union([exchangeName, z.array(exchangeName).min(1, EXCHANGE)], { error: EXCHANGE })
  .transform((given) => [given].flat().map((name) => (isBrokerFile(name) ? name : name.toLowerCase())))
  .refine((names) => new Set(names).size === names.length, EXCHANGE);

const memberSchema = strictFields({
  file: z.string({ error: FILE }).regex(/\.(?:[cm]?[jt]s|py|ya?ml|json)$/i, FILE),
  weight: weightSchema.optional(),
  parameters: z.record(z.string(), z.unknown(), { error: "expected names with values" }).optional(),
  symbols: z
    .array(z.union([z.string(), z.number()], { error: "expected a symbol" }), { error: SYMBOLS })
    .min(1, SYMBOLS)
    .optional(),
  exchange: exchangesSchema.optional(),
  interval: intervalSchema.optional(),
  limits: strictFields(Object.fromEntries(LIMIT_NAMES.map((name) => [name, limitSchema.optional()]))).optional(),
});

const swarmSchema = strictFields({
  members: z.record(z.string().regex(NAME), memberSchema, {
    error: ({ code }) =>
      code === "invalid_key" ? A_NAME : "expected members by name, such as turtle: { file: turtle.ts }",
  }),
  rebalance: z.preprocess((value) => (value === "never" ? undefined : value), intervalSchema.optional()),
  rebalanceBy: z.enum(ALLOCATION_RULES, { error: `expected ${ALLOCATION_RULES.join(", ")}` }).optional(),
  desk: z.record(z.string(), z.unknown(), { error: "expected fields of the desk, such as state: shadow" }).optional(),
});

/** Whether it is a YAML or JSON file with `members` at its top level. Any other such file is a scenario. */
export function isSwarmFile(file: string): boolean {
  if (!/\.(?:ya?ml|json)$/i.test(file)) return false;
  const { original, sourceOf } = viewOf(resolve(file));
  try {
    const text = readText(sourceOf(original), SCENARIO_CHARS_MAX);
    // Most other files lack the word, and parsing a large one takes long.
    return text.includes("members") && hasTopKey(text, "members");
  } catch {
    // Whoever reads it as a scenario says what is wrong.
    return false;
  }
}

/** @throws {UserError} with the line of each problem */
export function readSwarmFile(file: string): Swarm {
  const { original, sourceOf } = viewOf(resolve(file));
  const source = new YamlSource(textOf(sourceOf(original)), file);
  const result = swarmSchema.safeParse(source.value, { jitless: true });
  if (!result.success) {
    const problems = result.error.issues.slice(0, PROBLEMS_MAX).map((issue) => {
      const isOfKey = issue.code === "unrecognized_keys" || issue.code === "invalid_key";
      const path = issue.code === "unrecognized_keys" ? [...issue.path, issue.keys[0]] : issue.path;
      const found = isOfKey ? "" : `, found ${source.textAt(path) ?? "nothing"}`;
      return { path: pathText(path), message: issue.message + found, ...source.place(path) };
    });
    throw new UserError(`${file} cannot be used`, { problems });
  }

  const { rebalance, rebalanceBy, desk } = result.data;
  const everyMs = parseInterval(rebalance ?? "");
  if (rebalanceBy !== undefined && everyMs === undefined)
    throw new UserError(`${file}: rebalanceBy needs a period, such as rebalance: 1mo`);
  const members = Object.entries(result.data.members).map(([name, given]): Member => ({
    name,
    file: sourceOf(resolve(dirname(original), given.file)),
    weight: given.weight ?? 1,
    parameters: given.parameters ?? {},
    symbols: given.symbols?.map(String),
    ...(given.exchange && {
      exchanges: given.exchange.map((each) => (isBrokerFile(each) ? brokerNameOf(each) : each)),
    }),
    intervalMs: parseInterval(given.interval ?? ""),
    limits: withSharesNamed((given.limits ?? {}) as LimitTexts),
  }));
  const rebalancing = everyMs === undefined ? undefined : { everyMs, rule: rebalanceBy ?? "fixed" };
  const named = Object.values(result.data.members).flatMap(({ exchange = [] }) => exchange);
  const brokerFiles = brokerFilesAmong(named, original);
  const swarm = checked(
    { name: parse(original).name, members, rebalancing, ...(brokerFiles && { brokerFiles }) },
    file,
  );
  if (desk === undefined) return swarm;
  const names = swarm.members.map(({ name }) => name);
  return withDesk(swarm, deskReader()(desk, { file: basename(original), names, isSwarm: true }));
}

/** @throws {UserError} if a member has a limit in both places */
function withDesk(swarm: Swarm, desk: StatedDesk): Swarm {
  const ofMembers = desk.scopedLimits.filter(({ scope, at }) => scope === "strategy" && at === undefined);
  const members = swarm.members.map((member): Member => {
    const limits = { ...member.limits };
    for (const { limit, value } of ofMembers.filter(({ of }) => of === member.name)) {
      if (limit in limits) throw new UserError(`${desk.file}: desk.limits: ${limit} of ${member.name} is set twice`);
      limits[limit] = value;
    }
    return { ...member, limits };
  });
  const scopedLimits = desk.scopedLimits.filter((limit) => !ofMembers.includes(limit));
  return { ...swarm, members, desk: { ...desk, scopedLimits } };
}

/** @throws {UserError} for a file whose name will not do, or is another's too */
function brokerFilesAmong(exchanges: readonly string[], swarmFile: string): Swarm["brokerFiles"] {
  const paths = new Map<string, string>();
  for (const typed of exchanges.filter((each) => isBrokerFile(each))) {
    const path = resolve(dirname(swarmFile), typed);
    const isTaken = (paths.get(brokerNameOf(typed)) ?? path) !== path;
    const problem = isTaken ? "expected another name than a second broker's file has" : whyNoBrokerFile(typed);
    if (problem !== undefined) throw new UserError(`${swarmFile}: exchange: ${problem}, found ${typed}`);
    paths.set(brokerNameOf(typed), path);
  }
  return paths.size === 0 ? undefined : Object.fromEntries(paths);
}

/** Members are named after their files. @throws {UserError} if two get the same name */
export function swarmOfFiles(files: readonly string[]): Swarm {
  const members = files.map((file): Member => ({
    name: memberNameOf(file),
    file: resolve(file),
    weight: 1,
    parameters: {},
    symbols: undefined,
    intervalMs: undefined,
    limits: {},
  }));
  for (const [at, { name }] of members.entries()) {
    const first = members.findIndex((other) => other.name === name);
    if (first < at)
      throw new UserError(
        `${files[first]} and ${files[at]} would both be the member ${name}: rename one, or name them in a YAML file with members`,
      );
  }
  return checked({ name: LIST_NAME, members, rebalancing: undefined }, "the list of files");
}

/** Applies `--weight` and `--set`. @throws {UserError} for an unknown member, or if no weight is left */
export function withChanges(swarm: Swarm, { weights = {}, parameters = {} }: SwarmChanges): Swarm {
  const names = swarm.members.map(({ name }) => name);
  const checkName = (place: string, name: string): void => {
    if (names.includes(name)) return;
    const hint = didYouMean(name, names) || `; its members are ${names.join(", ")}`;
    throw new UserError(`${place}: the swarm has no member ${name}${hint}`);
  };
  for (const [name, weight] of Object.entries(weights)) {
    checkName("--weight", name);
    const problem = weightSchema.safeParse(weight).error?.issues[0].message;
    if (problem !== undefined) throw new UserError(`--weight ${name}: ${problem}, found ${JSON.stringify(weight)}`);
  }
  for (const key of Object.keys(parameters)) {
    if (!/^[^.]+\../.test(key))
      throw new UserError(`the parameter ${key} needs its member's name in a swarm, as in ${names[0]}.${key}`);
    checkName(`the parameter ${key}`, key.split(".")[0]);
  }

  const members = swarm.members.map((member): Member => {
    const prefix = `${member.name}.`;
    const own = Object.entries(parameters)
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, value]) => [key.slice(prefix.length), value] as const);
    const weight = Object.hasOwn(weights, member.name) ? Number(weights[member.name]) : member.weight;
    return { ...member, weight, parameters: { ...member.parameters, ...Object.fromEntries(own) } };
  });
  if (members.every(({ weight }) => weight === 0))
    throw new UserError(`${swarm.name}: expected a member with a weight above 0, found none`);
  return { ...swarm, members };
}

/** Whether the member's file is a scenario with an AI trader, and not code. */
export function isTrader({ file }: Pick<Member, "file">): boolean {
  return /\.(?:ya?ml|json)$/i.test(file);
}

/** The AI traders that a backtest runs. One without weight could only cost money. */
export function payingMembers({ members }: Swarm): Member[] {
  return members.filter((member) => isTrader(member) && member.weight > 0);
}

function memberNameOf(file: string): string {
  const stem = parse(file).name.replaceAll(/[^\w-]+/g, "-");
  return (/^[A-Za-z]/.test(stem) ? stem : `s-${stem}`).slice(0, 40);
}

function checked(swarm: Swarm, place: string): Swarm {
  const { members } = swarm;
  if (members.length === 0 || members.length > MEMBERS_MAX)
    throw new UserError(`${place}: expected 1 to ${MEMBERS_MAX} members, found ${members.length}`);
  const nested = members.find(({ file }) => isSwarmFile(file));
  if (nested !== undefined)
    throw new UserError(`${place}: the member ${nested.name} is a swarm itself; list its members instead`);
  return { ...swarm, members: members.toSorted((a, b) => (a.name < b.name ? -1 : 1)) };
}

function textOf(file: string): string {
  try {
    return readText(file, SCENARIO_CHARS_MAX);
  } catch (error) {
    throw new UserError(`${file} cannot be read: ${errorMessage(error)}`);
  }
}
