// Draws a hedged pair's life: what its strategy calls, what the two exchanges do, and what goes wrong meanwhile.
import { PERP, SPOT, type Trouble } from "../../hedges/pair-rig.ts";
import { Dice } from "../dice.ts";
import { rounded } from "../judge/steps.ts";

export const NAMES = ["ETHUSDT@spot", "ETHUSDT@perp"];
const STEPS = 8;
const TROUBLES: readonly Trouble[] = ["outage", "outage", "429", "lostAnswers", "lostFeed", "thinBook"];

export type PairCall = readonly [method: string, subject: string | object, argument?: object];

export type PairAct =
  | { readonly calls: readonly PairCall[] }
  | { readonly moveTo: number; readonly basis: number }
  | { readonly fill: number }
  | { readonly trouble: Trouble; readonly at: number }
  | { readonly liquidate: number }
  | { readonly kill: "halt" | "reduceOnly" | "flatten" }
  | { readonly desk: "crash" | "start" }
  | { readonly waitMs: number };

export interface PairCase {
  /** The venue of the first leg. */
  readonly lead: number;
  readonly cash: readonly [number, number];
  readonly limits: Readonly<Record<string, number>>;
  /** How many contracts make one ether; 1 if left out. */
  readonly contractsPerCoin?: number;
  /** The ether that both books show at their best prices, if that is so little that a close goes in steps. */
  readonly shownQty?: number | undefined;
  /** Draws the perpetual's funding. Without it none is paid. */
  readonly fundingSeed?: number | undefined;
  /** The troubles of a step last until it has been judged once. */
  readonly steps: readonly { readonly acts: readonly PairAct[] }[];
}

export function pairCaseOf(seed: number): PairCase {
  const random = new RandomPairs(seed);
  const { dice, lead } = random;
  return {
    lead,
    contractsPerCoin: random.contractsPerCoin,
    fundingSeed: seed,
    shownQty: seed % 4 === 2 ? 0.07 : undefined,
    cash: dice.pick<PairCase["cash"]>([
      [10_000, 10_000],
      [10_000, 1_500],
      [1_500, 10_000],
    ]),
    limits: dice.pick<PairCase["limits"]>([{}, {}, { dailyLossMax: dice.between(2, 40) }, { grossExposureMax: 5_000 }]),
    steps: Array.from({ length: STEPS }, () => ({
      acts: Array.from({ length: dice.between(2, 7, 0) }, () => random.act()),
    })),
  };
}

/** What a quantity of 1 in the hedge is in the first leg. */
export function sizeOf({ lead, contractsPerCoin = 1 }: Pick<PairCase, "lead" | "contractsPerCoin">): number {
  return lead === PERP ? contractsPerCoin : 1 / contractsPerCoin;
}

class RandomPairs {
  readonly dice: Dice;
  readonly lead: number;
  readonly contractsPerCoin: number;
  #price = 3_000;

  constructor(seed: number) {
    this.dice = new Dice(`pair ${seed}`);
    this.lead = this.dice.chance(0.7) ? SPOT : PERP;
    this.contractsPerCoin = seed % 3 === 1 ? 10 : 1;
  }

  act(): PairAct {
    const { dice } = this;
    if (dice.chance(0.3)) return { calls: Array.from({ length: dice.pick([1, 1, 2]) }, () => this.#call()) };
    if (dice.chance(0.22)) return { fill: dice.pick([0.001, 0.003, 0.007, dice.between(0.01, 1, 3)]) };
    if (dice.chance(0.25)) {
      this.#price += dice.between(-60, 60, 0);
      return { moveTo: this.#price, basis: dice.between(-4, 4) };
    }
    if (dice.chance(0.35)) return { trouble: dice.pick(TROUBLES), at: dice.pick([SPOT, PERP]) };
    // An order takes 20 ms each way, so the short waits put a crash or an outage between the two legs.
    if (dice.chance(0.4)) return { waitMs: dice.pick([20, 40, 60, 80, 100, 1_000, 6_000]) };
    if (dice.chance(0.6)) return { desk: dice.pick(["crash", "crash", "start"]) };
    return dice.chance(0.5)
      ? { liquidate: dice.pick([0.5, 1]) }
      : { kill: dice.pick(["halt", "reduceOnly", "flatten"]) };
  }

  #call(): PairCall {
    const { dice, lead } = this;
    const [enter, leave] = lead === SPOT ? ["buy", "sell"] : ["sell", "buy"];
    const sign = lead === SPOT ? 1 : -1;
    const perCoin = (venue: number): number => (venue === PERP ? this.contractsPerCoin : 1);
    const coins = dice.between(0.01, 1, 3);
    const [qty, hedgeQty] = [lead, 1 - lead].map((venue) => rounded(coins * perCoin(venue)));
    const away = sign * dice.between(6, 40, 0);
    const [below, above] = [this.#price - away, this.#price + away].map((price) => price / perCoin(lead));
    const either = dice.pick(NAMES);
    const exits = { stopLoss: `${dice.between(0.5, 2)}%`, takeProfit: `${dice.between(0.5, 2)}%` };
    return dice.pick<PairCall>([
      [enter, NAMES[lead], { qty }],
      [enter, NAMES[lead], { qty, exits }],
      [enter, NAMES[lead], { qty, price: below }],
      [enter, NAMES[lead], { qty, price: below }],
      [enter, NAMES[lead], { qty, price: below, exits }],
      [enter, NAMES[lead], { qty, triggerPrice: above }],
      [leave, NAMES[lead], { qty, price: above }],
      [dice.pick([enter, leave]), NAMES[1 - lead], { qty: hedgeQty }],
      ["close", either, { share: dice.pick([0.3, 1, 1]) }],
      ["setExits", either, exits],
      ["target", { [NAMES[lead]]: sign * dice.between(0, 0.5) }],
      [
        "hedge",
        NAMES[lead],
        { in: NAMES[1 - lead], size: sizeOf(this), slippage: dice.pick(["0%", "1%"]), within: dice.pick(["1s", "8s"]) },
      ],
    ]);
  }
}
