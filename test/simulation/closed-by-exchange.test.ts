// What the exchange closes by itself is named, and its whole cost is that of the agents whose lots it took.
import { describe, expect, test } from "vitest";
import { HOUSE } from "../../src/desk/model/roster.ts";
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
