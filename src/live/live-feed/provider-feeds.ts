import type { DataProvider, ExchangeSpec } from "../../connectors/connector.ts";
import { openExchange } from "../../connectors/exchanges.ts";
import type { LiveSource, MarketFeed, VendorFeed } from "../../connectors/feeds/live-source.ts";
import { UserError } from "../../core/errors.ts";
import { ownFeedOf, settledProvider } from "../../world/scenario/data-providers.ts";

/**
 * The feeds of a venue's providers, best first. It connects to none, so one that is down fails no start.
 * @param own the exchange's feed, which shares its rate limits with the account
 * @throws {UserError} if a provider's package or key is missing
 */
export async function openProviders(spec: ExchangeSpec, own: LiveSource): Promise<MarketFeed> {
  if (spec.providers === undefined) return own;
  const feeds: VendorFeed[] = [];
  for (const [at, provider] of spec.providers.entries()) {
    const { feed, address } = settledProvider(spec, provider);
    try {
      const isOwn = feed === ownFeedOf(spec) && address === spec.address;
      feeds.push({ vendor: feed, source: isOwn ? own : (await openExchange(specOf(spec, { feed, address }))).feed });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      throw new UserError(`provider ${at + 1} of ${spec.name}, ${feed}: ${error.describe()}`);
    }
  }
  return feeds;
}

/** Only a broker's own feed needs the account's keys. The key of a venue at Databento opens data alone. */
function specOf(venue: ExchangeSpec, { feed, address }: DataProvider & { readonly feed: string }): ExchangeSpec {
  const { name, exchange, testnet, keys, fix, instruments } = venue;
  if (feed === "fix") return { ...venue, address, fix: { ...fix, feed: undefined } };
  if (exchange === "fix") return { name, exchange: feed, address, instruments };
  return { name, exchange: feed, testnet, address, instruments, ...(exchange.startsWith("databento") && { keys }) };
}
