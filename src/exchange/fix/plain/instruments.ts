import type { FixMessage } from "../../../fix/message.ts";
import type { NamedFields } from "../../../fix/trading-tags.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { contractOf } from "../../../model/instrument-description.ts";
import { refuse } from "../../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../../venues/broker/broker-market.ts";
import type { Exchange } from "../../../venues/broker/exchange.ts";
import { single } from "../read-fields.ts";

export function allMarkets({ spot, usdm }: Exchange): BrokerMarket[] {
  return [...spot.markets, ...(usdm?.markets ?? [])];
}

export function instrumentOf({ usdm, epochMs }: Exchange, { symbol, product, listed }: BrokerMarket): NamedFields {
  if (product === "spot" || !usdm) return { symbol };
  const dated = usdm.contracts[listed.index].future && contractOf(symbol);
  if (!dated) return { symbol, securityType: "FUT" };
  // One or two digits mean the first such year from last year on.
  const [first, cycle] = [new Date(epochMs).getUTCFullYear() - 1, dated.year < 10 ? 10 : 100];
  const year = dated.year >= 100 ? dated.year : first + ((dated.year - (first % cycle) + cycle) % cycle);
  return {
    symbol: dated.root,
    securityId: symbol,
    securityIdSource: 8,
    securityType: "FUT",
    maturityMonthYear: String(100 * year + dated.month),
    securityExchange: usdm.actor.venue.name,
  };
}

/** Spot comes first where both products have the symbol. A future's root alone names no contract. @throws {ApiError} */
export function marketOf(exchange: Exchange, named: FixMessage): BrokerMarket {
  const symbol = single(named, Tag.symbol);
  const [type, month, id] = [Tag.securityType, Tag.maturityMonthYear, Tag.securityId].map((tag) => named.get(tag));
  const fits = (market: BrokerMarket): boolean => {
    if (market.product === "spot")
      return symbol === market.symbol && type !== "FUT" && type !== "OPT" && month === undefined;
    const own = instrumentOf(exchange, market);
    const agrees = (["securityType", "maturityMonthYear", "securityId", "securityExchange"] as const).every(
      (name) => own[name] === undefined || (named.get(Tag[name]) ?? own[name]) === own[name],
    );
    return agrees && (symbol === market.symbol || (symbol === own.symbol && (month ?? id) !== undefined));
  };
  return allMarkets(exchange).find(fits) ?? refuse(-1121, "Invalid symbol.");
}
