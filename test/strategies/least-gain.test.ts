// A gain or a loss of less than half a tick still moves an exit off its entry, in a backtest and at a desk.
import { describe, expect, test } from "vitest";
import type { PlainExits } from "../../src/agents/new-order.ts";
import type { RunningAgent } from "../../src/agents/port.ts";
import { inBacktest } from "../../src/testing/strategy-hosts.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";
import { holdingsOf } from "../../src/live/desk/holdings-status.ts";
import { scripted } from "./script.ts";

const TINY = "0.0001%";
const CASES: PlainExits[] = [
  { stopLoss: TINY, takeProfit: TINY },
  { stopLoss: TINY, targets: [{ at: TINY, share: 0.5 }, { at: "5%" }] },
];

describe.each(["buy", "sell"] as const)("entered by %s", (side) => {
  const direction = side === "buy" ? 1 : -1;

  test.each(CASES)("a backtest keeps %j a tick from the entry", (exits) => {
    let holding: unknown;
    const agent = scripted({
      1: (self) => self[side]("A", { qty: 90, exits }),
      2: (self) => void (holding = self.holding("A")),
    });
    inBacktest(agent, { closes: { A: [100, 100, 100] }, past: 0 });
    const profitPrice: unknown = expect.closeTo(100 + direction * 0.001, 6);
    const stopPrice: unknown = expect.closeTo(100 - direction * 0.001, 6);
    expect(holding).toMatchObject({ qty: direction * 90, profitPrice, stopPrice });
  });

  test.each(CASES)("a desk keeps %j a tick from the entry", (exits) => {
    const rig = new UnattendedDesk({ kind: "contract", stops: "none" });
    rig.account.spreadTicks = 0;
    rig.start().act((agent, market) => (agent as RunningAgent)[side](market, { qty: 0.1, exits }));
    const targetPrices = [(3_000 + direction * 0.01).toFixed(2)];
    const stopPrices = [(3_000 - direction * 0.01).toFixed(2)];
    expect(holdingsOf(rig.run(1).desk)).toMatchObject([{ targetPrices, stopPrices }]);
  });
});
