import type { VenueAdapter, VenueAdapterOptions } from "../../desk-host/venue-adapter.ts";
import { SimulatedFeed } from "./simulated-feed.ts";
import { SimulatedPort } from "./simulated-port.ts";

/** Connects a desk to a simulated venue, in the same run or behind a relay. */
export function openSimulatedVenue({ desk, venue, listing, markets, context }: VenueAdapterOptions): VenueAdapter {
  const listed = listing.markets.filter((market) => market.venue === venue);
  const venueActor = markets.find((market) => market.venue === listing.venues[venue])?.venueActor ?? -1;
  const port = new SimulatedPort({ desk, venue, venueActor, markets: listed, context });
  return {
    actor: venueActor,
    port,
    feed: new SimulatedFeed({ listed, markets, context }),
    eventOf: (words, at) => port.eventOf(words, context().doubles, at),
  };
}
