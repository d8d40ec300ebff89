import { UserError } from "../../../core/errors.ts";
import { contractOf } from "../../../model/instrument-description.ts";
import { describedByName } from "../../../model/known-symbols.ts";
import type { ExchangeSpec, InstrumentFilters } from "../../connector.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import type { FixRoute } from "../fix-profile.ts";
import { routeOf } from "../fix-profile.ts";
import type { FixSettings, Tags } from "../fix-settings.ts";

/** That of ES in 2024. Without a band, a market order would be priced so far away that CME refuses it, even an exit. */
export const ASSUMED_BAND_TICKS = 24;

/** A futures broker in standard FIX, with a venue's settings. @throws {UserError} if they cannot work */
export function brokerRoute(spec: ExchangeSpec): FixRoute {
  const isOld = spec.fix?.version === "FIX.4.2";
  const route = routeOf(
    {
      numbers: "kept",
      ordersPerSecond: 50,
      asks: isOld ? ["status"] : ["status", "openOrders", "positions", "collateral"],
      symbols: Object.fromEntries(spec.instruments.map(({ symbol }) => [symbol, { tags: contractTags(symbol) }])),
      tags: {
        logon: isOld ? { 96: "$SECRET" } : { 553: "$KEY", 554: "$SECRET" },
        // HandlInst, and CME's ManualOrderIndicator: no person has a hand in it.
        order: { 21: "1", 1028: "N" },
        postOnly: { 18: "6" },
        // AccountType: a customer's. PosReqType: positions.
        positions: { 581: "1", 724: "0" },
        collateral: { [Tag.securityType]: "FUT" },
      },
    },
    spec,
  );
  if (mayAsk(route, "collateral") && !mayAsk(route, "positions"))
    throw new UserError(`${spec.name}: collateral in fix.asks needs positions too, to tell what they have cost`);
  if (mayAsk(route, "collateral") === (route.cash !== undefined))
    throw new UserError(`${spec.name}: expected either collateral in fix.asks, or the opening balance in fix.cash`);
  return route;
}

export function mayAsk({ asks = [] }: FixRoute, subject: NonNullable<FixSettings["asks"]>[number]): boolean {
  return asks.includes(subject);
}

/** What a desk cannot check or do on this route. */
export function caveatsOf(spec: ExchangeSpec): string[] {
  const route = brokerRoute(spec);
  const unbanded = spec.instruments.flatMap(({ symbol, described }) => (described?.band === undefined ? symbol : []));
  return [
    route.feed === undefined &&
      unbanded.length > 0 &&
      `the price band of ${unbanded.join(", ")} is taken to be ${ASSUMED_BAND_TICKS} ticks: state its band under instruments`,
    !mayAsk(route, "status") && "an order's status cannot be asked for: one that got no answer is canceled to find out",
    !mayAsk(route, "openOrders") && "open orders are not reconciled: only those that this session reports are known",
    !mayAsk(route, "positions") &&
      "positions are not reconciled: they are the sum of the reported fills, so begin flat",
    !mayAsk(route, "collateral") && "the balance is not reconciled: it is fix.cash, after the reported fills and fees",
    route.tags.reduceOnly === undefined &&
      "exits are not reduce-only: if you close a position while the desk is down, cancel its stop too",
    route.tls === false && !/^(localhost|127\.[\d.]+|::1)$/.test(route.host) && "the password travels unencrypted",
  ].filter((text) => text !== false);
}

/** A broker lists nothing, so the scenario and a contract's name must tell. @throws {UserError} */
export function statedFilters({ name, instruments }: ExchangeSpec): InstrumentFilters[] {
  return instruments.map(({ symbol, base, quote, described, ...typed }) => {
    const isDated = base === "" || base === symbol;
    const known = { ...(isDated && describedByName(symbol, true)), ...described };
    const [tick, lot] = (["tick", "lot"] as const).map((grid) => (typed[grid] ?? "") || String(known[grid] ?? ""));
    const { multiplier, currency = quote } = known;
    if (tick === "" || currency === "" || (isDated && multiplier === undefined))
      throw new UserError(`${name}: state the multiplier, tick and currency of ${symbol} under instruments`);
    return {
      symbol,
      base: base || symbol,
      quote: currency,
      tick,
      lot: lot || "1",
      isContract: true,
      minNotional: known.minNotional?.toString(),
      ...(isDated && { multiplier: String(multiplier) }),
    };
  });
}

function contractTags(symbol: string): Tags {
  const contract = contractOf(symbol);
  if (contract === undefined) return { [Tag.symbol]: symbol, [Tag.securityType]: "FUT" };
  let year = new Date().getUTCFullYear() - 1;
  if (contract.year >= 10) year = 2000 + (contract.year % 100);
  else while (year % 10 !== contract.year) year++;
  return {
    [Tag.symbol]: contract.root,
    [Tag.securityType]: "FUT",
    [Tag.maturityMonthYear]: String(100 * year + contract.month),
    [Tag.securityExchange]: "CME",
  };
}
