// Draws the life of positions in a pool: entries with exits, and what the chain does to their swaps.
import { Dice } from "../dice.ts";

export interface Entry {
  readonly side: "buy" | "sell";
  readonly qty: number;
  /** In per cent of the entry's price. */
  readonly stop: number;
  readonly target?: number;
  /** A limit order this far from the price, in per cent. */
  readonly away?: number;
}

export type PoolAct =
  /** In each block, another trader moves the price by so many per cent, ahead of the desk's swaps. */
  | { readonly moves: readonly number[] }
  | { readonly gas: "dear" | "usual" }
  /** Drops the last blocks with the others' swaps. The desk's come back, behind a new move. */
  | { readonly reorganise: number; readonly move: number }
  | { readonly call: "close" | "flatten" }
  | { readonly desk: "crash" | "start" };

export interface PoolCase {
  /** They make the same calls. */
  readonly agents: number;
  /** In per cent. */
  readonly collar?: number;
  /** Whether the desk keeps its default, and so has no `sellsHoldings: true`. */
  readonly isLongOnly?: boolean;
  /** Each begins flat, and ends flat. */
  readonly steps: readonly { readonly entry: Entry; readonly acts: readonly PoolAct[] }[];
}

export function poolCaseOf(seed: number, steps = 4): PoolCase {
  const dice = new Dice(`pool ${seed}`);
  const drawn = {
    agents: dice.pick([1, 1, 2]),
    ...(dice.chance(0.3) && { collar: dice.pick([1, 2]) }),
    steps: Array.from({ length: steps }, () => {
      const entry = entryOf(dice);
      return { entry, acts: Array.from({ length: dice.pick([2, 3, 4]) }, () => actsOf(dice, entry)).flat() };
    }),
  };
  return { ...drawn, isLongOnly: drawn.steps.every(({ entry }) => entry.side === "buy") && dice.chance(0.7) };
}

function entryOf(dice: Dice): Entry {
  return {
    side: dice.pick(["buy", "buy", "buy", "sell"]),
    qty: dice.pick([0.5, 1, 4, 12]),
    stop: dice.between(2, 4),
    ...(dice.chance(0.6) && { target: dice.between(1.5, 4) }),
    ...(dice.chance(0.25) && { away: dice.between(0.5, 2) }),
  };
}

function actsOf(dice: Dice, { side }: Entry): PoolAct[] {
  const gain = side === "buy" ? 1 : -1;
  const run = (sign: number, least: number, most: number): PoolAct => ({
    moves: Array.from({ length: dice.pick([1, 2, 3]) }, () => sign * dice.between(least, most)),
  });
  const reorganisation = { reorganise: dice.pick([1, 2, 3]), move: dice.pick([0, 0, -4, 4]) };
  return dice.pick<PoolAct[]>([
    [run(-gain, 0.5, 1.5)],
    [run(-gain, 2, 4.5)],
    [run(gain, 1, 3)],
    [{ moves: [gain * 5, -gain * 3] }],
    // The stop's swap is overtaken and repeated, and then the blocks of both are dropped.
    [{ moves: [-gain * 4.5, -gain * 2.5, 0] }, { reorganise: 2, move: 0 }],
    [{ moves: [-gain * 4.5, 0] }, { reorganise: 1, move: -gain * 4 }],
    [reorganisation],
    [{ gas: "dear" }, run(dice.pick([-1, 1]), 1, 3), { gas: "usual" }],
    [{ call: dice.pick(["close", "flatten"]) }, run(-gain, 0, 2.5)],
    [{ desk: "crash" }, dice.pick([reorganisation, run(-gain, 0, 2)]), { desk: "start" }],
  ]);
}
