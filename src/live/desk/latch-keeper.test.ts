import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterAll, beforeEach, expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import type { Kill } from "../../desk/monitor/kill-switch.ts";
import { VOLATILITY_HALT } from "../../desk/monitor/volatility-halts.ts";
import { readScenario } from "../../loading/inputs/read-scenario.ts";
import { deskScenarioText } from "../../testing/desk/desk-scenario-text.ts";
import { TwoProcesses } from "../../testing/desk/two-processes.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { DeskFolder } from "./desk-folder.ts";
import type { LatchedKill } from "./kill-latch.ts";
import { KillLatch } from "./kill-latch.ts";
import { LatchKeeper } from "./latch-keeper.ts";

const SCENARIO = readScenario(join(import.meta.dirname, "../../../scenarios/desk/paper.yaml"), undefined);
const folder = new DeskFolder(mkdtempSync(join(tmpdir(), "tradeswarm-latch-")));
const latch = new KillLatch(folder);
afterAll(() => rmSync(folder.path, { recursive: true }));
beforeEach(() => rmSync(folder.file("kill.json"), { force: true }));

const settled = () => (JSON.parse(latch.text) as { settled: unknown[] }).settled;
const killOf = (scope: LatchedKill["scope"], name: string, grade: LatchedKill["grade"] = "halt"): LatchedKill => ({
  scope,
  name,
  grade,
  by: "ann",
  at: "2030-01-01T00:00:00.000Z",
});
const EVERYTHING = killOf("portfolio", "portfolio");
const TRENDS = killOf("strategy", "trends", "reduceOnly");

/** A desk that has just started, and its keeper. */
function stage(two = new TwoProcesses(SCENARIO)): {
  keeper: LatchKeeper;
  turn: () => void;
  engaged: () => readonly string[];
  kills: () => readonly Kill[];
} {
  const { kernel, desk, actor } = two.standalone;
  kernel.run(kernel.nowNs);
  const keeper = new LatchKeeper(latch, desk, (operation) => kernel.inject(actor, operation, kernel.nowNs));
  return {
    keeper,
    turn: () => kernel.run(kernel.nowNs + NS_PER_SECOND),
    kills: () => desk.kill.engaged,
    engaged: () => desk.kill.engaged.map(({ scope, grade }) => `${grade} ${scope.name}`),
  };
}

test("a desk starts with the latched kills", () => {
  latch.engage(EVERYTHING);
  latch.engage(TRENDS);
  const { keeper, turn, engaged } = stage();
  keeper.begin();
  turn();
  expect(engaged()).toEqual(["halt portfolio", "reduceOnly trends"]);
});

test("what a person stops is on the disk first, and what is released is gone from there", () => {
  const { keeper, turn, engaged } = stage();
  keeper.begin();
  keeper.engage(TRENDS);
  expect(latch.read()).toEqual([TRENDS]);
  expect(engaged()).toEqual([]);
  turn();
  keeper.follow();
  turn();
  expect(engaged()).toEqual(["reduceOnly trends"]);
  keeper.release(TRENDS);
  turn();
  keeper.follow();
  expect(engaged()).toEqual([]);
  expect(latch.read()).toEqual([]);
});

test("what another process latches stops a desk that runs", () => {
  const { keeper, turn, engaged } = stage();
  keeper.begin();
  keeper.follow();
  latch.engage(EVERYTHING);
  for (let beat = 0; beat < 3; beat++) {
    keeper.follow();
    turn();
  }
  expect(engaged()).toEqual(["halt portfolio"]);
  expect(latch.read()).toEqual([EVERYTHING]);
});

test("what a desk has stopped right before it died holds, and what was released while it did not run does not", () => {
  const two = new TwoProcesses(SCENARIO);
  two.run(NS_PER_SECOND);
  const { desk } = two.standalone;
  const scope = desk.path.risk.desk.scopes.find("strategy", "trends")!;
  desk.kill.engage(scope, "reduceOnly", { by: "circuit breaker: loss", nowNs: NS_PER_SECOND });
  two.restart();
  const second = stage(two);
  second.keeper.begin();
  two.run(2 * NS_PER_SECOND);
  expect(second.engaged()).toEqual(["reduceOnly trends"]);
  second.keeper.follow();
  expect(latch.read()).toMatchObject([{ scope: "strategy", name: "trends", grade: "reduceOnly" }]);
  latch.settle(latch.read()[0]);
  two.restart();
  const third = stage(two);
  third.keeper.begin();
  two.run(3 * NS_PER_SECOND);
  third.keeper.follow();
  expect([third.engaged(), latch.read(), settled()]).toEqual([[], [], []]);
});

test("a volatility halt is still one after a restart, and ends by itself at its time", () => {
  const halts = "[{ instrument: ACME, movePercent: 99, within: 10s, pause: 20s }]";
  const two = new TwoProcesses(
    parseScenario(deskScenarioText(`    monitor: { volatilityHalts: ${halts} }\n`), "desk.yaml"),
  );
  // Before there is an order that would have to be canceled.
  const nowNs = NS_PER_SECOND / 10;
  two.run(nowNs);
  const { desk } = two.standalone;
  const scope = desk.path.risk.desk.scopes.find("instrument", "ACME")!;
  desk.kill.engage(scope, "reduceOnly", { by: VOLATILITY_HALT, nowNs });
  const before = stage(two);
  for (let beat = 0; beat < 2; beat++) before.keeper.follow();
  for (const [life, atNs] of [5, 19].entries()) {
    two.restart();
    const { keeper, engaged } = stage(two);
    keeper.begin();
    two.run(atNs * NS_PER_SECOND);
    keeper.follow();
    expect([life, engaged()]).toEqual([life, ["reduceOnly ACME"]]);
  }
  two.restart();
  const { keeper, engaged } = stage(two);
  keeper.begin();
  two.run(22 * NS_PER_SECOND);
  keeper.follow();
  expect(engaged()).toEqual([]);
  expect(latch.read()).toEqual([]);
});

test("a desk distinguishes an operator from the watcher, and reports the operator's name", () => {
  latch.engage(EVERYTHING);
  latch.engage({ ...TRENDS, by: "watcher" });
  latch.engage(killOf("venue", "XSIM"));
  latch.engage({ ...killOf("instrument", "ACME"), by: "journal" });
  const { keeper, turn, kills } = stage();
  keeper.begin();
  turn();
  expect(kills().map(({ by }) => by)).toEqual(["operator", "watcher", "operator", "journal"]);
  const named = kills().map(({ scope, grade, by }) =>
    keeper.engagedBy({ scope: scope.kind, name: scope.name, grade, by }),
  );
  expect(named).toEqual(["ann", "watcher", "ann", "journal"]);
});

/** The next file that this process replaces in the folder finds the disk full. */
const fillDisk = (): void => symlinkSync("/dev/full", folder.file(`kill.json.${process.pid}.new`));

test("a full disk takes what is stopped in the place of what was there", () => {
  const { keeper } = stage();
  keeper.begin();
  for (const kill of [TRENDS, EVERYTHING]) {
    fillDisk();
    keeper.engage(kill);
  }
  expect(latch.read()).toEqual([TRENDS, EVERYTHING]);
  fillDisk();
  keeper.release(TRENDS);
  expect(latch.read()).toEqual([EVERYTHING]);
});

test("a full disk does not prevent a kill, which is persisted later", () => {
  const { keeper, turn, engaged } = stage();
  keeper.begin();
  rmSync(folder.file("kill.json"));
  fillDisk();
  keeper.engage(TRENDS);
  turn();
  expect([engaged(), latch.read()]).toEqual([["reduceOnly trends"], []]);
  fillDisk();
  expect(() => keeper.follow()).toThrow(/kill\.json cannot be written: ENOSPC/);
  keeper.follow();
  expect(latch.read()).toMatchObject([{ scope: "strategy", name: "trends", grade: "reduceOnly" }]);
});

test("a scope that the desk does not have is refused, and nothing is written", () => {
  const { keeper } = stage();
  expect(() => keeper.engage(killOf("strategy", "trend"))).toThrow("the desk has no strategy trend: expected ");
  expect(latch.read()).toEqual([]);
});

test.each(['{"kills": [{"scope"', "", '{"kills":[{}]}'])(
  "the unreadable latch %j halts everything until it is released",
  (text) => {
    writeFileSync(folder.file("kill.json"), text);
    const { keeper, turn, engaged } = stage();
    keeper.begin();
    turn();
    keeper.follow();
    expect(engaged()).toEqual(["halt portfolio"]);
    keeper.release(EVERYTHING);
    turn();
    expect([engaged(), latch.read()]).toEqual([[], []]);
  },
);

test("a kill stays latched if a starting desk is slow to lift the halt of its last shutdown", () => {
  const { keeper, turn, engaged } = stage();
  keeper.engage({ ...EVERYTHING, by: "shutdown" });
  turn();
  const flatten = killOf("portfolio", "portfolio", "flatten");
  latch.text = JSON.stringify({ kills: [flatten], settled: [{ scope: "portfolio", name: "portfolio" }] });
  keeper.begin();
  keeper.follow();
  turn();
  keeper.follow();
  expect([engaged(), latch.read()]).toEqual([["flatten portfolio"], [flatten]]);
});

test("the latch is left alone until a starting desk has lifted the halt of its last shutdown", () => {
  const { keeper, turn, engaged } = stage();
  keeper.engage({ ...EVERYTHING, by: "shutdown" });
  turn();
  latch.text = JSON.stringify({ kills: [], settled: [{ scope: "portfolio", name: "portfolio" }] });
  keeper.begin();
  keeper.follow();
  expect([latch.read(), settled().length]).toEqual([[], 1]);
  turn();
  keeper.follow();
  expect([engaged(), latch.read(), settled()]).toEqual([[], [], []]);
});

test("the end of the watcher's halt leaves what was latched in the same moment", () => {
  const passing = { ...EVERYTHING, by: "watcher" };
  const lasting = [EVERYTHING, { ...EVERYTHING, by: "a changed journal" }];
  for (const kill of [passing, ...lasting]) latch.engage(kill);
  latch.drop(passing);
  expect(latch.read()).toEqual(lasting);
});

test.each(["before", "after"])("a kill from %s a shutdown holds without a gap while the desk starts again", (when) => {
  const two = new TwoProcesses(SCENARIO);
  const { keeper, turn, kills } = stage(two);
  const { kill, path } = two.standalone.desk;
  const by = when === "before" ? "circuit breaker: loss" : "operator";
  // The latch has not seen this one when the desk ends.
  if (when === "before") kill.engage(path.risk.desk.scopes.portfolio, "flatten", { by, nowNs: 0 });
  kill.engage(path.risk.desk.scopes.portfolio, "halt", { by: "shutdown", nowNs: 0 });
  if (when === "after") latch.engage(killOf("portfolio", "portfolio", "flatten"));

  const killCounts: number[] = [];
  kill.listeners.add(() => killCounts.push(kill.engaged.length));
  keeper.begin();
  turn();
  keeper.follow();
  expect(killCounts).not.toContain(0);
  expect(kills()).toMatchObject([{ grade: "flatten", by }]);
  expect([latch.read().length, settled()]).toEqual([1, []]);
});

test("a breaker that trips while the desk shuts down holds after the next start", () => {
  const two = new TwoProcesses(SCENARIO);
  const { keeper, turn, kills } = stage(two);
  const { kill, path } = two.standalone.desk;
  for (const by of ["shutdown", "circuit breaker: loss"])
    kill.engage(path.risk.desk.scopes.portfolio, "halt", { by, nowNs: 0 });
  keeper.begin();
  turn();
  keeper.follow();
  expect([kills(), latch.read()]).toMatchObject([[{ by: "circuit breaker: loss" }], [{ grade: "halt" }]]);
});

test("each kill of a scope ends by its own release, the person's halt first", () => {
  const { keeper, turn, kills } = stage();
  keeper.begin();
  for (const grade of ["reduceOnly", "halt", "flatten"] as const) keeper.engage({ ...EVERYTHING, grade });
  keeper.engage({ ...EVERYTHING, by: "circuit breaker: loss" });
  turn();
  const leftAfter = (wanted = {}) => {
    keeper.release({ scope: "portfolio", name: "portfolio", ...wanted });
    turn();
    keeper.follow();
    expect(latch.read().map(({ grade }) => grade)).toEqual(kills().map(({ grade }) => grade));
    return kills().map(({ grade, by }) => `${grade} ${by}`);
  };
  expect(leftAfter()).toEqual(["reduceOnly operator", "flatten operator", "halt the desk"]);
  expect(leftAfter({ grade: "reduceOnly" })).toEqual(["flatten operator", "halt the desk"]);
  expect(leftAfter({ grade: "reduceOnly" })).toHaveLength(2);
  expect(leftAfter()).toEqual(["flatten operator"]);
  expect(leftAfter()).toEqual([]);
});

test("a release while the desk does not run leaves the kill that only its journal has", () => {
  const two = new TwoProcesses(SCENARIO);
  const { keeper, turn, engaged } = stage(two);
  keeper.engage(EVERYTHING);
  turn();
  const { kill, path } = two.standalone.desk;
  kill.engage(path.risk.desk.scopes.portfolio, "reduceOnly", { by: "circuit breaker: loss", nowNs: 0 });
  latch.settle(EVERYTHING);
  keeper.begin();
  turn();
  expect(engaged()).toEqual(["reduceOnly portfolio"]);
});
