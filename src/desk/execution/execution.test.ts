import { describe, expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { ExecutionStage } from "../../testing/desk/execution-stage.ts";
import { DEFAULT_EXECUTION_POLICY } from "./execution-policy.ts";
import type { OrderRecord } from "../model/order-record.ts";

const busy = { reason: "busy", isRetryable: true };

test("an order leaves when the journal holds it, and not before", () => {
  const stage = new ExecutionStage({ durable: 0 });
  stage.place();
  expect(stage.sent).toEqual([]);
  stage.execution.onDurable(1);
  expect(stage.sent).toEqual(["submit desk-1-0"]);
});

test("late word of what is durable takes nothing back", () => {
  const stage = new ExecutionStage({ durable: 5 });
  stage.execution.onDurable(0);
  stage.place();
  expect(stage.sent).toEqual(["submit desk-1-0"]);
});

test("an order that has not left is canceled without the venue", () => {
  const stage = new ExecutionStage({ durable: 0 });
  const order = stage.place();
  stage.execution.cancel(order.plan.number);
  stage.execution.onDurable(9);
  expect(order.status).toBe("canceled");
  expect(stage.sent).toEqual([]);
});

test("an unanswered order is queried with backoff, and raises an alarm", () => {
  const stage = new ExecutionStage();
  stage.place();
  stage.line.runUntil(40 * NS_PER_SECOND);
  expect(stage.sent).toEqual(["submit desk-1-0", ...Array.from({ length: 6 }, () => "query desk-1-0")]);
  expect(stage.alarms).toEqual([{ kind: "orderUnknown", order: 1, queries: 5 }]);
});

test("an order that the venue does not know is given up only when it can no longer arrive", () => {
  const stage = new ExecutionStage();
  const order = stage.place();
  const answer = (): void => stage.tell({ kind: "status", query: order.query, status: "notFound", filledLots: 0 });
  stage.line.runUntil(2 * NS_PER_SECOND);
  answer();
  expect(order.status).toBe("unknown");
  stage.line.runUntil(9 * NS_PER_SECOND);
  answer();
  expect(order.status).toBe("rejected");
});

test("a refusal that may pass is tried again under another id, later and later, and not for ever", () => {
  const stage = new ExecutionStage();
  const order = stage.place();
  for (let attempt = 0; attempt < DEFAULT_EXECUTION_POLICY.attemptsMax; attempt++) {
    expect(stage.sent.at(-1)).toBe(`submit desk-1-${attempt}`);
    stage.tell({ kind: "rejected", refusal: busy }, `desk-1-${attempt}`);
    stage.line.runUntil(stage.line.nowNs + NS_PER_SECOND);
  }
  expect(order.status).toBe("rejected");
  expect(stage.sent).toHaveLength(DEFAULT_EXECUTION_POLICY.attemptsMax);
});

test("an order that was filled in part is not tried again as a whole", () => {
  const stage = new ExecutionStage();
  stage.place();
  stage.tellFill({ qtyLots: 4 });
  stage.tell({ kind: "rejected", refusal: busy });
  stage.line.runUntil(NS_PER_SECOND);
  expect(stage.sent).toEqual(["submit desk-1-0"]);
});

test("a refusal for good is not tried again", () => {
  const stage = new ExecutionStage();
  const order = stage.place();
  stage.tell({ kind: "rejected", refusal: { reason: "no money", isRetryable: false } });
  stage.line.runUntil(NS_PER_SECOND);
  expect(order.status).toBe("rejected");
  expect(stage.sent).toEqual(["submit desk-1-0"]);
});

test("a venue that fails too often in a row leaves the route, for a while", () => {
  const stage = new ExecutionStage();
  for (let order = 1; order <= DEFAULT_EXECUTION_POLICY.failuresMax; order++) {
    stage.place();
    stage.tell({ kind: "rejected", refusal: { ...busy, isRetryable: false } }, `desk-${order}-0`);
  }
  expect(stage.alarms).toEqual([{ kind: "venueExcluded", venue: 0 }]);
  expect(stage.execution.health[0].isOpen(stage.line.nowNs)).toBe(false);
  expect(stage.execution.health[0].isOpen(stage.line.nowNs + DEFAULT_EXECUTION_POLICY.exclusionNs)).toBe(true);
});

test.each([
  { whose: "this epoch's", isTakenOver: false, alarms: [{ kind: "venueExcluded", venue: 0 }] },
  { whose: "an earlier epoch's, which may never have left", isTakenOver: true, alarms: [] },
])("a venue that knows nothing of orders fails where they were $whose", ({ isTakenOver, alarms }) => {
  const stage = new ExecutionStage();
  const { plan } = new ExecutionStage().place();
  const orders = Array.from({ length: DEFAULT_EXECUTION_POLICY.failuresMax }, (_, order) =>
    isTakenOver ? stage.execution.follow({ ...plan, number: order + 1 }) : stage.place(),
  );
  if (isTakenOver) stage.execution.takeOver();
  stage.line.runUntil(9 * NS_PER_SECOND);
  for (const { query, clientOrderId } of orders)
    stage.tell({ kind: "status", query, status: "notFound", filledLots: 0 }, clientOrderId);
  expect(orders.map(({ status }) => status)).toEqual(orders.map(() => "rejected"));
  expect(stage.alarms).toEqual(alarms);
});

test("a venue that bans the desk leaves the route at once", () => {
  const stage = new ExecutionStage();
  stage.place();
  stage.tell({ kind: "rejected", refusal: { reason: "suspended", isRetryable: false, isBan: true } });
  expect(stage.alarms).toEqual([{ kind: "venueExcluded", venue: 0 }]);
});

test("a success in between resets the count", () => {
  const stage = new ExecutionStage();
  for (let order = 1; order <= 2 * DEFAULT_EXECUTION_POLICY.failuresMax; order++) {
    stage.place();
    stage.tell(
      order % 2 === 0 ? { kind: "accepted" } : { kind: "rejected", refusal: { ...busy, isRetryable: false } },
      `desk-${order.toString(36)}-0`,
    );
  }
  expect(stage.alarms).toEqual([]);
});

test("ordinary refusals do not count against a venue's health", () => {
  const stage = new ExecutionStage();
  for (let order = 1; order <= 2 * DEFAULT_EXECUTION_POLICY.failuresMax; order++) {
    stage.place();
    const refusal = { reason: "would have taken liquidity", isRetryable: false, isOrdinary: true };
    stage.tell({ kind: "rejected", refusal }, `desk-${order.toString(36)}-0`);
  }
  expect(stage.alarms).toEqual([]);
});

test("an order that is done with fills that never came asks for the account and stays open until they come", () => {
  const stage = new ExecutionStage();
  const order = stage.place();
  stage.line.runUntil(2 * NS_PER_SECOND);
  stage.tell({ kind: "status", query: order.query, status: "done", filledLots: 4 });
  expect(order.status).toBe("unknown");
  expect(stage.sent.at(-1)).toBe("account");
  expect(stage.alarms).toEqual([{ kind: "fillsMissing", order: 1 }]);
  stage.tellFill({ qtyLots: 4 });
  stage.line.runUntil(6 * NS_PER_SECOND);
  stage.tell({ kind: "status", query: order.query, status: "done", filledLots: 4 });
  expect([order.status, order.filledLots]).toEqual(["canceled", 4]);
});

test("a fill before the acknowledgement counts, and so does one after the end", () => {
  const stage = new ExecutionStage();
  const order = stage.place();
  stage.tellFill({ fillId: "f1", qtyLots: 3 });
  expect(order.status).toBe("partiallyFilled");
  stage.tell({ kind: "canceled" });
  stage.tellFill({ fillId: "f2", qtyLots: 2 });
  expect([order.status, order.filledLots]).toEqual(["canceled", 5]);
  expect(stage.portfolio.positions[0].lots).toBe(5);
});

test("an order that ends with more filled than was reported stays open until the venue has been queried", () => {
  const stage = new ExecutionStage();
  const order = stage.place();
  stage.tell({ kind: "accepted" });
  stage.tell({ kind: "canceled", filledLots: 3 });
  expect(order.status).toBe("unknown");
  stage.tellFill({ qtyLots: 3 });
  stage.tell({ kind: "status", query: order.query, status: "done", filledLots: 3 });
  expect(order).toMatchObject({ status: "canceled", filledLots: 3 });
});

test("an order that is filled whole is done", () => {
  const stage = new ExecutionStage();
  const order = stage.place();
  stage.tellFill({ qtyLots: 10 });
  expect(order.status).toBe("filled");
  expect(stage.execution.orders.working).toEqual([]);
});

test("cancels leave before queries, and both before orders", () => {
  const stage = new ExecutionStage({ rateLimits: [{ messages: 2, windowNs: NS_PER_SECOND }] });
  const first = stage.place();
  stage.place();
  stage.tell({ kind: "accepted" }, "desk-1-0");
  stage.place();
  stage.execution.cancel(first.plan.number);
  stage.line.runUntil(NS_PER_SECOND);
  expect(stage.sent).toEqual(["submit desk-1-0", "submit desk-2-0", "cancel desk-1-0", "query desk-2-0"]);
  stage.line.runUntil(4 * NS_PER_SECOND);
  expect(stage.sent).toContain("submit desk-3-0");
});

test("an order that waited too long is never sent, and does not block fresh ones", () => {
  const stage = new ExecutionStage({ rateLimits: [{ messages: 2, windowNs: 3 * NS_PER_SECOND, counts: "orders" }] });
  const orders = Array.from({ length: 9 }, () => stage.place());
  for (const number of [1, 2]) stage.tell({ kind: "accepted" }, `desk-${number}-0`);
  stage.line.runUntil(5.9 * NS_PER_SECOND);
  stage.place();
  stage.line.runUntil(6 * NS_PER_SECOND);
  expect(stage.sent.filter((line) => line.startsWith("submit"))).toEqual(
    [1, 2, 3, 4, 10].map((number) => `submit desk-${number.toString(36)}-0`),
  );
  expect(orders.slice(4).map(({ status }) => status)).toEqual(Array(5).fill("expired"));
});

test("an order that a broken session has kept back does not come when the market is another one", () => {
  const stage = new ExecutionStage();
  stage.execution.onSession(0, "down");
  const order = stage.place();
  stage.line.runUntil(60 * NS_PER_SECOND);
  stage.execution.onSession(0, "up");
  expect([order.status, stage.sent]).toEqual(["expired", []]);
});

test("orders never use up what cancels need", () => {
  const stage = new ExecutionStage({ rateLimits: [{ messages: 10, windowNs: NS_PER_SECOND }] });
  for (let order = 0; order < 20; order++) stage.place();
  expect(stage.sent).toHaveLength(8);
  for (let order = 1; order <= 3; order++) stage.execution.cancel(order);
  expect(stage.sent.slice(8)).toEqual(["cancel desk-1-0", "cancel desk-2-0"]);
  stage.line.runUntil(0.999 * NS_PER_SECOND);
  expect(stage.sent).toHaveLength(10);
  stage.line.runUntil(NS_PER_SECOND);
  expect(stage.sent[10]).toBe("cancel desk-3-0");
});

test("where a venue counts orders alone, cancels leave nevertheless", () => {
  const stage = new ExecutionStage({ rateLimits: [{ messages: 1, windowNs: NS_PER_SECOND, counts: "orders" }] });
  const first = stage.place();
  stage.place();
  stage.tell({ kind: "accepted" }, "desk-1-0");
  stage.execution.cancel(first.plan.number);
  expect(stage.sent).toEqual(["submit desk-1-0", "cancel desk-1-0"]);
  stage.line.runUntil(NS_PER_SECOND);
  expect(stage.sent[2]).toBe("submit desk-2-0");
});

test("while the session is down nothing is sent, and afterwards the venue is asked about everything", () => {
  const stage = new ExecutionStage();
  stage.place();
  stage.tell({ kind: "accepted" });
  stage.execution.onSession(0, "down");
  stage.place();
  expect(stage.sent).toEqual(["submit desk-1-0"]);
  stage.execution.onSession(0, "up");
  expect(stage.sent.slice(1)).toEqual(["query desk-1-0", "submit desk-2-0"]);
});

test("an event for an unknown order is reported", () => {
  const stage = new ExecutionStage();
  stage.tell({ kind: "accepted" }, "other-1-0");
  expect(stage.alarms).toMatchObject([{ kind: "strayEvent", venue: 0 }]);
});

describe("an order is replaced", () => {
  function working(options?: ConstructorParameters<typeof ExecutionStage>[0]): {
    readonly stage: ExecutionStage;
    readonly order: OrderRecord;
  } {
    const stage = new ExecutionStage(options);
    const order = stage.place();
    stage.tell({ kind: "accepted" });
    stage.execution.replace(1, { limitTicks: 101, midHalfTicks: 200, leavesLots: 15 });
    return { stage, order };
  }

  test("a replace is sent as one message once it is durable, and applies when the venue confirms it", () => {
    const { stage, order } = working({ durable: 1 });
    expect(stage.sent).toEqual(["submit desk-1-0"]);
    stage.execution.onDurable(2);
    expect(stage.sent[1]).toBe("replace desk-1-0 1: 15 at 101");
    expect([order.status, order.plan.qtyLots]).toEqual(["pendingReplace", 10]);
    stage.tell({ kind: "replaced", revision: 1 });
    expect(order).toMatchObject({ status: "accepted", plan: { qtyLots: 15, limitTicks: 101 } });
    expect(stage.replaces).toEqual(["replaced, none"]);
  });

  test("an order with a pending replace may fill up to the larger quantity", () => {
    const { stage, order } = working();
    stage.tellFill({ qtyLots: 12 });
    expect([order.status, stage.portfolio.positions[0].lots]).toEqual(["pendingReplace", 12]);
    stage.tell({ kind: "replaced", revision: 1 });
    stage.tellFill({ fillId: "f2", qtyLots: 3 });
    expect(order).toMatchObject({ status: "filled", filledLots: 15 });
  });

  test("a refused replace leaves the order unchanged, and done if it is fully filled", () => {
    const { stage, order } = working();
    stage.tellFill({ qtyLots: 10 });
    expect(order.status).toBe("pendingReplace");
    stage.tell({ kind: "replaceRejected", revision: 1, refusal: busy });
    expect([order.status, stage.replaces]).toEqual(["filled", ["kept, busy"]]);
  });

  test("an unanswered replace is queried, and the venue's state prevails", () => {
    const { stage, order } = working();
    stage.line.runUntil(2 * NS_PER_SECOND);
    expect([order.status, stage.sent.at(-1)]).toEqual(["unknown", "query desk-1-0"]);
    const answer = (revision: number): void =>
      stage.tell({ kind: "status", query: order.query, status: "working", filledLots: 0, revision });
    // It may still be on its way.
    answer(0);
    expect([order.status, stage.replaces]).toEqual(["unknown", []]);
    stage.line.runUntil(4 * NS_PER_SECOND);
    answer(1);
    expect(order).toMatchObject({ status: "accepted", plan: { qtyLots: 15 } });
  });

  test("a replace is abandoned when it can no longer arrive", () => {
    const { stage, order } = working();
    stage.line.runUntil(9 * NS_PER_SECOND);
    stage.tell({ kind: "status", query: order.query, status: "working", filledLots: 0, revision: 0 });
    expect(order).toMatchObject({ status: "accepted", plan: { qtyLots: 10 } });
    expect(stage.replaces).toEqual(["kept, unanswered"]);
  });

  test("by nothing more when it is canceled before that has left", () => {
    const { stage, order } = working({ durable: 1 });
    stage.execution.cancel(1);
    stage.execution.onDurable(9);
    expect([order.status, stage.sent]).toEqual(["pendingCancel", ["submit desk-1-0", "cancel desk-1-0"]]);
  });

  test("an answer to an earlier replace does not settle a later one", () => {
    const { stage, order } = working();
    stage.tell({ kind: "replaced", revision: 1 });
    stage.execution.replace(1, { limitTicks: 99, midHalfTicks: 200, leavesLots: 5 });
    stage.tell({ kind: "replaced", revision: 1 });
    expect(order).toMatchObject({ status: "pendingReplace", plan: { qtyLots: 15 } });
  });
});
