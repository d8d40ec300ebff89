import { type KeptRule, type NamedRule, namedRule, ruleLines } from "../core/changed-rules.ts";
import { type Rules, rulesOffIn } from "../core/rules.ts";
import { rulesOfAgent, rulesOfInstrument, rulesOfTrader } from "../core/stored-rules.ts";
import { traderSettingsOf } from "../world/scenario/ai-trader-schema.ts";
import type { Scenario } from "../world/scenario/schema.ts";

/** The kept rules that a simulation or a session goes without, as a whole or for a part of its scenario. */
export function rulesOffInRun(rules: Rules, scenario: Scenario): NamedRule[] {
  const instruments = scenario.venues.flatMap((venue) => venue.instruments);
  const traders = scenario.population.flatMap((group) => traderSettingsOf(group) ?? []);
  const all: Partial<Rules>[] = [
    rules,
    ...scenario.agents.map((group) => rulesOfAgent(group)),
    ...instruments.filter(({ described }) => described !== undefined).map((each) => rulesOfInstrument(each)),
    ...traders.map((settings) => rulesOfTrader(settings)),
  ];
  const off = new Set<KeptRule>(all.flatMap((each) => rulesOffIn(each)));
  return Array.from(off, (name) => namedRule(name));
}

/** Tells that a replay has followed earlier rules. Empty if it has not. */
export function rulesOffLines(rulesOff: readonly NamedRule[]): string[] {
  return rulesOff.length === 0 ? [] : ["That is by earlier rules, without these:", ...ruleLines(rulesOff)];
}
