import { describe, expect, test } from "vitest";

import { NS_PER_DAY } from "../../src/core/units.ts";
import { limitUse } from "../../src/desk/risk/limit-use.ts";
import { alertLine, alertMessage } from "../../src/live/alerts/alert-message.ts";
import { listedScenario } from "../../src/live/exchange-link/listed-scenario.ts";
import { Side } from "../../src/model/side.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { deskOf, scripted } from "../exchanges/two-exchanges.ts";
import type { Call } from "../hedges/pair-rig.ts";
import { SwarmRig } from "../swarm-desk/swarm-rig.ts";

const USDT = 1e6;

/** Changes the account's cash, and lets the desk find that. */
function moveCash<Rig extends UnattendedDesk>(rig: Rig, amount: number, { isRecorded = true, market = 0 } = {}) {
  const asset = rig.desk.options.reportingAsset;
  rig.accounts[market].quoteUnits += amount * USDT;
  if (isRecorded) rig.movements.push({ asset, units: BigInt(amount * USDT), atNs: rig.nowNs });
  return rig.run(20);
}

describe.each(["spot", "contract"] as const)("sizes at a %s exchange", (kind) => {
  const members = { a: { weight: 3 }, b: {} };
  const withHalf = () => {
    const rig = new SwarmRig({ members }, kind);
    return moveCash(rig, 5_000 - rig.account.quoteUnits / USDT).restart();
  };

  test("follow a deposit into a running swarm, up to its budget", () => {
    const rig = withHalf();
    expect(rig.seen).toEqual({ a: 3_750, b: 1_250 });
    expect(moveCash(rig, 3_000).seen).toEqual({ a: 6_000, b: 2_000 });
    expect(moveCash(rig, 9_000).seen).toEqual({ a: 7_500, b: 2_500 });
    rig.call({ a: (agent, eth) => agent.buy(eth, { equity: "40%" }) });
    expect(rig.qtyOf("a")).toBeCloseTo(1, 2);
  });

  test("follow a deposit that a start finds, without a word about missing money", () => {
    const rig = withHalf().crash();
    rig.account.quoteUnits += 5_000 * USDT;
    rig.notices.length = 0;
    rig.start().run(15);
    expect(rig.seen).toEqual({ a: 7_500, b: 2_500 });
    expect(rig.notices.join()).not.toContain("has only");
  });

  test("are after a withdrawal what they would be after a restart, with a position", () => {
    const rig = new SwarmRig({ members }, kind).call({ a: (agent, eth) => agent.buy(eth, { qty: 0.5 }) }).price(3_100);
    const cash = rig.account.quoteUnits / USDT;
    const before = { ...moveCash(rig, 4_000 - Math.round(cash)).seen };
    expect(before.a).toBeLessThan(5_000);
    expect(rig.restart().seen).toEqual(before);
  });
});

test("sizes follow the cash that the owner gets for coins of their own", () => {
  const seen: number[] = [];
  const calls = Array.from({ length: 20 }, (): Call => (agent) => seen.push(agent.equity));
  const rig = deskOf(scripted(calls), { kinds: ["spot"] });
  Object.assign(rig.account, { quoteUnits: 5_000 * USDT, baseUnits: 5e8 });
  rig.start().run(12);
  expect(seen.at(-1)).toBe(5_000);
  rig.byHand(Side.sell, 20_000).run(12);
  expect(seen.at(-1)).toBe(10_000);
});

test("a start that finds a deposit does not call its budget uncovered", () => {
  const rig = new UnattendedDesk({ fields: "budget: 10000" });
  rig.account.quoteUnits = 5_000 * USDT;
  expect(rig.start().run(5).alerts).toEqual(["budgetUncovered"]);
  rig.crash().account.quoteUnits += 5_000 * USDT;
  const { active, ended } = rig.start().run(15).desk.monitor.alerts;
  expect([...active, ...ended].map(({ kind }) => kind.name)).toEqual(["balanceMoved"]);
});

test("moves that share an alert are added up, and a later one starts anew", () => {
  const rig = new UnattendedDesk({ fields: "budget: 10000" }).start().run(5);
  for (const amount of [500, -200, 100]) moveCash(rig, amount);
  moveCash(rig.run(60), -50).run(60);
  const moves = rig.desk.monitor.alerts.ended.filter(({ kind }) => kind.name === "balanceMoved");
  const lines = moves.map((alert) =>
    alertLine(alertMessage("d", { atNs: 0, state: "resolved", alert, to: { kind: "log" } }, new Date(0))),
  );
  expect(lines[0]).toMatch(/is over: in 3 moves, 600.0+ USDT came into and 200.0+ USDT left/);
  expect([lines[1], moves[1].detail]).toEqual([
    expect.stringMatching(/is over$/),
    expect.stringMatching(/^50.0+ USDT left/),
  ]);
});

test("a lone strategy's equity follows a deposit at one of its two exchanges", () => {
  const seen: number[] = [];
  const rig = deskOf(scripted(Array.from({ length: 20 }, (): Call => (agent) => seen.push(agent.equity))));
  rig.accounts[0].quoteUnits = 1_000 * USDT;
  rig.start().run(12);
  expect(seen.at(-1)).toBe(5_000);
  moveCash(rig, 8_000);
  expect(seen.at(-1)).toBe(10_000);
});

describe.each(["scope: portfolio", "scope: strategy, of: a", "scope: agent, of: a-1"])("losses at %s", (where) => {
  const limits = (more = "") =>
    `limits: [{ ${where}, limit: drawdownShareMax, value: 25% }, { ${where}, limit: dailyLossShareMax, value: 20% }, ${more}]`;

  /** Has lost 1,400 of its 10,000, and is flat. */
  function afterLoss(fields: string) {
    const rig = new UnattendedDesk({ kind: "contract", fields });
    Object.assign(rig.account, { quoteUnits: 10_000 * USDT, feeRate: 0 });
    rig.start().submit({ side: "buy", qtyLots: 20_000, orderType: "market" }).run(1).move(230_000).run(1);
    return rig.submit({ side: "sell", qtyLots: 20_000, orderType: "market" }).run(2);
  }

  /** The drawdown and the day's loss, in whole per cent. */
  function lost(rig: UnattendedDesk) {
    const { desk } = rig.desk.path.risk;
    const [scope] = desk.scopes.all.filter((each) => "drawdownShareMax" in each.limits);
    return (["drawdownShareMax", "dailyLossShareMax"] as const).map((name) =>
      Math.round(Number(limitUse(desk, scope, name, 0)) / 1e4),
    );
  }

  function restart(rig: UnattendedDesk, fields: string) {
    const { scenario } = new UnattendedDesk({ kind: "contract", fields });
    const filters = [scenario.venues[0].instruments];
    Object.assign(rig, { scenario: listedScenario(scenario, { filters, journaled: [], log: () => undefined }) });
    return rig.crash().start().run(5);
  }

  const buys = (rig: UnattendedDesk) => {
    const before = rig.held();
    return rig.submit({ side: "buy", qtyLots: 100, orderType: "market" }).run(1).held() > before;
  };

  test("stay the same in per cent through a withdrawal, a crash, and the money's return", () => {
    const rig = afterLoss(limits());
    expect(lost(rig)).toEqual([14, 14]);
    expect(lost(moveCash(rig, -6_000))).toEqual([14, 14]);
    expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
    expect(lost(rig.crash().start().run(5))).toEqual([14, 14]);
    expect(rig.alerts).toEqual([]);
    expect(lost(moveCash(rig, 6_000))).toEqual([14, 14]);
    expect(lost(moveCash(rig, 10_000))).toEqual([7, 7]);
  });

  test("stay the same under a lower budget, whether the money leaves before or after that", () => {
    const lower = `budget: 5000, ${limits()}`;
    const first = restart(afterLoss(`budget: 10000, ${limits()}`), lower);
    expect([lost(first), first.alerts]).toEqual([[14, 14], []]);
    expect(lost(restart(moveCash(first, -5_000), lower))).toEqual([14, 14]);
    const second = restart(moveCash(afterLoss(`budget: 10000, ${limits()}`), -5_000), lower);
    expect([lost(second), buys(second)]).toEqual([[14, 14], true]);
  });

  test("reach their limit when the money that is left has lost the rest", () => {
    const rig = restart(afterLoss(`budget: 10000, ${limits()}`), `budget: 5000, ${limits()}`);
    rig.crash().nowNs += NS_PER_DAY;
    // 3,600 are left of a peak that counts as 4,186, so the limit lies at 3,140.
    rig.start().run(2).submit({ side: "buy", qtyLots: 10_000, orderType: "market" }).run(1);
    expect(buys(rig.move(187_000).run(2))).toBe(true);
    expect(buys(rig.move(183_000).run(2))).toBe(false);
    expect(lost(rig)).toEqual([25, 13]);
  });

  test("count in full for a limit in money", () => {
    const rig = moveCash(afterLoss(limits(`{ ${where}, limit: drawdownMax, value: 1450 }`)), -6_000);
    rig.submit({ side: "buy", qtyLots: 5_000, orderType: "market" }).run(1);
    expect([buys(rig), buys(rig.move(219_000).run(2))]).toEqual([true, false]);
  });

  test.each(["sharesAccount: true", "budget: 10000"])("grow if money is missing without a record: %s", (terms) => {
    const rig = moveCash(afterLoss(`${terms}, ${limits()}`), -5_000, { isRecorded: false });
    expect([lost(rig), buys(rig)]).toEqual([[28, 28], false]);
    expect(lost(rig.crash().start().run(5))).toEqual([28, 28]);
    expect([lost(moveCash(rig, 5_000, { isRecorded: false })), buys(rig)]).toEqual([[14, 14], true]);
  });

  test("go on from there by what is left, after a withdrawal that uncovers the budget", () => {
    const rig = moveCash(afterLoss(`budget: 10000, ${limits()}`), -5_000);
    rig.submit({ side: "buy", qtyLots: 10_000, orderType: "market" }).run(1).move(220_000).run(2);
    // 100 more are gone of a peak that counts as 4,186.
    expect(lost(rig)).toEqual([16, 16]);
    expect(lost(rig.crash().start().run(5))).toEqual([16, 16]);
  });
});

test("a swarm and its members keep their drawdowns under half the cash", () => {
  const limits = { drawdownShareMax: "25%" };
  const rig = new SwarmRig({ members: { a: { limits }, b: { limits } }, limit: ["dailyLossMax=none"] });
  rig.call({ a: (agent, eth) => agent.buy(eth, { qty: 1 }) }).price(2_000);
  rig.call({ a: (agent, eth) => agent.close(eth) });
  const drawdowns = () => {
    const { desk } = rig.desk.path.risk;
    const limited = desk.scopes.all.filter((each) => "drawdownShareMax" in each.limits);
    return limited.map(
      (scope) => `${scope.name} ${Math.round(Number(limitUse(desk, scope, "drawdownShareMax", 0)) / 1e4)}%`,
    );
  };
  expect(drawdowns().toSorted()).toEqual(["a 20%", "b 0%", "swarm 10%"]);
  rig.restart({ cash: 5_000 });
  expect([drawdowns().toSorted(), rig.alerts]).toEqual([["a 20%", "b 0%", "swarm 10%"], ["lossNearLimit"]]);
});
