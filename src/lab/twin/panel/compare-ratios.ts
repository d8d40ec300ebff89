import { intervalOf, type Part, pseudoValues } from "../../../results/performance/statistics/block-ratio.ts";
import { CONFIDENCE } from "../../../results/performance/statistics/estimate.ts";
import type { Compared } from "./panel-result.ts";

const DIFFERENCE_CONFIDENCE = 0.99;

/** Compares a ratio in two markets, over the same blocks. An empty list stands for too little data. */
export function compareRatios(parts: Readonly<Record<"real" | "twin", readonly Part[]>>): Compared {
  const real = pseudoValues(parts.real);
  const twin = pseudoValues(parts.twin);
  const differences = real && twin?.map((value, block) => value - real[block]);
  return {
    real: intervalOf(real, CONFIDENCE),
    twin: intervalOf(twin, CONFIDENCE),
    difference: intervalOf(differences, DIFFERENCE_CONFIDENCE),
  };
}
