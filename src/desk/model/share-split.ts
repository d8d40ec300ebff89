// Tells a split from the shares in an account and the move of their price.
import { ln } from "../../core/portable-math.ts";
import type { Lots, Ticks } from "../../core/units.ts";

/** No split has a larger term on both sides than 21 for 20. */
const SMALLER_TERM_MAX = 20;

/** So many new shares for so many old ones. */
export interface SplitRatio {
  readonly newShares: number;
  readonly oldShares: number;
}

/** What an account has held and now holds of a share, without a fill in between. A short position counts as positive. */
export interface ShareChange {
  readonly beforeLots: Lots;
  readonly afterLots: Lots;
}

/**
 * The split that explains both the shares and the price. The market moves too, so the price need only have gone from half
 * to twice as far as the split would take it, on a scale of logarithms.
 * @param priceFactor the old price divided by the new one
 */
export function splitOf(change: ShareChange, priceFactor: number): SplitRatio | undefined {
  const ratio = simplestRatio(change, priceFactor);
  if (ratio === undefined) return undefined;
  const share = ln(priceFactor) / ln(factorOf(ratio));
  return share >= 0.5 && share <= 2 ? ratio : undefined;
}

/** Whether shares have changed as companies usually split them, so that the price may be about to follow. */
export function isUsualSplit(change: ShareChange): boolean {
  const ratio = simplestRatio(change, Math.max(change.afterLots, 0.5) / change.beforeLots);
  if (ratio === undefined) return false;
  const smaller = Math.min(ratio.newShares, ratio.oldShares);
  return smaller <= 5 || (smaller % 10 === 0 && ratio.newShares === smaller + 1);
}

/** The ratio with the smallest terms that gives the new lots, give or take a fraction of one. Of several, it is the nearest to the guess. */
function simplestRatio({ beforeLots, afterLots }: ShareChange, guess: number): SplitRatio | undefined {
  const isReverse = afterLots < beforeLots;
  const [low, high] = isReverse
    ? [beforeLots / (afterLots + 1), beforeLots / Math.max(0, afterLots - 1)]
    : [(afterLots - 1) / beforeLots, (afterLots + 1) / beforeLots];
  for (let smaller = 1; smaller <= SMALLER_TERM_MAX; smaller++) {
    const least = Math.max(smaller, Math.floor(smaller * low + 1e-9)) + 1;
    const most = Math.ceil(smaller * high - 1e-9) - 1;
    if (least > most) continue;
    const larger = Math.min(most, Math.max(least, Math.round(isReverse ? smaller / guess : smaller * guess)));
    return isReverse ? { newShares: smaller, oldShares: larger } : { newShares: larger, oldShares: smaller };
  }
  return undefined;
}

export function factorOf({ newShares, oldShares }: SplitRatio): number {
  return newShares / oldShares;
}

export function splitText({ newShares, oldShares }: SplitRatio): string {
  return `a split of ${newShares} for ${oldShares}`;
}

/** Without the fraction of a lot, which a broker pays out in cash. */
export function lotsAfter(lots: Lots, { newShares, oldShares }: SplitRatio): Lots {
  return Math.trunc((lots * newShares) / oldShares) + 0;
}

/** The old lots that add nothing to the new ones. */
export function oddLotsOf(lots: Lots, ratio: SplitRatio): Lots {
  return lots - Math.ceil((lotsAfter(lots, ratio) * ratio.oldShares) / ratio.newShares);
}

/** Restates the prices and quantities of exits at any depth. It goes by the fields' names, and rounds lots up so that they still cover their position. */
export function afterSplit<Terms>(terms: Terms, ratio: SplitRatio): Terms {
  const convert = (found: unknown, name: string): unknown => {
    if (Array.isArray(found)) return found.map((each) => convert(each, name));
    if (found instanceof Object)
      return Object.fromEntries(Object.entries(found).map(([key, each]) => [key, convert(each, key)]));
    if (typeof found !== "number") return found;
    if (name === "entryTicks") return found / factorOf(ratio);
    if (name.endsWith("Ticks")) return ticksAfter(found, ratio);
    return name === "lots" || name.endsWith("Lots") ? Math.ceil((found * ratio.newShares) / ratio.oldShares) : found;
  };
  return convert(terms, "") as Terms;
}

function ticksAfter(ticks: Ticks, ratio: SplitRatio): Ticks {
  return Math.max(1, Math.round(ticks / factorOf(ratio)));
}
