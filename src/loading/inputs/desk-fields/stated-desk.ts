// Reads what a strategy's or a swarm's file says under `desk`. The result is the same in every mode.
import * as z from "zod";
import { type Problem, UserError } from "../../../core/errors.ts";
import { didYouMean } from "../../../core/suggestion.ts";
import { LIMITS, type LimitTexts, LOSS_NAMES, withSharesNamed } from "../../../desk/model/limits.ts";
import { expectedValue, limitValue } from "../../../world/desk/limit-value.ts";
import { thresholdProblem } from "../../../world/scenario/check-desk-monitor.ts";
import { desk as deskSchema } from "../../../world/scenario/desk-schema.ts";
import { fieldAt, resolvePath } from "../../../world/scenario/field-path.ts";
import { type Path, pathText, PROBLEMS_MAX } from "../../../world/scenario/finding.ts";
import { member } from "../../../world/scenario/member.ts";
import { findingsBy } from "../../../world/scenario/parse.ts";
import { withField } from "../../../world/scenario/set-fields.ts";
import { ALLOWED_STEPS, firstStepOf, refusalOf, STRATEGY_REFUSALS } from "./field-rules.ts";
import { type Fields, isMapping, leavesOf, mergedFields } from "./merged-fields.ts";

type DeskInput = z.input<typeof deskSchema>;
export type StatedLimit = NonNullable<DeskInput["limits"]>[number];

/** A limit or a breaker. */
export interface Scoped {
  readonly scope?: StatedLimit["scope"] | undefined;
  readonly of?: string | undefined;
}

export interface StatedDesk {
  /** Names the file in messages. */
  readonly file: string;
  /** Those that mean what `--limit` means. */
  readonly limits: LimitTexts;
  /** Limits of other scopes, and timed changes. Each has its `of`. */
  readonly scopedLimits: readonly StatedLimit[];
  /** By strategy: its fields, such as `criteria`. */
  readonly strategies: ReadonlyMap<string, Fields>;
  /** All other fields. */
  readonly fields: Fields;
}

export interface Stating {
  readonly file: string;
  /** The one strategy of a file, or the members of a swarm. */
  readonly names: readonly string[];
  readonly isSwarm: boolean;
}

const IN_SCENARIO = z.object({ desks: z.array(deskSchema) });
const DESK: Path = ["desks", 0];
const LIMIT_NAMES = LIMITS.map(({ name }) => name);
/** The desk checks amounts again, with the decimals of its asset. */
const DECIMALS = 8;

/** @param given plain data, by paths below the desk @throws {UserError} with every problem */
export function readStatedDesk(given: Fields, stating: Stating): StatedDesk {
  const { file, names } = stating;
  const problems: Problem[] = [];
  const limits = new Map<string, LimitTexts[string]>();
  const addLimit = (name: string, value: unknown): void => {
    const [named, text] = checkedLimit(name, value);
    if (limits.has(named)) throw new UserError(`${name} is set twice`);
    limits.set(named, text);
  };
  const attempt = (path: string, work: () => void): void => {
    try {
      work();
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      problems.push({ path: `desk.${path}`, message: error.message.replace("desks[0].", "") });
    }
  };
  const refuseProblems = (): void => {
    if (problems.length > 0)
      throw new UserError(`${file} cannot set its desk in this way`, { problems: problems.slice(0, PROBLEMS_MAX) });
  };

  const strategies = names.map((name) => ({ name }));
  // The empty list keeps an index from meaning the default rule.
  let scenario: unknown = { desks: [{ name: "desk", strategies, monitor: { escalation: [] } }] };
  for (const [typed, value] of leavesOf(given))
    attempt(typed, () => {
      const limit = /^limits\.([A-Za-z].*)$/.exec(typed)?.[1];
      if (limit !== undefined) addLimit(limit, value);
      else for (const path of fullPathsOf(typed, names)) scenario = withSetting(scenario, path, value);
    });
  for (const { path, message } of findingsBy(IN_SCENARIO, scenario))
    problems.push({ path: `desk.${shortPathOf(path, scenario, stating)}`, message });
  refuseProblems();

  const {
    name: _name,
    limits: items = [],
    strategies: ofStrategies = [],
    ...fields
  } = fieldAt(DESK, scenario) as DeskInput;
  const scopedLimits: StatedLimit[] = [];
  for (const [at, item] of items.entries())
    attempt(`limits[${at}]`, () => {
      const [limit, value] = checkedLimit(item.limit, item.value);
      const of = ownerOf(item, stating);
      if (isLikeOption(item, stating)) addLimit(limit, value);
      else scopedLimits.push({ ...item, of, limit, value });
    });
  const { escalation = [], breakers, ...monitor } = fields.monitor ?? {};
  const owned = breakers?.map((breaker) => ({ ...breaker }));
  for (const [at, breaker] of owned?.entries() ?? [])
    attempt(`monitor.breakers[${at}]`, () => {
      if (breaker.scope !== undefined) breaker.of = ownerOf(breaker, stating);
      const message = thresholdProblem(breaker, DECIMALS);
      if (message !== undefined) problems.push({ path: `desk.monitor.breakers[${at}].above`, message });
    });
  for (const [at, { criteria }] of ofStrategies.entries()) {
    const fillRate = criteria?.fillRate ?? 0;
    if (!isFraction(fillRate)) continue;
    const path = `desk.${shortPathOf([...DESK, "strategies", at, "criteria", "fillRate"], scenario, stating)}`;
    problems.push({
      path,
      message: `expected percent from 1 on, found ${fillRate}; did you mean ${percentOf(fillRate)}?`,
    });
  }
  refuseProblems();

  const ofMonitor = { ...monitor, ...(owned && { breakers: owned }), ...(escalation.length > 0 && { escalation }) };
  return {
    file,
    limits: Object.fromEntries(limits),
    scopedLimits,
    strategies: new Map(ofStrategies.flatMap(({ name, ...own }) => (leavesOf(own).length > 0 ? [[name, own]] : []))),
    fields: { ...fields, monitor: leavesOf(ofMonitor).length > 0 ? ofMonitor : undefined },
  };
}

/** A strategy's field may stand at the top, and is then that of each strategy. */
function fullPathsOf(typed: string, names: readonly string[]): string[] {
  const step = firstStepOf(typed);
  const refusal = refusalOf(step);
  if (refusal !== undefined) throw new UserError(`a file cannot set this: ${refusal}`);
  if (!ALLOWED_STEPS.includes(step))
    throw new UserError(`unknown field${didYouMean(step, ALLOWED_STEPS) || `; expected ${ALLOWED_STEPS.join(", ")}`}`);
  if (step in STRATEGY_REFUSALS) return names.map((_, at) => `strategies[${at}].${typed}`);
  return [typed];
}

function withSetting(scenario: unknown, typed: string, value: unknown): unknown {
  if (value === null)
    throw new UserError("expected a value, found null: a file removes nothing, and none lifts a limit");
  if (/^limits[.[]\d+\]?\.value$/.test(typed) && !Array.isArray(member(fieldAt(DESK, scenario), "limits")))
    throw new UserError("the order of the desk's limits depends on the options: name it, as in limits.dailyLossMax");
  if (typed === "limits" && isMapping(value)) return scenario;
  if (typed === "strategies" && Array.isArray(value)) return value.reduce(withStrategy, scenario);

  const path = resolvePath(`desks[0].${typed}`, scenario);
  const [list, index, key] = path.slice(DESK.length);
  if (list === "strategies") {
    if (key === undefined) throw new UserError("expected fields of strategies by name, as in strategies.NAME.state");
    const refusal = member(STRATEGY_REFUSALS, key);
    if (typeof refusal === "string") throw new UserError(`a file cannot set a strategy's ${String(key)}: ${refusal}`);
    if (fieldAt([...DESK, list, index], scenario) === undefined) throw new UserError("there is no such strategy");
  }
  const earlier = path.reduce(member, scenario);
  return withField(scenario, path, mergedFields({ earlier }, { earlier: value })["earlier"]);
}

/** An item of the list `strategies`, as a scenario has it. */
function withStrategy(scenario: unknown, item: unknown): unknown {
  if (!isMapping(item) || typeof item["name"] !== "string") throw new UserError("expected a name in each item");
  const { name, ...own } = item;
  let changed = scenario;
  for (const [path, value] of leavesOf(own)) changed = withSetting(changed, `strategies.${name}.${path}`, value);
  return changed;
}

/** A path below the desk, as its file would spell it. */
function shortPathOf(path: Path, scenario: unknown, { isSwarm }: Stating): string {
  const [list, index, ...rest] = path.slice(DESK.length);
  if (list !== "strategies") return pathText(path.slice(DESK.length));
  const name = String(fieldAt([...DESK, list, index, "name"], scenario));
  return pathText(isSwarm ? [list, name, ...rest] : rest);
}

/** @returns its name, which is that of a share for a loss in percent */
function checkedLimit(name: string, value: unknown): [name: string, value: LimitTexts[string]] {
  const [[named]] = Object.entries(withSharesNamed({ [name]: value }));
  const unit = LIMITS.find((limit) => limit.name === named)?.unit;
  if (unit === undefined)
    throw new UserError(`unknown limit${didYouMean(name, LIMIT_NAMES) || `; expected ${LIMIT_NAMES.join(", ")}`}`);
  const isPlain = typeof value === "string" || typeof value === "number" || typeof value === "boolean";
  if (!isPlain || (value !== "none" && limitValue(unit, value, DECIMALS) === undefined))
    throw new UserError(`${expectedValue(unit)}, found ${JSON.stringify(value)}`);
  const isLossInMoney = unit === "money" && LOSS_NAMES.includes(named);
  if (isLossInMoney && typeof value === "number" && isFraction(value))
    throw new UserError(
      `${value} would be an amount of money; did you mean ${percentOf(value)}%? For that amount, write "${value}" in quotes`,
    );
  return [named, value];
}

function isFraction(value: number): boolean {
  return value > 0 && value < 1;
}

function percentOf(fraction: number): number {
  return Number((100 * fraction).toPrecision(12));
}

/** The `of` of a limit or a breaker. A lone strategy need not name itself. */
function ownerOf({ scope, of }: Scoped, { names, isSwarm }: Stating): string {
  if (scope === "swarm") return of ?? "swarm";
  if (scope !== "strategy") return of ?? "portfolio";
  if (of === undefined && isSwarm) throw new UserError(`expected a member under of: ${names.join(", ")}`);
  if (of !== undefined && !names.includes(of))
    throw new UserError(`there is no strategy ${of}${didYouMean(of, names) || `; expected ${names.join(", ")}`}`);
  return of ?? names[0];
}

function isLikeOption({ scope, limit, at }: StatedLimit, { isSwarm }: Stating): boolean {
  return at === undefined && (isSwarm ? scope === "swarm" && LOSS_NAMES.includes(limit) : scope === "strategy");
}
