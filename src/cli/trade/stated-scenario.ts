// Lays what the files say under `desk` over the scenario that a command line stands for.
import { Document, isCollection, visit } from "yaml";
import { UserError } from "../../core/errors.ts";
import { asMember, renamed, scopedLimitText, withStatedLimits } from "../../loading/inputs/desk-fields/member-desks.ts";
import { type Fields, leavesOf, mergedFields } from "../../loading/inputs/desk-fields/merged-fields.ts";
import type { StatedDesk, StatedLimit } from "../../loading/inputs/desk-fields/stated-desk.ts";
import { limitsBeneath, sameLimitIn } from "../../loading/inputs/desk-fields/stated-limits.ts";
import type { LimitTexts } from "../../loading/inputs/swarm-file.ts";
import { deskProblems } from "../../loading/inputs/desk-fields/files-in-scenario.ts";
import { Disagreement, stricterCriterion, stricterLimit } from "../../loading/inputs/desk-fields/stricter-value.ts";
import { desk as deskSchema } from "../../world/scenario/desk-schema.ts";
import { lacksListings } from "../../world/scenario/exchange-venues.ts";
import { member } from "../../world/scenario/member.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { pairs } from "../backtest/backtest-options.ts";
import { loosenedGuards, loosens } from "../../loading/inputs/desk-fields/loosened-guards.ts";
import { scenarioOfFields, type StrategyFile } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";
import { termLine } from "./terms-text.ts";

/** An ordinary scenario that a command line stands for. */
export interface StrategyScenario {
  readonly scenario: Scenario;
  readonly yaml: string;
  /** What it trades, and within which limits. */
  readonly lines: readonly string[];
}

/** The same before the files' fields are added. */
export interface Generated {
  readonly fields: Fields & { readonly desks: readonly Fields[] };
  readonly lines: readonly string[];
}

interface Gathered {
  /** With the limits of a swarm's members. */
  readonly strategy: StrategyFile;
  /** Those that mean what `--limit` means, its own among them. */
  readonly limits: LimitTexts;
  readonly desks: readonly StatedDesk[];
  readonly notes: readonly string[];
}

const TO_LOG = { to: { kind: "log" } };

/** @throws {UserError} */
export function statedScenario(
  strategy: StrategyFile,
  flags: StrategyFlags,
  generate: (strategy: StrategyFile, flags: StrategyFlags) => Generated,
): StrategyScenario {
  const usual = generate(withoutMemberLimits(strategy), flags);
  const usualScenario = scenarioOfFields(usual.fields);
  const given = pairs("--limit", flags.limit ?? []) as LimitTexts;
  const gathered = gather(strategy, given);
  const hasMemberLimits = strategy.swarm?.members.some(({ limits }) => Object.keys(limits).length > 0) === true;
  if (gathered.desks.length === 0 && !hasMemberLimits)
    return { scenario: usualScenario, yaml: yamlOf(usual.fields), lines: usual.lines };

  const limit = Object.entries(gathered.limits).map((entry) => entry.join("="));
  const generated = generate(gathered.strategy, { ...flags, limit });
  const notes = [...gathered.notes];
  const lines = [...generated.lines];
  let stated: Fields = {};
  for (const desk of gathered.desks) {
    const left = beneathFlags(desk, flags, given);
    const text = statedText(left.desk);
    if (text !== "") lines.push(termLine("desk", `${desk.file} sets ${text}`));
    notes.push(...left.notes);
    stated = mergedFields(stated, fieldsOf(left.desk), (path, lower, upper) =>
      stricterAt(path, lower, upper, desk.file),
    );
  }
  const fields = { ...generated.fields, desks: [mergedFields(generated.fields.desks[0], withLog(stated))] };
  const scenario = checkedScenario(fields, gathered.desks);
  const loosened = loosenedGuards(usualScenario.desks[0], scenario.desks[0]);
  lines.push(...notes.map((note) => termLine("note", note)), ...loosened.map((text) => termLine("loosens", text)));
  return { scenario, yaml: yamlOf(fields), lines };
}

function withoutMemberLimits(strategy: StrategyFile): StrategyFile {
  const { swarm } = strategy;
  if (swarm === undefined) return strategy;
  return { ...strategy, swarm: { ...swarm, members: swarm.members.map((each) => ({ ...each, limits: {} })) } };
}

function gather(strategy: StrategyFile, given: LimitTexts): Gathered {
  const { swarm, desk, name } = strategy;
  if (swarm === undefined) {
    if (desk === undefined) return { strategy, limits: given, desks: [], notes: [] };
    const { limits, notes } = limitsBeneath(desk, given);
    return { strategy, limits: { ...limits, ...given }, desks: [renamed(desk, name)], notes };
  }

  const limited = withStatedLimits(swarm, given, (own) => swarm.opened.find((each) => each.name === own)?.desk);
  const parts = swarm.opened.flatMap((each) =>
    each.desk === undefined ? [] : withoutLoosening(asMember(each.desk, each.name)),
  );
  return {
    strategy: { ...strategy, swarm: { ...swarm, members: limited.swarm.members } },
    limits: limited.limits,
    desks: [...parts.map(({ stated }) => stated), ...(swarm.desk === undefined ? [] : [swarm.desk])],
    notes: [...new Set([...limited.notes, ...parts.flatMap(({ notes }) => notes)])],
  };
}

/** A member must not weaken the guards of the others. */
function withoutLoosening(stated: StatedDesk): { stated: StatedDesk; notes: string[] } {
  const usual = deskSchema.parse({ name: "desk" });
  let fields: Fields = {};
  const notes: string[] = [];
  for (const [path, value] of leavesOf(stated.fields)) {
    const field = path.split(".").reduceRight((inner, key) => ({ [key]: inner }), value) as Fields;
    if (loosens(usual, deskSchema.parse({ name: "desk", ...field })))
      notes.push(`${path} of ${stated.file} would loosen the whole desk, which only the swarm's file may`);
    else fields = mergedFields(fields, field);
  }
  return { stated: { ...stated, fields }, notes };
}

/** The value of a field that two files of a swarm set differently. @throws {Disagreement} */
function stricterAt(path: string, lower: unknown, upper: unknown, file: string): unknown {
  const criterion = /^strategies\..+\.criteria\.(\w+)$/.exec(path)?.[1];
  if (criterion !== undefined) return stricterCriterion(criterion, lower, upper);
  const limit = /^limits\..+\.(\w+Max)\.value$/.exec(path)?.[1];
  if (limit !== undefined) return stricterLimit(limit, lower as LimitTexts[string], upper as LimitTexts[string], file);
  throw new Disagreement(path, file);
}

/** Leaves out what an option sets too. */
function beneathFlags(
  desk: StatedDesk,
  flags: StrategyFlags,
  given: LimitTexts,
): { desk: StatedDesk; notes: string[] } {
  const notes: string[] = [];
  const without = (fields: Fields, options: Partial<Record<keyof StrategyFlags, string>>): Fields => {
    const kept = Object.entries(fields).filter(([key, value]) => {
      const isGiven = value !== undefined && key in options && member(flags, key) !== undefined;
      if (isGiven) notes.push(`${String(member(options, key))} holds, and not ${key} of ${desk.file}`);
      return !isGiven;
    });
    return Object.fromEntries(kept);
  };
  const monitor = desk.fields["monitor"] as Fields | undefined;
  const fields = {
    ...without(desk.fields, { deadManSwitch: "--dead-man-switch", waitForDisk: "--wait-for-disk" }),
    monitor: monitor && without(monitor, { notify: "--notify", telegramUser: "--telegram-user" }),
  };
  const scopedLimits = desk.scopedLimits.filter((item) => {
    const winner = mayOverrideOption(item) ? sameLimitIn(given, item.limit) : undefined;
    if (winner !== undefined) notes.push(`--limit ${winner} holds, and not ${scopedLimitText(item)} of ${desk.file}`);
    return winner === undefined;
  });
  return { desk: { ...desk, fields, scopedLimits }, notes };
}

/** The limit of another scope holds beside that of `--limit`, except for the two that the narrowest scope decides. */
function mayOverrideOption({ scope, limit }: StatedLimit): boolean {
  return ["strategy", "swarm", "portfolio"].includes(scope) || limit === "mayHold" || limit === "closeAhead";
}

function fieldsOf({ fields, strategies, scopedLimits }: StatedDesk): Fields {
  return {
    ...fields,
    strategies: strategies.size === 0 ? undefined : Array.from(strategies, ([name, own]) => ({ name, ...own })),
    limits: scopedLimits.length === 0 ? undefined : scopedLimits,
  };
}

/** Alerts still go to the log, unless a file has its own rule for that. */
function withLog(stated: Fields): Fields {
  const rules = member(stated["monitor"], "escalation") as readonly (typeof TO_LOG)[] | undefined;
  if (rules === undefined || rules.some(({ to }) => to.kind === "log")) return stated;
  return mergedFields(stated, { monitor: { escalation: [TO_LOG] } });
}

/** Lists are only named, since a webhook's address is a secret. */
function statedText({ fields, strategies, scopedLimits }: StatedDesk): string {
  const textsOf = (own: Fields): string[] =>
    leavesOf(own).map(([path, value]) => (value instanceof Object ? path : `${path}=${String(value)}`));
  return [
    ...Array.from(strategies, ([name, own]) => `${textsOf(own).join(", ")} for ${name}`),
    ...scopedLimits.map((item) => `${scopedLimitText(item)} to ${item.value}`),
    ...textsOf(fields).filter((text) => text !== "monitor"),
  ].join("; ");
}

/** Without the files' fields the scenario was right, so its problems are theirs. */
function checkedScenario(fields: Fields, desks: readonly StatedDesk[]): Scenario {
  try {
    const scenario = scenarioOfFields(fields);
    // These checks would otherwise wait for the exchange's listings, and so for the desk's own process.
    const early = lacksListings(scenario) ? deskProblems(scenario) : [];
    if (early.length > 0) throw new UserError("the scenario of these options has problems", { problems: early });
    return scenario;
  } catch (error) {
    if (!(error instanceof UserError) || desks.length === 0) throw error;
    const files = [...new Set(desks.map(({ file }) => file))].join(" or ");
    const problems = error.problems.map(({ path, message }) => ({ path: placeOf(path, fields), message }));
    throw new UserError(`the desk of ${files} does not fit this run`, { problems });
  }
}

/** The index of a limit counts the generated ones too, so its name stands for it. */
function placeOf(path: string, fields: Fields): string {
  const limits = member(member(fields["desks"], 0), "limits") as readonly StatedLimit[];
  return path.replace("desks[0]", "desk").replace(/limits\[(\d+)\]/, (_, at) => `limits.${limits[Number(at)].limit}`);
}

export function yamlOf(fields: object): string {
  const document = new Document(fields, { aliasDuplicateObjects: false });
  visit(document, {
    Map: (_, map) => {
      map.flow = !map.items.some(({ value }) => isCollection(value));
    },
  });
  return document.toString({ lineWidth: 120 });
}
