import { stripTypeScriptTypes } from "node:module";
import { runInNewContext } from "node:vm";

import { expect, test } from "vitest";

import { SAFEPOINT, withSafepoints } from "./safepoints.ts";

test.each<[string, unknown, number]>([
  ["let n = 0; for (; n < 3; n++); n", 3, 3],
  ["let n = 0; do n++\nwhile (n < 2)\nn", 2, 2],
  ["let n = 0; outer: for (const a of [1, 2]) for (const b in [1]) { n += a; continue outer }\nn", 3, 4],
  ["let f; for (const a of [1]) f = (b) => () => ({ c: a + b }) // €😀\nf(2)().c", 3, 3],
  ["(function () { 'use strict'\nreturn typeof this })()", "undefined", 1],
  ["class A { *#b() { yield 1 } get c() { return [...this.#b()][0] } } new A().c", 1, 2],
  ["type F = (a: number) => void; const f = <T,>(a: T): T => a as T; f<string>('for (;;);')", "for (;;);", 1],
])("safepoints keep the meaning and the lines of %j", (source, value, safepoints) => {
  let passed = 0;
  const changed = withSafepoints(source);
  expect(runInNewContext(stripTypeScriptTypes(changed), { [SAFEPOINT]: () => passed++ })).toBe(value);
  expect(passed).toBe(safepoints);
  expect(changed.split("\n")).toHaveLength(source.split("\n").length);
});

test("a syntax error is left for Node to report", () => {
  expect(withSafepoints("for (;;) {")).toBe("for (;;) {");
});
