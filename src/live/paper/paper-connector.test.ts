import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { createInstrument } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import type { AccountListener, Exchange, ExchangeOrderRequest } from "../../connectors/connector.ts";
import { withFeeUnits } from "../../connectors/remote/exchange-amounts.ts";
import { PaperConnector } from "./paper-connector.ts";

const FILTERS = { symbol: "XUSD", base: "X", quote: "USD", tick: "1", lot: "1", makerFee: "0.001", takerFee: "0.002" };

/** An account of 10,000 USD, at a book with ten lots each at 98, 99, 101 and 102. */
async function open({
  isContract = false,
  lot = "1",
  folder = mkdtempSync(join(tmpdir(), "paper-")),
  exchange = {},
  isDesk = true,
} = {}) {
  const moves = isContract ? "always" : "unfilled";
  const terms = { file: join(folder, "paper.db"), cash: { USD: "10000" }, chargesBoughtAsset: true };
  const connector = new PaperConnector(
    { instruments: () => Promise.resolve([{ ...FILTERS, isContract, moves }]), ...exchange },
    terms,
    [{ ...FILTERS, lot }],
  );
  onTestFinished(() => connector.close().then(() => rmSync(folder, { recursive: true, force: true })));
  const { caveats } = isDesk ? await connector.describe() : {};
  if (isDesk)
    await connector.listen({ onOrder: () => undefined, onFill: () => undefined } as unknown as AccountListener);
  const bids = [99, 98].map((priceTicks) => ({ priceTicks, lots: 10 }));
  const asks = [101, 102].map((priceTicks) => ({ priceTicks, lots: 10 }));
  const book = {
    instrument: withFeeUnits(createInstrument(FILTERS)),
    levels: (side: Side) => (side === Side.buy ? bids : asks),
  };
  const see = (event: Partial<MarketEvent>): void =>
    connector.onMarketEvent({ eventNs: 9, ...event } as MarketEvent, book);
  see({ kind: "bookSnapshot" });
  let orders = 0;
  return {
    folder,
    caveats,
    connector,
    see,
    bids,
    asks,
    sold: (qtyLots: number, priceTicks: number, eventNs = 9) =>
      see({ kind: "trade", qtyLots, priceTicks, eventNs, aggressor: Side.sell }),
    submit: (side: "buy" | "sell", qty: string, price: string, more: Partial<ExchangeOrderRequest> = {}) =>
      connector.submit({
        symbol: "XUSD",
        clientOrderId: `o${++orders}`,
        side,
        qty,
        price,
        timeInForce: "GTC",
        cancelsOwn: false,
        ...more,
      }),
    move: (qty: string, price: string) => {
      const order = { symbol: "XUSD", clientOrderId: "o1" };
      return connector.move(order, { ...order, side: "buy", qty, price, timeInForce: "postOnly", cancelsOwn: false });
    },
    fills: async () => (await connector.fills("XUSD", { sinceMs: 0 })).map(({ qty, price }) => `${qty}@${price}`),
    balances: async () =>
      Object.fromEntries((await connector.holdings()).balances.map(({ asset, total }) => [asset, total])),
  };
}

test("a quote can fill until its move arrives, and then waits behind its new level", async () => {
  const { submit, move, sold, fills } = await open({ isContract: true });
  await submit("buy", "5", "100", { timeInForce: "postOnly" });
  const moved = move("4", "99");
  sold(1, 100);
  await moved;
  sold(11, 99);
  sold(9, 99);
  expect(await fills()).toEqual(["1@100", "1@99", "2@99"]);
});

test("a move that would trade ends the quote, and spot refuses one after a fill", async () => {
  const [crossing, spot] = [await open(), await open()];
  for (const { submit } of [crossing, spot]) await submit("buy", "5", "100", { timeInForce: "postOnly" });
  expect(await crossing.move("5", "101")).toMatchObject({ status: "canceled", reason: "postOnlyWouldTrade" });
  crossing.sold(5, 98);
  expect(await crossing.fills()).toEqual([]);
  spot.sold(1, 100);
  await expect(spot.move("5", "99")).rejects.toMatchObject({ outcome: "refused" });
  expect(await spot.connector.openOrders("XUSD")).toMatchObject([{ price: "100" }]);
});

test("a quote that crosses a resting order fills it, with each lot once", async () => {
  const { submit, fills, see, asks } = await open();
  await submit("buy", "15", "100", { timeInForce: "postOnly" });
  asks.unshift({ priceTicks: 100, lots: 10 });
  see({ kind: "quote" });
  see({ kind: "quote" });
  expect(await fills()).toEqual(["10@100"]);
});

test("a frame that is older than the best price does not shorten its queue", async () => {
  const { submit, fills, see, sold } = await open();
  await submit("buy", "5", "99");
  see({ kind: "bookDelta", eventNs: 1, updates: [{ side: Side.buy, priceTicks: 99, lots: 0 }] });
  sold(12, 99, 5e9);
  expect(await fills()).toEqual(["2@99"]);
});

test("a taker walks the book, gets each lot once, and pays in what it buys", async () => {
  const { submit, fills, balances } = await open();
  await expect(submit("buy", "1", "101", { timeInForce: "postOnly" })).rejects.toMatchObject({
    reason: "postOnlyWouldTrade",
  });
  await submit("buy", "15", "102");
  expect(await submit("buy", "6", "102", { timeInForce: "FOK" })).toMatchObject({ status: "expired", filledQty: "0" });
  expect(await submit("buy", "6", "102", { timeInForce: "IOC" })).toMatchObject({ status: "expired", filledQty: "5" });
  expect(await fills()).toEqual(["10@101", "5@102", "5@102"]);
  expect(await balances()).toEqual({ USD: "7970", X: "19.96" });
});

test("a resting order waits for its queue, which a trade that the book has shown first shortens once", async () => {
  const { submit, see, sold, fills, balances, bids } = await open();
  await submit("buy", "5", "99");
  bids[0].lots = 3;
  see({ kind: "bookDelta", eventNs: 2, updates: [{ side: Side.buy, priceTicks: 99, lots: 3 }] });
  sold(7, 99, 1);
  expect(await fills()).toEqual([]);
  sold(4, 99);
  sold(9, 98);
  expect(await fills()).toEqual(["1@99", "4@99"]);
  expect(await balances()).toEqual({ USD: "9505", X: "4.995" });
});

test.each([
  { priceTicks: 99, aggressor: Side.sell, fills: ["10@99", "2@98"] },
  { priceTicks: 106, aggressor: Side.buy, fills: ["12@105"] },
])("a stop with a target outlasts its process, and a trade at $priceTicks ends it", async ({ fills, ...trade }) => {
  const first = await open();
  await first.submit("sell", "12", "1", { stop: { triggerPrice: "99", targetPrice: "105" } });
  const second = await open({ folder: first.folder });
  second.sold(1, 100);
  expect(await second.fills()).toEqual([]);
  for (const each of [second, first]) each.see({ kind: "trade", qtyLots: 50, ...trade });
  expect(await second.fills()).toEqual(fills);
  expect(await second.connector.openOrders("XUSD")).toEqual([]);
});

test("a contract realizes at average cost, and is not reversed by a reduce-only order", async () => {
  const { submit, connector, balances } = await open({ isContract: true });
  await submit("sell", "4", "99");
  await submit("buy", "10", "101");
  expect((await connector.holdings()).positions).toEqual([{ symbol: "XUSD", qty: "6", entryPrice: "101" }]);
  expect(await submit("sell", "9", "98", { reduceOnly: true })).toMatchObject({ status: "expired", filledQty: "6" });
  // 20 of spread and 4 of fees.
  expect(await balances()).toEqual({ USD: "9976" });
});

test.each([
  ["10", "10"],
  ["0.1", "1"],
])("with a typed lot of %s the account trades in lots of %s", async (lot, traded) => {
  const { connector } = await open({ lot });
  expect(await connector.filters()).toMatchObject([{ lot: traded }]);
});

test("a stop gets no better price than the trade that has fired it, wherever it has waited", async () => {
  const { submit, sold, fills } = await open();
  await submit("sell", "2", "1", { stop: { triggerPrice: "97" } });
  await submit("sell", "3", "1", { stop: { triggerPrice: "97", limitPrice: "96" } });
  sold(1, 95);
  await submit("sell", "4", "90", { timeInForce: "IOC", cancelsOwn: true });
  expect(await fills()).toEqual(["2@95", "4@95"]);
});

const NOON_MS = Date.UTC(2025, 0, 1, 12);
type Prices = readonly [open: number, high: number, low: number, close: number];
const QUIET: Prices = [100, 101, 99, 100];

/** At 12:00:30 a desk buys 5 contracts, places a stop at 95 with a target at 110, and ends. It starts again within the last of these minutes. */
async function returnAfter(
  minutes: readonly Prices[],
  more: Partial<Exchange> = {},
  { side = "buy", isDesk = true }: { side?: "buy" | "sell"; isDesk?: boolean } = {},
) {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"], now: NOON_MS + 30_000 });
  onTestFinished(() => void vi.useRealTimers());
  const all = minutes.map(([first, high, low, close], at) => {
    return { openMs: NOON_MS + at * 60_000, open: first, high, low, close, volume: 1 };
  });
  const candles: Exchange["candles"] = (_, { fromMs, toMs }) =>
    Promise.resolve(all.filter(({ openMs }) => openMs >= fromMs && openMs < toMs && openMs + 60_000 <= Date.now()));
  const exchange = { candles, ...more };
  const before = await open({ isContract: true, exchange });
  const isLong = side === "buy";
  await before.submit(side, "5", isLong ? "101" : "99");
  const stop = isLong ? { triggerPrice: "95", targetPrice: "110" } : { triggerPrice: "105", targetPrice: "90" };
  await before.submit(isLong ? "sell" : "buy", "5", "1", { stop, reduceOnly: true });
  await before.connector.holdings();
  await before.connector.close();
  vi.setSystemTime(NOON_MS + minutes.length * 60_000 - 20_000);
  const after = await open({ isContract: true, exchange, folder: before.folder, isDesk });
  const exits = async (): Promise<string[]> =>
    (await after.connector.fills("XUSD", { orderId: "o2" })).map(
      ({ qty, price, timeMs }) => `${qty}@${price} ${new Date(timeMs).toISOString().slice(11, 19)}`,
    );
  return { ...after, exits };
}

test.each<[string, Prices[], string[]]>([
  ["a fall that has recovered fires the stop", [QUIET, QUIET, [100, 100, 80, 100]], ["5@95 12:02:00"]],
  ["a gap fills at the open", [QUIET, [90, 100, 85, 100]], ["5@90 12:01:00"]],
  ["a candle that touches both takes the stop", [QUIET, [100, 120, 90, 120]], ["5@95 12:01:00"]],
  ["a target fills before a later fall", [QUIET, [100, 111, 99, 100], [100, 100, 80, 90]], ["5@110 12:01:00"]],
  ["a touch does not fill a target", [QUIET, [100, 110, 99, 100]], []],
  ["a low that may be older than the stop fires nothing", [[90, 100, 90, 100], QUIET], []],
  ["the close of that minute does", [[100, 100, 90, 92], QUIET], ["5@92 12:00:59"]],
])("while the desk is away, %s", async (_, minutes, exits) => {
  const after = await returnAfter([...minutes, QUIET]);
  expect(await after.exits()).toEqual(exits);
  expect(await after.connector.openOrders("XUSD")).toHaveLength(1 - exits.length);
});

test("a short's stop meets those candles too, and the minute of the start once it has closed", async () => {
  const { exits, sold, balances } = await returnAfter([QUIET, QUIET, [100, 120, 80, 100]], {}, { side: "sell" });
  expect(await exits()).toEqual([]);
  await vi.advanceTimersByTimeAsync(25_000);
  sold(1, 130);
  expect(await exits()).toEqual(["5@105 12:03:05"]);
  // It has lost 30, and paid 0.99 and 1.05 in fees.
  expect(await balances()).toEqual({ USD: "9967.96" });
});

test("a kill without the desk comes too late for a stop that the absence has fired", async () => {
  const { exits, connector } = await returnAfter([QUIET, [100, 100, 80, 100], QUIET], {}, { isDesk: false });
  await connector.cancelAll("XUSD");
  expect(await exits()).toEqual(["5@95 12:01:00"]);
});

test("a position that was stopped while the desk was away pays no later funding", async () => {
  const rates = [1, 3].map((minute) => ({ timeMs: NOON_MS + minute * 60_000, rate: 0.01, markPrice: 100 }));
  const more = { fundingStepMs: 60_000, fundingRates: () => Promise.resolve(rates) };
  const { connector } = await returnAfter([QUIET, QUIET, [100, 100, 80, 100], QUIET, QUIET], more);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(await connector.funding(0)).toMatchObject([{ timeMs: rates[0].timeMs }]);
});

test("hours stand in for minutes that the exchange no longer has, and without either the start warns", async () => {
  const minutes = Array.from({ length: 200 }, () => QUIET);
  const candles: Exchange["candles"] = (_, { intervalMs }, onCut) => {
    if (intervalMs === 60_000) onCut?.("too old");
    const hour = { openMs: NOON_MS + 3_600_000, open: 100, high: 100, low: 80, close: 100, volume: 1 };
    return Promise.resolve(intervalMs === 60_000 ? [] : [hour]);
  };
  expect(await (await returnAfter(minutes, { candles })).exits()).toEqual(["5@95 13:00:00"]);
  const { caveats } = await returnAfter(minutes, { candles: () => Promise.reject(new Error("in maintenance")) });
  expect(caveats?.[0]).toMatch(/XUSD have NOT met the prices.*in maintenance/);
});
