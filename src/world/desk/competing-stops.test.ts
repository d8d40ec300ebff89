import { describe, expect, test } from "vitest";

import type { NewOrder } from "../../agents/port.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import { quote, scripted } from "../../testing/desk/scripted-agent.ts";

const MID = 100_000;
const WINDOW = [
  '{ scope: portfolio, limit: windowCloses, value: "09:30:07" }',
  "{ scope: portfolio, limit: closeAhead, value: 2s }",
];

describe.each([
  ["buy", "sell", -1],
  ["sell", "buy", 1],
] as const)("a position opened with a %s", (opens, side, sign) => {
  /** A price so many ticks to the losing side. */
  const at = (ticks: number): number => MID + sign * ticks;
  const stop = (trigger: number, limit?: number): NewOrder => ({
    side,
    qtyLots: 10,
    reduceOnly: true,
    triggerTicks: at(trigger),
    ...(limit === undefined ? { orderType: "stop" } : { orderType: "stopLimit", priceTicks: at(limit) }),
  });

  /** The price jumps against Ann by 200 ticks at 4 s, and by 400 more at 6 s. */
  function outcome(
    orders: readonly NewOrder[],
    { desk = "", later = [] as NewOrder[] } = {},
  ): { heldLots: number; intents: number } {
    const ann = scripted({
      2: (agent, market) => void agent.submit(market, { side: opens, qtyLots: 10, orderType: "market" }),
      3: (agent, market) => orders.forEach((order) => agent.submit(market, order)),
      5: (agent, market) => later.forEach((order) => agent.submit(market, order)),
    });
    const maker = scripted({ 1: quote(MID), 4: quote(at(200)), 6: quote(at(600)) });
    const world = deskWorld({ inside: { ann }, outside: { maker }, desk });
    world.kernel.run(8 * NS_PER_SECOND);
    const [{ path, record }] = world.desks;
    return { heldLots: Math.abs(path.risk.desk.exposure.held(1, 0)), intents: record.intents[1] };
  }

  const resting = { side, qtyLots: 10, priceTicks: at(-500) } as const;
  const twap = { kind: "twap", durationNs: 100 * NS_PER_SECOND, slices: 2 } as const;

  test.each<[string, NewOrder[]]>([
    ["a stop behind a stop-limit that the price has passed", [stop(100, 110), stop(500)]],
    ["a stop behind one that may also open", [{ ...stop(100, 110), reduceOnly: false }, stop(500)]],
    ["the wider of two stop-limits", [stop(100, 110), stop(500, 700)]],
    ["a stop-limit beside an OCO order", [{ ...resting, oco: { triggerTicks: at(5_000) } }, stop(500, 700)]],
    ["a stop-limit beside a large order", [{ ...resting, algorithm: twap }, stop(500, 700)]],
  ])("is closed by %s", (_name, orders) => {
    const { heldLots, intents } = outcome(orders);
    expect(heldLots).toBe(0);
    expect(intents).toBeLessThan(20);
  });

  test.each([
    ["a flatten", { desk: "kill: [{ at: 5s, grade: flatten }]" }],
    ["the end of its window", { desk: `limits: [${WINDOW.join(", ")}]` }],
    ["a reduce-only market order", { later: [{ side, qtyLots: 10, orderType: "market", reduceOnly: true } as const] }],
    ["a reduce-only limit order", { later: [{ side, qtyLots: 10, priceTicks: at(300), reduceOnly: true }] }],
    ["a market order", { later: [{ side, qtyLots: 10, orderType: "market" } as const] }],
  ])("is closed by %s while a stop-limit rests", (_name, options) => {
    const { heldLots, intents } = outcome([stop(100, 110)], options);
    expect(heldLots).toBe(0);
    expect(intents).toBeLessThan(20);
  });

  test("stays open while the price is beyond its only stop's limit", () => {
    expect(outcome([stop(100, 110)])).toEqual({ heldLots: 10, intents: 2 });
  });
});
