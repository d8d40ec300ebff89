import { mean } from "../../core/statistics/descriptive.ts";

export interface Scored {
  /** Null where the objective is undefined. */
  readonly score: number | null;
  readonly totalReturn: number;
}

/**
 * Whether the objective cannot name a winner: nobody has it, as within one day, or someone without it has made more
 * profit than its winner, as without a losing day.
 */
export function needsReturns(all: readonly Scored[]): boolean {
  const scored = all.filter(({ score }) => score !== null);
  if (scored.length === 0) return all.length > 0;
  const winner = firstHighest(scored, ({ score }) => score ?? 0);
  return all.some(({ score, totalReturn }) => score === null && totalReturn > Math.max(0, winner.totalReturn));
}

interface Trained {
  /** For each seed, and each training window that the run outlived. */
  readonly runs: readonly { readonly training: readonly Scored[] }[];
}

/** The best in each training window. One that only held cash there scores 0. */
export function chooseByWindow<Variant extends Trained>(
  variants: readonly Variant[],
): { variant: Variant; isByReturn: boolean }[] {
  const windows = variants.reduce((most, { runs }) => Math.max(most, runs[0].training.length), 0);
  return Array.from({ length: windows }, (_, window) => {
    const living = variants.filter(({ runs }) => window < runs[0].training.length);
    const all = living.map((variant) => ({ variant, ...meanOverSeeds(variant, window) }));
    const isByReturn = needsReturns(all);
    const { variant } = firstHighest(all, ({ score, totalReturn }) => (isByReturn ? totalReturn : (score ?? 0)));
    return { variant, isByReturn };
  });
}

function meanOverSeeds({ runs }: Trained, window: number): Scored {
  const all = runs.map(({ training }) => training.at(window) ?? { score: -Infinity, totalReturn: -Infinity });
  return {
    score: all.every(({ score }) => score === null) ? null : mean(all.map(({ score }) => score ?? 0)),
    totalReturn: mean(all.map(({ totalReturn }) => totalReturn)),
  };
}

function firstHighest<Item>(items: readonly Item[], valueOf: (item: Item) => number): Item {
  return items.reduce((best, item) => (valueOf(item) > valueOf(best) ? item : best));
}
