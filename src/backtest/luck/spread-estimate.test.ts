import { expect, test } from "vitest";
import { RandomStream } from "../../core/random.ts";
import { barsOf } from "../../testing/scripted-backtest.ts";
import { realSeriesOf } from "../histories/other-history.ts";
import { estimateSpreads } from "./spread-estimate.ts";

/** A random walk whose closes fall on the bid or the ask. */
function walk(symbol: string, spread: number) {
  const random = RandomStream.named(1, "spreads", symbol);
  let mid = 100;
  let close = mid;
  const rows = Array.from({ length: 500 }, () => {
    const open = close;
    mid *= 1 + random.normal(0, 0.01);
    close = Math.round(100 * mid * (1 + (random.uniform() < 0.5 ? spread : -spread) / 2)) / 100;
    return [open, Math.max(open, close), Math.min(open, close), close, 1_000];
  });
  return { ...barsOf(rows), symbol };
}

test("among a hundred markets, only the one that bounces has a spread", () => {
  const others = Array.from({ length: 99 }, (_, at) => walk(`S${at}`, 0));
  const spreads = estimateSpreads(realSeriesOf({ bars: walk("THIN", 0.02), others }), 0);
  expect([...spreads.keys()]).toEqual(["THIN"]);
  expect(spreads.get("THIN")).toBeCloseTo(0.02, 2);
});
