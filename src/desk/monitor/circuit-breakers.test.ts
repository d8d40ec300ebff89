import { describe, expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { ANN, BEN, CEM, riskStage } from "../../testing/desk/risk-stage.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { ScopeKind } from "../model/scope-kind.ts";
import type { BreakerMeasureName } from "./breaker-measures.ts";
import type { BreakerSpec } from "./circuit-breakers.ts";
import { CircuitBreakers } from "./circuit-breakers.ts";
import type { KillEntry } from "../model/entries/kill-entry.ts";
import type { Kill, KillSwitch } from "./kill-switch.ts";
import type { ScopeResult, Standings } from "./standings.ts";

const S = NS_PER_SECOND;

interface Stage {
  readonly desk: RiskDesk;
  readonly breakers: CircuitBreakers;
  readonly kills: Kill[];
  /** The entries that a restart would replay. */
  readonly written: KillEntry[];
  /** The scope's profit and drawdown. */
  readonly result: { -readonly [Key in keyof ScopeResult]: number };
}

/** A breaker of Ann's and Ben's strategy. The kill switch is tested elsewhere. */
function stage(
  measure: BreakerMeasureName,
  limit: number,
  [kind, name]: readonly [ScopeKind, string],
  further: readonly Pick<BreakerSpec, "limit" | "grade">[] = [],
): Stage {
  const { desk } = riskStage();
  const scope = desk.scopes.find(kind, name);
  if (scope === undefined) throw new Error(`there is no ${kind} ${name}`);
  const kills: Kill[] = [];
  const written: KillEntry[] = [];
  const kill = {
    engaged: kills,
    engage: (at: Kill["scope"], grade: Kill["grade"], { by, nowNs }: { by: string; nowNs: number }) =>
      kills.push({ scope: at, grade, by, atNs: nowNs, orders: [] }),
  } as unknown as KillSwitch;
  const result = { equityUnits: 0, dailyLossUnits: 0, drawdownUnits: 0 };
  const standings = { resultOf: () => result } as unknown as Standings;
  const dependencies = {
    desk,
    kill,
    standings,
    soon: (run: () => void) => run(),
    write: (entry: KillEntry) => written.push(entry),
  };
  const levels = [{ limit, grade: "halt" } as const, ...further];
  const breakers = new CircuitBreakers(
    dependencies,
    levels.map((level) => ({ measure, scope, windowNs: 10 * S, ...level })),
  );
  return { desk, breakers, kills, written, result };
}

const MAKERS = ["strategy", "makers"] as const;

describe("a breaker's count", () => {
  test("trips beyond the limit, within the window", () => {
    const { breakers, kills } = stage("orders", 3, MAKERS);
    // Never more than three in ten seconds.
    for (let second = 0; second < 60; second += 4) breakers.count("orders", 0, ANN, second * S);
    expect(kills).toEqual([]);
    for (const agent of [ANN, BEN, ANN]) breakers.count("orders", 0, agent, 60 * S);
    expect(kills).toMatchObject([{ grade: "halt", by: "circuit breaker: orders", atNs: 60 * S }]);
  });

  test("is the scope's alone, and of its own kind", () => {
    const { breakers, kills } = stage("orders", 0, MAKERS);
    breakers.count("orders", 0, CEM, 0);
    breakers.count("rejects", 0, ANN, 0);
    expect(kills).toEqual([]);
    breakers.count("orders", 2, ANN, 0);
    expect(kills).toHaveLength(1);
  });

  test("restarts when the kill switch is released, and not before", () => {
    const { breakers, kills } = stage("rejects", 2, ["venue", "ALPHA"]);
    for (let reject = 0; reject < 10; reject++) breakers.count("rejects", 0, CEM, 0);
    expect(kills).toHaveLength(1);
    kills.pop();
    for (let reject = 0; reject < 2; reject++) breakers.count("rejects", 1, ANN, S);
    expect(kills).toEqual([]);
    breakers.count("rejects", 0, ANN, S);
    expect(kills).toHaveLength(1);
  });
});

test("one thing alone may be too much", () => {
  const { breakers, kills } = stage("offMarket", 20_000, MAKERS);
  breakers.found("offMarket", 20_000, 0, ANN, 0);
  expect(kills).toEqual([]);
  breakers.found("offMarket", 20_001, 0, ANN, 0);
  expect(kills).toHaveLength(1);
});

test("a loss counts by how fast it came", () => {
  const { breakers, kills, result } = stage("loss", 100, MAKERS);
  result.equityUnits = 5_000_000;
  for (let second = 0; second < 100; second++) {
    // Ten in a second are a hundred in ten.
    result.equityUnits -= 10;
    breakers.tick(second * S);
  }
  expect(kills).toEqual([]);
  result.equityUnits -= 11;
  breakers.tick(100 * S);
  expect(kills).toHaveLength(1);
});

test("a harder grade follows where a softer one did not help", () => {
  const { breakers, kills, result } = stage("loss", 200, MAKERS, [{ limit: 100, grade: "reduceOnly" }]);
  for (const [second, equityUnits] of [0, -100, -101, -150, -200, -201, -300].entries()) {
    result.equityUnits = equityUnits;
    breakers.tick(second * S);
  }
  expect(kills.map(({ grade, atNs }) => `${atNs / S}: ${grade}`)).toEqual(["2: reduceOnly", "5: halt"]);
});

test("a drawdown counts however slowly it came", () => {
  const { breakers, kills, result } = stage("drawdown", 100, MAKERS);
  result.drawdownUnits = 100;
  breakers.tick(0);
  expect(kills).toEqual([]);
  result.drawdownUnits = 101;
  breakers.tick(1_000 * S);
  expect(kills).toHaveLength(1);
  // Closing positions adds to the loss. The count restarts at the release, or trading could never resume.
  result.drawdownUnits = 120;
  breakers.tick(1_001 * S);
  kills.pop();
  for (const [second, drawdownUnits] of [120, 220, 60, 160].entries()) {
    result.drawdownUnits = drawdownUnits;
    breakers.tick((1_002 + second) * S);
  }
  expect(kills).toEqual([]);
  result.drawdownUnits = 161;
  breakers.tick(1_010 * S);
  expect(kills).toHaveLength(1);
});

test("a forgiven drawdown survives a restart, for the grade that had tripped", () => {
  const harder = [{ limit: 200, grade: "flatten" }] as const;
  const earlier = stage("drawdown", 100, MAKERS, harder);
  earlier.result.drawdownUnits = 150;
  for (const second of [0, 1]) earlier.breakers.tick(second * S);
  expect(earlier.breakers.remembered()).toMatchObject([{ grade: "halt", units: 150 }]);
  const { breakers, kills, result } = stage("drawdown", 100, MAKERS, harder);
  for (const entry of earlier.written) breakers.follow(entry);
  expect(breakers.remembered()).toEqual(earlier.breakers.remembered());
  for (const drawdownUnits of [150, 200, 201, 250, 251]) {
    result.drawdownUnits = drawdownUnits;
    breakers.tick(drawdownUnits * S);
  }
  expect(kills.map(({ grade, atNs }) => `${atNs / S}: ${grade}`)).toEqual(["201: flatten", "251: halt"]);
});
