import type { TrackFill } from "./track-record.ts";

/** What rounding leaves of a sum that is really zero, relative to the fill that closed it. */
const RESIDUE = 1e-9;

export type PositionChange = Pick<TrackFill, "side" | "qty" | "splitFactor">;

/**
 * The position after each of one instrument's fills, negative when short. It counts shares as they were before all splits,
 * so a split alone does not change it. Times a fill's `splitFactor`, it gives the shares of that fill's day.
 */
export function heldAfterEach(fills: readonly PositionChange[]): number[] {
  const held: number[] = [];
  let heldQty = 0;
  for (const { side, qty, splitFactor = 1 } of fills) {
    heldQty = heldAfter(heldQty, { side, qty: qty / splitFactor });
    held.push(heldQty);
  }
  return held;
}

/** The position after one fill, negative when short. The caller has applied any splits, so both count the same shares. */
export function heldAfter(heldQty: number, { side, qty }: Pick<PositionChange, "side" | "qty">): number {
  const sum = heldQty + (side === "buy" ? qty : -qty);
  // Whole numbers add up exactly, so one lot that is left of billions is still a position.
  const isResidue = Math.abs(sum) < RESIDUE * qty && !Number.isInteger(sum);
  return isResidue ? 0 : sum;
}
