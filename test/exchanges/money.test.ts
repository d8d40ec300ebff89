import { expect, test, vi } from "vitest";
import { buyingPowerAt } from "../../src/desk/risk/budget.ts";
import type { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { DeskPort } from "../../src/desk-host/agents/desk-port.ts";
import { giveUpOperation } from "../../src/desk-host/give-up.ts";
import type { Call } from "../hedges/pair-rig.ts";
import { deskOf, scripted } from "./two-exchanges.ts";
import { allot } from "../../src/agents/strategy/allotment.ts";
import { Side } from "../../src/model/side.ts";

const SPOTS = ["spot", "spot"] as const;
const heldLots = ({ desk }: UnattendedDesk) => desk.path.portfolio.subAccounts[1].positions.map(({ lots }) => lots);
const accountLots = ({ accounts }: UnattendedDesk) => accounts.map(({ lots }) => Math.floor(lots));
const buyBoth =
  (qty: number): Call =>
  (agent, ...markets) =>
    markets.map((market) => agent.buy(market, { qty }));

test.each([true, false])("each exchange's fee comes off the coins there; divided: %s", (isDivided) => {
  const closeBoth: Call = (agent, ...markets) => markets.map((market) => agent.close(market));
  const rig = deskOf(scripted([buyBoth(0.03), closeBoth]), { kinds: SPOTS, isDivided });
  // The owner's own coins would hide a sale of too many.
  for (const account of rig.accounts) account.baseUnits = 1e9;
  const before = accountLots(rig);
  expect(heldLots(rig.start().run(7))).toEqual([299, 299]);
  expect(heldLots(rig.run(5))).toEqual([0, 0]);
  expect(accountLots(rig)).toEqual(before);
  expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
});

test("without a division, a long at one exchange and a short at another do not use the same cash", () => {
  const order = {
    sender: "s",
    symbol: "A",
    orderId: 1,
    lots: 6,
    leastLots: 1,
    lotCost: 1,
    orderCost: 0,
    isOfTarget: false,
  };
  const orders = [Side.buy, Side.sell].map((side, market) => ({ ...order, side, market }));
  const caps = { allowedLots: () => 6, suppose: () => () => undefined };
  expect(allot(orders, { cash: 10, buyingPower: 10 }, caps).map(({ lots }) => lots)).toEqual([6, 4]);
});

test.each([
  [0, "X has only 3000 USDT of its part of 6000", "X", 7_000],
  [1, "Y has only 3000 USDT of its part of 4000", "Y", 9_000],
])("an account below its part is named, however much the other holds: %i", (venue, notice, name, equity) => {
  using notices = vi.spyOn(DeskPort.prototype, "notice");
  const seen: unknown[] = [];
  const rig = deskOf(scripted([(agent) => seen.push(agent.equity), buyBoth(10)]));
  rig.accounts[venue].quoteUnits = 3_000e6;
  rig.start().run(70);
  expect(seen).toEqual([equity]);
  expect(heldLots(rig).map((lots) => Math.round(lots * 0.0003))).toEqual([6, 4].with(venue, 3));
  expect(notices).toHaveBeenCalledWith(expect.stringContaining(notice));
  const alerts = [...rig.desk.monitor.alerts.active].filter(({ kind }) => kind.name === "budgetUncovered");
  expect(alerts.map(({ subject }) => subject)).toEqual([name]);
});

test("accounts that hold just their parts raise no alert, and funding changes only its own exchange's part", () => {
  const rig = deskOf(scripted([(agent, x, y) => [agent.buy(x, { qty: 1 }), agent.sell(y, { qty: 1 })]]));
  const powers = () => [0, 1].map((venue) => buyingPowerAt(rig.desk.path.risk.desk, { agent: 1, venue }) / 1e6);
  rig.accounts[0].quoteUnits = 6_000e6;
  rig.accounts[1].quoteUnits = 4_000e6;
  rig.start().run(9);
  const [atX, atY] = powers();
  rig.charges.push({ market: 1, kind: "funding", units: 200_000_000n, atNs: rig.nowNs, isContinued: true });
  rig.accounts[1].quoteUnits -= 200e6;
  const expected = [expect.closeTo(atX), expect.closeTo(atY - 200)];
  expect(rig.run(70).alerts).not.toContain("budgetUncovered");
  expect(powers()).toEqual(expected);
  rig.crash().start();
  expect(powers()).toEqual(expected);
});

test("coins are given up at the exchange that is named", () => {
  const rig = deskOf(scripted([buyBoth(0.1)]), { kinds: SPOTS });
  rig.start().run(7).changeRules({ haltedAs: "BREAK" }).run(1);
  const operation = (symbol: string) => giveUpOperation(rig.desk, { symbol, price: "3000" });
  expect(() => operation("ETHUSDT")).toThrow("ETHUSDT@x or ETHUSDT@y");
  expect(heldLots(rig.hand(operation("ETHUSDT@Y")).run(1))).toEqual([999, 0]);
  expect(() => operation("ETHUSDT@y")).toThrow("it holds ETHUSDT@x");
});
