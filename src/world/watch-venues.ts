import type { DetectorName } from "../market/surveillance/alert.ts";
import { Surveillance } from "../market/surveillance/surveillance.ts";
import type { VenueActor } from "../venues/simulated/venue-actor.ts";
import type { Driven } from "./driven-books.ts";
import { speedBumpOf } from "./rule-options.ts";
import type { Scenario } from "./scenario/schema.ts";

/** Which detectors a run has; undefined where it has none. */
export function detectorsOf({ surveillance }: Scenario): readonly DetectorName[] | "all" | undefined {
  if (surveillance === undefined || surveillance === false) return undefined;
  return surveillance === true ? "all" : surveillance.detectors;
}

/** Has each venue watched. It sends nothing, so the run stays as it is. @returns the watchers, in order of the venues */
export function watchVenues(
  { scenario, venues, driven }: { scenario: Scenario; venues: readonly VenueActor[]; driven: readonly Driven[] },
  detectors: readonly DetectorName[] | "all" | undefined,
): readonly Surveillance[] {
  if (detectors === undefined) return [];
  // A twin's two accounts stand for a whole market, which would look like one trader who stuffs and trades in circles.
  const exempt = driven.flatMap(({ source, accounts }) => (source === "twin" ? [accounts.maker, accounts.taker] : []));
  return venues.map((actor, venue) => {
    const { books, groups } = actor.venue;
    const bumpsNs = books.map((_, instrument) => {
      const bump = speedBumpOf(scenario, { venue, instrument });
      return bump === undefined ? 0 : bump.delayNs + bump.jitterNs;
    });
    const watcher = new Surveillance({
      books,
      groups,
      bumpsNs,
      exempt,
      detectors: detectors === "all" ? undefined : detectors,
    });
    // The detectors are made for order books. They would take a pool for a party to circular trading.
    if (scenario.venues[venue].localChain === undefined) actor.listeners.add(watcher);
    return watcher;
  });
}
