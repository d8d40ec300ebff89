// Which feeds show the same market, and so may stand in for one another.
import type { DataProvider } from "../../connectors/connector.ts";
import { isLocal } from "../../connectors/local.ts";
import { isBrokerFile } from "../../model/broker-name.ts";
import type { Finding } from "./finding.ts";

/** `fix` is the broker's own feed. */
const SAME_MARKETS: readonly (readonly string[])[] = [
  ["binance", "binance-spot", "binance-ccxt"],
  ["binance-usdm", "binanceusdm-perp"],
  ["databento", "databento-depth"],
];

interface ProvidedVenue {
  readonly exchange?: string | undefined;
  readonly brokerFile?: string | undefined;
  readonly wallet?: string | undefined;
  readonly address?: string | undefined;
  readonly fix?: { readonly feed?: string | undefined } | undefined;
  readonly providers?: readonly DataProvider[] | undefined;
}

/** The feed from which a venue's data come if it lists no providers. */
export function ownFeedOf({ exchange = "", fix }: ProvidedVenue): string {
  return fix?.feed ?? exchange;
}

/** The names of the feeds that show a venue's market. */
export function feedsOfMarket(venue: ProvidedVenue): readonly string[] {
  const own = ownFeedOf(venue);
  const vendor = own === "fix" ? "databento" : own;
  const feeds = SAME_MARKETS.find((names) => names.includes(vendor)) ?? [vendor];
  return venue.exchange === "fix" ? ["fix", ...feeds] : feeds;
}

/**
 * A provider with what it leaves out filled in. A venue's address stands for its whole exchange, so no other reader of
 * that exchange may go past it. A broker's address is not its vendor's, nor the reverse.
 */
export function settledProvider(
  venue: ProvidedVenue,
  provider: DataProvider,
): DataProvider & { readonly feed: string } {
  const own = ownFeedOf(venue);
  const { feed = own } = provider;
  return { feed, address: provider.address ?? ((feed === "fix") === (own === "fix") ? venue.address : undefined) };
}

export function checkProviders(venues: readonly ProvidedVenue[]): Finding[] {
  return venues.flatMap((venue, index): Finding[] => {
    const { providers } = venue;
    if (providers === undefined) return [];
    const path = ["venues", index, "providers"];
    const whyNone = whyNoProviders(venue);
    if (whyNone !== undefined) return [{ path, message: whyNone }];
    const places = providers.map((provider) => {
      const { feed, address } = settledProvider(venue, provider);
      return `${feed} ${URL.parse(address ?? "")?.origin}`;
    });
    return providers.flatMap((provider, at) => {
      const isRepeated = places.indexOf(places[at]) < at;
      const message = whyNoProvider(venue, provider) ?? (isRepeated ? "expected each provider once" : undefined);
      return message === undefined ? [] : [{ path: [...path, at], message }];
    });
  });
}

/** Why a venue can have no providers; undefined if it can. */
export function whyNoProviders(venue: ProvidedVenue): string | undefined {
  const { exchange, brokerFile, wallet } = venue;
  if (exchange === undefined) return "applies only to a venue with an exchange";
  if (wallet !== undefined || exchange.startsWith("uniswap"))
    return "does not apply to a pool, whose prices come from the nodes that its wallet lists";
  if (brokerFile !== undefined || isBrokerFile(exchange))
    return "does not apply to a broker's file, which gives its own quotes and may ask several vendors itself";
  return isLocal(venue) ? "does not apply to the local exchange, whose made-up prices nobody else has" : undefined;
}

/** Why a provider cannot serve a venue; undefined if it can. */
export function whyNoProvider(
  venue: ProvidedVenue,
  { feed = ownFeedOf(venue), address }: DataProvider,
): string | undefined {
  const feeds = feedsOfMarket(venue);
  if (!feeds.includes(feed))
    return `${feed} does not show the market in which this venue's orders trade: expected ${feeds.join(" or ")}`;
  if (feed === "fix" && address !== undefined)
    return "a broker's feed logs on with the account's keys, so it takes no address: fix.marketData names its session";
  return undefined;
}
