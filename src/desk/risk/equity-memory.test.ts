import { expect, test } from "vitest";

import { riskStage } from "../../testing/desk/risk-stage.ts";
import { EquityMemory } from "./equity-memory.ts";
import { EquityWatch } from "./equity-watch.ts";
import type { RiskEntry } from "../model/entries/risk-entry.ts";

const { desk } = riskStage();
const { scopes } = desk;

test("drawdown and daily loss survive a restart", () => {
  const written: RiskEntry[] = [];
  const watch = new EquityWatch(scopes.all.length);
  const memory = new EquityMemory({ ...desk, equity: watch }, (entry) => written.push(entry));
  watch.open(1, 1_000);
  watch.update(1, 1_500);
  memory.onValued();
  memory.onValued();
  expect(written).toHaveLength(1);
  watch.startDay();
  watch.update(1, 1_200);
  memory.onValued();

  const later = new EquityWatch(scopes.all.length);
  const laterMemory = new EquityMemory({ ...desk, equity: later }, () => 0);
  for (const entry of written) laterMemory.follow(entry, 7);
  expect([later.equity(1), later.drawdown(1), later.dailyLoss(1)]).toEqual([1_200, 300, 300]);
  expect([later.isKept, later.valuedNs]).toEqual([true, 7]);
  expect(laterMemory.remembered()).toEqual(memory.remembered());
});
