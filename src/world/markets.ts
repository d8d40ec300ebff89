import { assert } from "../core/assert.ts";
import type { Market } from "../agents/market.ts";
import type { Instrument } from "../model/instrument.ts";
import { createInstrument } from "../model/instrument.ts";
import { commitScheduleOf } from "./commit-schedules.ts";
import type { Scenario } from "./scenario/schema.ts";

/** By venue: what a scenario lists there. */
export function instrumentsOf(scenario: Scenario): readonly (readonly Instrument[])[] {
  return scenario.venues.map(({ instruments }) => instruments.map((spec) => createInstrument(spec)));
}

/** Every instrument at every venue, as agents know it. */
export function marketsOf(
  scenario: Scenario,
  instruments: readonly (readonly Instrument[])[],
  actorOf: (venue: string) => number,
): readonly Market[] {
  return scenario.venues.flatMap(({ name: venue }, place) =>
    instruments[place].map((instrument, index) => {
      const commits = commitScheduleOf(scenario, { venue: place, instrument: index });
      return { symbol: instrument.symbol, venue, instrument, index, venueActor: actorOf(venue), commits };
    }),
  );
}

/** The first market of that symbol and venue, where given. */
export function marketOf(
  markets: readonly Market[],
  { symbol, venue }: { readonly symbol?: string | undefined; readonly venue?: string | undefined },
): Market {
  const market = markets.find(
    (candidate) =>
      (symbol === undefined || candidate.symbol === symbol) && (venue === undefined || candidate.venue === venue),
  );
  assert(market !== undefined, () => `${venue ?? "no venue"} lists ${symbol}, according to the scenario check`);
  return market;
}
