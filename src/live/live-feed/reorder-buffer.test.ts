import { afterEach, expect, test, vi } from "vitest";

import { REORDER_MS, ReorderBuffer } from "./reorder-buffer.ts";

afterEach(() => void vi.useRealTimers());

const KINDS = { d: "bookDelta", t: "trade", s: "bookSnapshot", m: "markPrice" } as const;

// A kind's letter and the venue's time.
test.each([
  ["t1 d2", "t1 d2"],
  ["d2 t1 t2 t3", "t1 t2 d2 t3"],
  ["d1 d3 m1 d4 t2", "d1 t2 d3 m1 d4"],
  ["d2 s3 t1", "d2 s3 t1"],
])("%s is played as %s", (received, played) => {
  vi.useFakeTimers();
  const released: string[] = [];
  const buffer = new ReorderBuffer<string>((item) => released.push(item));
  for (const item of received.split(" ")) {
    buffer.add({ kind: KINDS[item[0] as keyof typeof KINDS], eventNs: Number(item[1]) }, item);
    vi.advanceTimersByTime(10);
  }
  vi.advanceTimersByTime(REORDER_MS);
  expect(released.join(" ")).toBe(played);
});
