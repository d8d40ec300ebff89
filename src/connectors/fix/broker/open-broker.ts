import type { Exchange, ExchangeSpec, InstrumentFilters } from "../../connector.ts";
import { readKeys } from "../../exchange-keys.ts";
import { orderLimitsOf } from "../fix-profile.ts";
import { FixSymbols, productOf } from "../fix-symbols.ts";
import { BrokerConnector } from "./broker-connector.ts";
import { brokerFeed } from "./broker-feed.ts";
import { ASSUMED_BAND_TICKS, brokerRoute, caveatsOf, statedFilters } from "./broker-profile.ts";

/** A futures broker that is reached by FIX alone. @param data supplies prices and contracts in its place */
export function openBroker(spec: ExchangeSpec, data: Exchange | undefined): Exchange {
  const route = brokerRoute(spec);
  const withTerms = (listed: readonly InstrumentFilters[] = statedFilters(spec)): InstrumentFilters[] =>
    // Another party may list them, whose ways of moving an order are not the broker's.
    listed.map(({ moves: _moves, ...filters }) => {
      const { fees = {}, band = filters.band } =
        spec.instruments.find(({ symbol }) => symbol === filters.symbol)?.described ?? {};
      const perContract = fees.perContract ?? fees.perShare;
      return {
        ...filters,
        ...(spec.paper === undefined && { band: String(band ?? productOf(filters.tick, String(ASSUMED_BAND_TICKS))) }),
        stops: route.stops === false ? undefined : "alone",
        ...(route.tags.reduceOnly === undefined && { lacksReduceOnly: true }),
        ...(perContract !== undefined && { feePerContract: perContract.toFixed(8) }),
      };
    });
  const instruments = async (): Promise<InstrumentFilters[]> => withTerms(await data?.instruments?.());
  let shared: BrokerConnector | undefined;
  return {
    ...data,
    noAccounts: undefined,
    feed: data?.feed ?? brokerFeed({ route, symbols: new FixSymbols(route, spec.instruments) }, () => readKeys(spec)),
    instruments,
    orderLimits: () => orderLimitsOf(route),
    // An id has one session, which the users in one process share.
    connector: (keys) =>
      (shared =
        shared?.share() ??
        new BrokerConnector({ route, keys, instruments, caveats: caveatsOf(spec), stated: () => withTerms() })),
  };
}
