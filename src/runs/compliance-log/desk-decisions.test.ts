import { afterAll, beforeAll, expect, test } from "vitest";

import { deskScenario } from "../../testing/desk/desk-world.ts";
import { quote, scripted } from "../../testing/desk/scripted-agent.ts";
import type { LogObject } from "../../testing/exported-log.ts";
import { exportedRows } from "../../testing/exported-log.ts";
import { RunsFolder } from "../../testing/recorded-run.ts";

const DESK = [
  "limits: [{ scope: agent, of: ann-1, limit: orderLotsMax, value: 50 }, { scope: portfolio, limit: drawdownMax, value: 1000, at: 1s }]",
  "kill: [{ at: 3s, grade: halt, scope: strategy, of: ann }, { at: 5s, grade: release, scope: strategy, of: ann }]",
  "strategies: [{ name: ann, switches: [{ at: 7s, to: disabled }] }]",
];
const WHEN = ["sequence", "event", "timeNs", "time", "source"];

/** Ann asks for too much, for something while she is halted, for something that is no quantity, and when she is off. */
const ann = scripted(
  Object.fromEntries(
    [
      [2, 80],
      [4, 10],
      [6, 0.5],
      [8, 10],
    ].map(([second, qtyLots]) => [
      second,
      (agent, market) => void agent.submit(market, { side: "sell", qtyLots, priceTicks: 100_100, timeInForce: "FOK" }),
    ]),
  ),
);
const factories = { ann, mm: scripted({ 1: quote(100_000) }) };

const folder = new RunsFolder();
let journal = "";
let rows: LogObject[] = [];

beforeAll(async () => {
  const scenario = deskScenario({
    inside: { ann },
    outside: { mm: factories.mm },
    desk: DESK.join(", "),
    duration: "10s",
  });
  ({ journal } = (await folder.record(scenario, { factories })).directory);
  rows = await exportedRows({ journal, factories, query: { source: "desk" } });
});
afterAll(() => {
  folder[Symbol.dispose]();
});

test("the log records a desk's denials, kills, limit changes and switches, with author and reason", () => {
  const ofAnn = { agent: "alpha", scope: "strategy ann" };
  const denied = { kind: "intentDenied", agent: "alpha", by: "ann-1", venue: "XSIM", instrument: "ACME", side: "sell" };
  const limit = { kind: "limitChanged", agent: "alpha", previousSetting: "none" };
  const logged = rows.map((row) => {
    const fields = Object.entries(row).filter(([name]) => !WHEN.includes(name));
    return [Number(row["timeNs"]) / 1e9, Object.fromEntries(fields)];
  });
  expect(logged).toEqual([
    [0, { ...limit, by: "configuration", scope: "agent ann-1", limit: "orderLotsMax", setting: "50" }],
    [1, { ...limit, by: "scenario", scope: "portfolio", limit: "drawdownMax", setting: "1000.00" }],
    [2, { ...denied, price: "1001.00", qty: "80", reason: "orderSize", scope: "agent ann-1" }],
    [3, { ...ofAnn, kind: "killEngaged", by: "scenario", setting: "halt" }],
    [4, { ...denied, price: "1001.00", qty: "10", reason: "tradingHalted", scope: "strategy ann" }],
    [5, { ...ofAnn, kind: "killReleased" }],
    [6, { ...denied, price: "1001.00", qty: "0", reason: "invalidIntent" }],
    [7, { ...ofAnn, kind: "strategySwitched", by: "scenario", reason: "requested", setting: "disabled" }],
    [8, { ...denied, price: "1001.00", qty: "10", reason: "strategyDisabled" }],
  ]);
});

test("decisions are asked for by kind, by desk and by instrument", async () => {
  const ask = (query: Parameters<typeof exportedRows>[0]["query"]): Promise<LogObject[]> =>
    exportedRows({ journal, factories, query: { source: "desk", ...query } });
  expect(await ask({ kinds: ["intentDenied"] })).toEqual(rows.filter(({ kind }) => kind === "intentDenied"));
  expect(await ask({ agents: ["alpha"], instruments: ["ACME"] })).toEqual(rows);
  expect(await ask({ agents: ["mm"] })).toEqual([]);
});
