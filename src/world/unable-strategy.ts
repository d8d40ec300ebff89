import type { Market } from "../agents/market.ts";
import { liveBooksOf, swapTermsOf } from "./scenario/exchange-venues.ts";
import { groupsOf } from "./scenario/groups.ts";
import { ruleOf } from "./scenario/rules-of.ts";
import type { Scenario } from "./scenario/schema.ts";

/** @param markets those that it trades @returns undefined unless a strategy could never place an order, or get a bar */
export function whyUnable(
  file: string,
  markets: readonly Market[],
  { scenario, isWholeMarket }: { readonly scenario: Scenario; readonly isWholeMarket: boolean },
): string | undefined {
  const places = markets.map(({ venue, index }) => ({
    venue: scenario.venues.findIndex(({ name }) => name === venue),
    instrument: index,
  }));
  if (places.length === 0) return undefined;
  const [{ symbol, venue }] = markets;
  if (places.every((place) => ruleOf(scenario, place, "commitReveal") !== undefined))
    return `${file} could never place an order: ${venue} takes orders in ${symbol} only after a commit, and a desk cannot commit. Leave out the rule commitReveal`;
  const hasPool = places.some((place) => swapTermsOf(scenario.venues[place.venue]) !== undefined);
  if (!hasPool && isWholeMarket && isDeserted(scenario))
    return `${file} could never get a bar: nobody else trades at ${venue}. Give the scenario a population, a twin or a recording`;
  return undefined;
}

/** Whether one agent is all that a simulated market has. */
function isDeserted(scenario: Scenario): boolean {
  const { recorded, twin } = scenario;
  if ((recorded ?? twin) !== undefined || liveBooksOf(scenario).length > 0) return false;
  return groupsOf(scenario).reduce((agents, { spec }) => agents + spec.count, 0) === 1;
}
