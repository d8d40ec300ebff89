import { expect, test } from "vitest";

import { JournalLag } from "./journal-lag.ts";

test("reports an entry's time to durability and the number of pending entries", () => {
  const lag = new JournalLag();
  // An earlier epoch has written six.
  lag.onWritten(7, 100);
  lag.onWritten(8, 150);
  expect([lag.waiting, lag.lagNs(160)]).toEqual([2, 60]);
  lag.onDurable(7, 170);
  expect([lag.waiting, lag.lagNs(900)]).toEqual([1, 70]);
  lag.onWritten(9, 1_000);
  lag.onDurable(9, 1_020);
  expect([lag.waiting, lag.lagNs(9_000)]).toEqual([0, 20]);
});

test("a disk that takes nothing is further behind by the moment", () => {
  const lag = new JournalLag();
  lag.onWritten(1, 0);
  lag.onDurable(1, 5);
  for (let entry = 2; entry < 100; entry++) lag.onWritten(entry, entry * 1_000);
  expect([lag.waiting, lag.lagNs(100_000)]).toEqual([98, 98_000]);
});

test("an entry that is durable at once, as in a run, has no lag", () => {
  const lag = new JournalLag();
  for (let entry = 1; entry < 10; entry++) {
    lag.onDurable(entry, entry * 1_000);
    lag.onWritten(entry, entry * 1_000);
  }
  expect([lag.waiting, lag.lagNs(1_000_000)]).toEqual([0, 0]);
  // Until its disk fails, and once that is over.
  lag.onWritten(10, 10_000);
  lag.onDurable(10, 90_000);
  expect(lag.lagNs(90_000)).toBe(80_000);
  lag.onDurable(11, 91_000);
  lag.onWritten(11, 91_000);
  expect(lag.lagNs(91_000)).toBe(0);
});
