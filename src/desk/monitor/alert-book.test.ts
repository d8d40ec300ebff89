import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import type { AlertCause } from "./alert-book.ts";
import { AlertBook, ALERTS_ACTIVE_MAX, ALERTS_ENDED_MAX, SETTLE_NS } from "./alert-book.ts";

const stray: AlertCause = { name: "strayEvent", subject: "ALPHA", detail: "canceled: x" };

test("the same cause again is the same alert, until it has been gone for a while", () => {
  const book = new AlertBook();
  book.raise(stray, 0);
  book.raise({ ...stray, detail: "canceled: y" }, SETTLE_NS - 1);
  expect(book.settle(SETTLE_NS)).toEqual([]);
  expect([...book.active]).toMatchObject([{ subject: "ALPHA", detail: "canceled: y", sinceNs: 0, count: 2 }]);
  expect(book.settle(2 * SETTLE_NS - 1)).toMatchObject([{ count: 2, endedNs: SETTLE_NS - 1 }]);
  book.raise(stray, 3 * SETTLE_NS);
  expect([...book.active]).toMatchObject([{ sinceNs: 3 * SETTLE_NS, count: 1 }]);
  expect(book.counts).toEqual(new Map([["strayEvent", 2]]));
});

test("alerts about different things, and of different kinds, are different alerts", () => {
  const book = new AlertBook();
  book.raise(stray, 0);
  book.raise({ ...stray, subject: "BETA" }, 0);
  book.raise({ ...stray, name: "venueExcluded" }, 0);
  expect(book.activeCount).toBe(3);
});

test("an alert resolves when its cause is gone, and a flapping cause is one alert", () => {
  const book = new AlertBook();
  let isStale = true;
  const cause = { name: "feedStale", subject: "ACME", detail: "", isOver: () => !isStale } as const;
  for (let second = 0; second < 200; second++) {
    // Gone for 10 s in every 20, then for good.
    isStale = second < 100 && second % 20 < 10;
    if (isStale) book.raise(cause, second * NS_PER_SECOND);
    const over = book.settle(second * NS_PER_SECOND);
    expect(over.length).toBe(second === 120 ? 1 : 0);
  }
  expect(book.ended).toMatchObject([{ sinceNs: 0, endedNs: 90 * NS_PER_SECOND, count: 5 }]);
});

test("an alert that is ended explicitly resolves at once", () => {
  const book = new AlertBook();
  let isEngaged = true;
  book.raise({ name: "killEngaged", subject: "portfolio", detail: "", isOver: () => !isEngaged, settleNs: 0 }, 0);
  expect(book.settle(1)).toEqual([]);
  isEngaged = false;
  expect(book.settle(2)).toMatchObject([{ endedNs: 2 }]);
});

test("no more alerts are kept than a person could look at", () => {
  const book = new AlertBook();
  for (let order = 0; order < ALERTS_ACTIVE_MAX + 3; order++)
    book.raise({ name: "strayEvent", subject: `order ${order}`, detail: "" }, 0);
  expect([book.activeCount, book.unkept]).toEqual([ALERTS_ACTIVE_MAX, 3]);
  book.settle(SETTLE_NS);
  book.raise(stray, SETTLE_NS);
  book.settle(2 * SETTLE_NS);
  expect(book.ended).toHaveLength(ALERTS_ENDED_MAX);
  expect(book.ended.at(-1)?.subject).toBe("ALPHA");
});
