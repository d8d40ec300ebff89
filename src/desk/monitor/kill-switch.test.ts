import { describe, expect, test } from "vitest";
import { NS_PER_SECOND } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { DeskRig } from "../../testing/desk/desk-rig.ts";
import { ANN, BEN, CEM, intentOf } from "../../testing/desk/risk-stage.ts";
import type { Scope } from "../model/scope.ts";
import type { ScopeKind } from "../model/scope-kind.ts";
import { SHUTDOWN } from "./kill-sources.ts";
import type { KillSwitch } from "./kill-switch.ts";

/** A desk at calm venues, with an order of each agent resting in market 0 and one of Ann's in market 2. */
function stage(): { rig: DeskRig; kill: KillSwitch; scope: (kind: ScopeKind, name: string) => Scope } {
  const rig = new DeskRig(1);
  rig.calmDown();
  rig.line.runUntil(20 * NS_PER_SECOND);
  for (const [agent, market] of [
    [ANN, 0],
    [BEN, 0],
    [CEM, 0],
    [ANN, 2],
  ]) {
    expect(rig.path.onIntent(intentOf({ agent, market, limitTicks: 98, expiresNs: Infinity })).kind).toBe("placed");
  }
  rig.line.runUntil(40 * NS_PER_SECOND);
  const scope = (kind: ScopeKind, name: string): Scope => {
    const found = rig.path.risk.desk.scopes.find(kind, name);
    if (found === undefined) throw new Error(`there is no ${kind} ${name}`);
    return found;
  };
  return { rig, kill: rig.kill, scope };
}

const engageBy = (rig: DeskRig): { by: string; nowNs: number } => ({ by: "test", nowNs: rig.line.nowNs });

describe("a halt cancels what is in its scope, and nothing else", () => {
  test.each([
    { kind: "portfolio", name: "portfolio", left: [] },
    { kind: "venue", name: "ALPHA", left: [4] },
    { kind: "venue", name: "BETA", left: [1, 2, 3] },
    { kind: "strategy", name: "makers", left: [3] },
    { kind: "agent", name: "ann", left: [2, 3] },
    { kind: "instrument", name: "ETH-USD", left: [1, 2, 3, 4] },
  ] as const)("$kind $name", ({ kind, name, left }) => {
    const { rig, kill, scope } = stage();
    const engaged = kill.engage(scope(kind, name), "halt", engageBy(rig));
    expect(kill.status(engaged)).toMatchObject({ gone: 0, pending: 4 - left.length, unknown: [] });
    rig.line.runUntil(60 * NS_PER_SECOND);
    expect(rig.path.execution.orders.working.map(({ plan }) => plan.number)).toEqual(left);
    expect(kill.status(engaged)).toMatchObject({ gone: 4 - left.length, pending: 0 });
  });
});

test("it holds until it is released, and only for its scope", () => {
  const { rig, kill, scope } = stage();
  const tryOf = (agent: number): string =>
    rig.path.onIntent(intentOf({ agent, limitTicks: 97, expiresNs: Infinity })).kind;
  kill.engage(scope("strategy", "makers"), "halt", engageBy(rig));
  kill.engage(scope("agent", "ann"), "halt", engageBy(rig));
  expect([ANN, BEN, CEM].map(tryOf)).toEqual(["denied", "denied", "placed"]);
  expect(kill.release(scope("strategy", "makers"))).toBe(1);
  expect([ANN, BEN].map(tryOf)).toEqual(["denied", "placed"]);
  expect(kill.release(scope("agent", "ann"))).toBe(1);
  expect(kill.release(scope("agent", "ann"))).toBe(0);
  expect(tryOf(ANN)).toBe("placed");
});

test("releasing one source's kill leaves the kills of other sources engaged", () => {
  const { rig, kill, scope } = stage();
  const ann = scope("agent", "ann");
  for (const by of ["breaker", "person"]) kill.engage(ann, "halt", { by, nowNs: rig.line.nowNs });
  expect(kill.release(ann, "breaker")).toBe(1);
  expect(kill.engaged.map(({ by }) => by)).toEqual(["person"]);
  expect(kill.release(ann)).toBe(1);
});

test("orders of unknown fate are named", () => {
  const { rig, kill, scope } = stage();
  rig.path.onVenueEvent(0, { kind: "sessionDown" });
  const engaged = kill.engage(scope("portfolio", "portfolio"), "halt", engageBy(rig));
  expect(kill.status(engaged)).toMatchObject({ gone: 0, pending: 1, unknown: [1, 2, 3] });
});

test("reducing only lets out and not in, and takes back what could open a position", () => {
  const { rig, kill, scope } = stage();
  rig.venues[0].fillSome();
  rig.line.runUntil(50 * NS_PER_SECOND);
  const held = rig.path.portfolio.subAccounts.findIndex(({ positions }) => positions[0].lots > 0);
  const sell = { agent: held, side: Side.sell, limitTicks: 110, expiresNs: Infinity };
  const exit = rig.path.onIntent(intentOf({ ...sell, qtyLots: 1 }));
  expect(exit.kind).toBe("placed");
  rig.line.runUntil(60 * NS_PER_SECOND);
  const engaged = kill.engage(scope("portfolio", "portfolio"), "reduceOnly", engageBy(rig));
  expect(rig.path.onIntent(intentOf({ agent: held, expiresNs: Infinity })).kind).toBe("denied");
  expect(rig.path.onIntent(intentOf({ ...sell, qtyLots: 1_000 }))).toMatchObject({ clampedBy: "reducingOnly" });
  rig.line.runUntil(80 * NS_PER_SECOND);
  expect(rig.path.execution.orders.working.map(({ plan }) => plan.side)).toEqual([Side.sell, Side.sell]);
  expect(kill.status(engaged)).toMatchObject({ pending: 0, unknown: [] });
});

test("flatten closes every position when everything has been canceled", () => {
  const { rig, kill, scope } = stage();
  for (const venue of rig.venues) venue.fillSome();
  rig.line.runUntil(50 * NS_PER_SECOND);
  const engaged = kill.engage(scope("portfolio", "portfolio"), "flatten", engageBy(rig));
  expect(kill.status(engaged).open.length).toBeGreaterThan(0);
  // Working orders may still fill, so the quantity to close is unknown.
  kill.tick(rig.line.nowNs);
  expect(rig.path.execution.orders.working.map(({ plan }) => plan.number)).toEqual(engaged.orders);
  for (let second = 51; second < 120; second++) {
    kill.tick(rig.line.nowNs);
    rig.line.runUntil(second * NS_PER_SECOND);
    for (const venue of rig.venues) venue.fillSome();
  }
  expect(kill.status(engaged)).toMatchObject({ pending: 0, unknown: [], open: [] });
  expect(rig.path.portfolio.positions.map(({ lots }) => lots)).toEqual([0, 0, 0]);
});

test.each([
  { seconds: 0, pending: 4 },
  { seconds: 20, pending: 0 },
])("a kill outlasts a shutdown, and then counts only its $pending orders that are left", ({ seconds, pending }) => {
  const { rig, kill, scope } = stage();
  const all = scope("portfolio", "portfolio");
  kill.engage(all, "halt", engageBy(rig));
  kill.engage(all, "halt", { ...engageBy(rig), by: SHUTDOWN });
  rig.line.runUntil((40 + seconds) * NS_PER_SECOND);
  kill.endShutdown(all);
  expect(kill.engaged.map((each) => kill.status(each))).toMatchObject([{ kill: { by: "test" }, gone: 0, pending }]);
});
