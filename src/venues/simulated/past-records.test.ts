import { expect, test } from "vitest";

import { Side } from "../../model/side.ts";
import { DONE_ORDERS_MAX, DoneOrders, FILLS_MAX, PastFills } from "./past-records.ts";

test("an order whose key was used before outlasts the earlier one", () => {
  const done = new DoneOrders();
  done.add(0, { filledLots: 1, revision: 2 }, 3);
  done.add(0, { filledLots: 4, revision: 5 }, 6);
  for (let key = 1; key < DONE_ORDERS_MAX; key++) done.add(key, { filledLots: 0, revision: 0 }, 7);
  expect(done.get(0)).toEqual({ filledLots: 4, revision: 5, endedNs: 6 });
  done.add(DONE_ORDERS_MAX, { filledLots: 0, revision: 0 }, 8);
  expect(done.get(0)).toBeUndefined();
});

test("fills come back whole, and one too many drops the older half", () => {
  const fills = new PastFills();
  const fillAt = (timeNs: number) => ({
    timeNs,
    instrument: 2,
    orderId: 3,
    side: Side.sell,
    priceTicks: 5,
    qtyLots: 6,
    isMaker: timeNs % 2 === 0,
    tradeId: 8,
    feeUnits: -(2 ** 52),
  });
  for (let timeNs = 0; timeNs <= FILLS_MAX; timeNs++) fills.add(fillAt(timeNs));
  expect(fills.since(FILLS_MAX - 1)).toEqual([fillAt(FILLS_MAX - 1), fillAt(FILLS_MAX)]);
  expect(fills.since(0)[0]).toEqual(fillAt(FILLS_MAX / 2));
});
