import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { expect, onTestFinished, test } from "vitest";
import { WebSocketServer } from "ws";
import type { WebSocket } from "ws";

import { DEFAULT_INGEST_POLICY } from "../../desk/ingest/ingest-policy.ts";
import { FRAME_BYTES_MAX, FRAMES_PER_SECOND_MAX } from "../feeds/frame-limits.ts";
import { BINANCE_FEEDS } from "./feeds.ts";

const patience = { timeout: 120_000, interval: 5 };
const HOUR_MS = 3_600_000;

/** Open lines to a server on loopback, with a clock that the test sets. */
async function connect(feed: keyof typeof BINANCE_FEEDS, providers = 1, policy = DEFAULT_INGEST_POLICY) {
  const reply = { status: 200, headers: {}, body: "{}" };
  const [requests, texts, events]: string[][] = [[], [], []];
  const clients: { url: string; socket: WebSocket }[] = [];
  const server = createServer(({ url = "" }, response) => {
    requests.push(url);
    response.writeHead(reply.status, reply.headers).end(reply.body);
  });
  new WebSocketServer({ server }).on("connection", (socket, { url = "" }) => {
    clients.push({ url, socket });
    socket.on("message", (text: Buffer) => requests.push(`${url.split("?")[0]} ${text.toString()}`));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const at = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  let nowMs = 0;
  const lines = BINANCE_FEEDS[feed].createLines(
    Array.from({ length: providers }, () => ({
      stream: `ws://${at}`,
      snapshots: `http://${at}`,
      symbol: "BTCUSDT",
      policy,
      nowMs: () => nowMs,
      onUp: () => void events.push("up"),
      onDown: () => void events.push("down"),
      onText: (text) => void texts.push(text),
      log: (text) => void events.push(text),
    })),
  );
  onTestFinished(() => {
    for (const line of lines) line.end();
    for (const { socket } of clients) socket.terminate();
    server.close();
  });
  for (const line of lines) line.open();
  await expect.poll(() => events, patience).toHaveLength(providers);
  events.length = 0;
  const tickAt = (ms: number): void => {
    nowMs = ms;
    for (const line of lines) line.tick();
  };
  return { lines, reply, requests, texts, events, clients, tickAt };
}

test("quotes are subscribed to on the book's connection, again on each new one, and a refusal is logged", async () => {
  const { lines, clients, requests, texts, events, tickAt } = await connect("binance-usdm");
  lines[0].followTop?.();
  await expect.poll(() => requests, patience).toHaveLength(1);
  clients.find(({ url }) => url.startsWith("/public"))?.socket.send('{"error":{"code":2,"msg":"No"},"id":1}');
  await expect.poll(() => events, patience).toEqual([expect.stringContaining("btcusdt@bookTicker was refused")]);
  clients.find(({ url }) => url.startsWith("/public"))?.socket.send('{"e":"serverShutdown"}');
  await expect.poll(() => requests, patience).toHaveLength(2);
  tickAt(1);
  lines[0].open();
  const request = (id: number): string =>
    `/public/stream {"method":"SUBSCRIBE","params":["btcusdt@bookTicker"],"id":${id}}`;
  await expect.poll(() => requests, patience).toEqual([1, 2, 1].map(request));
  expect(texts).toEqual([]);
});

test.each([
  ["/public", "/market"],
  ["/market", "/public"],
])("a silent %s is noticed while %s goes on", async (silent, busy) => {
  const { clients, texts, events, tickAt } = await connect("binance-usdm");
  tickAt(29_000);
  clients.find(({ url }) => url.startsWith(busy))?.socket.send("{}");
  await expect.poll(() => texts, patience).toHaveLength(1);
  tickAt(31_000);
  expect(events).toEqual([expect.stringContaining(`${silent}/stream: silent for 31 s`), "down"]);
});

test.each([
  { status: 418, headers: { "Retry-After": "300" }, seconds: 300 },
  { status: 429, headers: { "Retry-After": "7" }, seconds: 7 },
  { status: 418, headers: {}, seconds: 120 },
  {
    status: 503,
    headers: { Date: "Tue, 01 Jan 2030 00:00:00 GMT", "Retry-After": "Tue, 01 Jan 2030 00:00:20 GMT" },
    seconds: 20,
  },
])("after HTTP $status no line asks that address for $seconds s", async ({ seconds, ...answer }) => {
  const { lines, reply, requests, events, tickAt } = await connect("binance-spot", 2);
  Object.assign(reply, answer);
  await lines[0].requestSnapshot();
  expect(events[0]).toContain(`no request for ${seconds} s`);
  tickAt(seconds * 1000 - 1);
  for (const line of lines) await line.requestSnapshot();
  expect(requests).toHaveLength(1);
  tickAt(seconds * 1000);
  await lines[0].requestSnapshot();
  expect(requests).toHaveLength(2);
});

test("spot snapshots have 5,000 levels, and stay within the request weight", async () => {
  const { lines, requests } = await connect("binance-spot");
  for (let i = 0; i < 30; i++) await lines[0].requestSnapshot();
  expect(requests).toEqual(Array.from({ length: 12 }, () => "/depth?symbol=BTCUSDT&limit=5000"));
});

test("providers renew their connections before 24 hours, one after the other", async () => {
  const { clients, events, tickAt } = await connect("binance-spot", 2, {
    ...DEFAULT_INGEST_POLICY,
    silenceNsMax: Infinity,
  });
  tickAt(22.9 * HOUR_MS);
  await expect.poll(() => clients.length, patience).toBe(3);
  clients[2].socket.ping();
  await once(clients[2].socket, "pong");
  expect(clients).toHaveLength(3);
  tickAt(23 * HOUR_MS);
  await expect.poll(() => clients.length, patience).toBe(4);
  expect(events).toEqual([]);
});

test("serverShutdown moves the stream to a new connection, and each frame arrives once", async () => {
  const { clients, texts, events, tickAt } = await connect("binance-spot");
  clients[0].socket.send('{"stream":"!serverShutdown","data":{"e":"serverShutdown","E":1}}');
  await expect.poll(() => clients.length, patience).toBe(2);
  clients[1].socket.send("2");
  await expect.poll(() => texts, patience).toEqual(["2"]);
  for (const text of ["1", "2", "3"]) clients[0].socket.send(text);
  await expect.poll(() => texts, patience).toEqual(["2", "1", "3"]);
  tickAt(2_000);
  await once(clients[0].socket, "close");
  expect(events).toEqual([expect.stringContaining("serverShutdown")]);
});

test.each([
  { limit: "bytes", within: [" ".repeat(FRAME_BYTES_MAX)], beyond: " ".repeat(FRAME_BYTES_MAX + 1) },
  { limit: "nesting", within: [`${"[".repeat(16)}"\\"[["`], beyond: "[".repeat(17) },
  { limit: "frames a second", within: Array.from({ length: FRAMES_PER_SECOND_MAX }, () => "1"), beyond: "1" },
])("a connection beyond the limit of $limit is dropped", async ({ limit, within, beyond }) => {
  const { clients, texts, events } = await connect("binance-spot");
  for (const text of [...within, beyond]) clients[0].socket.send(text);
  await expect.poll(() => events, patience).toEqual([expect.stringContaining(limit), "down"]);
  expect(texts).toHaveLength(within.length);
});

test("an oversized snapshot is refused", async () => {
  const { lines, reply, texts, events } = await connect("binance-spot");
  reply.body = " ".repeat(FRAME_BYTES_MAX + 1);
  await lines[0].requestSnapshot();
  expect([texts.length, events]).toEqual([0, [expect.stringContaining(`at most ${FRAME_BYTES_MAX} bytes`)]]);
});
