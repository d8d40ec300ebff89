import { expect, test } from "vitest";
import { RateBucket } from "./rate-bucket.ts";

test("reads leave room for orders, orders for exits, and exits for cancels, in every window", () => {
  const bucket = new RateBucket(1_000);
  const admitted = (nowMs: number): number[] =>
    (["read", "order", "exit", "cancel"] as const).map(
      (kind) =>
        Array.from({ length: 200 }).filter(() => {
          const waitMs = bucket.take(kind, 10, nowMs);
          bucket.answered({ takenMs: nowMs, nowMs });
          return waitMs === 0;
        }).length,
    );
  expect(admitted(500)).toEqual([70, 10, 10, 10]);
  expect(bucket.take("cancel", 10, 1_499)).toBe(1);
  expect(bucket.take("order", 10, 1_500)).toBe(300);
  expect(admitted(1_800)).toEqual([70, 10, 10, 10]);
  bucket.observe(0.9, 4_000);
  expect(admitted(3_200)).toEqual([0, 0, 0, 100]);
  expect(admitted(4_500)).toEqual([70, 10, 10, 10]);
});

test("a request counts for a window after its answer, and not for ever without one", () => {
  const bucket = new RateBucket(1_000);
  bucket.take("read", 700, 0);
  bucket.answered({ takenMs: 0, nowMs: 900 });
  expect([1_000, 1_900, 5_899, 5_900].map((nowMs) => bucket.take("read", 700, nowMs))).toEqual([900, 0, 1, 0]);
});
