// Draws the life of a swarm with a maker, a hedged pair and two opposite members, all in one perpetual.
import { PERP, SPOT } from "../../hedges/pair-rig.ts";
import { Dice } from "../dice.ts";

const STEPS = 6;
export const TAKERS = ["carry", "up", "down"] as const;
export type Taker = (typeof TAKERS)[number];
/** The least of these still pays for every entry. */
const ACCOUNT_CASH = [12_000, 16_000, 20_000, 40_000, 50_000];
const BUDGETS = [40_000, 60_000, 80_000];

export type Size = { readonly qty: number } | { readonly percent: number };

export type SwarmAct =
  /** At the next close, each of them enters if it is flat, and closes its position otherwise. */
  | { readonly turns: readonly Taker[]; readonly size: Size }
  /** Lasts until the end of the step. */
  | { readonly refusing: number }
  /** The perpetual's mark price is this far from its bid from now on. */
  | { readonly markPercent: number }
  | { readonly move: number }
  | { readonly hit: "buy" | "sell" }
  /** A deposit or a recorded withdrawal brings the owner's money at a venue to this amount. */
  | { readonly cash: number; readonly at: number }
  | { readonly desk: "crash" }
  | { readonly desk: "restart"; readonly budget?: number }
  | { readonly waitMs: number };

export interface SwarmCase {
  readonly budget: number;
  /** By venue. */
  readonly cash: readonly number[];
  /** How far the maker improves the others' best prices. At 0 it joins them. */
  readonly insideCents: number;
  readonly frameLagMs: number;
  readonly steps: readonly { readonly acts: readonly SwarmAct[] }[];
}

export function swarmCaseOf(seed: number): SwarmCase {
  const dice = new Dice(`swarm ${seed}`);
  return {
    budget: dice.pick(BUDGETS),
    cash: [dice.pick(ACCOUNT_CASH), dice.pick(ACCOUNT_CASH)],
    insideCents: dice.pick([30, 30, 0, -100]),
    frameLagMs: dice.pick([0, 60, 300]),
    steps: Array.from({ length: STEPS }, () => ({
      acts: dice.chance(0.25) ? moneyActs(dice) : tradingActs(dice),
    })),
  };
}

function moneyActs(dice: Dice): SwarmAct[] {
  const transfer: SwarmAct = { cash: dice.pick(ACCOUNT_CASH), at: dice.pick([SPOT, PERP]) };
  const restart: SwarmAct = { desk: "restart", budget: dice.pick(BUDGETS) };
  return dice.pick<SwarmAct[]>([[transfer], [transfer], [restart], [{ desk: "crash" }, transfer, restart]]);
}

/** All of them together last less than the minute for which an entry is tried. */
function tradingActs(dice: Dice): SwarmAct[] {
  const first = dice.pick(TAKERS);
  const turns = TAKERS.filter((member) => member === first || dice.chance(0.4));
  const size = dice.pick<Size>([{ qty: dice.between(0.05, 0.5) }, { percent: dice.between(3, 12, 0) }]);
  const some = (): SwarmAct[] => Array.from({ length: dice.between(0, 3, 0) }, () => actOf(dice));
  const refusals: SwarmAct[] = dice.chance(0.5) ? [{ refusing: dice.pick([PERP, PERP, SPOT]) }] : [];
  return [...some(), ...refusals, { turns, size }, ...some()];
}

function actOf(dice: Dice): SwarmAct {
  const wait = (): SwarmAct => ({ waitMs: dice.pick([20, 60, 300, 2_500, 6_000]) });
  return dice.pick<() => SwarmAct>([
    wait,
    wait,
    () => ({ markPercent: dice.pick([-1, -0.2, 0.2, 1]) }),
    () => ({ move: dice.between(-12, 12, 0) }),
    () => ({ hit: dice.pick(["buy", "sell"] as const) }),
    () => dice.pick<SwarmAct>([{ desk: "crash" }, { desk: "restart" }, ...moneyActs(dice)]),
  ])();
}
