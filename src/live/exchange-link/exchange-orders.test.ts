import { setImmediate as turn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { TimeInForce } from "../../model/order-flags.ts";
import { FILL, lineWith, ORDER } from "../../testing/desk/scripted-line.ts";
import type { Connector } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { accessExchange } from "./exchange-access.ts";

test.each([
  [{ qtyLots: 1 }, "minNotional"],
  [{ qtyLots: 1_001 }, "invalidQty"],
  [{ timeInForce: TimeInForce.DAY }, "invalidFlags"],
  [{ handling: { isHidden: true } }, "invalidFlags"],
])("an order with %j is rejected as %s without being sent", (change, reason) => {
  const { orders, told } = lineWith({});
  orders.submit({ ...ORDER, ...change });
  expect(told).toMatchObject([{ kind: "rejected", refusal: { reason } }]);
});

test("a fill keeps a fee below one lot, and one of an earlier journal is not taken for ours", () => {
  const { terms } = lineWith({});
  expect(terms.fillOf(FILL)).toMatchObject({ clientOrderId: "alpha-1-0", qtyLots: 10, feeAsset: 0, feeUnits: 100 });
  expect(terms.fillOf({ ...FILL, clientOrderId: "alphazy10" }).clientOrderId).toBe("~BTCUSDT:7");
});

test.each([
  [Infinity, ["sendFailed"]],
  [0, ["sendFailed", "status"]],
])("an unanswered order that can arrive for %d ms gives %j", async (arrivalMs, kinds) => {
  const submit = vi.fn<Connector["submit"]>().mockRejectedValue(new Error("reset"));
  const { orders, told } = lineWith({ arrivalMs, submit, order: () => Promise.resolve(undefined) });
  orders.submit(ORDER);
  await turn();
  await orders.query(0, ORDER.clientOrderId, 1);
  expect(told.map(({ kind }) => kind)).toEqual(kinds);
  expect(submit).toHaveBeenCalledOnce();
});

test.each([
  [new ConnectorError("limited", "busy", { isOverload: true }), { reason: "overloaded", isRetryable: true }],
  [new ConnectorError("refused", "sign first"), { reason: "refusedByExchange", isRetryable: false }],
])("the desk hears of %s in the exchange's words", async (error, refusal) => {
  const { orders, told } = lineWith({ submit: () => Promise.reject(error) });
  orders.submit(ORDER);
  await turn();
  expect(told).toMatchObject([{ kind: "rejected", refusal: { ...refusal, words: error.message } }]);
});

test("an exchange's words are one line without secrets, and say where they are cut", async () => {
  vi.stubEnv("WORDS_API_KEY", "made-up-key");
  vi.stubEnv("WORDS_API_SECRET", "made-up-secret");
  const spec = { name: "X", exchange: "binance", address: "http://127.0.0.1:9", keys: "WORDS", instruments: [] };
  const { explain } = await accessExchange(spec);
  const words = explain(new ConnectorError("refused", `bad key made-up-key\n\u001B[2J${"x".repeat(600)}`));
  expect(words).toMatch(/^bad key \[secret\] +\[2Jx+…$/);
  expect(words).toHaveLength(500);
});

test("a cancel is repeated through an overload, after pauses that grow", async () => {
  const pausesMs: number[] = [];
  const overload = new ConnectorError("limited", "busy", { isOverload: true, retryAfterMs: 200 });
  const { orders, told } = lineWith(
    { cancel: () => (pausesMs.length < 6 ? Promise.reject(overload) : Promise.resolve(undefined)) },
    { pause: (ms) => Promise.resolve(pausesMs.push(ms) > 0) },
  );
  await orders.cancel(0, ORDER.clientOrderId);
  expect([pausesMs, told]).toEqual([[200, 400, 800, 1_600, 2_000, 2_000], []]);
});

test("a cancel waits for its order, and new orders wait for a rate-limited cancel", async () => {
  const answer = Promise.withResolvers<undefined>();
  const second = Promise.withResolvers<undefined>();
  const cancel = vi
    .fn<Connector["cancel"]>()
    .mockRejectedValueOnce(new ConnectorError("limited", "429"))
    .mockReturnValue(second.promise);
  const { orders, told } = lineWith({ submit: () => answer.promise, cancel });
  orders.submit(ORDER);
  const canceled = orders.cancel(0, ORDER.clientOrderId);
  await turn();
  expect(cancel).not.toHaveBeenCalled();
  answer.resolve(undefined);
  await turn();
  orders.submit({ ...ORDER, clientOrderId: "alpha-2-0" });
  second.resolve(undefined);
  await canceled;
  orders.submit({ ...ORDER, clientOrderId: "alpha-3-0" });
  expect(told).toMatchObject([{ clientOrderId: "alpha-2-0", refusal: { reason: "rateLimited" } }]);
});

test("an account that changes during a read is read again, with contracts booked as purchases", async () => {
  const balances = [{ asset: "USDT", total: "1000" }];
  const { snapshots, told } = lineWith({
    nowMs: () => 3_000,
    holdings: vi
      .fn<Connector["holdings"]>()
      .mockResolvedValueOnce({ balances, positions: [] })
      .mockResolvedValue({ balances, positions: [{ symbol: "BTCUSDT", qty: "0.010", entryPrice: "60000" }] }),
    openOrders: () => Promise.resolve([]),
    fills: () => Promise.resolve([FILL]),
    funding: () => Promise.resolve([{ symbol: "BTCUSDT", amount: "-0.06", timeMs: 2_500 }]),
  });
  await snapshots.request(0);
  const account = {
    positions: [{ lots: 10 }],
    balances: [{ units: 100_000n }, { units: 400_000_000n }],
    charges: [{ units: 60_000n }],
  };
  expect(told).toMatchObject([{ kind: "filled" }, { kind: "account", account }]);
});

test("queries about many orders share one list of open orders", async () => {
  const open = Array.from(
    { length: 100 },
    (_, number) => ({ ...FILL, clientOrderId: `alphazz${number}0`, filledQty: "0", status: "open" }) as const,
  );
  const order = vi.fn<Connector["order"]>().mockResolvedValue(open[0]);
  const { orders, told } = lineWith({ order, openOrders: () => Promise.resolve(open) });
  await Promise.all(open.map((_, number) => orders.query(0, `alpha-${number}-0`, 1)));
  expect(told.filter((message) => message.kind === "status" && message.status === "working")).toHaveLength(100);
  expect(order).toHaveBeenCalledOnce();
});

test("canceling everything does not count as done while an earlier attempt still waits", async () => {
  const retry = Promise.withResolvers<void>();
  const limited = new ConnectorError("limited", "429");
  const cancelAll = vi
    .fn<Connector["cancelAll"]>()
    .mockRejectedValueOnce(limited)
    .mockRejectedValueOnce(limited)
    .mockReturnValue(retry.promise);
  const { orders } = lineWith({ cancelAll });
  const both = [orders.cancelAll(), orders.cancelAll()];
  expect(await Promise.race([...both, turn("waiting")])).toBe("waiting");
  retry.resolve();
  await Promise.all(both);
});

test("an accepted order is not given up because a query does not find it yet", async () => {
  const clock = vi.spyOn(performance, "now").mockReturnValue(-1e9);
  const { orders, told } = lineWith({
    arrivalMs: 1e6,
    submit: () => Promise.resolve({ ...FILL, clientOrderId: "alphazz10", filledQty: "0", status: "open" }),
    order: () => Promise.resolve(undefined),
  });
  clock.mockRestore();
  orders.submit(ORDER);
  await turn();
  await orders.query(0, ORDER.clientOrderId, 1);
  expect(told).toMatchObject([{ kind: "accepted" }]);
});

test("a fee in an unlisted token is priced from its first fill on, and the price is renewed", async () => {
  const prices = ["10", "20"];
  const { fills, told } = lineWith({
    feePrices: (pairs) => Promise.resolve(new Map(pairs.map((pair) => [pair, prices.shift()!]))),
  });
  const fill = { ...FILL, fee: "0.5", feeAsset: "KCS" };
  await Promise.all([fills.onFill(fill), fills.onFill(fill)]);
  await fills.priceFees();
  await fills.onFill(fill);
  const { feeUnits } = await fills.fillOf({ ...FILL, fee: "1", feeAsset: "USDT" });
  expect(told).toMatchObject(
    [5, 5, 10].map((fee) => ({ fill: { feeUnits: fee * feeUnits, isFeePaidElsewhere: true } })),
  );
});

test("a fill is reported even if the price of its fee never comes", async () => {
  const { fills, told } = lineWith({ feePrices: () => Promise.withResolvers<never>().promise });
  await fills.onFill({ ...FILL, feeAsset: "KCS" });
  expect(told).toMatchObject([{ fill: { qtyLots: 10, feeUnits: 0 } }]);
});

test("a slow answer about a filled order also answers the query that came meanwhile", async () => {
  const answer = Promise.withResolvers<Awaited<ReturnType<Connector["order"]>>>();
  const order = vi.fn<Connector["order"]>().mockReturnValue(answer.promise);
  const { orders, told } = lineWith({ order, fills: () => Promise.resolve([FILL]) });
  const queries = [1, 2].map((query) => orders.query(0, ORDER.clientOrderId, query));
  answer.resolve({ ...FILL, clientOrderId: "", filledQty: FILL.qty, status: "filled" });
  await Promise.all(queries);
  expect(told.filter(({ kind }) => kind === "status")).toMatchObject([{ query: 2, status: "done" }]);
  expect(order).toHaveBeenCalledOnce();
});

test("an order's fills wait for the account only as long as the desk does", async () => {
  let isAwaited = true;
  const order = { ...FILL, clientOrderId: "", filledQty: FILL.qty, status: "filled" } as const;
  const { orders, told } = lineWith(
    { order: () => Promise.resolve(order), fills: () => Promise.resolve([FILL]) },
    { books: { awaitsAccount: () => isAwaited } },
  );
  const answered = orders.query(0, ORDER.clientOrderId, 1);
  await turn();
  expect(told).toEqual([]);
  isAwaited = false;
  await answered;
  expect(told).toMatchObject([{ kind: "filled" }, { kind: "status", status: "done" }]);
});
