import { expect, test } from "vitest";
import { QuotePace } from "./quote-pace.ts";
import type { RateLimit } from "./send-budget.ts";

/** Each ladder sends all that it may, ten times a second for a minute. @returns by ladder, the tenth of a second of each order */
function sentBy(ladders: number, limits: RateLimit[]): number[][] {
  const pace = new QuotePace(limits);
  const sent = Array.from({ length: ladders }, (): number[] => []);
  for (let tenth = 0; tenth < 600; tenth++)
    for (const [ladder, own] of sent.entries())
      for (let left = pace.allowance(ladder, tenth * 1e8); left > 0; left--) {
        pace.onOrder(ladder, tenth * 1e8);
        own.push(tenth);
      }
  return sent;
}

const SPOT: RateLimit = { messages: 100, windowNs: 10e9, counts: "orders" };

test("a fifth of each window stays free, and no second is without an order", () => {
  const [sent] = sentBy(1, [SPOT]);
  expect(sent.filter((tenth) => tenth < 100)).toHaveLength(79);
  expect(new Set(sent.map((tenth) => Math.floor(tenth / 10))).size).toBe(60);
});

test("the tightest limit counts, and one on all messages leaves room for the cancels", () => {
  expect(sentBy(1, [SPOT, { messages: 200, windowNs: 60e9 }])[0]).toHaveLength(79);
});

test("ladders take turns", () => {
  for (const own of sentBy(3, [SPOT])) expect(own.length).toBeGreaterThan(110);
});
