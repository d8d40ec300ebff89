import type { Exchange as CcxtClient } from "ccxt";
import { UserError } from "../../core/errors.ts";
import { nearest } from "../../core/suggestion.ts";
import { type Exchange, type ExchangeSpec, USUAL_EXCHANGES } from "../connector.ts";
import { Account } from "./account.ts";
import { readCandles, readFundingRates } from "./candles.ts";
import { CcxtConnector } from "./ccxt-connector.ts";
import { CcxtVenue } from "./ccxt-venue.ts";
import { loadClientClass } from "./client-class.ts";
import type { Dialect } from "./dialect.ts";
import { BinanceAccount, binanceDialect } from "./dialects/binance.ts";
import { BYBIT, BybitAccount } from "./dialects/bybit.ts";
import { COINBASE, CoinbaseAccount } from "./dialects/coinbase.ts";
import { KRAKEN, KrakenAccount } from "./dialects/kraken.ts";
import { OKX, OkxAccount } from "./dialects/okx.ts";
import { ccxtFeed } from "./feed.ts";
import { filtersOf, TICK_SIZE } from "./listing.ts";
import { paperOnlyError, UNSUPPORTED } from "./support.ts";
import { kindOfName } from "../../model/venue-kind.ts";

/** Regional entities, such as `okxus` and `bybiteu`, share their parent's protocol. */
const dialects = (): readonly (readonly [ids: RegExp, Dialect, typeof Account])[] => [
  [/okx/, OKX, OkxAccount],
  [/^bybit/, BYBIT, BybitAccount],
  [/^coinbase$/, COINBASE, CoinbaseAccount],
  [/^kraken$/, KRAKEN, KrakenAccount],
  [/^binance$/, binanceDialect(), BinanceAccount],
];

/**
 * Opens an exchange by its id in ccxt: `okx` for spot, `okx-perp` for linear perpetuals. Sends nothing.
 * @throws {UserError} if ccxt is missing, or knows no such exchange or testnet
 */
export async function openCcxt(spec: ExchangeSpec): Promise<Exchange & { readonly venue: CcxtVenue }> {
  const { name, exchange, instruments } = spec;
  const obstacle = UNSUPPORTED.get(exchange);
  if (obstacle !== undefined) throw new UserError(`${name}: ${exchange} is not supported: ${obstacle}`);
  const id = exchange === "binance-ccxt" ? "binance" : exchange.replace(/(?<!^binance)-perp$/, "");
  const kind = kindOfName(exchange) === "contract" ? "swap" : "spot";
  const loaded = await loadClientClass(id, exchange);
  if ("knownIds" in loaded) {
    const ids = loaded.knownIds;
    const near = nearest(exchange, [...USUAL_EXCHANGES, ...ids]) ?? nearest(id, ids);
    throw new UserError(
      `${name}: expected binance, binance-usdm or an exchange of ccxt, such as okx or okx-perp, found ${exchange}${near === undefined ? "" : `; did you mean ${near}?`}`,
    );
  }
  const misplaced = instruments.find(({ symbol }) => kind === "spot" && /(?:SWAP|PERP)$/i.test(symbol));
  if (misplaced !== undefined)
    throw new UserError(`${name}: ${exchange} is a spot market; for ${misplaced.symbol} write exchange: ${id}-perp`);
  refuseTwins(
    spec,
    instruments.filter(({ base, quote }) => base !== "" && quote !== ""),
  );
  const [, dialect = {}, AccountClass = Account] = dialects().find(([known]) => known.test(id)) ?? [];
  const venue = new CcxtVenue({ spec, kind, dialect, Client: loaded.Client });
  const offline = venue.client(AbortSignal.abort());
  if (offline.has[kind] !== true) {
    const hint = offline.has["swap"] === true ? `; its perpetuals are ${id}-perp` : "";
    throw new UserError(`${name}: ccxt has no ${kind === "spot" ? "spot markets" : "perpetuals"} at ${id}${hint}`);
  }
  const noAccounts = "position" in AccountClass.prototype ? undefined : paperOnlyError(offline, kind);
  const read = <T>(act: (client: CcxtClient) => T | Promise<T>): Promise<T> =>
    venue.transport.run("read", async () => {
      const client = venue.client(new AbortController().signal);
      await venue.load(client);
      return act(client);
    });
  const { rateLimit } = offline;
  let hasListed = false;
  return {
    venue,
    feed: ccxtFeed(venue),
    instruments: () =>
      read(async (client) => {
        if (hasListed) await venue.reload(client);
        hasListed = true;
        const listed = venue
          .symbolsOf(client)
          .map((symbol) => filtersOf(symbol, venue.marketOf(client, symbol), dialect));
        refuseTwins(spec, listed);
        // Where precisions count digits, the scenario must give the grids.
        return client.precisionMode === TICK_SIZE ? listed : listed.map((each) => ({ ...each, tick: "0", lot: "0" }));
      }),
    candles: (symbol, span) => read((client) => readCandles(client, venue.marketOf(client, symbol), span)),
    fundingRates:
      kind === "spot" || offline.has["fetchFundingRateHistory"] !== true
        ? undefined
        : (symbol, fromMs, toMs) =>
            read((client) => readFundingRates(client, venue.marketOf(client, symbol), fromMs, toMs)),
    orderLimits: () => [venue.transport.orderLimit({ rateLimit }, kind)],
    noAccounts,
    connector: (keys) => {
      if (noAccounts !== undefined) throw noAccounts;
      return new CcxtConnector(venue, AccountClass, keys);
    },
  };
}

function refuseTwins({ name, exchange }: ExchangeSpec, instruments: ExchangeSpec["instruments"]): void {
  if (new Set(instruments.map(({ base, quote }) => `${base}/${quote}`)).size < instruments.length)
    throw new UserError(
      `${name}: two instruments have the same base and quote, and would be one market at ${exchange}`,
    );
}
