import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

import { netProfit } from "../../runs/performance/performance.ts";
import { RunsFolder } from "../../testing/recorded-run.ts";
import { prepare } from "../program/options.ts";
import { runBacktest } from "../run-backtest.ts";
import { SpareThread } from "./spare-thread.ts";

const EXAMPLES = join(import.meta.dirname, "../../../examples");
const data = join(EXAMPLES, "synthetic-1d.csv");

test("a rerun on the spare thread returns what it does here, to the last bit", async () => {
  const strategy = join(EXAMPLES, "strategies/dip.ts");
  using prepared = await prepare("backtest", { strategy, data, interval: "1d", from: "2021-06", fee: "3bp" }, {});
  const { inputs, settings } = prepared;
  await using spare = SpareThread.open(strategy, inputs, settings);
  const changes = [{ delayBars: 1 }, { intrabar: "best" }] as const;
  for (const change of changes) spare?.start(change);
  const here = [{}, ...changes].map((change) => runBacktest({ ...settings, ...inputs, ...change }));
  const [own, ...returns] = here.map((record) => netProfit(record) / record.startingCash);
  expect(await Promise.all(changes.map(async (change) => spare?.returnWith(change)))).toEqual(returns);
  expect(returns).not.toContain(own);
  expect(await spare?.returnWith({ delayBars: 2 })).toBeUndefined();
});

test("a rerun that is stopped is left to the check, and a strategy with a service gets no thread", async () => {
  using folder = new RunsFolder();
  const open = async (name: string, code: string) => {
    const strategy = join(folder.path, name);
    writeFileSync(strategy, `${code}\nexport default () => ({ onBar() {} });`);
    using prepared = await prepare("backtest", { strategy, data }, {});
    return SpareThread.open(strategy, prepared.inputs, prepared.settings);
  };
  await using spare = await open("idle.mjs", "");
  spare?.start({ delayBars: 1 });
  spare?.stop();
  expect([spare?.hasStarted, await spare?.returnWith({ delayBars: 1 })]).toEqual([true, undefined]);
  expect(await open("asks.mjs", "export const services = { oracle: () => 1 };")).toBeUndefined();
});
