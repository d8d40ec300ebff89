import { z } from "zod";
import { defaultSandwicherParameters, sandwicher } from "../agents/population/sandwicher.ts";
import { defaultSwapperParameters, swapper } from "../agents/population/swapper.ts";
import type { PopulationKind } from "./describe-kind.ts";
import { describeKind } from "./describe-kind.ts";
import { positiveDuration, probability } from "./scenario/fields.ts";

/** A token's lot is tiny, so sizes go beyond those of other kinds. */
const lots = z.int().min(1).max(1_000_000_000);

/** Agents that trade in a chain's pools. */
export const POOL_KINDS: readonly PopulationKind[] = [
  describeKind({
    kind: "swapper",
    fields: {
      meanInterval: positiveDuration.describe("Mean time between two swaps"),
      medianLots: lots.describe("Median size of a swap"),
      priorityFeeGwei: z.number().min(0.01).max(10_000).describe("Mean priority fee"),
      privateShare: probability.describe("Share of its swaps that others cannot see while they are pending"),
    },
    defaults: defaultSwapperParameters,
    create: swapper,
  }),
  describeKind({
    kind: "sandwicher",
    fields: {
      slackShare: probability.describe("How much of a victim's slippage tolerance it uses up"),
      sizeLotsMax: lots.describe("Its largest swap"),
      profitMin: z.number().min(0).describe("The least expected profit before gas, in the quote asset"),
    },
    defaults: defaultSandwicherParameters,
    create: sandwicher,
  }),
];
