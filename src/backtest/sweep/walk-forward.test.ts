import { expect, test } from "vitest";
import { TrackRecorder } from "../../results/performance/track-recorder.ts";
import { DAY_MS } from "../../data/time/bar-time.ts";
import { type Choice, joinFolds, trainingScores } from "./walk-forward.ts";

const WINDOWS = { trainDays: 2, testDays: 1 };

test("a training window sees nothing after its end, not even ruin", () => {
  expect(trainingScores(Float64Array.of(1, 2, 4, 3, -1), "totalReturn", WINDOWS).map(({ score }) => score)).toEqual([
    3, 0.5,
  ]);
});

test("the joined equity pays for each change of position", () => {
  const holding = (side: "buy" | "sell"): Choice => {
    const recorder = new TrackRecorder({ currency: "USD", startingCash: 100, startMs: 0 });
    const fills = [{ timeMs: 0, agent: "a", instrument: "X", side, price: 100, qty: 1, fee: 0 }];
    for (const [day, price] of [90, 80, 100, 90].entries())
      recorder.mark((day + 1) * DAY_MS, side === "buy" ? price : 200 - price, price);
    return {
      parameters: { side },
      equityShare: 1,
      record: { ...recorder.finish({ name: "a", mode: "backtest", instrument: "X" }), fills },
    };
  };
  const { totalReturn } = joinFolds([holding("buy"), holding("sell")], WINDOWS, 0.01);
  expect(totalReturn).toBeCloseTo(0.99 * 1.25 * 0.98 * 1.1 - 1, 12);
});
