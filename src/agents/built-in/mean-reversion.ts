import type { AgentFactory } from "../port.ts";
import type { DirectionalParameters, Rule } from "./parts/directional.ts";
import { directional, nextStance } from "./parts/directional.ts";
import { MovingMoments } from "./parts/moving-moments.ts";

export interface MeanReversionSettings {
  readonly steps: number;
  readonly entryDeviations: number;
}

export const defaultMeanReversionSettings: MeanReversionSettings = { steps: 48, entryDeviations: 1.5 };

/**
 * Sells above and buys below a band around the moving average, and leaves at the average.
 *
 * Source: Bollinger (2001), "Bollinger on Bollinger Bands". Known failure: it holds against a trend for as long as the
 * trend lasts.
 */
export const meanReversion: AgentFactory<DirectionalParameters & MeanReversionSettings> = (setup) =>
  directional("meanReversion", setup, meanReversionRule(setup.parameters));

export function meanReversionRule(settings: MeanReversionSettings): Rule {
  const moments = new MovingMoments();
  let stance = 0;
  return {
    decide: (value) => (stance = nextStance(stance, -moments.score(value, settings.steps), settings.entryDeviations)),
  };
}
