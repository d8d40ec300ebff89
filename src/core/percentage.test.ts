import { expect, test } from "vitest";
import { parsePercentage } from "./percentage.ts";

test.each([
  ["2%", 2, 0.02],
  ["2 %", 2, 0.02],
  ["0%", 0, 0],
  ["250%", 250, 2.5],
  ["007%", 7, 0.07],
  ["0.7%", 0.7, 0.007],
  [".5%", 0.5, 0.005],
  ["5.%", 5, 0.05],
  ["-1.1%", -1.1, -0.011],
  ["1e-7%", 1e-7, 1e-9],
  ["2.5e-05%", 2.5e-5, 2.5e-7],
  [`1e-${"9".repeat(30)}%`, 0, 0],
])("%s is %d per cent, or %d", (text, percent, fraction) => {
  expect(parsePercentage(text)).toEqual({ percent, fraction });
});

test.each([
  "",
  "%",
  ".%",
  "-%",
  "2",
  "2bp",
  "+2%",
  "--2%",
  " 2%",
  "2% ",
  "2  %",
  "2%%",
  "1,5%",
  "1e2%",
  "0x10%",
  "NaN%",
])("%j is no percentage", (text) => {
  expect(parsePercentage(text)).toBeUndefined();
});
