// What the exchange closes by itself is named, and its whole cost is that of the agents whose lots it took.
import { describe, expect, test } from "vitest";
import { HOUSE } from "../../src/desk/model/roster.ts";
import { rememberPortfolio } from "../../src/desk/portfolio/portfolio-memory.ts";
import { Side } from "../../src/model/side.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";

const USDT = 1e6;
const CHARGE = { chargeUnits: 15 * USDT };

/** Each fill is at 3,000 and pays 0.1%, so 1,000 lots pay 0.30 USDT. */
function open(fields = ""): UnattendedDesk {
  const rig = new UnattendedDesk({ kind: "contract", fields });
  rig.account.spreadTicks = 0;
  return rig.start();
}

/** Of the house and the two agents, in USDT. */
function profits({ desk }: UnattendedDesk): number[] {
  return [HOUSE, 1, 2].map((agent) => desk.equity.profitOf(agent) / USDT);
}

function alertTexts({ desk }: UnattendedDesk): string[] {
  return Array.from(desk.monitor.alerts.active, ({ kind, detail }) => `${kind.name}: ${detail}`);
}

describe.each(["buy", "sell"] as const)("after entries that %s", (side) => {
  const entry = (qtyLots: number) => ({ side, qtyLots, orderType: "market" }) as const;

  test.each(["heard", "missed"])("two agents share a liquidation that the desk has %s, once", (how) => {
    const rig = open().submit(entry(2_000)).submit(entry(1_000), 2).run(1);
    if (how === "missed") rig.crash();
    rig.account.closeByExchange("liquidation", CHARGE);
    if (how === "missed") rig.run(60).start();
    rig.run(15);
    expect([rig.held(1), rig.held(2)]).toEqual([0, 0]);
    expect(profits(rig)).toEqual([0, -11.2, -5.6]);
    expect(alertTexts(rig)).toEqual([
      "accountChanged: 0.2000 ETH liquidated by the exchange",
      "accountChanged: 0.1000 ETH liquidated by the exchange",
    ]);
    expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
    expect(profits(rig.crash().start().run(15))).toEqual([0, -11.2, -5.6]);
    expect(alertTexts(rig)).toEqual([]);
  });

  test.each([
    { what: "a late stamp", afterSeconds: 40, closes: true, expected: [0, -11.2, -5.6] },
    { what: "no fill", afterSeconds: 10, closes: false, expected: [0, -10.6, -5.3] },
    { what: "its fill's stamp", afterSeconds: 0, closes: true, expected: [0, -11.2, -5.6] },
  ])("those who held the position pay a charge with $what that is listed late, once", (row) => {
    const rig = open().submit(entry(2_000)).submit(entry(1_000), 2).run(6);
    if (row.closes) rig.account.closeByExchange("liquidation");
    const atNs = rig.run(row.afterSeconds).nowNs;
    rig.run(8).account.quoteUnits -= CHARGE.chargeUnits;
    rig.charges.push({ market: 0, kind: "liquidation", units: BigInt(CHARGE.chargeUnits), atNs });
    expect(profits(rig.run(15))).toEqual(row.expected);
    expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
    expect(profits(rig.crash().start().run(15))).toEqual(row.expected);
    expect(rig.alerts).toEqual([]);
  });

  test("a charge that a fill's fee has taken is not booked again, and a checkpoint keeps that", () => {
    const rig = open().submit(entry(1_000)).run(1);
    const charge = { market: 0, kind: "liquidation", units: BigInt(CHARGE.chargeUnits), atNs: rig.nowNs } as const;
    rig.account.closeByExchange("liquidation", CHARGE);
    rig.charges.push(charge);
    expect(profits(rig.run(15))).toEqual([0, -15.6, 0]);
    expect(profits(rig.crash().start().run(15))).toEqual([0, -15.6, 0]);
    expect([...rememberPortfolio(rig.desk.path.portfolio)]).toContainEqual({ kind: "accountCharged", charge });
  });

  test("a charge that is listed before its fill counts once, although the fill brings it again after a restart", () => {
    const rig = open().submit(entry(2_000)).submit(entry(1_000), 2).run(6);
    Object.assign(rig.faults, { isStreamDown: true, listLagMs: 60_000 });
    rig.charges.push({ market: 0, kind: "liquidation", units: BigInt(CHARGE.chargeUnits), atNs: rig.nowNs });
    rig.account.closeByExchange("liquidation", CHARGE);
    rig.faults.isStreamDown = false;
    expect(profits(rig.run(15))).toEqual([0, -10.6, -5.3]);
    rig.crash().faults.listLagMs = 0;
    expect(profits(rig.start().run(30))).toEqual([0, -11.2, -5.6]);
    expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
  });

  test("the share of the owner's lots stays with the house", () => {
    const rig = open().submit(entry(1_000)).byHand(Side[side], 2_000).run(1);
    rig.account.closeByExchange("liquidation", CHARGE);
    expect(profits(rig.run(1))).toEqual([-11.2, -5.6, 0]);
  });

  test("auto-deleveraging takes a part of the largest position", () => {
    const rig = open().submit(entry(2_000)).submit(entry(1_000), 2).run(1);
    rig.account.closeByExchange("deleveraging", { qtyLots: 500 });
    expect(profits(rig.run(1))).toEqual([0, -0.75, -0.3]);
    expect([rig.held(1), rig.held(2)].map(Math.abs)).toEqual([1_500, 1_000]);
    expect(alertTexts(rig)).toEqual(["accountChanged: 0.0500 ETH closed by the exchange's auto-deleveraging"]);
  });

  test("an agent on the other side ends flat, and pays nothing", () => {
    const hedge = { ...entry(1_000), side: side === "buy" ? "sell" : "buy" } as const;
    const rig = open().submit(entry(3_000)).run(1).submit(hedge, 2).run(1);
    rig.account.closeByExchange("liquidation", CHARGE);
    expect(profits(rig.run(1))).toEqual([0, -16.5, -0.3]);
    expect([rig.held(1), rig.held(2)]).toEqual([0, 0]);
  });

  test("an entry that the desk hears of after its liquidation still bears the cost", () => {
    const rig = open();
    rig.submit({ side, qtyLots: 1_000, priceTicks: side === "buy" ? 299_000 : 301_000 }).run(1);
    rig.faults.isStreamDown = true;
    rig.move(side === "buy" ? 299_000 : 301_000);
    rig.faults.isStreamDown = false;
    rig.account.closeByExchange("liquidation", CHARGE);
    expect(profits(rig.run(15))).toEqual([0, side === "buy" ? -15.598 : -15.602, 0]);
  });

  test("a desk that has the account to itself books a delivery, and trades on", () => {
    const rig = open("exclusiveAccount: true").submit(entry(1_000)).run(1);
    rig.account.closeByExchange("delisting");
    rig.run(15).submit(entry(500), 2).run(1);
    expect([rig.held(1), Math.abs(rig.held(2))]).toEqual([0, 500]);
  });
});

test("a desk whose journal has no list of charges begins one at its next snapshot, and a restart keeps that time", () => {
  const rig = open().run(60);
  const upgradedNs = rig.nowNs;
  delete rig.desk.path.accounts.seen[0].chargesSinceNs;
  const { chargesSinceNs } = rig.run(15).desk.path.accounts.seen[0];
  expect(chargesSinceNs).toBeGreaterThanOrEqual(upgradedNs);
  expect(rig.crash().start().run(15).desk.path.accounts.seen[0]).toMatchObject({ chargesSinceNs });
});
