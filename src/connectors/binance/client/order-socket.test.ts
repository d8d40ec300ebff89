// What the local exchange cannot be: a day old, silent, or at odds with its own REST API. Time is simulated.
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { type AddressInfo, Socket } from "node:net";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { z } from "zod";
import { HOUR_MS } from "../../../core/bar-interval.ts";
import { RequestBudget } from "./request-budget.ts";
import type { RestRequest } from "./rest.ts";
import { BinanceRest, signerOf } from "./rest.ts";
import { signedParams } from "./signed-params.ts";

const ORDER: RestRequest = { method: "POST", path: "order", socketMethod: "order.place", weight: 1, kind: "order" };
const CANCEL: RestRequest = { ...ORDER, method: "DELETE", socketMethod: "order.cancel", kind: "cancel" };
const PROBE: RestRequest = { path: "order", socketMethod: "order.status", weight: 1 };

/** An exchange that answers probes and REST by itself, and leaves the other requests to the test. */
class Scripted {
  readonly sockets: WebSocket[] = [];
  readonly requests: { readonly socket: WebSocket; readonly id: number; readonly params: unknown }[] = [];
  readonly notices: string[] = [];
  readonly budget: RequestBudget;
  readonly server = createServer((_request, response) => response.end('"by REST"'));
  attempts = 0;
  /** The head of the answer to a handshake, if that fails. */
  refusal: string | undefined;
  probeAnswer: object = { status: 200, result: {} };
  maySend = true;
  rest!: BinanceRest;

  constructor({ autoPong = true } = {}) {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "setTimeout", "clearTimeout", "performance"] });
    this.budget = new RequestBudget();
    const sockets = new WebSocketServer({ noServer: true, autoPong });
    this.server.on("upgrade", (request, wire, head) => {
      this.attempts++;
      if (this.refusal !== undefined) wire.on("error", () => undefined).write(this.refusal);
      else sockets.handleUpgrade(request, wire, head, (socket) => this.#serve(socket));
    });
    onTestFinished(() => {
      this.rest.close();
      this.server.close().closeAllConnections();
      vi.useRealTimers();
    });
  }

  async open(): Promise<this> {
    await this.begin();
    await this.rest.keepTo("websocket");
    await this.rest.keepTo(undefined);
    return this;
  }

  /** Like `open`, without waiting for the socket. */
  async begin(): Promise<void> {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    const host = `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
    const keys = { key: "k", secret: "s" };
    this.rest = new BinanceRest({ api: `http://${host}`, keys, budget: this.budget, maySend: () => this.maySend });
    this.rest.openSocket({ url: `ws://${host}`, weight: 2, probe: PROBE }, (text) => this.notices.push(text));
  }

  /** @returns its answer, or its failure */
  send(request = ORDER): Promise<unknown> {
    return this.rest.send(request, z.unknown()).catch((error: unknown) => error);
  }

  async answer(index: number, frame: object): Promise<void> {
    await until(() => this.requests.length > index);
    const { socket, id } = this.requests[index];
    socket.send(JSON.stringify({ id, ...frame }));
  }

  /** Lets seconds pass one by one, each with time for a ping and its pong. */
  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      vi.advanceTimersByTime(1_000);
      for (let turn = 0; turn < 4; turn++) await setImmediate();
    }
  }

  #serve(socket: WebSocket): void {
    this.sockets.push(socket);
    socket.on("message", (data: Buffer) => {
      const { id, method, params } = JSON.parse(data.toString()) as { id: number; method: string; params: unknown };
      if (method === "order.status") socket.send(JSON.stringify({ id, ...this.probeAnswer }));
      else this.requests.push({ socket, id, params });
    });
  }
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await setImmediate();
}

test("a request is signed as in Binance's example, and a long order number stays an integer", () => {
  const apiKey = "vmPUZE6mv9SD5VNHk4HlWFsOr6aKE2zvsw0MuIgwCIPy6utIco14y7Ju91duEh8A";
  const sign = signerOf("NhqPtmdSJYdKjVHjA7PZj4Mge3R5YNiP1e3UZjInClVN65XAbvqqM6A7H5fATj0j");
  const terms = { symbol: "BTCUSDT", side: "SELL", type: "LIMIT", timeInForce: "GTC", reduceOnly: undefined };
  const query = { ...terms, quantity: "0.01000000", price: "52000.00", newOrderRespType: "ACK" };
  const signer = { apiKey, recvWindow: 100, sign };
  expect(JSON.parse(signedParams(query, signer, 1645423376532))).toEqual({
    ...query,
    apiKey,
    recvWindow: 100,
    timestamp: 1645423376532,
    signature: "cc15477742bd704c29492d96c7ead9414dfd8e0ec4a00f947bb5bb454ddbd08a",
  });
  expect(signedParams({ orderId: "8389765519012345678" }, signer, 1)).toContain('"orderId":8389765519012345678,');
});

test("an order is written before its call returns, unless the desk is another's, and answers may overtake", async () => {
  const exchange = await new Scripted().open();
  const write = vi.spyOn(Socket.prototype, "write");
  onTestFinished(() => write.mockRestore());
  const answers = [exchange.send(), exchange.send()];
  exchange.maySend = false;
  answers.push(exchange.send());
  expect(write).toHaveBeenCalledTimes(2);
  await exchange.answer(1, { status: 200, result: "second" });
  await exchange.answer(0, { status: 200, result: "first" });
  expect(await Promise.all(answers)).toMatchObject(["first", "second", { outcome: "refused" }]);
});

test("requests of any length and script arrive as they were sent", async () => {
  const exchange = await new Scripted().open();
  const symbols = [...Array.from({ length: 1_100 }, (_, n) => `币安"${"é".repeat(n % 300)}`), "A".repeat(70_000)];
  for (const symbol of symbols) void exchange.send({ ...CANCEL, query: { symbol } });
  await until(() => exchange.requests.length === symbols.length || exchange.sockets[0].readyState !== WebSocket.OPEN);
  expect(exchange.requests.map(({ params }) => params)).toMatchObject(symbols.map((symbol) => ({ symbol })));
});

test.each([
  [{ status: 503, error: { code: -1001, msg: "Internal error" } }, "unknown"],
  [{ status: 400, error: { code: -1007, msg: "Timeout waiting for response from backend server." } }, "unknown"],
  [{ id: null, status: 401, error: { code: -2015, msg: "Invalid API-key" } }, "unknown"],
  [{ status: "fine" }, "unknown"],
  [{ status: 200 }, "unknown"],
  [{ status: 401, error: { code: -2015, msg: "Invalid API-key" } }, "refused"],
])("an order that is answered by %j is %s, and does not go by REST", async (frame, outcome) => {
  const exchange = await new Scripted().open();
  const answer = exchange.send();
  await exchange.answer(0, frame);
  expect(await answer).toMatchObject({ outcome });
});

test.each([
  { code: -1020, msg: "This operation is not supported." },
  { code: -2010, msg: "WebSocket API trading is not enabled." },
])("after $msg even entries go by REST", async (error) => {
  const exchange = await new Scripted().open();
  const answer = exchange.send();
  await exchange.answer(0, { status: 400, error });
  expect([await answer, await exchange.send(), exchange.requests.length]).toEqual(["by REST", "by REST", 1]);
  expect(exchange.notices).toEqual([expect.stringContaining(error.msg)]);
});

const REFUSAL = { status: 400, error: { code: -2010, msg: "A reason of tomorrow." } };
const HALF_DONE = { cancelResult: "SUCCESS", newOrderResponse: REFUSAL.error };
test.each([
  ["exit", REFUSAL, "by REST"],
  ["cancel", REFUSAL, "by REST"],
  ["order", REFUSAL, { outcome: "refused" }],
  ["exit", { status: 400, error: { code: -1007, msg: "Timeout" } }, { outcome: "unknown" }],
  ["exit", { status: 503, error: REFUSAL.error }, { outcome: "unknown" }],
  ["exit", { status: 409, error: { code: -2021, msg: "partially failed", data: HALF_DONE } }, { outcome: "refused" }],
] as const)("an %s that the socket answers with %j ends as %j", async (kind, frame, end) => {
  const exchange = await new Scripted().open();
  const answer = exchange.send({ ...ORDER, kind });
  await exchange.answer(0, frame);
  expect([await answer]).toMatchObject([end]);
});

test("an exit that REST refuses too is not tried a third time", async () => {
  const exchange = await new Scripted().open();
  const refuse = vi.fn<RequestListener>((_, response) => response.writeHead(400).end(JSON.stringify(REFUSAL.error)));
  exchange.server.removeAllListeners("request").on("request", refuse);
  const answer = exchange.send({ ...ORDER, kind: "exit" });
  await exchange.answer(0, REFUSAL);
  expect([await answer, refuse.mock.calls.length, exchange.requests.length]).toMatchObject([
    { outcome: "refused" },
    1,
    1,
  ]);
});

test("the socket's counts and pauses hold for REST too", async () => {
  const exchange = await new Scripted().open();
  const limit = { rateLimitType: "ORDERS", interval: "SECOND", intervalNum: 10, limit: 50 } as const;
  exchange.budget.setLimits([limit]);
  exchange.budget.setClock(1_000_000_005_000);
  const answers = [exchange.send(), exchange.send(CANCEL)];
  await exchange.answer(0, { status: 200, result: {}, rateLimits: [{ ...limit, count: 45 }] });
  await answers[0];
  expect(await exchange.send()).toMatchObject({ outcome: "limited", retryAfterMs: 5_500 });
  const data = { serverTime: 1_000_000_005_000, retryAfter: 1_000_000_095_000 };
  await exchange.answer(1, { status: 418, error: { code: -1003, msg: "banned", data } });
  expect(await answers[1]).toMatchObject({ outcome: "limited", retryAfterMs: 90_000 });
  expect(await exchange.send({ path: "time", weight: 1 })).toMatchObject({ retryAfterMs: 90_000 });
});

test("a silent connection is given up within five seconds of a request, and a cancel then goes by REST", async () => {
  const exchange = await new Scripted({ autoPong: false }).open();
  const answer = exchange.send();
  await exchange.pass(5);
  expect(await answer).toMatchObject({ outcome: "unknown", message: expect.stringContaining("silent") as unknown });
  expect(await exchange.send(CANCEL)).toBe("by REST");
});

test("a connection that answers pings lives on while idle, and is replaced after a request times out", async () => {
  const exchange = await new Scripted().open();
  await exchange.pass(60);
  const answer = exchange.send();
  await exchange.pass(12);
  expect([exchange.attempts, exchange.sockets[0].readyState]).toEqual([1, WebSocket.OPEN]);
  await exchange.pass(2);
  expect(await answer).toMatchObject({ outcome: "unknown", message: expect.stringContaining("timeout") as unknown });
  await until(() => exchange.sockets.length === 2);
});

test("a connection is renewed within its day, and the old one first gives its answers", async () => {
  const exchange = new Scripted();
  // The looks of a whole day are left out.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  await exchange.open();
  const answer = exchange.send();
  vi.advanceTimersByTime(23 * HOUR_MS);
  while (exchange.requests.at(-1)?.socket !== exchange.sockets.at(1) || exchange.sockets.length < 2) {
    const [index, next] = [Math.max(1, exchange.requests.length), exchange.send()];
    await exchange.answer(index, { status: 200, result: "by socket" });
    expect(await next).toBe("by socket");
  }
  await exchange.answer(0, { status: 200, result: "late" });
  expect([await answer, exchange.notices]).toEqual(["late", []]);
  await until(() => exchange.sockets[0].readyState === WebSocket.CLOSED);
});

test("after the notice of a shutdown, a connection gives its answers and gets no more orders", async () => {
  const exchange = await new Scripted().open();
  const answers = [exchange.send(), exchange.send()];
  exchange.sockets[0].send(JSON.stringify({ event: { e: "serverShutdown", E: 1 } }));
  await exchange.answer(0, { status: 200, result: "first" });
  expect([await answers[0], await exchange.send()]).toEqual(["first", "by REST"]);
  await exchange.answer(1, { status: 200, result: "second" });
  expect(await answers[1]).toBe("second");
});

test.each([
  ["HTTP/1.1 404 Not Found\r\n\r\n", "HTTP 404", 13],
  ["HTTP/1.1 429 Too Many\r\nRetry-After: 200\r\n\r\n", "HTTP 429", 2],
])(
  "a handshake answered by %j gives one notice, and few attempts in five minutes",
  async (refusal, why, attemptsMax) => {
    const exchange = Object.assign(new Scripted(), { refusal });
    await exchange.open();
    await exchange.pass(300);
    expect(exchange.attempts).toBeGreaterThan(1);
    expect(exchange.attempts).toBeLessThanOrEqual(attemptsMax);
    expect([await exchange.send(), exchange.notices]).toEqual(["by REST", [expect.stringContaining(why)]]);
  },
);

test("orders go by REST while a handshake hangs, which is then given up", async () => {
  const exchange = Object.assign(new Scripted(), { refusal: "" });
  await exchange.begin();
  await until(() => exchange.attempts === 1);
  expect(await exchange.send()).toBe("by REST");
  await exchange.pass(10);
  expect(exchange.notices).toEqual([expect.stringContaining("no answer")]);
});

test("a socket that does not take the key gets no order", async () => {
  const probeAnswer = { status: 400, error: { code: -1022, msg: "Signature for this request is not valid." } };
  const exchange = await Object.assign(new Scripted(), { probeAnswer }).open();
  expect([await exchange.send(), exchange.notices]).toEqual(["by REST", [expect.stringContaining("-1022")]]);
});
