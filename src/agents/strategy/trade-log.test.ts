import { expect, test } from "vitest";
import type { TradeResult } from "../../desk/model/trade-result.ts";
import type { Market } from "../market.ts";
import { TradeLog } from "./trade-log.ts";

const market = { venue: "X", symbol: "ETHUSDT" } as Market;

test("trades whose fills have no numbers find their own results, also after those of an earlier release", () => {
  const results: TradeResult[] = [];
  const book = (net: number) =>
    results.push({ id: results.length + 1, closedBy: "NaN", net, funding: 0, dividends: 0 });
  const log = new TradeLog(() => results);
  const hearOfTrade = () => {
    for (const heldQty of [1, 0])
      log.add({ market, heldQty, price: 1, pointValue: 1, fee: 0, timeMs: 0, orderId: 1, tradeId: NaN });
  };
  book(-100);
  book(1);
  hearOfTrade();
  // The host books two trades before the strategy hears of either.
  book(2);
  book(3);
  hearOfTrade();
  hearOfTrade();
  expect(log.last(market).map(({ net }) => net)).toEqual([1, 2, 3]);
});

test("a saved trade that has only a profit has that as its net", () => {
  const story = { side: "long", entryMs: 0, exitMs: 1, exitReason: "stop", tag: undefined } as const;
  const log = new TradeLog(() => []);
  log.restore({ open: [], closed: [{ ...market, trade: { ...story, profit: -7 } }] }, [market]);
  expect(log.last(market)).toStrictEqual([{ ...story, net: -7, funding: 0, dividends: 0 }]);
  expect((): unknown => Reflect.get(log.last(market)[0], "profit")).toThrow("read net");
});
