import { generateKeyPairSync, verify } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { openBinance } from "./open-binance.ts";
import type { RequestKind } from "./request-budget.ts";
import { RequestBudget } from "./request-budget.ts";
import { signerOf } from "./rest.ts";

const ORDER = {
  symbol: "BTCUSDT",
  clientOrderId: "a1",
  side: "buy",
  price: "1",
  qty: "1",
  timeInForce: "GTC",
  cancelsOwn: false,
} as const;

async function answering(
  answer: (url: URL) => readonly [status: number, body: unknown],
  usedWeight = 0,
  exchange = "binance",
) {
  const urls: URL[] = [];
  const server = createServer((request, response) => {
    urls.push(new URL(request.url ?? "", "http://127.0.0.1"));
    const [status, body] = answer(urls[urls.length - 1]);
    response
      .writeHead(status, { "retry-after": "60", connection: "close", "x-mbx-used-weight-1m": usedWeight })
      .end(typeof body === "string" ? body : JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    urls,
    connector: openBinance({ name: "X", exchange, address, instruments: [] }).connector({
      key: "k",
      secret: "s",
    }),
  };
}

test("HMAC gives Binance's published signature", () => {
  const sign = signerOf("NhqPtmdSJYdKjVHjA7PZj4Mge3R5YNiP1e3UZjInClVN65XAbvqqM6A7H5fATj0j");
  expect(
    sign(
      "symbol=LTCBTC&side=BUY&type=LIMIT&timeInForce=GTC&quantity=1&price=0.1&recvWindow=5000&timestamp=1499827319559",
    ),
  ).toBe("c8db56825ae71d6d79447849e617115f4a920fa2acdcab2b053c4b2838bd6b71");
});

test.each([
  ["Ed25519", null, generateKeyPairSync("ed25519")],
  ["RSA", "sha256", generateKeyPairSync("rsa", { modulusLength: 1024 })],
])("an %s key signs", (_name, digest, { privateKey, publicKey }) => {
  const signature = signerOf(privateKey.export({ type: "pkcs8", format: "pem" }))("a=1");
  expect(verify(digest, Buffer.from("a=1"), publicKey, Buffer.from(signature, "base64"))).toBe(true);
});

test.each([
  [400, { code: -2010, msg: "Account has insufficient balance for requested action." }, "refused"],
  [400, { code: -2010, msg: "Duplicate order sent." }, "unknown"],
  [400, { code: -1007, msg: "Timeout waiting for response from backend server." }, "unknown"],
  [502, "<html>", "unknown"],
  [499, "<html>", "unknown"],
  [200, "<html>", "unknown"],
  [200, {}, "unknown"],
  [418, { code: -1003, msg: "Way too much request weight used." }, "limited"],
])("an order that is answered by %i %j is %s, and sent once", async (status, body, outcome) => {
  const { connector, urls } = await answering(() => [status, body]);
  await expect(connector.submit(ORDER)).rejects.toMatchObject({ outcome });
  expect(urls).toHaveLength(1);
});

const THROTTLED = { code: -1008, msg: "Request throttled by system-level protection." };
const UNAVAILABLE = { code: -1000, msg: "Service Unavailable." };

test.each([
  ["binance-usdm", 503, THROTTLED, "limited"],
  ["binance-usdm", 503, UNAVAILABLE, "limited"],
  [
    "binance-usdm",
    503,
    { code: -1001, msg: "Internal error; unable to process your request. Please try again." },
    "limited",
  ],
  [
    "binance-usdm",
    503,
    { code: -1000, msg: "Unknown error, please check your request or try again later." },
    "unknown",
  ],
  ["binance-usdm", 503, "Service Unavailable", "unknown"],
  ["binance-usdm", 502, UNAVAILABLE, "unknown"],
  ["binance-usdm", 500, THROTTLED, "unknown"],
  ["binance", 503, THROTTLED, "unknown"],
  ["binance", 503, UNAVAILABLE, "unknown"],
])(
  "at %s, an order that is answered by %i %j is %s, and holds up no other",
  async (exchange, status, body, outcome) => {
    const { connector, urls } = await answering(() => [status, body], 0, exchange);
    await expect(connector.submit(ORDER)).rejects.toMatchObject({ outcome, isOverload: outcome === "limited" });
    await expect(connector.submit({ ...ORDER, isExit: true })).rejects.toMatchObject({ outcome });
    expect(urls).toHaveLength(2);
  },
);

test.each([
  [-1003, 1],
  [-1015, 2],
])("after 429 with %i, two orders and a cancel make %i requests", async (code, requests) => {
  const { connector, urls } = await answering(() => [429, { code, msg: "" }]);
  for (const method of ["submit", "submit", "cancel"] as const)
    await expect(connector[method](ORDER)).rejects.toMatchObject({ outcome: "limited" });
  expect(urls).toHaveLength(requests);
});

test("requests carry the exchange's time", async () => {
  const { connector, urls } = await answering(({ pathname }) => [
    200,
    pathname.endsWith("time") ? { serverTime: 1e12 } : [],
  ]);
  await connector.synchronize();
  await connector.openOrders("BTCUSDT");
  expect(urls[1].searchParams.get("timestamp")).toMatch(/^1000000\d{6}$/);
});

/** An exchange with this limit. Other clients have used 7,000 of it, while a start assumes a limit of 6,000. */
async function sharedExchange(limit: number) {
  const rateLimits = [{ rateLimitType: "REQUEST_WEIGHT", interval: "MINUTE", intervalNum: 1, limit }];
  // The middle of a minute, so that all requests fall into one window.
  const answers = { time: { serverTime: 6e11 + 20_000 }, exchangeInfo: { rateLimits, symbols: [] }, openOrders: [] };
  const nameOf = ({ pathname }: URL) => pathname.split("/").at(-1) as keyof typeof answers;
  const { connector, urls } = await answering((url) => [200, answers[nameOf(url)]], 7_000);
  // The first answer sets the clock, and the second counts in that clock's window.
  await connector.synchronize();
  await connector.synchronize();
  return { connector, asked: () => urls.map((url) => nameOf(url)).filter((name) => name !== "time") };
}

test("an assumed limit does not hold up a start at an exchange that allows more", async () => {
  const { connector, asked } = await sharedExchange(120_000);
  await connector.filters?.();
  await connector.openOrders("BTCUSDT");
  expect(asked()).toEqual(["exchangeInfo", "openOrders"]);
});

test("an exchange whose limit is used up is asked for it only once", async () => {
  const { connector, asked } = await sharedExchange(7_100);
  await connector.filters?.();
  await expect(connector.filters?.()).rejects.toMatchObject({ outcome: "limited" });
  expect(asked()).toEqual(["exchangeInfo"]);
});

test("fills are read page by page, and long order ids keep their digits", async () => {
  const fill = {
    symbol: "BTCUSDT",
    orderId: 0,
    price: "1",
    qty: "1",
    commission: "0",
    commissionAsset: "BTC",
    time: 1,
    isBuyer: true,
    isMaker: true,
  };
  const all = Array.from({ length: 1_200 }, (_, id) => ({ ...fill, id }));
  const { connector } = await answering(({ searchParams }) => [
    200,
    JSON.stringify(all.slice(Number(searchParams.get("fromId"))).slice(0, 1_000)).replaceAll(
      '"orderId":0',
      '"orderId":8389765519312345679',
    ),
  ]);
  const fills = await connector.fills("BTCUSDT", { sinceMs: 0 });
  expect(fills).toHaveLength(1_200);
  expect(fills[0].orderId).toBe("8389765519312345679");
});

test("orders leave weight for reads, exits and cancels, and other clients' use counts", () => {
  let nowMs = 0;
  const budget = new RequestBudget(() => nowMs);
  budget.setClock(1_000);
  budget.setLimits([{ rateLimitType: "REQUEST_WEIGHT", interval: "MINUTE", intervalNum: 1, limit: 100 }]);
  budget.onResponse({ status: 200, headers: new Headers({ "X-MBX-USED-WEIGHT-1M": "50" }) }, budget.nowMs);
  const admitted = (kind: RequestKind): number =>
    Array.from({ length: 200 }).filter(() => budget.take(kind, 1) === 0).length;
  expect([admitted("order"), admitted("read"), admitted("exit"), admitted("cancel")]).toEqual([30, 10, 5, 5]);
  nowMs += budget.take("order", 1);
  expect(admitted("order")).toBe(80);
});

test("new orders leave a tenth of the order count to exits", () => {
  const budget = new RequestBudget(() => 0);
  budget.setClock(1_000);
  budget.setLimits([{ rateLimitType: "ORDERS", interval: "SECOND", intervalNum: 10, limit: 100 }]);
  const admitted = (kind: RequestKind): number =>
    Array.from({ length: 200 }).filter(() => budget.take(kind, 1) === 0).length;
  expect([admitted("order"), admitted("exit"), admitted("cancel")]).toEqual([90, 10, 200]);
});
