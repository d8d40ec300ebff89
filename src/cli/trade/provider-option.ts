// --provider, which adds to an exchange's own feed.
import type { DataProvider } from "../../connectors/connector.ts";
import { UserError } from "../../core/errors.ts";
import { feedsOfMarket, whyNoProvider, whyNoProviders } from "../../world/scenario/data-providers.ts";
import { httpAddress } from "../shell/option-values.ts";

type Venue = Parameters<typeof feedsOfMarket>[0];

/**
 * Gives each venue the providers that show its market, after its own feed.
 * @param texts each a feed's name, an address, or NAME=ADDRESS
 * @throws {UserError} for one that fits no venue, or several
 */
export function withProviders<Each extends Venue>(venues: readonly Each[], texts: readonly string[] = []): Each[] {
  const added = Map.groupBy(texts.map(providerOf), (provider) => venueOf(provider, venues));
  return venues.map((venue) => {
    const providers = added.get(venue);
    return providers === undefined ? venue : { ...venue, providers: [{}, ...providers] };
  });
}

function providerOf(text: string): DataProvider {
  const [, feed, address] = /^([a-z][a-z\d-]*)(?:=(.*))?$/.exec(text) ?? [text, undefined, text];
  if (address === undefined) return { feed };
  try {
    return { ...(feed !== undefined && { feed }), address: httpAddress(address) };
  } catch {
    throw new UserError(
      "--provider: expected a feed such as binance-ccxt, an address such as https://relay:8443, or FEED=ADDRESS",
    );
  }
}

function venueOf<Each extends Venue>(provider: DataProvider, venues: readonly Each[]): Each {
  const { feed } = provider;
  const fitting = venues.filter((venue) => feed === undefined || feedsOfMarket(venue).includes(feed));
  if (fitting.length > 1)
    throw new UserError(`--provider: it fits several exchanges: name one, as in ${fitting[0].exchange}=ADDRESS`);
  const venue = fitting.at(0) ?? venues[0];
  const why = whyNoProviders(venue) ?? whyNoProvider(venue, provider);
  if (why !== undefined) throw new UserError(`--provider: ${why}`);
  return venue;
}
