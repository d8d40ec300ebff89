import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterAll, expect, test } from "vitest";

import { readScenario } from "../../loading/inputs/read-scenario.ts";
import { netProfit } from "../../results/performance/performance.ts";
import { sessionRecord } from "../../results/performance/sources/session-record.ts";
import type { EquityRow, FillRow } from "../../results/summary/session-results.ts";
import { TwoProcesses } from "../../testing/desk/two-processes.ts";
import { DeskResults } from "./desk-results.ts";

const SCENARIO = readScenario(join(import.meta.dirname, "../../../scenarios/desk/paper.yaml"), undefined);
const folder = mkdtempSync(join(tmpdir(), "desk-results-"));
afterAll(() => rmSync(folder, { recursive: true }));

const rowsOf = (file: string): unknown[] =>
  readFileSync(join(folder, file), "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as unknown);

test("results go on after a crash, with every fill once", async () => {
  const two = new TwoProcesses(SCENARIO);
  const record = (epoch: number, market = "one"): DeskResults => {
    const { kernel, desk } = two.standalone;
    kernel.run(kernel.nowNs);
    const fundingWarnings = (): string[] => ["No funding was paid."];
    return new DeskResults(desk, {
      folder,
      market,
      epoch,
      fundingWarnings,
      isLeader: () => true,
      log: (text) => expect.fail(text),
    });
  };
  record(1);
  two.run(30e9);
  // The journal loses the next fill, so the next epoch books it again.
  two.standalone.desk.memory.listeners.add(({ kind }) => {
    if (kind === "orderPlaced") two.isDiskFull = true;
  });
  const before = rowsOf("fills.ndjson").length;
  two.run(45e9);
  expect(rowsOf("fills.ndjson").length).toBeGreaterThan(before);
  appendFileSync(join(folder, "fills.ndjson"), '{"timeNs":4');
  two.restart();
  two.isDiskFull = false;
  const results = record(2);
  two.run(80e9);
  const summary = results.finish();

  const { roster, path, record: counts } = two.standalone.desk;
  const fills = rowsOf("fills.ndjson") as FillRow[];
  expect(new Set(fills.map(({ epoch }) => epoch))).toEqual(new Set([1, 2]));
  for (const agent of summary.agents) {
    const own = fills.filter((fill) => fill.agent === agent.name);
    const lots = own.reduce((sum, { side, qty }) => sum + (side === "buy" ? 1 : -1) * Number(qty), 0);
    expect(lots).toBe(path.portfolio.subAccounts[roster.agents.indexOf(agent.name)].positions[0].lots);
    expect(agent.fills).toBe(own.length);
  }
  expect(summary.agents[0].intents).toBeGreaterThan(counts.intents[1]);
  const curve = rowsOf("equity.ndjson") as EquityRow[];
  expect([curve[0].epoch, curve.at(-1)?.profit]).toEqual([1, summary.profit]);
  const track =
    (await sessionRecord(folder, { summary, mode: "paper", originMs: 0, instrument: "ACME" })) ?? expect.unreachable();
  const ofTrades = [...track.trades, ...track.openTrades].reduce((sum, { profit }) => sum + profit, 0);
  expect([netProfit(track).toFixed(2), ofTrades.toFixed(2)]).toEqual([summary.profit, summary.profit]);
  expect(track.findings).toContainEqual({ check: "funding", severity: "warning", sentence: "No funding was paid." });
  expect(() => record(3, "another")).toThrow("cannot be continued");
});
