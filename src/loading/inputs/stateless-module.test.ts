import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

import { RunsFolder } from "../../testing/recorded-run.ts";
import { importAgentFile, newCopy } from "./module-hooks.ts";
import { isStateless } from "./stateless-module.ts";

const IMPORT = 'import { defineAgent, NS_PER_DAY } from "tradeswarm/agents";';
const agentWith = (top: string, body = ""): string =>
  `${IMPORT} ${top}; export default defineAgent(() => { ${body}; return {}; });`.replace(" ; export", " export");

test.each([
  ["", "let count = 0; count++"],
  ['import type { A } from "./a.ts"; type B = A', ""],
  ["const WEEK = 7 * NS_PER_DAY, LOW = -1 as number", "WEEK + LOW"],
  ['export const bars = { interval: "1h", symbols: ["A"] } as const', "this.bars = { bars: 1 }"],
  ["function half(x: number) { return x / 2; } const twice = (x) => 2 * x", "twice(half(1))"],
])("a file with `%s` and an agent that does `%s` has no state", (top, body) => {
  expect(isStateless(agentWith(top, body))).toBe(true);
});

test.each([
  ["let count = 0", ""],
  ["const seen = []", ""],
  ["const pattern = /a/g", ""],
  ["const started = Date.now()", ""],
  ["const count = globalThis.count", ""],
  ["const { a } = 1", ""],
  ["const next = (() => { let n = 0; return () => n++; })()", ""],
  ["class Counter { static count = 0; }", ""],
  ["console.log(1)", ""],
  ['import { seen } from "./seen.ts"', ""],
  ['export { seen } from "./seen.ts"', ""],
  ["export const services = {}", ""],
  ["export const bars = { get interval() { return 1; } }", ""],
  ["export const bars = { ...globalThis.settings }", ""],
  ["export const bars = { history: 1 }", "bars.history++"],
  ["export const bars = { history: 1 }", "const own = { bars }"],
  ["function f() {} const A = 1", "f.count = 1"],
  ["function f() {} const A = 1", "f = () => 1"],
  ["function f() {} const A = 1", "new f()"],
  ["function f() {} const A = 1", "eval('f').count = 1"],
  ["const f = () => 1", "f(f)"],
  ["const f = function own() { own.count = 1; }", ""],
  ["", "import.meta.count = 1"],
  ["", "import('./self.ts')"],
])("a file with `%s` and an agent that does `%s` may have state", (top, body) => {
  expect(isStateless(agentWith(top, body))).toBe(false);
});

test.each([
  "export default function agent() { agent.count = 1; }",
  "const defineAgent = (create) => { let n = 0; return () => create(n++); }; export default defineAgent(() => ({}));",
])("`%s` may have state", (source) => {
  expect(isStateless(source)).toBe(false);
});

test("runs share a file without state until it is edited, and never one with state", async () => {
  using folder = new RunsFolder();
  const path = join(folder.path, "agent.mjs");
  const load = (): Promise<unknown> => importAgentFile(path, newCopy());
  writeFileSync(path, "export default () => ({});");
  const first = await load();
  expect((await load()) === first).toBe(true);
  writeFileSync(path, "let count = 0; export default () => ({ count: count++ });");
  expect(new Set([first, await load(), await load()]).size).toBe(3);
});
