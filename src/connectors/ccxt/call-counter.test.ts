import { expect, test } from "vitest";
import { CallCounter } from "./call-counter.ts";

const CALL_MS = 3_000;

test("a full counter admits a read after one call's time, and a query and a cancel at once", () => {
  const counter = new CallCounter(15 * CALL_MS);
  for (let call = 0; call < 12; call++) expect(counter.take("read", CALL_MS, 0)).toBe(0);
  expect(counter.take("read", CALL_MS, 0)).toBe(CALL_MS);
  const kinds = ["read", "query", "cancel", "cancel", "cancel"] as const;
  expect(kinds.map((kind) => counter.take(kind, CALL_MS, CALL_MS))).toEqual([0, 0, 0, 0, CALL_MS]);
});

test("a refusal by the exchange fills the counter", () => {
  const counter = new CallCounter(15 * CALL_MS);
  counter.observe(1, 0);
  expect(counter.take("cancel", CALL_MS, 0)).toBe(CALL_MS);
});
