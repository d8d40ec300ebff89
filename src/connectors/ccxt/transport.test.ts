import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import type { Exchange as Client } from "ccxt";
import { beforeEach, expect, test, vi } from "vitest";
import type { ConnectorError } from "../connector.ts";
import type { Dialect } from "./dialect.ts";
import type { RequestKind } from "./rate-bucket.ts";
import { Transport } from "./transport.ts";

/** Reads have room for a weight of 70 in each second, orders for 80 and cancels for 100. */
const WINDOW_MS = 1_000;
const MS_PER_WEIGHT = 10;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "performance"] });
  // The fake clock does not reach the timers that return promises.
  const sleep = vi.spyOn(timers, "setTimeout").mockImplementation((delayMs, value, options) => {
    const { promise, resolve, reject } = Promise.withResolvers<typeof value>();
    setTimeout(() => resolve(value), delayMs);
    options?.signal?.addEventListener("abort", () => reject(new Error("aborted")));
    return promise;
  });
  syncBuiltinESMExports();
  return () => {
    sleep.mockRestore();
    syncBuiltinESMExports();
    vi.useRealTimers();
  };
});

/** @returns a function that makes a request, which an exchange answers at once, and tells when it left or how it failed */
function open(dialect: Dialect = {}) {
  const transport = new Transport({ windowMs: WINDOW_MS, ...dialect }, undefined, Date.now);
  const startMs = performance.now();
  return (kind: RequestKind, weight: number, { path = "any", signal = new AbortController().signal } = {}) => {
    const client = {
      rateLimit: MS_PER_WEIGHT,
      calculateRateLimiterCost: () => weight,
      fetch2: () => Promise.resolve(performance.now() - startMs),
    } as unknown as Client;
    transport.attach(client, signal);
    return transport
      .run(kind, () => client.fetch2(path) as Promise<number>)
      .catch((error: unknown) => `${(error as ConnectorError).outcome} at ${performance.now() - startMs}`);
  };
}

async function settled<T>(requests: Promise<T>[]): Promise<T[]> {
  await vi.runAllTimersAsync();
  return Promise.all(requests);
}

test.each([
  ["a sliding window", {}],
  ["a call counter", { hasCallCounter: true }],
])("a heavy read is not overtaken by small ones that keep %s full", async (_, dialect) => {
  const request = open(dialect);
  const readSteadily = async (count: number) => {
    const reads = [];
    while (reads.length < count) {
      reads.push(request("read", 10));
      await vi.advanceTimersByTimeAsync(80);
    }
    return reads;
  };
  const earlier = await readSteadily(25);
  const heavy = request("read", 50);
  const [heavyMs, ...laterMs] = await settled([heavy, ...(await readSteadily(150))]);
  for (const leftMs of await Promise.all([...earlier, heavy])) expect(leftMs).toBeTypeOf("number");
  expect(laterMs.filter((leftMs) => Number(leftMs) < Number(heavyMs))).toEqual([]);
});

test("only reads of the same limit wait behind a read", async () => {
  const request = open({ bucket: (path) => path });
  await request("read", 40);
  const reads = [request("read", 50), request("read", 1), request("read", 1, { path: "other" })];
  const others = (["query", "order", "exit", "cancel"] as const).map((kind) => request(kind, 5));
  expect(await settled([...reads, ...others])).toEqual([1_000, 1_000, 0, 0, 0, 0, 0]);
});

test("a read gives up within ten seconds, however long the line is", async () => {
  const request = open();
  const ends = await settled(Array.from({ length: 13 }, () => request("read", 70)));
  expect(ends.slice(9)).toEqual([9_000, 10_000, "limited at 10000", "limited at 10000"]);
});

test.each([
  [0, ["unknown at 100", 100, 100]],
  [1, [1_000, "unknown at 100", 1_000]],
])("read %i of a line leaves it when its client closes, and the rest keep their order", async (closing, ends) => {
  const request = open();
  await request("read", 40);
  const clients = Array.from({ length: 3 }, () => new AbortController());
  const reads = [50, 1, 1].map((weight, at) => request("read", weight, clients[at]));
  await vi.advanceTimersByTimeAsync(100);
  clients[closing].abort();
  await vi.advanceTimersByTimeAsync(0);
  expect(await settled(reads)).toEqual(ends);
});
