import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { DAY_MS } from "../../../core/bar-interval.ts";
import type { Connector, Exchange, ExchangeOrderRequest } from "../../connector.ts";
import { openBinance } from "./open-binance.ts";

const NOW_MS = 20_000 * DAY_MS + 30_000;
const SYMBOL = "BTCUSDT";
const ORDER: ExchangeOrderRequest = {
  symbol: SYMBOL,
  clientOrderId: "a1",
  side: "sell",
  price: "100",
  qty: "1",
  timeInForce: "GTC",
  cancelsOwn: false,
};
const LISTING = {
  symbol: SYMBOL,
  baseAsset: "BTC",
  quoteAsset: "USDT",
  orderTypes: ["LIMIT", "STOP_LOSS_LIMIT"],
  filters: [
    { filterType: "PRICE_FILTER", tickSize: "0.10" },
    { filterType: "PERCENT_PRICE_BY_SIDE", askMultiplierDown: "0.96", bidMultiplierUp: "5" },
  ],
};

type Routes = Partial<Record<string, (query: Partial<Record<string, string>>) => object>>;

/** For what the local exchange cannot be: weeks old, or another kind of account. */
async function scripted(name: string, more: Routes): Promise<{ exchange: Exchange; connector: Connector }> {
  const routes: Routes = {
    time: () => ({ serverTime: NOW_MS }),
    exchangeInfo: () => ({ rateLimits: [], symbols: [LISTING] }),
    ...more,
  };
  const server = createServer(({ url = "" }, response) => {
    const { pathname, searchParams } = new URL(url, "http://127.0.0.1");
    const body = routes[pathname.split("/").at(-1) ?? ""]?.(Object.fromEntries(searchParams));
    response.writeHead(body === undefined ? 404 : "code" in body ? 400 : 200).end(JSON.stringify(body));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const exchange = openBinance({
    name,
    exchange: name,
    address,
    instruments: [{ symbol: SYMBOL, base: "", quote: "" }],
  });
  const connector = exchange.connector({ key: "k", secret: "s" });
  await connector.synchronize();
  return { exchange, connector };
}

test("a stop that USD-M has forgotten, and that filled three weeks ago, is found with its fill", async () => {
  const time = NOW_MS - 21 * DAY_MS;
  const row = { symbol: SYMBOL, orderId: 7, price: "99", time };
  const { connector } = await scripted("binance-usdm", {
    algoOrder: () => ({ code: -2013, msg: "Order does not exist." }),
    order: () => ({ ...row, clientOrderId: "a1-stop", side: "SELL", origQty: "1", executedQty: "1", status: "FILLED" }),
    userTrades: ({ startTime = NOW_MS - 7 * DAY_MS, endTime = Number(startTime) + 7 * DAY_MS }) => {
      if (Number(endTime) - Number(startTime) > 7 * DAY_MS)
        return { code: -4165, msg: "Maximum time interval is 7 days." };
      const fill = { ...row, id: 1, qty: "1", commission: "0", commissionAsset: "USDT", buyer: false, maker: false };
      return time >= Number(startTime) && time <= Number(endTime) ? [fill] : [];
    },
  });
  expect(await connector.order({ ...ORDER, isStop: true })).toMatchObject({
    clientOrderId: "a1",
    orderId: "7",
    status: "filled",
  });
  for (const which of [{ orderId: "7" }, { sinceMs: NOW_MS - 60 * DAY_MS }])
    expect(await connector.fills(SYMBOL, which)).toMatchObject([{ timeMs: time }]);
});

test("where spot has only stops with a limit, that lies well inside the band", async () => {
  const { connector } = await scripted("binance", {
    order: ({ type, price }) => ({ code: -1, msg: `${type} ${price}` }),
  });
  expect(await connector.filters?.()).toMatchObject([{ stops: "alone" }]);
  const stop = { triggerPrice: "100" };
  await expect(connector.submit({ ...ORDER, stop })).rejects.toThrow("STOP_LOSS_LIMIT 98.0");
  await expect(connector.submit({ ...ORDER, stop, side: "buy" })).rejects.toThrow("STOP_LOSS_LIMIT 105.0");
});

test("a refusal is told by its code, and a missing route is one", async () => {
  const { connector } = await scripted("binance-usdm", {
    order: () => ({ code: -4400, msg: "only reduceOnly order is allowed" }),
  });
  await expect(connector.submit(ORDER)).rejects.toMatchObject({ reason: "onlyReducing" });
  await expect(connector.submit({ ...ORDER, stop: { triggerPrice: "9" } })).rejects.toMatchObject({
    outcome: "refused",
  });
});

test.each([
  ["BNFCR", "credits trading mode"],
  ["BTC", "multi-assets mode and holds no USDT"],
  ["USDT", "accepted"],
])("a multi-assets account that holds %s: %s", async (asset, verdict) => {
  const { connector } = await scripted("binance-usdm", {
    apiRestrictions: () => ({ enableWithdrawals: false }),
    dual: () => ({ dualSidePosition: false }),
    multiAssetsMargin: () => ({ multiAssetsMargin: true }),
    balance: () => ["BNFCR", "BTC", "USDT"].map((each) => ({ asset: each, balance: each === asset ? "5" : "0.00" })),
  });
  expect(await connector.describe().then(() => "accepted", String)).toContain(verdict);
});

test("candles of two minutes are gathered across pages, without the open one", async () => {
  const fromMs = NOW_MS - 30_000 - 600 * 60_000;
  const rows = Array.from({ length: 601 }, (_, n) => [
    fromMs + n * 60_000,
    ...[n, n + 5, n - 5, n + 1, 1].map(String),
    0,
  ]);
  const { exchange } = await scripted("binance-usdm", {
    klines: ({ startTime, limit }) => rows.filter(([ms]) => Number(ms) >= Number(startTime)).slice(0, Number(limit)),
  });
  const candles = await exchange.candles?.(SYMBOL, { intervalMs: 120_000, fromMs, toMs: NOW_MS + DAY_MS });
  expect(candles).toHaveLength(300);
  expect(candles?.[249]).toEqual({
    openMs: fromMs + 498 * 60_000,
    open: 498,
    high: 504,
    low: 493,
    close: 500,
    volume: 2,
  });
});

test("spot finds the last link of a moved order even if a query by client id shows the first", async () => {
  const row = { symbol: SYMBOL, side: "SELL", type: "LIMIT_MAKER", price: "100", origQty: "1", executedQty: "0" };
  const rows = Array.from({ length: 1_500 }, (_, index) => ({
    ...row,
    orderId: 7 + index,
    clientOrderId: [0, 999, 1_400].includes(index) ? "a1" : `b${index}`,
    status: index === 1_400 ? "NEW" : "CANCELED",
  }));
  const { connector } = await scripted("binance", {
    order: () => rows[0],
    allOrders: ({ orderId, limit }) => rows.filter((each) => each.orderId >= Number(orderId)).slice(0, Number(limit)),
  });
  expect(await connector.order(ORDER)).toMatchObject({ orderId: "1407", status: "open" });
});

test.each([
  { name: "binance-usdm", answer: { code: -5022, msg: "Post Only order will be rejected." } },
  {
    name: "binance",
    answer: {
      code: -2021,
      msg: "Order cancel-replace partially failed.",
      data: {
        cancelResult: "SUCCESS",
        cancelResponse: {
          symbol: SYMBOL,
          orderId: 7,
          clientOrderId: "a1",
          side: "SELL",
          price: "1",
          executedQty: "0",
          status: "CANCELED",
        },
        newOrderResponse: { code: -1007, msg: "Timeout waiting for response from backend server." },
      },
    },
  },
])("at $name, a failed move that may have changed its order is of unknown outcome", async ({ name, answer }) => {
  const { connector } = await scripted(name, { order: () => answer, cancelReplace: () => answer });
  await expect(connector.move?.(ORDER, ORDER)).rejects.toMatchObject({ outcome: "unknown" });
});
