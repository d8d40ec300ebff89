import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, test, vi } from "vitest";
import { outcomeOf } from "../../desk/execution/replace.ts";
import { newOrder, type OrderPlan } from "../../desk/model/order-record.ts";
import { FILL, lineWith, ORDER } from "../../testing/desk/scripted-line.ts";
import type { Connector, ExchangeOrder } from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";

const { clientOrderId } = ORDER;
const PLAN: OrderPlan = {
  ...ORDER,
  postOnly: true,
  number: 1,
  agent: 1,
  intent: 1,
  reduceOnly: false,
  worstTicks: ORDER.limitTicks,
  midHalfTicks: 0,
};
const MOVE = { market: 0, clientOrderId, revision: 1, limitTicks: 600_010, qtyLots: 20 };
const QUOTE = { ...newOrder(PLAN), clientOrderId, replace: { ...MOVE, midHalfTicks: 0, sentNs: 0 }, queriedNs: 9e9 };
const RESTING: ExchangeOrder = { ...FILL, clientOrderId: "alphazz10", filledQty: "0", status: "open" };
const MOVED: ExchangeOrder = { ...RESTING, price: "60001", qty: "0.020" };

function lineOf(connector: Partial<Connector>) {
  const books = { orderOf: () => QUOTE, working: () => [QUOTE] };
  return lineWith(connector, { filters: { moves: "unfilled" }, books });
}

test("a move and its cancel reach the connector at once", async () => {
  const answer = Promise.withResolvers<ExchangeOrder>();
  const move = vi.fn<NonNullable<Connector["move"]>>().mockReturnValue(answer.promise);
  const cancel = vi.fn<Connector["cancel"]>().mockResolvedValue(undefined);
  const { orders, told } = lineOf({ move, cancel });
  orders.move(MOVE);
  void orders.cancel(0, clientOrderId);
  expect(move.mock.calls).toMatchObject([[{}, { price: "60001.0", qty: "0.020", timeInForce: "postOnly" }]]);
  expect(cancel).toHaveBeenCalledOnce();
  answer.resolve(MOVED);
  await turn();
  expect(told).toMatchObject([{ kind: "replaced", revision: 1 }, { kind: "accepted" }]);
});

test.each<[ExchangeOrder | Error, object]>([
  [
    { ...RESTING, status: "canceled", reason: "postOnlyWouldTrade" },
    { kind: "canceled", reason: "postOnlyWouldTrade" },
  ],
  [new ConnectorError("limited", "429"), { kind: "replaceRejected", refusal: { reason: "rateLimited" } }],
  [new ConnectorError("unknown", "reset"), { kind: "replaceRejected", refusal: undefined }],
])("the answer %s is told as %j", async (answer, message) => {
  const { orders, told } = lineOf({
    move: () => (answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer)),
  });
  orders.move(MOVE);
  await turn();
  expect(told).toMatchObject([message]);
});

describe.each(["the line that has sent it", "a successor"])("%s settles a lost move", (who) => {
  test.each<[string, number, ExchangeOrder, string | undefined]>([
    ["at its new terms", Infinity, MOVED, "replaced"],
    ["at its old terms, while it may arrive", Infinity, RESTING, undefined],
    ["canceled, as in the midst of a cancel-replace", Infinity, { ...RESTING, status: "canceled" }, undefined],
    ["at its old terms, later", -1, RESTING, "kept"],
  ])("whose order is found %s", async (_, arrivalMs, found, outcome) => {
    const move = () => Promise.reject(new Error("reset"));
    const { orders, told } = lineOf({ arrivalMs, move, order: () => Promise.resolve(found) });
    if (who !== "a successor") orders.move(MOVE);
    await turn();
    await orders.query(0, clientOrderId, 1);
    const outcomes = told.flatMap((message) => (message.kind === "status" ? [outcomeOf(QUOTE, message, 5e9)] : []));
    expect(outcomes).toEqual([outcome]);
  });
});

test("a move whose answer is lost may still arrive, however old the line is", async () => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const move = () => Promise.reject(new Error("reset"));
  const { orders, told } = lineOf({ arrivalMs: 15_000, move, order: () => Promise.resolve(RESTING) });
  now.mockReturnValue(60_000);
  orders.move(MOVE);
  await turn();
  for (const nowMs of [74_000, 76_000]) {
    now.mockReturnValue(nowMs);
    await orders.query(0, clientOrderId, nowMs);
  }
  now.mockRestore();
  expect(told.flatMap((message) => (message.kind === "status" ? [message.terms?.mayChange] : []))).toEqual([
    true,
    false,
  ]);
});

test("a move that is unanswered may change its order, however long it takes", async () => {
  const move = () => Promise.withResolvers<never>().promise;
  const { orders, told } = lineOf({ arrivalMs: -1, move, order: () => Promise.resolve(RESTING) });
  orders.move(MOVE);
  await orders.query(0, clientOrderId, 1);
  expect(told).toMatchObject([{ kind: "status", terms: { mayChange: true } }]);
});

test("canceling everything finds a quote that was in the midst of its move", async () => {
  const answer = Promise.withResolvers<ExchangeOrder>();
  let open: ExchangeOrder[] = [];
  const { orders } = lineOf({
    filters: () => Promise.resolve([]),
    move: () => answer.promise,
    openOrders: () => Promise.resolve(open),
    cancel: () => (open.pop() ? Promise.resolve(undefined) : Promise.reject(new ConnectorError("refused", "unknown"))),
  });
  orders.move(MOVE);
  const canceled = orders.cancelAll();
  await turn();
  open = [MOVED];
  answer.resolve(MOVED);
  await canceled;
  expect(open).toEqual([]);
});
