import type { TraderSettings } from "../../agents/ai/settings.ts";
import { UserError } from "../../core/errors.ts";
import { NS_PER_DAY } from "../../core/units.ts";
import { traderSettingsOf } from "../../world/scenario/ai-trader-schema.ts";
import { CONTEST_SEEDS_MAX } from "../../world/scenario/contest-schema.ts";
import { entrantScenario, groupNamesOf } from "../../world/scenario/entrants.ts";
import { pathText } from "../../world/scenario/finding.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import { checkAnonymised, checkOwnDataClock } from "../../world/scenario/history-of.ts";
import type { GroupSpec, Scenario } from "../../world/scenario/schema.ts";

/** Variants of one scenario, each run on the same seeds. */
export interface Contest {
  readonly scenario: Scenario;
  /** The desk whose profit counts. */
  readonly desk: string;
  readonly seeds: readonly number[];
  readonly entrants: readonly Entrant[];
}

export interface Entrant {
  readonly name: string;
  readonly scenario: Scenario;
  /** The entrants that it is compared with. */
  readonly against: readonly string[];
  /** Its random trader, and the entrant whose turnover that copies. */
  readonly turnover?: { readonly group: string; readonly of: string };
}

export interface ContestOptions {
  readonly seeds?: number | undefined;
  /** Gives each entrant that has a model an anonymised twin. */
  readonly anonymise?: boolean | undefined;
}

/**
 * @returns undefined for a single run
 * @throws {UserError} if the options do not fit the scenario
 */
export function planContest(scenario: Scenario, { seeds, anonymise = false }: ContestOptions): Contest | undefined {
  const { contest, name, seed } = scenario;
  if (contest === undefined && !anonymise) {
    if (seeds !== undefined) throw new UserError(`--seeds needs --anonymise, or a section "contest" in ${name}`);
    return undefined;
  }
  const length = seeds ?? contest?.seeds ?? 1;
  const lengthMax = Math.min(CONTEST_SEEDS_MAX, Number.MAX_SAFE_INTEGER - seed + 1);
  if (length > lengthMax) throw new UserError(`--seeds: expected at most ${lengthMax}, found ${length}`);
  const entrants = entrantsOf(scenario);
  const twins = anonymise ? twinsOf(scenario, entrants) : [];
  return {
    scenario,
    desk: deskOf(scenario),
    seeds: Array.from({ length }, (_, index) => seed + index),
    entrants: [...entrants, ...twins],
  };
}

export function tradersOf({ population }: Scenario): readonly (GroupSpec & { readonly settings: TraderSettings })[] {
  return population.flatMap((group) => {
    const settings = traderSettingsOf(group);
    return settings === undefined ? [] : { ...group, settings };
  });
}

/** The sum of all budgets in US dollars: of the models that will be called, and of those that stand-ins replace. */
export function costCeiling(scenarios: readonly Scenario[], seeds: number): { realUsd: number; standInUsd: number } {
  const ceiling = { realUsd: 0, standInUsd: 0 };
  for (const scenario of scenarios) {
    const days = 1 + Math.floor((scenario.start + scenario.duration) / NS_PER_DAY);
    for (const { count, settings } of tradersOf(scenario))
      ceiling[settings.model.provider === "standIn" ? "standInUsd" : "realUsd"] +=
        seeds * days * count * settings.budget.usdPerDay;
    // The groups of one strategy share a budget.
    for (const groups of Map.groupBy(
      scenario.agents,
      ({ desk, name, strategy = name }) => `${desk} ${strategy}`,
    ).values()) {
      const budgets = groups.flatMap(({ advice }) => advice?.budget ?? []);
      const bounds = budgets.map(({ usdPerDay, usdInAll = Infinity }) => Math.min(days * usdPerDay, usdInAll));
      ceiling.realUsd += seeds * Math.max(0, ...bounds);
    }
  }
  return ceiling;
}

function entrantsOf(scenario: Scenario): Entrant[] {
  if (scenario.contest === undefined) return [{ name: "original", scenario, against: [] }];
  return scenario.contest.entrants.map((spec, _, [first]) => ({
    name: spec.name,
    scenario: entrantScenario(scenario, spec),
    against: [...new Set([first.name, spec.against ?? first.name])].filter((name) => name !== spec.name),
    ...(spec.turnoverOf !== undefined && { turnover: { group: groupNamesOf(spec)[0], of: spec.turnoverOf } }),
  }));
}

function twinsOf(scenario: Scenario, entrants: readonly Entrant[]): Entrant[] {
  if (scenario.recorded === undefined || tradersOf(scenario).length === 0)
    throw new UserError(
      `--anonymise hides a recording from a model: expected a section "recorded" and an aiTrader in ${scenario.name}`,
    );
  if (scenario.recorded.anonymised === true)
    throw new UserError(`--anonymise compares with the original: leave recorded.anonymised out of ${scenario.name}`);
  const recorded = { ...scenario.recorded, anonymised: true };
  const twin = { ...scenario, recorded };
  const problems = [...checkAnonymised(twin), ...checkOwnDataClock(twin)].map(({ path, message }) => ({
    path: pathText(path),
    message,
  }));
  if (problems.length > 0) throw new UserError(`${scenario.name} cannot be anonymised`, { problems });
  return entrants
    .filter((entrant) => tradersOf(entrant.scenario).length > 0)
    .map((entrant) => ({
      ...entrant,
      // No entrant's own name can hold a plus.
      name: scenario.contest === undefined ? "anonymised" : `${entrant.name}+anonymised`,
      scenario: { ...entrant.scenario, recorded },
      against: [entrant.name],
    }));
}

function deskOf(scenario: Scenario): string {
  const names = scenario.contest?.entrants.flatMap(groupNamesOf) ?? tradersOf(scenario).map(({ name }) => name);
  const desks = [
    ...new Set(groupsOf(scenario).flatMap(({ spec }) => (names.includes(spec.name) ? (spec.desk ?? []) : []))),
  ];
  if (desks.length > 1)
    throw new UserError(`--anonymise compares one desk, found AI traders on ${desks.join(" and ")}`);
  return desks[0];
}
