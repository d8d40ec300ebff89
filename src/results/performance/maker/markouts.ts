import { sum } from "../../../core/statistics/descriptive.ts";
import { type Lots, NS_PER_SECOND, type Nanos, type Ticks } from "../../../core/units.ts";
import type { SideName } from "../../../model/side.ts";
import { intervalOf, type Part, pseudoValues, totalOf } from "../statistics/block-ratio.ts";
import { CONFIDENCE } from "../statistics/estimate.ts";
import type { RecentMids } from "./recent-mids.ts";
import { addToBlock, type BlockRules, type TimeBlocks } from "./time-blocks.ts";

export const HORIZONS_SECONDS = [1, 10, 60];
/** Fills that share most of their future are not independent, so a block is at least so many horizons long. */
export const HORIZONS_PER_BLOCK = 2;
export const BP = 10_000;

export interface SignedFill {
  readonly timeNs: Nanos;
  /** Negative for a sale. */
  readonly lots: Lots;
  readonly priceTicks: Ticks;
}

/** What fills had gained against the mid some time later, in basis points of their value and before fees. */
export interface Markout {
  readonly bp: number;
  /** At 95%; null if too few blocks of time have fills. */
  readonly interval: readonly [number, number] | null;
}

/** A side is null if none of its fills is that old. */
export interface HorizonMarkouts extends Readonly<Record<SideName | "both", Markout | null>> {
  readonly seconds: number;
}

type BySide = Readonly<Record<SideName, Part>>;
/** By horizon. */
export type MarkoutSums = readonly TimeBlocks<BySide>[];

const NOTHING: Part = { amount: 0, weight: 0 };
const BLOCKS: BlockRules<BySide> = {
  blocksMax: 48,
  join: (a, b) => ({ buy: totalOf([a.buy, b.buy]), sell: totalOf([a.sell, b.sell]) }),
};

/** Keeps each fill until its horizons have passed, and then only sums by block of time. */
export class Markouts {
  readonly sums: MarkoutSums;
  readonly #mids: RecentMids;
  readonly #startNs: Nanos;
  /** By horizon, oldest first. */
  readonly #waiting: SignedFill[][] = HORIZONS_SECONDS.map(() => []);

  constructor(mids: RecentMids, startNs: Nanos, sums?: MarkoutSums) {
    this.#mids = mids;
    this.#startNs = startNs;
    this.sums =
      sums ?? HORIZONS_SECONDS.map((seconds) => ({ spanNs: HORIZONS_PER_BLOCK * seconds * NS_PER_SECOND, values: [] }));
  }

  add(fill: SignedFill): void {
    for (const waiting of this.#waiting)
      waiting.splice(waiting.findLastIndex(({ timeNs }) => timeNs <= fill.timeNs) + 1, 0, fill);
  }

  /** Measures the fills whose horizon has passed. One that had no mid then is left out. */
  settle(nowNs: Nanos): void {
    for (let horizon = 0; horizon < HORIZONS_SECONDS.length; horizon++) {
      const waiting = this.#waiting[horizon];
      const horizonNs = HORIZONS_SECONDS[horizon] * NS_PER_SECOND;
      while (waiting.length > 0 && waiting[0].timeNs + horizonNs <= nowNs) {
        const midTicks = this.#mids.before(waiting[0].timeNs + horizonNs) / 2;
        if (midTicks > 0) this.#count(horizon, waiting[0], midTicks);
        waiting.shift();
      }
    }
  }

  #count(horizon: number, fill: SignedFill, midTicks: number): void {
    const gain = gainsOf([fill], ({ priceTicks }) => midTicks - priceTicks);
    const bySide = fill.lots > 0 ? { buy: gain, sell: NOTHING } : { buy: NOTHING, sell: gain };
    addToBlock(this.sums[horizon], fill.timeNs - this.#startNs, bySide, BLOCKS);
  }
}

/** A part of a ratio in basis points of the fills' value. @param gainOf in ticks, to a buyer */
export function gainsOf<Fill extends SignedFill>(fills: readonly Fill[], gainOf: (fill: Fill) => number): Part {
  return {
    amount: BP * sum(fills.map((fill) => fill.lots * gainOf(fill))),
    weight: sum(fills.map(({ lots, priceTicks }) => Math.abs(lots) * priceTicks)),
  };
}

export function markoutsOf(sums: MarkoutSums): HorizonMarkouts[] {
  return HORIZONS_SECONDS.map((seconds, horizon) => {
    const blocks = sums[horizon].values.filter((block) => block !== null);
    return {
      seconds,
      buy: markoutOf(blocks.map(({ buy }) => buy)),
      sell: markoutOf(blocks.map(({ sell }) => sell)),
      both: markoutOf(blocks.map(({ buy, sell }) => totalOf([buy, sell]))),
    };
  });
}

function markoutOf(blocks: readonly Part[]): Markout | null {
  const parts = blocks.filter(({ weight }) => weight > 0);
  if (parts.length === 0) return null;
  const { amount, weight } = totalOf(parts);
  const found = intervalOf(pseudoValues(parts), CONFIDENCE);
  return { bp: amount / weight, interval: found && [found.low, found.high] };
}
