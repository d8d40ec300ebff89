import { once } from "node:events";
import { connect } from "node:net";
import { expect, test, vi } from "vitest";
import type { Body, TestAccount } from "../../src/testing/test-exchange.ts";
import { balancesOf, order, PATIENCE, scene, SPOT, statusesOf, symbol, USDM } from "./scene.ts";

const STOP = order("SELL", 0.01, undefined, { type: "STOP_LOSS", stopPrice: 50_000 });

test("maintenance turns every client away, keeps the orders, and ends", async () => {
  const { exchange, alice } = await scene({ fixPort: 0 });
  await alice.call(SPOT, STOP);
  const stream = await exchange.connect("/ws/btcusdt@trade");
  exchange.inject("maintenance for=1h");
  await stream.closed;
  await expect(exchange.connect("/ws-api/v3")).rejects.toThrow("503");
  await once(connect(exchange.server.fix?.port ?? 0, "127.0.0.1"), "close");
  for (const route of [SPOT, USDM, "GET /api/v3/time", "GET /products"]) {
    const answer = await alice.request(route, order("BUY", 0.01, 59_000));
    expect(answer.status).toBe(503);
    expect(await answer.text()).toContain("System is under maintenance");
  }
  expect(await alice.call("GET /sapi/v1/system/status")).toEqual({ status: 1, msg: "system_maintenance" });
  exchange.inject("maintenance for=20ms");
  await vi.waitFor(async () => expect(await statusesOf(alice)).toEqual(["NEW"]), PATIENCE);
});

test.each([
  ["spot", SPOT, "/api/v3", "/ws", "BREAK", -2010],
  ["usdm", USDM, "/fapi/v1", "/usdm/ws", "SETTLING", -1122],
])("a suspension on %s hides one book and keeps its orders", async (product, route, api, path, status, code) => {
  const { exchange, alice } = await scene();
  await alice.call(route, order("BUY", 0.01, 59_000));
  const { orderId } = await alice.call(route, order("BUY", 0.01, 58_000));
  const stream = await exchange.connect(`${path}/btcusdt@depth@100ms`);
  const untilBestBidHas = (qty: number): Promise<Body> =>
    stream.find(({ b }) => Number((b as string[][]).at(0)?.[1]) === qty);
  exchange.inject(`suspension symbol=BTCUSDT on=${product}`);
  await untilBestBidHas(0);
  expect(await listingOf(alice, api)).toEqual({ BTCUSDT: status, ETHUSDT: "TRADING" });
  expect(await alice.call(`GET ${api}/depth`, { symbol })).toMatchObject({ bids: [], asks: [] });
  expect(await alice.call(route, product === "spot" ? STOP : order("BUY", 0.01, 59_000))).toMatchObject({ code });
  await alice.call(`DELETE ${api}/order`, { symbol, orderId });
  exchange.inject(`reopening symbol=BTCUSDT on=${product}`);
  await untilBestBidHas(0.01);
  expect(await statusesOf(alice, api)).toEqual(["NEW", "CANCELED"]);
});

test("a suspension ends by itself, also after a restart, and the population trades again", async () => {
  const { exchange, alice } = await scene({ market: "living", pace: 100 });
  exchange.inject("suspension symbol=BTCUSDT for=1m");
  const tradeCount = exchange.server.session.exchange.spot.markets[0].book.tradeCount;
  await exchange.restart();
  const { book } = exchange.server.session.exchange.spot.markets[0];
  await vi.waitFor(() => expect(book.tradeCount).toBeGreaterThan(tradeCount + 20), PATIENCE);
  expect(await alice.call(SPOT, order("BUY", 0.001))).toMatchObject({ status: "FILLED" });
});

test("a delisting cancels the orders and leaves the coins", async () => {
  const { exchange, alice } = await scene();
  const balances = await balancesOf(alice);
  await alice.call(SPOT, STOP);
  await alice.call(SPOT, order("BUY", 0.01, 59_000));
  exchange.inject("delisting symbol=BTCUSDT");
  await exchange.restart();
  expect(await listingOf(alice, "/api/v3")).toEqual({ ETHUSDT: "TRADING" });
  expect(await alice.call(SPOT, STOP)).toMatchObject({ code: -1121 });
  expect(await balancesOf(alice)).toEqual(balances);
  exchange.inject("reopening symbol=BTCUSDT");
  expect(await statusesOf(alice)).toEqual(["CANCELED", "CANCELED"]);
});

async function listingOf(account: TestAccount, api: string): Promise<Body> {
  const { symbols } = await account.call<{ symbols: Record<string, string>[] }>(`GET ${api}/exchangeInfo`);
  return Object.fromEntries(symbols.map((row) => [row.symbol, row.status]));
}
