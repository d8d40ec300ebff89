// Lays a strategy's own fields over a desk that somebody else has stated. Neither side can loosen a guard of the other.
import { isDeepStrictEqual } from "node:util";
import { desk as deskSchema, type DeskSpec, type LimitSpec } from "../../../world/scenario/desk-schema.ts";
import { strategy as strategySchema, type StrategyFields } from "../../../world/scenario/desk-signal-schema.ts";
import { member } from "../../../world/scenario/member.ts";
import { loosens } from "./loosened-guards.ts";
import { asMember } from "./member-desks.ts";
import { type Fields, joined, leavesOf } from "./merged-fields.ts";
import type { StatedDesk } from "./stated-desk.ts";
import { Disagreement, stricterCriterion, stricterLimit } from "./stricter-value.ts";

/** From the loosest to the strictest. */
const STATES: readonly string[] = ["enabled", "shadow", "disabled"] satisfies StrategyFields["state"][];
/** By list: the field that says which item is meant. */
const ITEM_KEYS: Readonly<Record<string, string>> = { features: "name", feeds: "venue" };

/** @param strategy the name of the file's strategy on the desk @throws {Disagreement} */
export function withStricterFields(desk: DeskSpec, given: StatedDesk, strategy: string): DeskSpec {
  const stated = asMember(given, strategy);
  const [ofStrategy] = stated.strategies.values();
  let guarded: DeskSpec = { ...desk, limits: stricterLimits(desk.limits, stated, strategy) };
  if (ofStrategy !== undefined) {
    const listed = desk.strategies.find(({ name }) => name === strategy);
    const own = strategySchema.parse({ name: strategy, ...ofStrategy });
    const others = desk.strategies.map((each) => (each === listed ? stricterStrategy(each, own) : each));
    guarded = { ...guarded, strategies: listed === undefined ? [...others, own] : others };
  }
  return withStricterWhole(guarded, stated);
}

function stricterLimits(present: readonly LimitSpec[], stated: StatedDesk, strategy: string): LimitSpec[] {
  const whole = Object.entries(stated.limits).map(([limit, value]) => ({
    scope: "strategy",
    of: strategy,
    limit,
    value,
  }));
  let limits = [...present];
  for (const added of deskSchema.parse({ name: "desk", limits: [...whole, ...stated.scopedLimits] }).limits) {
    const isSame = ({ scope, of, limit }: LimitSpec): boolean =>
      scope === added.scope && of === added.of && limit === added.limit;
    // A later change by the scenario must not lift it either.
    const meets = (item: LimitSpec): boolean =>
      isSame(item) && (item.at === added.at || (added.at === undefined && present.includes(item)));
    const isListed = limits.some((item) => isSame(item) && item.at === added.at);
    limits = limits.map((item) =>
      meets(item) ? { ...item, value: stricterLimit(item.limit, item.value, added.value, stated.file) } : item,
    );
    if (!isListed) limits.push(added);
  }
  return limits;
}

function stricterStrategy(listed: StrategyFields, own: StrategyFields): StrategyFields {
  const usual = strategySchema.parse({ name: own.name });
  const criteria = Object.entries(own.criteria).map(([key, value]): [string, unknown] => {
    const present = member(listed.criteria, key);
    if (value === member(usual.criteria, key)) return [key, present];
    if (present === member(usual.criteria, key)) return [key, value];
    return [key, stricterCriterion(key, present, value)];
  });
  return {
    ...listed,
    state: STATES.indexOf(own.state) > STATES.indexOf(listed.state) ? own.state : listed.state,
    otherwise: listed.otherwise === usual.otherwise ? own.otherwise : listed.otherwise,
    criteria: { ...listed.criteria, ...Object.fromEntries(criteria) },
    switches: joined(listed.switches, own.switches),
  };
}

/** The fields that are about the whole desk. One that would loosen it is not taken. */
function withStricterWhole(given: DeskSpec, { fields, file }: StatedDesk): DeskSpec {
  const usual = deskSchema.parse({ name: given.name });
  const own = deskSchema.parse({ name: given.name, ...fields });
  let desk = given;
  for (const [text] of leavesOf(fields)) {
    const path = text.split(".");
    const [present, wanted, byDefault] = [desk, own, usual].map((each) => path.reduce<unknown>(member, each));
    // A mapping that the desk lacks comes whole, with its defaults.
    const isWholeNew = member(desk, path[0]) === undefined;
    const changed = isWholeNew ? withValue(desk, [path[0]], member(own, path[0])) : withValue(desk, path, wanted);
    if (Array.isArray(present) && Array.isArray(wanted)) {
      for (const item of wanted) desk = withItem(desk, path, item, file);
    } else if (isWholeNew || isDeepStrictEqual(present, byDefault)) {
      if (!loosens(desk, changed)) desk = changed;
    } else if (!isDeepStrictEqual(present, wanted)) desk = stricterOf(desk, changed, new Disagreement(text, file));
  }
  return desk;
}

function withItem(desk: DeskSpec, path: readonly string[], item: unknown, file: string): DeskSpec {
  const items = path.reduce<unknown>(member, desk) as readonly unknown[];
  if (items.some((each) => isDeepStrictEqual(each, item))) return desk;
  const key = ITEM_KEYS[path.join(".")] as string | undefined;
  const others = items.filter((each) => key === undefined || member(each, key) !== member(item, key));
  const changed = withValue(desk, path, [...others, item]);
  if (others.length < items.length) return stricterOf(desk, changed, new Disagreement(path.join("."), file));
  return loosens(desk, changed) ? desk : changed;
}

function stricterOf(desk: DeskSpec, changed: DeskSpec, otherwise: Disagreement): DeskSpec {
  if (loosens(desk, changed)) return desk;
  if (loosens(changed, desk)) return changed;
  throw otherwise;
}

function withValue<Whole>(whole: Whole, [key, ...rest]: readonly string[], value: unknown): Whole {
  return { ...whole, [key]: rest.length === 0 ? value : withValue(member(whole, key) as Fields, rest, value) };
}
