import { CHANGED_RULES, CURRENT_EDITION, KEPT_RULES, type KeptRule, RELEASES, RULE_NAMES } from "./changed-rules.ts";
import { UserError } from "./errors.ts";
import { printable } from "./printable.ts";
import { didYouMean } from "./suggestion.ts";

/** Which of the kept rules a run follows. Code asks for one by its name, as in `rules["fair-start"]`. */
export type Rules = Readonly<Record<KeptRule, boolean>>;

export const TODAYS_RULES: Rules = rulesWhere(() => true);

/** The rules that `--rules no-NAME` can turn off, each after those that it needs. */
export const OPTIONAL_RULES: readonly KeptRule[] = KEPT_RULES.filter((name) => CHANGED_RULES[name].isOptional);

const RELEASE_ADVICE = new Map([
  ["0.1.0", "; three releases have that number, and docs/live/upgrades.md tells them apart"],
  ["f61a103", "; that release had no backtests"],
]);

/** The ways in which a command, a program or a stored backtest chooses its rules. Without any, they are today's. */
export interface RuleChoice {
  /** The rules themselves, the number of an edition, or the text of `--rules`. */
  readonly rules?: Rules | number | string | undefined;
  /** Exceptions to them. */
  readonly rulesOff?: readonly KeptRule[] | undefined;
  /** The switches of earlier releases, each for one rule. */
  readonly legacyBars?: boolean | undefined;
  readonly legacyInstruments?: boolean | undefined;
  readonly legacySeries?: boolean | undefined;
}

/** The rules that were chosen. It allocates nothing where they are settled already. @throws {UserError} */
export function rulesOf(choice: RuleChoice): Rules {
  const { rules: given = TODAYS_RULES, rulesOff, legacyBars, legacyInstruments, legacySeries } = choice;
  let rules = typeof given === "object" ? given : parseRules(String(given));
  if (rulesOff !== undefined) rules = without(rules, rulesOff);
  if (legacyBars === true) rules = without(rules, ["strategy-layer"]);
  if (legacyInstruments === true) rules = without(rules, ["instrument-kinds"]);
  if (legacySeries === true) rules = without(rules, ["series"]);
  return rules;
}

export function rulesOfEdition(edition: number): Rules {
  return edition === CURRENT_EDITION ? TODAYS_RULES : rulesWhere((name) => CHANGED_RULES[name].edition <= edition);
}

/** Turns rules off, and with them all that build on them. */
export function without(rules: Rules, names: readonly KeptRule[]): Rules {
  return names.length === 0 ? rules : rulesWhere((name) => rules[name] && !names.includes(name));
}

/** The rules that are off, without their parts. */
export function rulesOffIn(rules: Partial<Rules>): KeptRule[] {
  return KEPT_RULES.filter((name) => rules[name] === false && CHANGED_RULES[name].isPart !== true);
}

/** Those among them that matter to a backtest. */
export function optionalRulesOff(rules: Rules): KeptRule[] {
  return OPTIONAL_RULES.filter((name) => !rules[name]);
}

/** Reads the text of `--rules`: a release, rules to turn off, or both, as in `2c63eb4,no-instrument-kinds`. */
function parseRules(text: string): Rules {
  const words = text.split(",").map((word) => word.trim());
  const releases = words.filter((word) => !word.startsWith("no-"));
  const exceptions = words.filter((word) => word.startsWith("no-")).map((word) => optionalRule(word));
  const [rules = TODAYS_RULES] = releases.map((word) => rulesOfRelease(word));
  if (releases.length > 1) throw new UserError(`expected one release, found ${releases.join(" and ")}`);
  return without(rules, exceptions);
}

function rulesOfRelease(word: string): Rules {
  // Release 0.2.0 gave the number 1 to the rules before it, but left `series` to a switch of its own.
  if (word === "1") return rulesWhere((name) => CHANGED_RULES[name].edition <= 1 || name === "series");
  const edition = RELEASES.findIndex((release, number) => word === release || (number > 0 && word === String(number)));
  if (edition >= 0) return rulesOfEdition(edition);
  const choices = [...RELEASES, ...OPTIONAL_RULES.map((name) => `no-${name}`)];
  const advice = RELEASE_ADVICE.get(word) ?? didYouMean(word, choices);
  throw new UserError(`expected one of ${choices.join(", ")}, found ${printable(word) || "nothing"}${advice}`);
}

function optionalRule(word: string): KeptRule {
  const name = RULE_NAMES.find((each) => `no-${each}` === word);
  const choices = OPTIONAL_RULES.map((each) => `no-${each}`);
  if (name === undefined)
    throw new UserError(`expected one of ${choices.join(", ")}, found ${printable(word)}${didYouMean(word, choices)}`);
  const rule = CHANGED_RULES[name];
  if (rule.kind === "kept" && rule.isOptional === true) return name as KeptRule;
  if (rule.kind === "kept" && rule.isPart === true)
    throw new UserError(`${name} is a part of ${rule.needs}: use no-${rule.needs}`);
  if (rule.earlier === undefined) throw new UserError(`${name} cannot be turned off`);
  throw new UserError(`${name} is not a rule of backtests: use ${rule.earlier.replaceAll("`", "")}`);
}

/** A rule is on if it is wanted and the rule that it needs is on. */
function rulesWhere(isWanted: (name: KeptRule) => boolean): Rules {
  const rules: Record<string, boolean> = {};
  for (const name of KEPT_RULES) {
    const { needs } = CHANGED_RULES[name];
    rules[name] = isWanted(name) && (needs === undefined || rules[needs]);
  }
  // V8 turns an object that grows by computed keys into a hash table, and a copy back into fixed fields.
  return Object.freeze({ ...rules }) as Rules;
}
