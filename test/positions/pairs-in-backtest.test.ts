// The calls of the random pairs, on random candles: each close finds the legs equal.
import { expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest } from "../../src/api/lab.ts";
import { extent } from "../../src/testing/extent.ts";
import { Workplace } from "../e2e/command-line.ts";
import { Dice } from "./dice.ts";
import { NAMES, pairCaseOf, sizeOf } from "./pairs/random-pairs.ts";

const place = new Workplace();
const SEEDS = extent({ quick: 10, suite: 60, soak: 2_000 });
const HOURS = 60;
/** In ether: more than an order of 20 USDT at any of these prices. */
const LEAST_QTY = 0.01;

/** Each venue has wicks, volumes and missing candles of its own. */
function randomData(dice: Dice, folder: number, contractsPerCoin: number): string[] {
  const prices = [3_000];
  for (let hour = 0; hour < HOURS; hour++) prices.push(prices[hour] + dice.between(-50, 50, 0));
  return ["spot", "perp"].map((venue) => {
    const perCoin = venue === "perp" ? contractsPerCoin : 1;
    const rows = prices.slice(1).flatMap((price, hour) => {
      const [open, close] = [prices[hour], price].map((each) => each + dice.between(-3, 3, 0));
      const high = Math.max(open, close) + dice.between(0, 30, 0);
      const low = Math.min(open, close) - dice.between(0, 30, 0);
      const row = [
        new Date(Date.UTC(2024, 0, 1, hour)).toISOString(),
        ...[open, high, low, close].map((each) => each / perCoin),
        perCoin * dice.pick([2, 1e4, 1e4]),
      ];
      return hour > 1 && dice.chance(0.03) ? [] : row.join();
    });
    const name = `${folder}/${venue}/ETHUSDT.csv`;
    place.write(name, `time,open,high,low,close,volume\n${rows.join("\n")}\n`);
    return `${venue}=${place.file(name)}`;
  });
}

test("the legs are equal at each close at which both have traded", async () => {
  let hedgedCloses = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const dice = new Dice(seed);
    const { lead, limits, steps, contractsPerCoin = 1 } = pairCaseOf(seed);
    const size = sizeOf({ lead, contractsPerCoin });
    const acts = steps.flatMap((step) => step.acts);
    const nets: number[] = [];
    const strategy = defineAgent(() => ({
      onStart: (agent) => void agent.hedge(NAMES[lead], { in: NAMES[1 - lead], size }),
      onBars(agent, bars) {
        const [spot, perp] = NAMES.map((name) => agent.holding(name).qty);
        if (bars.length === 2) nets.push(Math.abs(spot + perp / contractsPerCoin));
        if (spot > LEAST_QTY) hedgedCloses++;
        const act = acts.shift();
        const untyped = agent as unknown as Record<string, (...given: unknown[]) => void>;
        if (act !== undefined && "calls" in act) for (const [method, ...given] of act.calls) untyped[method](...given);
      },
    }));
    await backtest({
      strategy,
      data: randomData(dice, seed, contractsPerCoin),
      cash: { spot: 10_000, perp: dice.pick([100, 10_000]) },
      leverage: dice.pick([1, 20]),
      slippage: dice.pick([0, 0.0002]),
      tick: { spot: 0.01, perp: 0.01 / contractsPerCoin },
      lot: { spot: 0.0001, perp: 0.001 * contractsPerCoin },
      minNotional: { spot: 5, perp: 20 },
      limits,
      check: false,
    });
    expect(Math.max(...nets), `seed ${seed}`).toBeLessThan(LEAST_QTY);
  }
  expect(hedgedCloses).toBeGreaterThan(10 * SEEDS);
});
