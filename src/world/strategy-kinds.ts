import { z } from "zod";
import { adaptive, defaultAdaptiveParameters, RULES } from "../agents/built-in/adaptive.ts";
import { crossMarketArbitrage, defaultArbitrageParameters } from "../agents/built-in/cross-market-arbitrage.ts";
import { defaultGridParameters, grid } from "../agents/built-in/grid.ts";
import { LEARNING_ALGORITHMS } from "../agents/built-in/learning/experts.ts";
import { defaultMarketMakingParameters, marketMaking } from "../agents/built-in/market-making.ts";
import { defaultMeanReversionSettings, meanReversion } from "../agents/built-in/mean-reversion.ts";
import { defaultNetworkMomentumParameters, networkMomentum } from "../agents/built-in/network-momentum.ts";
import { defaultImbalanceSettings, orderFlowImbalance } from "../agents/built-in/order-flow-imbalance.ts";
import { defaultPairsParameters, pairs } from "../agents/built-in/pairs.ts";
import { defaultDirectionalParameters } from "../agents/built-in/parts/directional.ts";
import { defaultTrendSettings, trend } from "../agents/built-in/trend.ts";
import { triangularArbitrage } from "../agents/built-in/triangular-arbitrage.ts";
import { NS_PER_MILLISECOND } from "../core/units.ts";
import type { PopulationKind } from "./describe-kind.ts";
import { describeKind, lots } from "./describe-kind.ts";
import { duration, name, positiveDuration } from "./scenario/fields.ts";

const bps = z.number().min(0).max(5_000);
const steps = z.int().min(2).max(1_000_000);
const interval = duration
  .refine((ns) => ns >= NS_PER_MILLISECOND, { error: "expected at least 1ms" })
  .describe("Time between two decisions: one step");
const positionLotsMax = lots.describe("Largest position in its instrument at one venue, long or short");

const DIRECTIONAL = {
  interval,
  sizeLots: lots.describe("The full position"),
  slippageBps: bps.describe("How far beyond the best price an order may trade"),
  longOnly: z.boolean().optional().describe("Whether it stays flat instead of going short, as a spot account must"),
};
const BAND = {
  steps: steps.describe("Memory of the mean and the standard deviation"),
  entryDeviations: z.number().min(0).max(100).describe("It enters this many standard deviations from the mean"),
};
const BASKET = {
  hedgeTimeout: duration.describe("How long a missed leg is chased before the others are unwound"),
  hedgeSlippageBps: bps.describe("How far beyond the best price it chases and unwinds"),
};
const ARBITRAGE = {
  edgeBps: bps.describe("Least gain of a trade before fees; set it above the fees of all legs"),
  sizeLots: lots.describe("Largest trade, and so the most that is ever unhedged"),
  positionLotsMax,
  ...BASKET,
};

/** The strategy library (docs/reference/built-in-strategies.md). */
export const STRATEGY_KINDS: readonly PopulationKind[] = [
  describeKind({
    kind: "trend",
    fields: {
      ...DIRECTIONAL,
      fastSteps: steps.describe("Memory of the fast average"),
      slowSteps: steps.describe("Memory of the slow average"),
      bandBps: bps.describe("It enters when the averages are this far apart"),
    },
    defaults: { ...defaultDirectionalParameters, ...defaultTrendSettings },
    create: trend,
  }),
  describeKind({
    kind: "meanReversion",
    fields: { ...DIRECTIONAL, ...BAND },
    defaults: { ...defaultDirectionalParameters, ...defaultMeanReversionSettings },
    create: meanReversion,
  }),
  describeKind({
    kind: "orderFlowImbalance",
    fields: { ...DIRECTIONAL, ...BAND },
    defaults: { ...defaultDirectionalParameters, ...defaultImbalanceSettings },
    create: orderFlowImbalance,
  }),
  describeKind({
    kind: "networkMomentum",
    fields: {
      ...DIRECTIONAL,
      group: name.describe("The group of peers with which it exchanges moves"),
      steps: steps.describe("Memory of the average from which a move is measured"),
      leadBps: bps.describe("It enters when the others have moved this much further"),
      holdingTime: duration.describe("How long its market takes to catch up; it holds for that long"),
      maxAge: positiveDuration.describe("How long a peer's report counts"),
    },
    defaults: defaultNetworkMomentumParameters,
    readOnce: ["group"],
    create: networkMomentum,
  }),
  describeKind({
    kind: "grid",
    fields: {
      interval,
      sizeLots: lots.describe("Lots for each level"),
      levels: z.int().min(1).max(1_000).describe("Levels on each side of the first mid"),
      spacingBps: bps.describe("Distance between two levels; at least a tick"),
    },
    defaults: defaultGridParameters,
    create: grid,
  }),
  describeKind({
    kind: "marketMaking",
    fields: {
      interval,
      sizeLots: lots.describe("Size of each quote"),
      positionLotsMax,
      riskAversion: z.number().min(0).max(1_000).describe("gamma, per tick and quote size held"),
      fillDecayPerTick: z.number().min(1e-6).max(1_000).describe("k: how fast fills get rarer away from the mid"),
      holdingTime: duration.describe("T: how long it expects to hold what it buys"),
      heeds: z.string().describe("A signal of its desk, such as orderFlowImbalance, against which it does not quote"),
    },
    defaults: defaultMarketMakingParameters,
    create: marketMaking,
  }),
  describeKind({
    kind: "pairs",
    fields: {
      against: z.string().describe("The other instrument; if empty, the first with the same quote asset"),
      interval,
      sizeLots: lots.describe("The position in its own instrument"),
      ...BAND,
      ...BASKET,
    },
    defaults: defaultPairsParameters,
    readOnce: ["against"],
    create: pairs,
  }),
  describeKind({
    kind: "crossMarketArbitrage",
    fields: ARBITRAGE,
    defaults: defaultArbitrageParameters,
    create: crossMarketArbitrage,
  }),
  describeKind({
    kind: "triangularArbitrage",
    fields: ARBITRAGE,
    defaults: defaultArbitrageParameters,
    create: triangularArbitrage,
  }),
  describeKind({
    kind: "adaptive",
    fields: {
      ...DIRECTIONAL,
      holds: z
        .array(z.enum(Object.keys(RULES)))
        .min(2)
        .max(16)
        .describe("The rules among which it chooses"),
      algorithm: z.enum(LEARNING_ALGORITHMS).describe("How weight moves among them"),
      switches: z.int().min(0).max(1_000_000).describe("For fixedShare: expected changes of the best rule in the run"),
      regimeSteps: z.int().min(0).max(1_000_000).describe("Memory of the regime detector; 0: one set of weights"),
      scaleBps: bps.positive().describe("A step's gain or loss counts up to this size"),
      costBps: bps.describe("What a rule is charged on paper for trading the full position"),
    },
    defaults: defaultAdaptiveParameters,
    readOnce: ["holds", "algorithm", "switches"],
    create: adaptive,
  }),
];
