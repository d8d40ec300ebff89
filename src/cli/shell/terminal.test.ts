import { afterEach, describe, expect, test, vi } from "vitest";

import { shellWord } from "./shell-word.ts";
import { compact, styled, table } from "./terminal.ts";

afterEach(() => {
  vi.unstubAllEnvs();
});

describe("styles", () => {
  const RED = "\u001B[31mx\u001B[39m";

  test.each([
    ["on a terminal", true, undefined, RED],
    ["elsewhere", false, undefined, "x"],
    ["on a terminal with NO_COLOR", true, "1", "x"],
    ["with an empty NO_COLOR, which means nothing", true, "", RED],
  ])("%s", (_name, isTTY, noColor, expected) => {
    vi.stubEnv("NO_COLOR", noColor);
    expect(styled("red", "x", { isTTY })).toBe(expected);
  });
});

test("a table aligns its first column left, the others right", () => {
  const rows = [
    ["", "agents", "P&L"],
    ["noise", "1", "-10.00"],
    ["a long name", "1,000", "3.00"],
  ];
  expect(table(rows, { indent: "  " })).toBe(
    ["               agents     P&L", "  noise             1  -10.00", "  a long name   1,000    3.00"].join("\n"),
  );
  expect(
    table([
      ["a", "1"],
      ["b", ""],
    ]),
  ).toBe("a  1\nb");
});

test.each([
  [0, "0"],
  [0.001234, "0.00123"],
  [7, "7"],
  [999.4, "999"],
  [999.9, "1k"],
  [1_234, "1.23k"],
  [-45_678, "-45.7k"],
  [999_999, "1M"],
  [2_500_000, "2.5M"],
  [1e9, "1G"],
  [Infinity, "-"],
  [Number.NaN, "-"],
])("%d in short is %s", (value, expected) => {
  expect(compact(value)).toBe(expected);
});

test.each([
  ["runs/a/2026-01-01T00-00-00Z", "runs/a/2026-01-01T00-00-00Z"],
  ["a b", "'a b'"],
  ["it's", String.raw`'it'\''s'`],
  ["momentum.meanInterval=5s", "momentum.meanInterval=5s"],
  ["$(x)", "'$(x)'"],
  ["", "''"],
])("%s as a word of a shell is %s", (text, expected) => {
  expect(shellWord(text)).toBe(expected);
});
