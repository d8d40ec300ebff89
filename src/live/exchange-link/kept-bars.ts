import { journaledMarkets } from "../../desk/journal/desk-identity.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import { descriptionOf, type InstrumentDescriptions } from "../../model/instrument-description.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

/**
 * A desk goes on with the bars on which its strategies have built their state: where its journal has short bars of UTC,
 * they count from the opening only once the user states `opens`.
 */
export function withKeptBars(
  scenario: Scenario,
  opened: IdentityEntry | undefined,
  log: (text: string) => void,
): Scenario {
  if (opened === undefined) return scenario;
  const inUtc = journaledMarkets(opened).filter((_, market) => opened.barsFromOpening?.[market] !== true);
  const layers = (scenario.instruments ?? []) as readonly InstrumentDescriptions[];
  const venues = scenario.venues.map((venue) => ({
    ...venue,
    instruments: venue.instruments.map((typed) => {
      const { symbol } = typed;
      const { opens, ...described } = typed.described ?? {};
      const wasInUtc = inUtc.some((market) => market.venue === venue.name && market.symbol === symbol);
      if (opens === undefined || !wasInUtc || descriptionOf(layers, symbol).opens !== undefined) return typed;
      log(`${symbol} keeps its bars aligned in UTC; to count them from its opening, state opens: "${opens}" for it`);
      return { ...typed, described };
    }),
  }));
  return { ...scenario, venues };
}
