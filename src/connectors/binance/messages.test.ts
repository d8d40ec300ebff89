import { expect, test } from "vitest";

import { decimalGrid } from "../../core/decimal.ts";
import { readBinanceMessage } from "./messages.ts";

const BTC = { market: 0, symbol: "BTCUSDT", tick: decimalGrid("0.1"), lot: decimalGrid("0.001") };

test("a whole book is read without the prices at which less than a lot is left", () => {
  const bids = [
    ["100.0", "1.0005"],
    ["99.0", "0.0004"],
  ];
  const text = JSON.stringify({ lastUpdateId: 5, bids, asks: [["101.0", "0.0009"]] });
  expect(readBinanceMessage(text, BTC, { receiveNs: 7, epochNs: 0 })).toMatchObject([
    { kind: "bookSnapshot", sequence: 5, bids: [{ priceTicks: 1_000, lots: 1_000 }], asks: [] },
  ]);
});
