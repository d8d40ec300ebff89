// Draws a maker's life: its ladders and other calls, what the exchanges do, and what goes wrong meanwhile.
import { PERP, SPOT, type Trouble } from "../../hedges/pair-rig.ts";
import type { MakerOptions } from "../../makers/maker-rig.ts";
import { Dice } from "../dice.ts";

const STEPS = 6;
const TROUBLES: readonly Trouble[] = ["outage", "429", "lostAnswers", "lostFeed", "lostFeed"];

/** Cents behind the others' best price, and ether. Negative cents improve that price. */
export type Offer = readonly [cents: number, qty: number];

export interface Shape {
  readonly bids?: readonly Offer[];
  readonly asks?: readonly Offer[];
  readonly toleranceBp?: number;
}

export type MakerAct =
  | { readonly shape: Shape | "silent" }
  /** The price moves by each of these in turn, a tenth of a second apart. */
  | { readonly moves: readonly number[] }
  | { readonly hit: "buy" | "sell"; readonly qty: number }
  /** The best quote of a side is hit just after the strategy has stated another ladder. */
  | { readonly race: "buy" | "sell"; readonly qty: number; readonly shape: Shape }
  | { readonly call: "stop" | "close" | "buy" | "cancelAll" | "cancelOne" | "throw" }
  | { readonly trouble: Trouble; readonly at: number }
  /** The account's stream is cut, and the market data goes on. */
  | { readonly lostStream: number }
  /** From now on, messages about orders are late, repeated or lost, by the draws of this seed. */
  | { readonly scramble: number }
  | { readonly kill: "halt" | "reduceOnly" | "flatten" }
  | { readonly desk: "crash" | "start" }
  | { readonly waitMs: number };

export interface MakerCase extends Required<
  Pick<MakerOptions, "venue" | "isHedged" | "books" | "ordersMax" | "moves">
> {
  readonly holds: number;
  readonly delayMs: number;
  readonly frameLagMs: number;
  readonly steps: readonly { readonly acts: readonly MakerAct[] }[];
}

export function makerCaseOf(seed: number): MakerCase {
  const dice = new Dice(`maker ${seed}`);
  const venue = dice.pick([SPOT, SPOT, PERP]);
  return {
    venue,
    moves: seed % 4 !== 0,
    isHedged: venue === SPOT && dice.chance(0.5),
    books: { ...dice.pick([{}, { every: "100ms" }, { every: "500ms" }]), stopsAtDesk: dice.chance(0.3) },
    ordersMax: dice.pick([50, 300]),
    holds: venue === SPOT ? dice.pick([0, 0.5]) : 0,
    delayMs: dice.pick([20, 20, 120]),
    frameLagMs: dice.pick([0, 60, 300]),
    steps: Array.from({ length: STEPS }, () => ({
      acts: [
        { shape: shapeOf(dice) },
        { waitMs: 600 },
        ...(dice.chance(0.4) ? [{ scramble: dice.between(0, 1e6, 0) }] : []),
        ...Array.from({ length: dice.between(3, 10, 0) }, () => actOf(dice)),
      ],
    })),
  };
}

function shapeOf(dice: Dice): Shape {
  const side = (): Offer[] =>
    [-30, -1, 0, 40, 100, 350].filter(() => dice.chance(0.45)).map((cents) => [cents, dice.between(0.02, 0.1)]);
  return { bids: side(), asks: side(), toleranceBp: dice.pick([0, 0, 0.5, 3]) };
}

function actOf(dice: Dice): MakerAct {
  const moves = () => ({ moves: Array.from({ length: dice.pick([1, 3, 40]) }, () => dice.between(-0.7, 0.7)) });
  const hit = () => ({ hit: dice.pick(["buy", "sell"] as const), qty: dice.pick([0.001, 0.015, 1]) });
  const wait = () => ({ waitMs: dice.pick([20, 60, 140, 1_000]) });
  const rare = (): MakerAct =>
    dice.pick<MakerAct>([
      { shape: "silent" },
      { moves: [dice.pick([-8, 8])] },
      { moves: [dice.pick([-8, 8])] },
      { kill: dice.pick(["halt", "reduceOnly", "flatten"]) },
      { lostStream: PERP },
      { lostStream: dice.pick([SPOT, PERP]) },
      { desk: "crash" },
      { desk: "start" },
    ]);
  return dice.pick<() => MakerAct>([
    ...[moves, hit, wait].flatMap((draw) => [draw, draw]),
    () => ({ race: dice.pick(["buy", "sell"] as const), qty: dice.pick([0.015, 0.04, 1]), shape: shapeOf(dice) }),
    rare,
    () => ({ shape: shapeOf(dice) }),
    () => ({ call: dice.pick(["stop", "stop", "stop", "close", "buy", "cancelAll", "cancelOne", "throw"]) }),
    () => ({ trouble: dice.pick(TROUBLES), at: dice.pick([SPOT, PERP]) }),
  ])();
}
