import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { readFeedText } from "../feeds/feed-text.ts";
import type { Exchange, ExchangeSpec } from "../connector.ts";
import { CoinbaseFeedLine } from "./feed-line.ts";
import { productIdOf, readCandles, readFilters } from "./market-reads.ts";
import { CoinbaseRest } from "./rest.ts";
import { CoinbaseConnector } from "./rest-connector.ts";

/** Coinbase Exchange without FIX: its REST API and its public feed. */
export function openCoinbase(spec: ExchangeSpec): Exchange {
  const domain = `${spec.testnet === true ? "-public.sandbox" : ""}.exchange.coinbase.com`;
  const origin = new URL(spec.address ?? `https://api${domain}`).origin;
  const stream = spec.address === undefined ? `wss://ws-feed${domain}` : origin.replace("http", "ws");
  const keyless = new CoinbaseRest(origin);
  return {
    feed: {
      rules: {
        book: { goesOn: "one" },
        trades: { goesOn: "first" },
        start: "asked",
        isUnordered: false,
        countsFrames: false,
      },
      providers: [{ stream, snapshots: stream }],
      createLines: (providers) =>
        providers.map((options) => new CoinbaseFeedLine(productIdOf(spec, options.symbol), options)),
      read: readFeedText,
    },
    instruments: () => readFilters(keyless, spec),
    symbols: () => keyless.send({ path: "/products" }, z.array(z.object({ id: z.string() }).transform(({ id }) => id))),
    candles: (symbol, span) => readCandles(keyless, productIdOf(spec, symbol), span),
    connector: (keys) => {
      if (!keys.passphrase)
        throw new UserError(`${spec.name}: set the key's passphrase beside the key, with the suffix _API_PASSPHRASE`);
      return new CoinbaseConnector(spec, { keyless, signed: new CoinbaseRest(origin, keys, spec.maySend) });
    },
  };
}
