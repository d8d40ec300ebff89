import { Side } from "../../../model/side.ts";
import type { DbnRecord } from "./record.ts";

/** @param isRevealed the level has come into view, so its orders may be old */
export type OnLevel = (side: Side, price: number, size: number, isRevealed: boolean) => void;

/**
 * Turns records that each show the best levels into changes. A level that is pushed out of view stays as it was last
 * seen: removing it would put an agent's order there at the front of the queue.
 */
export class LevelWindow {
  /** By side, with the best last. */
  readonly prices: readonly number[][] = [[], []];
  readonly sizes: readonly number[][] = [[], []];

  clear(): void {
    for (const column of [...this.prices, ...this.sizes]) column.length = 0;
  }

  update(record: DbnRecord, onLevel: OnLevel): void {
    this.#updateSide(record, Side.buy, onLevel);
    this.#updateSide(record, Side.sell, onLevel);
  }

  #updateSide(record: DbnRecord, side: Side, onLevel: OnLevel): void {
    const { depth } = record;
    const prices = this.prices[side];
    const sizes = this.sizes[side];
    const sign = side === Side.buy ? 1 : -1;
    const edge = prices.length < depth ? NaN : prices[prices.length - depth];
    let old = prices.length - 1;
    let shown = 0;
    for (let last = sign * Infinity; shown < depth; shown++) {
      const price = record.levelPrice(side, shown);
      const size = record.levelSize(side, shown);
      if (!(sign * price < sign * last) || size === 0) break;
      while (old >= 0 && sign * prices[old] > sign * price) onLevel(side, prices[old--], 0, false);
      const sizeBefore = old >= 0 && prices[old] === price ? sizes[old--] : 0;
      if (size !== sizeBefore) onLevel(side, price, size, sign * price < sign * edge);
      last = price;
    }
    if (shown < depth) while (old >= 0) onLevel(side, prices[old--], 0, false);
    while (shown-- > 0) {
      prices[++old] = record.levelPrice(side, shown);
      sizes[old] = record.levelSize(side, shown);
    }
    prices.length = sizes.length = old + 1;
  }
}

/** Orders cross while they wait for an opening. */
export function isCrossed(record: DbnRecord): boolean {
  return record.levelPrice(Side.buy, 0) >= record.levelPrice(Side.sell, 0);
}
