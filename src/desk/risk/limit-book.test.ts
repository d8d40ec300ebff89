import { expect, test } from "vitest";

import { UserError } from "../../core/errors.ts";
import { intentOf, riskStage } from "../../testing/desk/risk-stage.ts";
import { DENIED_REASONS } from "../model/denied-reason.ts";
import { RISK_CHECKS } from "./checks.ts";
import { LimitBook } from "./limit-book.ts";
import type { LimitSetting } from "../model/limits.ts";
import type { RiskEntry } from "../model/entries/risk-entry.ts";

test("a change is recorded with its author and the previous value", () => {
  const { limits } = riskStage([["agent", "ann", "orderLotsMax", 5]]);
  const setting = { scope: "agent", name: "ann", limit: "orderLotsMax" };
  const change = limits.change([{ ...setting, value: 8 }], { by: "eve", atNs: 3 });
  expect(change).toEqual({ version: 2, by: "eve", atNs: 3, settings: [{ ...setting, value: 8, before: 5 }] });
  expect(limits.changes.map(({ version }) => version)).toEqual([1, 2]);
});

test("a configuration change between two epochs applies and is recorded", () => {
  const limit = (name: string, value: number | undefined, scope = "agent"): LimitSetting => ({
    scope,
    name,
    limit: "orderLotsMax",
    value,
  });
  const written: RiskEntry[] = [];
  const live = (settings: readonly LimitSetting[]): { book: LimitBook; limits: () => unknown } => {
    const { scopes } = riskStage().desk;
    const book = new LimitBook(scopes, { settings, nowNs: () => 7, write: (entry) => written.push(entry) });
    for (const entry of written) book.follow(entry);
    book.takeOver();
    return { book, limits: () => ["ann", "ben", "cem"].map((name) => scopes.find("agent", name)?.limits.orderLotsMax) };
  };
  const first = live([limit("ann", 5), limit("ben", 6)]);
  expect(first.limits()).toEqual([5, 6, undefined]);
  const change = first.book.change([limit("ann", 50), limit("ben", 60)], { by: "eve", atNs: 8 });
  written.push({ kind: "limitsChanged", change });
  expect(live([limit("ann", 5), limit("ben", 6)]).limits()).toEqual([50, 60, undefined]);
  expect(written).toHaveLength(2);
  const third = live([limit("ann", 4), limit("cem", 9)]);
  expect(third.limits()).toEqual([4, undefined, 9]);
  expect(third.book.changes.at(-1)).toEqual({
    version: 3,
    by: "configuration",
    atNs: 7,
    settings: [
      { ...limit("ann", 4), before: 50 },
      { ...limit("cem", 9), before: undefined },
      { ...limit("ben", undefined), before: 60 },
    ],
  });
});

test("a limit can be taken away", () => {
  const { limits, engine } = riskStage([["agent", "ann", "orderLotsMax", 5]]);
  limits.change([{ scope: "agent", name: "ann", limit: "orderLotsMax", value: undefined }], { by: "eve", atNs: 0 });
  expect(engine.decide(intentOf(), 0)).toMatchObject({ kind: "allowed", lots: 10 });
});

test("every problem is reported at once, and nothing is changed", () => {
  const { limits, engine } = riskStage();
  const settings = [
    { scope: "agent", name: "ann", limit: "orderLotsMax", value: 1 },
    { scope: "desk", name: "ann", limit: "orderLotsMax", value: 1 },
    { scope: "agent", name: "zoe", limit: "orderLotsMax", value: 1 },
    { scope: "agent", name: "ann", limit: "orderLots", value: 1 },
    { scope: "agent", name: "ann", limit: "orderLotsMax", value: -1 },
    { scope: "agent", name: "ann", limit: "stopRequired", value: 2 },
  ];
  let message = "";
  try {
    limits.change(settings, { by: "eve", atNs: 0 });
  } catch (error) {
    message = error instanceof UserError ? error.describe() : String(error);
  }
  expect(message).toBe(
    [
      "the limits are left as they were",
      '  limits[1]: expected a scope of agent, strategy, venue, instrument, swarm, portfolio, found "desk"',
      '  limits[2]: there is no agent "zoe"; there is house, ann, ben, cem',
      '  limits[3]: there is no limit "orderLots"',
      "  limits[4]: orderLotsMax: expected a whole number of lots from 0 on, found -1",
      "  limits[5]: stopRequired: expected 1 for yes or 0 for no, found 2",
    ].join("\n"),
  );
  expect(limits.version).toBe(0);
  expect(engine.decide(intentOf(), 0)).toMatchObject({ lots: 10 });
});

test("every reason belongs to one check, but for those that speak before the checks", () => {
  const ofChecks = RISK_CHECKS.map(({ reason }) => reason).toSorted();
  const known = DENIED_REASONS.map(({ name }) => name).filter(
    (name) => !["tooManyWorking", "strategyDisabled", "inReserve", "unknownFate"].includes(name),
  );
  expect(ofChecks).toEqual(known.toSorted());
});
