import type { AgentFactory } from "../port.ts";
import type { LearningAlgorithm } from "./learning/experts.ts";
import { Experts } from "./learning/experts.ts";
import { RegimeDetector } from "./learning/regime.ts";
import { defaultMeanReversionSettings, meanReversionRule } from "./mean-reversion.ts";
import { defaultImbalanceSettings, imbalanceRule } from "./order-flow-imbalance.ts";
import type { DirectionalParameters, Rule } from "./parts/directional.ts";
import { defaultDirectionalParameters, directional } from "./parts/directional.ts";
import { BPS } from "./parts/taker.ts";
import { defaultTrendSettings, trendRule } from "./trend.ts";

export const RULES = {
  trend: (): Rule => trendRule(defaultTrendSettings),
  meanReversion: (): Rule => meanReversionRule(defaultMeanReversionSettings),
  orderFlowImbalance: (): Rule => imbalanceRule(defaultImbalanceSettings),
  flat: (): Rule => ({ decide: () => 0 }),
} as const;

export interface AdaptiveParameters extends DirectionalParameters {
  readonly holds: readonly (keyof typeof RULES)[];
  readonly algorithm: LearningAlgorithm;
  readonly switches: number;
  readonly regimeSteps: number;
  readonly scaleBps: number;
  readonly costBps: number;
}

export const defaultAdaptiveParameters: AdaptiveParameters = {
  ...defaultDirectionalParameters,
  holds: ["trend", "meanReversion", "orderFlowImbalance", "flat"],
  algorithm: "fixedShare",
  switches: 4,
  regimeSteps: 48,
  scaleBps: 4,
  costBps: 1.5,
};

/** Smaller changes of the blend are not worth the spread. */
const REBALANCE_MIN = 0.2;

/**
 * Holds several rules, scores each on paper after every step, and trades their weighted view. Each regime has weights
 * of its own, so what was learnt in one trend is still there for the next.
 *
 * Source: Cesa-Bianchi and Lugosi (2006), "Prediction, learning, and games". Known failure: the bounds are on paper
 * scores. Moving between rules costs real spread, most of all with Exp3, which draws anew at each step.
 */
export const adaptive: AgentFactory<AdaptiveParameters> = (setup) =>
  directional("adaptive", setup, adaptiveRule(setup.parameters, setup.endNs / setup.parameters.interval));

function adaptiveRule(parameters: AdaptiveParameters, rounds: number): Rule {
  const rules = parameters.holds.map((name) => RULES[name]());
  const options = { ...parameters, experts: rules.length, rounds: Math.max(2, rounds) };
  const learners = { trending: new Experts(options), ranging: new Experts(options) };
  const detector = new RegimeDetector();
  const [stances, turnovers, losses] = Array.from({ length: 3 }, () => new Float64Array(rules.length));
  let learner: Experts | undefined;
  let lastMidTicks = 0;
  let stance = 0;
  return {
    onQuote: (quote) => {
      for (const rule of rules) rule.onQuote?.(quote);
    },
    decide: (midTicks, agent) => {
      const { regimeSteps, scaleBps, costBps } = parameters;
      const moveBps = (midTicks / (lastMidTicks || midTicks) - 1) * BPS;
      lastMidTicks = midTicks;
      for (let rule = 0; rule < rules.length; rule++) {
        const gainBps = stances[rule] * moveBps - turnovers[rule] * costBps;
        losses[rule] = (1 - withinOne(gainBps / scaleBps)) / 2;
      }
      learner?.learn(losses);
      learner = learners[regimeSteps === 0 ? "ranging" : detector.see(moveBps, regimeSteps)];
      const weights = learner.choose(agent.random("experts"));
      let blend = 0;
      for (let rule = 0; rule < rules.length; rule++) {
        const next = rules[rule].decide(midTicks, agent);
        turnovers[rule] = Math.abs(next - stances[rule]);
        stances[rule] = next;
        blend += weights[rule] * next;
      }
      if (blend === 0 || Math.abs(blend - stance) >= REBALANCE_MIN) stance = withinOne(blend);
      return stance;
    },
  };
}

function withinOne(value: number): number {
  return Math.max(-1, Math.min(1, value));
}
