import { expect, test } from "vitest";

import { joinedPair, respelt } from "./symbol-spelling.ts";

test.each(["BTC_USDT", "btc/usdt", "BTC-USDT", "BTC/USDT:USDT", "BTC_USDT_USDT"])("%s is BTCUSDT", (symbol) => {
  expect(joinedPair(symbol)).toBe("BTCUSDT");
  expect(respelt([symbol], ["ETHUSDT", "BTCUSDT"])).toEqual(["BTCUSDT"]);
  expect(respelt(["BTCUSDT"], [symbol])).toEqual([symbol]);
});

test.each(["BRK-B", "ES_H4", "BTCUSD_PERP", "BTC-PERP", "BTCUSDT_240329", "sh.600000", "BTC/USD:BTC"])(
  "%s is a name of its own",
  (symbol) => {
    expect(joinedPair(symbol)).toBe(symbol);
    expect(respelt([symbol], ["BRKB", "ESH4", "BTCUSD", "BTCPERP", "BTCUSDT"])).toEqual([symbol]);
  },
);

test("a spot market and its perpetual stay apart", () => {
  const both = ["BTC/USDT:USDT", "BTCUSDT"];
  expect(respelt(both, ["BTC_USDT", "BTC_USDT_USDT"])).toEqual(["BTC_USDT_USDT", "BTC_USDT"]);
  expect(respelt(both, ["BTC_USDT"])).toEqual(["BTC/USDT:USDT", "BTC_USDT"]);
});

test("a spelling that fits two listed symbols alike chooses neither", () => {
  expect(respelt(["BTCUSDT"], ["BTC-USDT", "BTC_USDT"])).toEqual(["BTCUSDT"]);
});
