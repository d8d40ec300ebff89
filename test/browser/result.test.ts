import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { afterAll, afterEach, expect, test } from "vitest";

import { describeRun } from "../../src/dashboard/project/describe-run.ts";
import type { RunResult } from "../../src/runs/dashboard/protocol.ts";
import { DashboardClient } from "../../src/testing/dashboard-client.ts";
import { Harness, settled, violations } from "./harness.ts";
import { button, overflowing, panel, PHONE, shows } from "./page.ts";

const DATA = ["--data", "examples/synthetic-1d.csv", "--no-check"];

const harness = new Harness();
afterEach(async () => {
  await harness.closePages();
  expect(harness.errors.splice(0)).toEqual([]);
});
afterAll(() => harness.close());

/** Changes a run's stored figures, and returns them as they were. */
function rewrite(folder: string, change: (stored: RunResult) => object): RunResult {
  const path = join(folder, "performance.json");
  const stored = JSON.parse(readFileSync(path, "utf8")) as RunResult;
  writeFileSync(path, JSON.stringify(change(stored)));
  return stored;
}

test("a swarm's backtest opens on its stored summary and its members, and its timeline has its equity", async () => {
  const folder = harness.record("examples/swarm/faber.ts", ["backtest", "examples/swarm/turtle.ts", ...DATA]);
  const madeUp = "These prices are <b>made up</b>.";
  const { summary } = rewrite(folder, (stored) => ({ ...stored, summary: { ...stored.summary, madeUp } }));
  expect((await describeRun(folder)).isMadeUp).toBe(true);
  const { url } = await harness.serve(["dashboard", folder]);
  const page = await harness.open(url);
  await shows(
    panel(page, "Result"),
    new RegExp(`^${madeUp}\\s+${summary.verdict.text}.*Net return.*Buy and hold`, "s"),
  );
  expect(summary.otherDoubts.length + summary.notes.length).toBeGreaterThan(0);
  expect(await panel(page, "Doubts").locator("p:visible").count()).toBe(summary.doubts.length);
  await shows(panel(page, "Members"), /faber\s+50\.0%.*turtle\s+50\.0%/s);
  await panel(page, "P&L by member").locator("canvas").waitFor();
  expect(await page.getByRole("alert").count()).toBe(0);
  expect(await violations(page)).toEqual([]);
  await page.setViewportSize(PHONE);
  await settled(page);
  expect(await overflowing(page)).toEqual([]);

  await button(page, "Overview").click();
  await shows(page.getByRole("banner"), /Made-up prices/);
  await button(page, "Timeline").click();
  await page.getByRole("img", { name: "Equity over the run" }).waitFor();
  const { history } = await new DashboardClient(url).until(({ status }) => status.phase === "ended");
  expect(history.points.at(-1)?.equity).toEqual([expect.closeTo(Number(summary.curve.equity.at(-1)), 1)]);
});

test("a backtest without a stored summary gets one that sends the reader to its report, and old addresses hold", async () => {
  const folder = harness.record("examples/ema-cross.ts", ["backtest", ...DATA]);
  const { summary } = rewrite(folder, (stored) => ({ ...stored, summary: undefined }));
  const { url } = await harness.serve(["dashboard", folder]);
  const replayed = await new DashboardClient(url).get<RunResult>("/api/summary");
  expect(replayed.summary.figures).toEqual(summary.figures);
  const page = await harness.open(url);
  await shows(panel(page, "Doubts"), /Not checked: .* in its report/);
  await panel(await harness.open(`${url}&time=0`), "Price").waitFor();
  await panel(await harness.open(`${url}&view=results`), "Report").waitFor();
});

test("a backtest that cannot be run again shows its stored result, trades and equity", async () => {
  const folder = harness.record("examples/swarm/faber.ts", [
    "backtest",
    "--data=examples/synthetic-1d.csv",
    "--no-check",
  ]);
  const { url } = await harness.serve(["dashboard", folder, "--agents", harness.folder]);
  const page = await harness.open(url);
  await shows(page.getByRole("alert"), /cannot be replayed/);
  await shows(panel(page, "Result"), /Net return/);
  await button(page, "Trades").click();
  await shows(panel(page, "Trades"), /\d+ trades/);
  await panel(page, "P&L as stored").locator("canvas").waitFor();
  expect(await page.getByRole("navigation").innerText()).not.toContain("Overview");
});
