import { assert } from "../../../core/assert.ts";
import { sum } from "../../../core/statistics/descriptive.ts";

/** Σr and Σr² of one variant in each block of time, which is all that ranking by Sharpe ratio needs. */
export type BlockSums = readonly (readonly [number, number])[];

/** Cuts returns into equal blocks, dropping the earliest ones if they do not divide evenly. */
export function blockSums(returns: readonly number[], blocks: number): BlockSums {
  const length = Math.floor(returns.length / blocks);
  return Array.from({ length: blocks }, (_, block) => {
    const start = (returns.length % blocks) + block * length;
    let total = 0;
    let squares = 0;
    for (let at = start; at < start + length; at++) {
      total += returns[at];
      squares += returns[at] * returns[at];
    }
    return [total, squares];
  });
}

/**
 * Probability of backtest overfitting (Bailey et al. 2015). For every choice of half the blocks, it finds the variant
 * with the best Sharpe ratio there, and that variant's rank in the other half. PBO is the share of choices with
 * rank / (N + 1) ≤ ½, as in pypbo. Ties share their mean rank. Undefined for a single variant.
 */
export function overfittingProbability(variants: readonly BlockSums[]): number | null {
  if (variants.length < 2) return null;
  const blocks = variants[0].length;
  assert(blocks >= 2 && blocks <= 20 && blocks % 2 === 0, "the number of blocks is even, from 2 to 20");
  let splits = 0;
  let overfit = 0;
  for (let chosen = 0; chosen < 1 << blocks; chosen++) {
    if (chosen.toString(2).replaceAll("0", "").length !== blocks / 2) continue;
    const inside = variants.map((variant) => score(variant, chosen));
    const best = inside.indexOf(inside.reduce((a, b) => Math.max(a, b)));
    const outside = variants.map((variant) => score(variant, ~chosen));
    splits++;
    if (sum(outside.map((other) => Math.sign(outside[best] - other))) <= 0) overfit++;
  }
  return overfit / splits;
}

/** For samples of equal length, Σr / √Σr² rises with the Sharpe ratio. */
function score(variant: BlockSums, mask: number): number {
  let total = 0;
  let squares = 0;
  for (let block = 0; block < variant.length; block++) {
    if ((mask & (1 << block)) === 0) continue;
    total += variant[block][0];
    squares += variant[block][1];
  }
  return squares === 0 ? 0 : total / Math.sqrt(squares);
}
