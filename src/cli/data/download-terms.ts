// The terms that a download keeps. They come from the listing that a paper desk reads.
import type { InstrumentFilters } from "../../connectors/connector.ts";
import { isLocal } from "../../connectors/local.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";
import { usualTermsOf } from "../../connectors/usual-terms.ts";
import { listedAt } from "../../data/series/listed-facts.ts";
import { publicFilters } from "../../live/exchange-link/listed-scenario.ts";
import type { ListedTerms } from "../../model/listed-terms.ts";
import { instrumentOf } from "../../world/scenario/practice-market.ts";
import { type NamedExchange, quotesAt, specOf } from "../trade/named-exchange.ts";

/** By symbol. @throws {UserError} if the exchange does not answer, or does not list a symbol */
export async function termsAt(named: NamedExchange, symbols: readonly string[]): Promise<Map<string, ListedTerms>> {
  const { exchange } = named;
  if (!isLocal(named)) {
    const listing = await publicFilters(specOf(named, symbols));
    return new Map(listing.map((filters) => [filters.symbol, termsOfFilters(exchange, filters)]));
  }
  await quotesAt(named, symbols);
  return new Map(
    symbols.map((symbol) => {
      const { tick, lot } = instrumentOf(symbol);
      return [symbol, { ...listedAt(exchange), ...usualTermsOf(exchange), tick, lot }];
    }),
  );
}

function termsOfFilters(exchange: string, filters: InstrumentFilters): ListedTerms {
  const { isContract = false, multiplier, expiresMs, makerFee, takerFee } = filters;
  // A bound or a grid of 0 does not apply.
  const bounds = (["tick", "lot", "minQty", "minNotional"] as const).flatMap((name) =>
    Number(filters[name]) > 0 ? [[name, decimalSum(filters[name] ?? "0")] as const] : [],
  );
  return {
    exchange,
    isPerpetual: isContract && (multiplier ?? expiresMs) === undefined,
    ...Object.fromEntries(bounds),
    ...(makerFee !== undefined && takerFee !== undefined && { makerFee, takerFee }),
  };
}
