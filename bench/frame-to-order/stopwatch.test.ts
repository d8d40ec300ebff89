import { expect, test } from "vitest";
import { figuresOf, readRestRequest, readSocketRequest, Stopwatch } from "./stopwatch.ts";

const bySocket = (method: string, price?: string) => readSocketRequest(JSON.stringify({ method, params: { price } }));

test("the clock stops at the request with the signal's price, and only once", () => {
  const watch = new Stopwatch();
  watch.onSignal(59_901, 10);
  watch.onRequest(bySocket("order.place", "59901.0"), 9);
  watch.onRequest(bySocket("order.cancel"), 11);
  watch.onRequest(bySocket("order.place", "59900.0"), 12);
  expect(watch.openSinceMs).toBe(10);
  watch.onRequest(bySocket("order.modify", "59901.0"), 13.5);
  watch.onRequest(bySocket("order.modify", "59901.0"), 14);
  expect([watch.reactions, watch.openSinceMs]).toEqual([[{ ms: 3.5, way: "WebSocket order.modify" }], undefined]);
});

test("a signal without an answer counts as slow, and its late answer not at all", () => {
  const watch = new Stopwatch();
  watch.onSignal(59_901, 10);
  watch.giveUp(510);
  watch.onRequest(bySocket("order.place", "59901"), 600);
  expect(watch.reactions).toEqual([{ ms: 500, way: "no answer" }]);
});

test.each([
  ["POST /fapi/v1/order?stopPrice=1&price=5.0", "REST POST order"],
  ["PUT /fapi/v1/order?price=5", "REST PUT order"],
  ["POST /api/v3/order/cancelReplace?price=5", "REST POST order/cancelReplace"],
  [`POST /fapi/v1/batchOrders?batchOrders=${encodeURIComponent('[{"price":"5"}]')}`, "REST POST batchOrders"],
  ["DELETE /fapi/v1/order?price=5", undefined],
  ["POST /api/v3/order/test?price=5", undefined],
])("%s counts as %s", (line, way) => {
  const [method, url] = line.split(" ");
  expect(readRestRequest(method, url)).toEqual(way && { way, price: 5 });
});

test.each([
  ["order.place", "WebSocket order.place"],
  ["v3/order.cancelReplace", "WebSocket order.cancelReplace"],
  ["order.test", undefined],
  ["algoOrder.place", undefined],
])("the method %s counts as %s", (method, way) => {
  expect(bySocket(method, "5")).toEqual(way && { way, price: 5 });
});

test("the figures name their samples and ways", () => {
  const reactions = Array.from({ length: 200 }, (_, at) => ({ ms: 200 - at, way: at < 3 ? "REST" : "socket" }));
  expect(figuresOf(reactions)).toEqual({ samples: 200, p25: 51, median: 101, p99: 199, ways: "REST: 3, socket: 197" });
  expect(figuresOf(reactions.slice(3, 13))).toMatchObject({ samples: 10, p99: 197, ways: "socket" });
});
