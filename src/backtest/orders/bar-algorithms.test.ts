import { expect, test } from "vitest";
import type { Algorithm } from "../../desk/model/parent-plan.ts";
import { barsOf, scriptedBacktest } from "../../testing/scripted-backtest.ts";
import { DEFAULT_MODEL } from "../layers/market-layers.ts";

const ROWS = [10, 11, 12, 13, 14];
const durationNs = 3 * 3_600e9;
const TWAP = {
  side: "buy",
  orderType: "market",
  qtyLots: 60,
  algorithm: { kind: "twap", durationNs, slices: 3 },
} as const;

test.each<[Algorithm, string]>([
  [TWAP.algorithm, "20@10 20@11 20@12"],
  [{ kind: "twap", durationNs: durationNs / 2, slices: 6 }, "40@10 20@11"],
  [{ kind: "vwap", durationNs, volumes: [1, 0, 2] }, "20@10 40@12"],
  [{ kind: "pov", durationNs, slices: 3, share: 1e-5 }, "10@11 10@12"],
  [{ kind: "iceberg", durationNs, slices: 3, displayLots: 5 }, "5@10 5@11 50@12"],
  [{ kind: "sweep", rests: false }, "60@10"],
])("%j trades %s", (algorithm, expected) => {
  const { fills } = scriptedBacktest(ROWS, [[{ ...TWAP, algorithm }]]).record;
  expect(fills.map(({ qty, price }) => `${qty}@${price}`).join(" ")).toBe(expected);
});

test("the agent sees one order, and can cancel the rest", () => {
  const { events } = scriptedBacktest(ROWS, [[TWAP], [], [(agent, market) => agent.cancel(market, 1)]]);
  expect(events).toMatchObject([
    { status: "accepted", qtyLots: 60 },
    { orderId: 1, leavesLots: 40 },
    { leavesLots: 20 },
    { status: "canceled", qtyLots: 20, filledLots: 40 },
  ]);
});

test("what a limit holds back rolls into the next slice", () => {
  const { record } = scriptedBacktest([12, 10, 12, 9], [[{ ...TWAP, orderType: "limit", priceTicks: 11 }]]);
  expect(record.fills).toMatchObject([{ qty: 40, price: 10 }]);
});

test("on ticks a slice goes out with the first trade in it", () => {
  const bars = { ...barsOf(ROWS, 4_000_000), kind: "trades", intervalMs: 0 } as const;
  const { record } = scriptedBacktest([], [[TWAP]], { bars, marketModel: { ...DEFAULT_MODEL, layer: "ticks" } });
  expect(record.fills).toMatchObject([
    { qty: 40, price: 11 },
    { qty: 20, price: 12 },
  ]);
});
