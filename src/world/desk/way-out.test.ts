import { describe, expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import { quote, scripted } from "../../testing/desk/scripted-agent.ts";

const MID = 100_000;
const limit = (text: string): string => `limits: [{ scope: portfolio, limit: ${text} }]`;

describe.each([
  ["buy", "sell", 1],
  ["sell", "buy", -1],
] as const)("a %s with a stop and a take-profit", (opens, closes, sign) => {
  function left(
    desk: string,
    { close = {}, midTicks = MID + sign * 400 }: { close?: object | null; midTicks?: number },
  ): number {
    const exits = { stopTicks: MID - sign * 500, profitTicks: MID + sign * 500 };
    const ann = scripted({
      2: (agent, market) => agent.submit(market, { side: opens, qtyLots: 10, priceTicks: MID + sign * 10, exits }),
      6: (agent, market) => close && agent.submit(market, { side: closes, qtyLots: 10, orderType: "market", ...close }),
    });
    const world = deskWorld({
      inside: { ann },
      outside: { maker: scripted({ 1: quote(MID), 5: quote(midTicks) }) },
      desk,
    });
    const [position] = world.desks[0].path.portfolio.positions;
    world.kernel.run(4 * NS_PER_SECOND);
    expect(position.lots).toBe(sign * 10);
    world.kernel.run(9 * NS_PER_SECOND);
    return Math.abs(position.lots);
  }

  test.each([
    limit("stopRequired, value: true"),
    limit("drawdownMax, value: 0.5"),
    limit("positionLotsMax, value: 10"),
    limit("grossExposureMax, value: 10002"),
    limit("isRestricted, value: true, at: 3s"),
    "kill: [{ at: 3s, grade: reduceOnly }]",
  ])("can be closed by its agent under %s", (desk) => {
    expect([left(desk, {}), left(desk, { close: { reduceOnly: true } })]).toEqual([0, 0]);
  });

  test("is stopped out under a breaker's halt, and under an operator's", () => {
    const fall = { close: null, midTicks: MID - sign * 600 };
    expect(left("monitor: { breakers: [{ measure: drawdown, above: 0.5, grade: halt }] }", fall)).toBe(0);
    expect(left("kill: [{ at: 3s, grade: halt }]", fall)).toBe(0);
  });

  test("takes its profit under a breaker's halt, and under an operator's", () => {
    const gain = { close: null, midTicks: MID + sign * 600 };
    expect(left("monitor: { breakers: [{ measure: drawdown, above: 0.5, grade: halt }] }", gain)).toBe(0);
    expect(left("kill: [{ at: 3s, grade: halt }]", gain)).toBe(0);
  });
});
