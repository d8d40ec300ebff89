import { expect, test } from "vitest";

import { settingsOf, variantsOf } from "./variants.ts";

test.each([
  ["10ms,50ms, 10ms", ["10ms", "50ms"]],
  ["1..5:2", [1, 3, 5]],
  ["0.1..0.3", [0.1, 0.2, 0.3]],
  ["10ms..50ms:20ms", ["10ms", "30ms", "50ms"]],
  ["500ms..1.5s:500ms", ["500ms", "1s", "1.5s"]],
  ["1Mbit..3Mbit", ["1Mbit", "2Mbit", "3Mbit"]],
  ["09:30,10:00", ["09:30", "10:00"]],
  ["../a.ts,../b.ts", ["../a.ts", "../b.ts"]],
  ['null,{ a: [1, 2], b: "}," },"7"', ["null", '{ a: [1, 2], b: "}," }', '"7"']],
  ["1,0.10000000000000001", [1, "0.10000000000000001"]],
])("the values of %s", (list, values) => {
  expect(variantsOf([`x=${list}`], []).map(({ x }) => x)).toEqual(values);
});

test.each(["x=1", "x=1,1", "x=1,,2", "x=10..90ms", "x=1,5ms..9ms", "x=9ms..1ms", "x=1..1001", "1,2"])(
  "%s is refused",
  (vary) => {
    expect(() => variantsOf([vary], [])).toThrow("--vary: expected");
  },
);

test("several paths make a grid, which a condition thins out", () => {
  const variants = variantsOf(["low=1ms,2s", "high=500ms,3s"], ["low<high"]);
  expect(variants.map((variant) => settingsOf(variant).join(" "))).toEqual([
    "low=1ms high=500ms",
    "low=1ms high=3s",
    "low=2s high=3s",
  ]);
});
