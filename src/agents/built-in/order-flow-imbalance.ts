import type { AgentFactory, Quote } from "../port.ts";
import type { DirectionalParameters, Rule } from "./parts/directional.ts";
import { directional, nextStance } from "./parts/directional.ts";
import { MovingMoments } from "./parts/moving-moments.ts";
import { midOf } from "./parts/taker.ts";

export interface ImbalanceSettings {
  readonly steps: number;
  readonly entryDeviations: number;
}

export const defaultImbalanceSettings: ImbalanceSettings = { steps: 24, entryDeviations: 2 };

/**
 * Follows unusual pressure at the best prices: lots added to the bid or taken from the ask, less the opposite.
 *
 * Source: Cont, Kukanov and Stoikov (2014), "The price impact of order book events". Known failure: the imbalance
 * explains the move that has just happened far better than the next, which seldom pays the spread. Spoofers can fake it.
 */
export const orderFlowImbalance: AgentFactory<DirectionalParameters & ImbalanceSettings> = (setup) =>
  directional("orderFlowImbalance", setup, imbalanceRule(setup.parameters));

export function imbalanceRule(settings: ImbalanceSettings): Rule {
  const moments = new MovingMoments();
  let last: Quote | undefined;
  let flowLots = 0;
  let stance = 0;
  return {
    onQuote: (quote) => {
      if (midOf(quote) === 0) return;
      if (last !== undefined) flowLots += flowBetween(last, quote);
      last = quote;
    },
    decide: () => {
      stance = nextStance(stance, moments.score(flowLots, settings.steps), settings.entryDeviations);
      flowLots = 0;
      return stance;
    },
  };
}

function flowBetween(old: Quote, now: Quote): number {
  const bid = (now.bidTicks >= old.bidTicks ? now.bidLots : 0) - (now.bidTicks <= old.bidTicks ? old.bidLots : 0);
  const ask = (now.askTicks <= old.askTicks ? now.askLots : 0) - (now.askTicks >= old.askTicks ? old.askLots : 0);
  return bid - ask;
}
