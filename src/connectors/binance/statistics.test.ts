import { expect, test } from "vitest";

import { decimalGrid } from "../../core/decimal.ts";
import { Side } from "../../model/side.ts";
import { readBinanceMessage } from "./messages.ts";
import { BINANCE_FEEDS } from "./feeds.ts";

const BTC = { market: 0, symbol: "BTCUSDT", tick: decimalGrid("0.1"), lot: decimalGrid("0.001") };
const EPOCH_MS = 1_780_000_000_000;
const TIMES = { receiveNs: 7e9, epochNs: EPOCH_MS * 1e6 };
const at = (seconds: number): number => EPOCH_MS + 1_000 * seconds;

const read = (data: object): ReturnType<typeof readBinanceMessage> =>
  readBinanceMessage(JSON.stringify({ stream: "btcusdt@x", data }), BTC, TIMES);

const MARK = { e: "markPriceUpdate", E: at(5), s: "BTCUSDT", p: "60000.25", i: "1", r: "-0.00012000", T: at(3_600) };
const BAR = { t: at(-60), T: at(0) - 1, o: "60000.0", h: "60010.0", l: "59990.0", c: "60005.5", v: "12.5", x: true };
const FORCED = { s: "BTCUSDT", S: "SELL", q: "0.014", p: "59000.0", ap: "59100.0", T: at(5) };

// Fields as the venue documents them (developers.binance.com, "Websocket Market Streams").
test.each<[string, object, readonly object[]]>([
  [
    "a mark price and its funding rate",
    MARK,
    [
      { kind: "markPrice", markTicks: 600_002.5, eventNs: 5e9, receiveNs: 7e9 },
      { kind: "fundingRate", rate: -0.00012, nextNs: 3_600e9 },
    ],
  ],
  ["a mark price of a contract that expires", { ...MARK, r: "" }, [{ kind: "markPrice" }]],
  [
    "24 hours",
    { e: "24hrTicker", E: at(5), s: "BTCUSDT", c: "60001.0", v: "1234.5678", w: "60000.0" },
    [{ kind: "ticker", lastTicks: 600_010, volumeLots: 1_234_567, vwapTicks: 600_000 }],
  ],
  [
    "a minute that is over",
    { e: "kline", E: at(0), s: "BTCUSDT", k: BAR },
    [
      {
        kind: "bar",
        openNs: -60e9,
        closeNs: 0,
        openTicks: 600_000,
        highTicks: 600_100,
        lowTicks: 599_900,
        closeTicks: 600_055,
        volumeLots: 12_500,
      },
    ],
  ],
  ["an unfinished minute", { e: "kline", E: at(0), s: "BTCUSDT", k: { ...BAR, x: false } }, []],
  [
    "a liquidation",
    { e: "forceOrder", E: at(5), o: FORCED },
    [{ kind: "liquidation", side: Side.sell, priceTicks: 591_000, qtyLots: 14 }],
  ],
  ["one of another instrument", { e: "forceOrder", E: at(5), o: { ...FORCED, s: "ETHUSDT" } }, []],
  [
    "a liquidation filled in part",
    { e: "forceOrder", E: at(5), o: { ...FORCED, ap: "59100.07", z: "0.004" } },
    [{ priceTicks: 591_001, qtyLots: 4 }],
  ],
  ["a mark price without a next funding time", { ...MARK, r: "0.00000000", T: 0 }, [{ kind: "markPrice" }]],
  ["something new", { e: "somethingNew", E: 1 }, []],
])("reads %s", (_, data, expected) => {
  const messages = read(data);
  expect(messages).toMatchObject(expected);
  expect(messages).toHaveLength(expected.length);
});

test.each([
  ["a mark price that is none", { ...MARK, p: "" }],
  ["a price between two ticks", { e: "forceOrder", E: 1, o: { ...FORCED, ap: "0", p: "59000.01" } }],
  ["a bar without prices", { e: "kline", E: 1, s: "BTCUSDT", k: { x: true } }],
])("%s is unreadable", (_, data) => {
  expect(read(data)).toBe("unreadable");
});

test("the field that makes statistics unreadable is named", () => {
  const text = JSON.stringify({ data: { e: "markPriceUpdate", s: "A", E: 1, p: 5, r: "" } });
  expect(BINANCE_FEEDS["binance-usdm"].explain?.(text)).toBe(
    "p: expected a text, found 5; T: expected a number, found nothing",
  );
});
