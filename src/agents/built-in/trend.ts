import type { AgentFactory } from "../port.ts";
import type { DirectionalParameters, Rule } from "./parts/directional.ts";
import { directional, nextStance } from "./parts/directional.ts";
import { MovingMoments } from "./parts/moving-moments.ts";
import { BPS } from "./parts/taker.ts";

export interface TrendSettings {
  readonly fastSteps: number;
  readonly slowSteps: number;
  readonly bandBps: number;
}

export const defaultTrendSettings: TrendSettings = { fastSteps: 12, slowSteps: 48, bandBps: 2 };

/**
 * Long while a fast moving average is above a slow one by more than a band, short while it is below.
 *
 * Source: Brock, Lakonishok and LeBaron (1992), "Simple technical trading rules and the stochastic properties of stock
 * returns". Known failure: in a range it buys each top and sells each bottom.
 */
export const trend: AgentFactory<DirectionalParameters & TrendSettings> = (setup) =>
  directional("trend", setup, trendRule(setup.parameters));

export function trendRule(settings: TrendSettings): Rule {
  const fast = new MovingMoments();
  const slow = new MovingMoments();
  let stance = 0;
  return {
    decide: (midTicks) => {
      fast.add(midTicks, settings.fastSteps);
      slow.add(midTicks, settings.slowSteps);
      return (stance = nextStance(stance, (fast.mean / slow.mean - 1) * BPS, settings.bandBps));
    },
  };
}
