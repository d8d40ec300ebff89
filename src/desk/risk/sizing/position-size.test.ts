import { describe, expect, test } from "vitest";

import type { PositionSize, SizingFacts } from "./position-size.ts";
import { kellyFraction, lotsOf } from "./position-size.ts";

const FACTS: SizingFacts = { equity: 100_000, unitsOfLot: 50, riskOfLot: 2, volatilityMillionths: 500 };

describe("the size of an order", () => {
  test.each<[string, PositionSize, Partial<SizingFacts>, number]>([
    // 1 % of 100,000 is 1,000: at 2 a lot that is lost with 500 lots.
    ["one percent at risk", { kind: "fixedFraction", fraction: 0.01 }, {}, 500],
    ["one percent invested, without a stop", { kind: "fixedFraction", fraction: 0.01 }, { riskOfLot: undefined }, 20],
    // 0.0005 a minute is 0.018974 a day, and 0.94868 of a lot: 1,000 of it are 1,054 lots.
    ["one percent a day", { kind: "volatilityTarget", dailyVolatility: 0.01 }, {}, 1_054],
    ["an unknown volatility", { kind: "volatilityTarget", dailyVolatility: 0.01 }, { volatilityMillionths: 0 }, 0],
    // Kelly says 0.6 - 0.4 / 2 = 0.4.
    ["a good bet", { kind: "kelly", winProbability: 0.6, payoff: 2, fractionMax: 1 }, {}, 20_000],
    ["a good bet, capped", { kind: "kelly", winProbability: 0.6, payoff: 2, fractionMax: 0.02 }, {}, 1_000],
    ["a bad bet", { kind: "kelly", winProbability: 0.3, payoff: 2, fractionMax: 1 }, {}, 0],
    ["nothing left", { kind: "fixedFraction", fraction: 0.01 }, { equity: -5 }, 0],
    ["no price", { kind: "fixedFraction", fraction: 0.01 }, { unitsOfLot: 0, riskOfLot: undefined }, 0],
  ])("%s", (_, size, facts, lots) => expect(lotsOf(size, { ...FACTS, ...facts })).toBe(lots));
});

test("Kelly's fraction makes wealth grow fastest: no other fraction does better", () => {
  const growth = (winProbability: number, payoff: number, fraction: number): number =>
    winProbability * Math.log(1 + payoff * fraction) + (1 - winProbability) * Math.log(1 - fraction);
  for (const winProbability of [0.2, 0.5, 0.55, 0.8]) {
    for (const payoff of [0.5, 1, 3]) {
      const best = kellyFraction({ winProbability, payoff });
      for (let fraction = 0; fraction < 1; fraction += 0.01)
        expect(growth(winProbability, payoff, fraction)).toBeLessThanOrEqual(
          growth(winProbability, payoff, best) + 1e-12,
        );
    }
  }
});

test("no whole percentage loses a lot to binary fractions", () => {
  const facts = { equity: 10_000, unitsOfLot: 100, riskOfLot: undefined, volatilityMillionths: 0 };
  for (let percent = 1; percent <= 100; percent++) {
    const fixed = { kind: "fixedFraction", fraction: percent / 100 } as const;
    expect(lotsOf(fixed, facts)).toBe(percent);
    expect(lotsOf(fixed, { ...facts, equity: 1e13 - 1, unitsOfLot: 1e11 })).toBe(percent - 1);
    const kelly = { kind: "kelly", winProbability: (100 + percent) / 200, payoff: 1, fractionMax: 1 } as const;
    expect(lotsOf(kelly, facts)).toBe(percent);
  }
});
