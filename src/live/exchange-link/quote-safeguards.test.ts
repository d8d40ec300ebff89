import { expect, test } from "vitest";
import { openExchange } from "../../connectors/exchanges.ts";
import { type QuoteSafeguards, quoteSafeguardsText } from "./quote-safeguards.ts";

test.each<[string, Partial<QuoteSafeguards>, RegExp]>([
  ["binance", {}, /the watcher after 10 s; if the whole machine dies, the quotes stay and can fill/],
  ["binance", { isWatched: false }, /^if the desk's process or the whole machine dies, the quotes stay/],
  ["binance-usdm", {}, /machine dies, the exchange cancels the quotes within 60 s, unless a stop .* in that symbol$/],
  ["binance-usdm", { symbols: 9, policy: "always" }, /within 90 s$/],
  ["binance-usdm", { policy: "never" }, /the quotes stay and can fill, because the dead-man switch is off/],
  ["coinbase-exchange", {}, /the exchange cancels the quotes when it finds the FIX session gone/],
])("what cancels quotes at %s with %j", async (exchange, more, sentence) => {
  const fix = exchange === "coinbase-exchange" ? { port: 1 } : undefined;
  const opened = await openExchange({ name: "X", exchange, address: "http://127.0.0.1:1", fix, instruments: [] });
  const connector = opened.connector({ key: "key", secret: "c2VjcmV0", passphrase: "words" });
  expect(quoteSafeguardsText({ connector, policy: "unlessStops", isWatched: true, symbols: 1, ...more })).toMatch(
    sentence,
  );
});
