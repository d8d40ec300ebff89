import { expect, test } from "vitest";
import { numberParameters } from "./number-parameters.ts";

test.each([
  ["a.ts", 'const { size = "25%", fast = 20, share: part = 0.5 } = setup.parameters;', ["fast=20", "share=0.5"]],
  ["a.js", "export default ({ parameters: { slow = 1_000 } }) => sma(parameters.fast ?? 5);", ["slow=1000", "fast=5"]],
  ["a.ts", "// const { old = 3 } = parameters\nconst { other = 4 } = agent; parameters[key] ?? 5;", []],
  ["a.ts", "const { fast = 20 = parameters", []],
  ["a.py", 'def __init__(\n self,\n size: str = "5", # old=3,\n look: int = 90, top=0.5):', ["look=90", "top=0.5"]],
])("%s with %j has %j", (file, source, expected) => {
  expect(numberParameters(file, source).map((pair) => pair.join("="))).toEqual(expected);
});
