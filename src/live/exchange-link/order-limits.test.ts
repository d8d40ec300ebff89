import { expect, test } from "vitest";
import { type PublishedLimit, RequestBudget } from "../../connectors/binance/client/request-budget.ts";
import { QuotePace } from "../../desk/execution/quote-pace.ts";
import { OrderLimits } from "./order-limits.ts";

const limit = (rateLimitType: string, most: number, seconds: number): PublishedLimit => ({
  rateLimitType,
  limit: most,
  interval: "SECOND",
  intervalNum: seconds,
});
const SPOT = { orderWeight: 1, limits: [limit("REQUEST_WEIGHT", 6_000, 60), limit("ORDERS", 100, 10)] };
const USDM = {
  orderWeight: 0,
  limits: [limit("REQUEST_WEIGHT", 2_400, 60), limit("ORDERS", 300, 10), limit("ORDERS", 1_200, 60)],
};

test.each([SPOT, USDM])(
  "a ladder at full pace, with its cancels, fits Binance's budget (%#)",
  ({ orderWeight, limits }) => {
    // It is worst to begin just before a window, whose edge counts twice.
    for (const startMs of [0, 30_000, 59_500]) {
      let nowMs = startMs;
      const budget = new RequestBudget(() => nowMs);
      budget.setClock(nowMs);
      budget.setLimits(limits);
      const pace = new QuotePace(budget.orderLimits);
      const waits: number[] = [];
      for (; nowMs < startMs + 130_000; nowMs += 10) {
        if (nowMs % 1_000 === 0) waits.push(budget.take("read", 5));
        if (pace.allowance("ladder", nowMs * 1e6) === 0) continue;
        pace.onOrder("ladder", nowMs * 1e6);
        waits.push(budget.take("order", orderWeight) + budget.take("cancel", 1));
      }
      expect(waits.length).toBeGreaterThan(700);
      expect(Math.max(...waits)).toBe(0);
    }
  },
);

test("an order beyond the limit is told the limit, live and on paper, and the desk hears of each change", () => {
  const budget = new RequestBudget(() => 0);
  budget.setLimits(SPOT.limits);
  const told: unknown[] = [];
  const logged: string[] = [];
  const limits = new OrderLimits({
    read: () => budget.orderLimits,
    nowNs: () => 0,
    tell: (message) => void told.push(message),
    log: (text) => void logged.push(text),
  });
  limits.refresh();
  for (let order = 0; order < 101; order++) {
    budget.take("order", 1);
    limits.onPaperOrder();
    limits.refresh();
  }
  expect(budget.shortage).toContain("takes 100 orders in 10 s");
  expect(logged).toEqual([expect.stringContaining("takes 100 orders in 10s")]);
  budget.setLimits([limit("ORDERS", 50, 10)]);
  limits.refresh();
  expect(told).toMatchObject([100, 50].map((messages) => ({ limits: [{ messages, windowNs: 1e10 }] })));
});
