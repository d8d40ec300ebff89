import { globSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";

import { readBacktestManifest } from "../../src/backtest/replay/backtest-manifest.ts";
import { reloadInputs } from "../../src/backtest/replay/reload-inputs.ts";
import { rerunToday, RULES_BESIDE_READING } from "../../src/backtest/replay/rerun-today.ts";
import { CHANGED_RULES, KEPT_RULES } from "../../src/core/changed-rules.ts";
import { ROOT, Workplace } from "../e2e/command-line.ts";

const place = new Workplace();
/** It buys once for each time that its module is loaded. */
const AGENT = `export const bars = {};
let hasBought = false;
export default ({ market, indicators }) => {
  const mean = indicators.sma(20);
  return { onBar(agent, bar) {
    if (hasBought || !(bar.close > mean.value)) return;
    hasBought = true;
    agent.submit(market, { side: "buy", qty: 1, orderType: "market" });
  } };
};`;

/** Stores a backtest, loads its inputs again, and then takes its data away. */
async function rerunWithoutData(rules: string): ReturnType<typeof rerunToday> {
  const data = place.write("days.csv", readFileSync(join(ROOT, "examples/synthetic-1d.csv")));
  const stored = await place.json(
    "backtest",
    place.write("once.mjs", AGENT),
    "--data",
    data,
    "--rules",
    rules,
    "--no-check",
  );
  const run = resolve(place.path, String(stored["run"]));
  const manifest = readBacktestManifest(run);
  const inputs = await reloadInputs(manifest, run, {});
  rmSync(place.file(data));
  return rerunToday(manifest, inputs);
}

test("rules that do not change reading are tried on the loaded data, each with a fresh agent", async () => {
  const today = await rerunWithoutData("no-series,no-fair-start");
  expect(today).toMatchObject({ totalReturn: expect.any(Number) as unknown, met: ["fair-start"] });
  expect(today?.totalReturn).not.toBe(0);
});

test.each(["files-as-meant", "session-bars"])("the data is read again for %s", async (name) => {
  expect((await rerunWithoutData(`no-${name}`))?.refusal).toContain("days.csv");
});

test("no reader of data asks for a rule that is said not to change reading, or for a part of one", () => {
  const names = KEPT_RULES.filter((name) => {
    const { isPart, needs } = CHANGED_RULES[name];
    return RULES_BESIDE_READING.some((each) => each === (isPart === true ? needs : name));
  }).join("|");
  const asks = new RegExp(String.raw`\["(?:${names})"\]|rules(?:Of\(\w+\))?\.(?:${names})\b`);
  const readers = globSync(["src/data/**/*.ts", "src/backtest/{*-data,funding-by-symbol,spellings}.ts"], { cwd: ROOT });
  expect(readers).toContain(join("src/data/time/settle-days.ts"));
  expect(readers.filter((file) => asks.test(readFileSync(join(ROOT, file), "utf8")))).toEqual([]);
});
