import { expect, test } from "vitest";
import { atStandIns } from "../../live/rehearsal/stand-in-addresses.ts";
import { checkProviders, settledProvider } from "../../world/scenario/data-providers.ts";
import { whyNoBookAt } from "../../world/scenario/exchange-venues.ts";
import { scenarioSchema } from "../../world/scenario/schema.ts";
import { withProviders } from "./provider-option.ts";

const RELAY = "http://127.0.0.1:1";

test("each provider goes to the exchange whose market it shows, after that one's own feed", () => {
  const venues = [{ exchange: "binance" }, { exchange: "okx" }, { exchange: "kraken" }];
  expect(withProviders(venues, ["binance-ccxt", `okx=${RELAY}`])).toEqual([
    { exchange: "binance", providers: [{}, { feed: "binance-ccxt" }] },
    { exchange: "okx", providers: [{}, { feed: "okx", address: RELAY }] },
    { exchange: "kraken" },
  ]);
});

test.for([
  ["binance", "okx", "okx does not show the market in which this venue's orders trade: expected binance or"],
  ["okx-perp", "okx", "okx does not show the market"],
  ["binance-usdm", "binance-ccxt", "expected binance-usdm or binanceusdm-perp"],
  ["databento", "fix", "expected databento or databento-depth"],
  ["fix", RELAY, "logs on with the account's keys, so it takes no address"],
  ["local", "binance", "does not apply to the local exchange"],
  ["/brokers/mine.ts", RELAY, "does not apply to a broker's file"],
  ["uniswap-v2", RELAY, "does not apply to a pool"],
  ["binance okx", RELAY, "it fits several exchanges: name one, as in binance=ADDRESS"],
  ["binance", "binance=relay", "expected a feed such as binance-ccxt, an address"],
])("at %s, --provider %s is refused", ([exchanges, text, reason]) => {
  const venues = exchanges.split(" ").map((exchange) => ({ exchange }));
  expect(() => withProviders(venues, [text])).toThrow(reason);
});

test("a scenario's problems name the provider", () => {
  const providers = [{}, { feed: "bybit" }, { feed: "okx", address: `${RELAY}/` }];
  expect(checkProviders([{ providers }, { exchange: "okx", address: RELAY, providers }])).toMatchObject([
    { path: ["venues", 0, "providers"], message: "applies only to a venue with an exchange" },
    { path: ["venues", 1, "providers", 1], message: expect.stringContaining("bybit does not show") as string },
    { path: ["venues", 1, "providers", 2], message: "expected each provider once" },
  ]);
});

test("a venue's address holds for other readers of its exchange, but not between a broker and a vendor", () => {
  const addressOf = (venue: object, feed: string): unknown =>
    settledProvider({ ...venue, address: RELAY }, { feed }).address;
  expect([
    addressOf({ exchange: "binance" }, "binance-ccxt"),
    addressOf({ exchange: "fix" }, "databento"),
    addressOf({ exchange: "fix", fix: { feed: "databento" } }, "fix"),
  ]).toEqual([RELAY, undefined, undefined]);
});

test("a rehearsal asks no provider, and a strategy on books refuses one without levels", () => {
  const venue = { name: "CME", exchange: "databento-depth", instruments: [{ symbol: "ESH7" }] };
  const providers = [{}, { feed: "databento" }];
  const scenario = scenarioSchema.parse({ version: 1, name: "a", duration: "1h", venues: [{ ...venue, providers }] });
  expect(whyNoBookAt(scenario.venues[0])).toContain("only the best prices");
  expect(atStandIns(scenario, '{"CME":{"port":1,"fixPort":2}}').venues[0].providers).toBeUndefined();
});
