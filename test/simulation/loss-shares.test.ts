import { expect, test } from "vitest";

import { NS_PER_DAY } from "../../src/core/units.ts";
import { lossLimit } from "../../src/desk/risk/loss-limit.ts";
import { DeskAction, deskOperation } from "../../src/model/desk-control.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";

const STRATEGY = "scope: strategy, of: a";
const DRAWDOWN = `{ ${STRATEGY}, limit: drawdownShareMax, value: 25% }`;

/** Holds 0.2 ether from 3,000, on an account of 50,000 USDT. */
function long(fields: string): UnattendedDesk {
  const rig = new UnattendedDesk({ kind: "contract", fields });
  rig.account.quoteUnits = 50_000e6;
  return rig.start().submit({ side: "buy", qtyLots: 2_000, orderType: "market" }).run(1);
}

function buysMore(rig: UnattendedDesk): boolean {
  const before = rig.run(2).held();
  return rig.submit({ side: "buy", qtyLots: 30, orderType: "market" }).run(1).held() > before;
}

test.each([
  [STRATEGY, "budget: 1000,", 1_000],
  ["scope: agent, of: a-1", "budget: 1000,", 1_000],
  ["scope: instrument, of: ETHUSDT", "budget: 1000,", 1_000],
  ["scope: portfolio", "budget: 1000,", 1_000],
  [STRATEGY, "", 50_000],
  ["scope: portfolio", "", 50_000],
])("shares at %s with %j are of %d and the profit", (where, budget, capital) => {
  const rig = long(
    `${budget} limits: [{ ${where}, limit: drawdownShareMax, value: 25% }, { ${where}, limit: dailyLossShareMax, value: 10% }]`,
  );
  const limits = (): number[] => {
    const { desk } = rig.run(3).desk.path.risk;
    const [scope] = desk.scopes.all.filter((each) => "drawdownShareMax" in each.limits);
    return [lossLimit(desk, scope, "dailyLoss"), lossLimit(desk, scope, "drawdown")].map((units = NaN) =>
      Math.round(units / 1e6),
    );
  };
  rig.move(600_000).run(2).move(550_000);
  expect(limits()).toEqual([capital / 10, (capital + 600) / 4]);
  rig.crash().nowNs += NS_PER_DAY;
  rig.start();
  expect(limits()).toEqual([(capital + 500) / 10, (capital + 600) / 4]);
});

test.each([
  ["", 410_000, true],
  ["", 390_000, false],
  [`{ ${STRATEGY}, limit: drawdownMax, value: 250 }`, 410_000, false],
  [`{ ${STRATEGY}, limit: drawdownMax, value: 900 }`, 390_000, false],
])("from a peak of 1,600 the stricter limit holds: %j at %d", (money, bidTicks, buys) => {
  const rig = long(`budget: 1000, limits: [${DRAWDOWN}, ${money}]`);
  expect(buysMore(rig.move(600_000).run(2).move(bidTicks))).toBe(buys);
});

test("a new peak ends the alert, outlasts a crash, and limits the next fall", () => {
  const breaker = `monitor: { breakers: [{ measure: drawdown, above: 500, ${STRATEGY}, grade: halt }] }`;
  const rig = long(`budget: 1000, limits: [${DRAWDOWN}], ${breaker}`).move(600_000).run(2).move(390_000).run(2);
  expect(rig.alerts).toContain("lossLimitReached");
  expect(rig.hand(deskOperation(DeskAction.resetPeaks)).run(70).alerts).not.toContain("lossLimitReached");
  expect(buysMore(rig)).toBe(true);
  expect(buysMore(rig.move(230_000))).toBe(false);
  expect(buysMore(rig.hand(deskOperation(DeskAction.resetPeaks)).run(0.1).crash().start())).toBe(true);
});
