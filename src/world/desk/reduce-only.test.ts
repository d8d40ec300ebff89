import { expect, test } from "vitest";

import type { NewOrder } from "../../agents/port.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import type { Act } from "../../testing/desk/scripted-agent.ts";
import { hearing, quote, scripted } from "../../testing/desk/scripted-agent.ts";

const atMarket = (side: "buy" | "sell", qtyLots: number, more: Partial<NewOrder> = {}): Act => {
  return (agent, market) => void agent.submit(market, { side, qtyLots, orderType: "market", ...more });
};

/** Ann's final position and events, with ben trading on the same account. */
function ends(
  ann: Readonly<Record<number, Act>>,
  ben: Act,
): { readonly lots: number; readonly told: readonly string[] } {
  const told: string[] = [];
  const inside = { ann: scripted(ann, hearing(told)), ben: scripted({ 2: ben }) };
  const world = deskWorld({ inside, outside: { zoe: scripted({ 1: quote(100_000) }) } });
  world.kernel.run(20 * NS_PER_SECOND);
  return { lots: world.desks[0].path.portfolio.subAccounts[1].positions[0].lots, told };
}

test("an order that is only to reduce goes by what its agent holds, whatever colleagues have on the same account", () => {
  const sale = atMarket("sell", 80, { reduceOnly: true });
  expect(ends({ 4: sale }, atMarket("buy", 100))).toEqual({
    lots: 0,
    told: ["1 denied: 0 filled, 0 left at 0, reducingOnly"],
  });
  const { lots, told } = ends({ 3: atMarket("buy", 50), 4: sale }, atMarket("sell", 100));
  expect(lots).toBe(0);
  expect(told.slice(2)).toEqual(["2 accepted: 0 filled, 50 left at 0, none", "2 sell 50 at 99990, 0 left"]);
});

test("a reduce-only take-profit blocks no exit, and is canceled before the exit leaves", () => {
  const profit: Act = (agent, market) =>
    void agent.submit(market, { side: "sell", qtyLots: 50, priceTicks: 100_005, reduceOnly: true });
  const { lots, told } = ends(
    { 3: atMarket("buy", 50), 4: profit, 5: atMarket("sell", 50, { reduceOnly: true }) },
    atMarket("buy", 100),
  );
  expect(lots).toBe(0);
  expect(told.slice(-3)).toEqual([
    "2 canceled: 0 filled, 0 left at 100005, canceledByOwner",
    "3 accepted: 0 filled, 50 left at 0, none",
    "3 sell 50 at 99990, 0 left",
  ]);
});

test("a large order that may only reduce opens nothing either", () => {
  const algorithm = { kind: "twap", durationNs: 5 * NS_PER_SECOND, slices: 5 } as const;
  const sale = atMarket("sell", 80, { reduceOnly: true, algorithm });
  expect(ends({ 3: atMarket("buy", 50), 4: sale }, atMarket("buy", 100)).lots).toBe(0);
});
