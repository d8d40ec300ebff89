import { Dice } from "../dice.ts";
import { FIRST_PRICES, sideOf } from "../judge/steps.ts";
import type { Ledger } from "./ledger.ts";
import type { OrderLife } from "./order-life.ts";
import type { Act, OrderCall, OrderStep, OrderTrouble } from "./order-steps.ts";
import { SYMBOL, ticksIn } from "./order-steps.ts";
import { RandomCalls } from "./random-calls.ts";
import { sumOf } from "./review.ts";

const TROUBLES: readonly OrderTrouble[] = [
  "429",
  "429",
  "429",
  "lateRelease",
  "thinBook",
  "reconnect",
  "lostAnswers",
  "maintenance",
  "lostFeed",
  "lateFeed",
];
const ABSENCES: readonly OrderTrouble[] = ["away", "ctrlC", "ctrlC", "stall"];
/** Two thirds of the budget. */
const EXPOSED_LOTS_MAX = 22_000;

/** Draws the next step of a strategy that lives on its orders, to suit those that it has. */
export class RandomOrders {
  readonly #dice: Dice;
  readonly #troubleRate: number;
  /** Whether all entries bring a stop of their own, so that the judge can follow each lot. */
  readonly #isLadder: boolean;
  readonly #calls: RandomCalls;
  #ledger!: Ledger;

  constructor(seed: number) {
    this.#dice = new Dice(`orders ${seed}`);
    this.#troubleRate = this.#dice.pick([0.15, 0.4, 0.7]);
    this.#isLadder = this.#dice.chance(0.35);
    this.#calls = new RandomCalls(this.#dice, this.#isLadder);
  }

  next(ledger: Ledger): OrderStep {
    const dice = this.#dice;
    this.#ledger = ledger;
    this.#calls.lookAt(ledger);
    const isIdle = ledger.working.length === 0 && ledger.close.heldLots === 0;
    const first = isIdle || dice.chance(0.55) ? this.#turn() : this.#event();
    if (!dice.chance(this.#troubleRate)) {
      if ("calls" in first && first.calls[0][0] === "target") return { acts: [first], trouble: "otherSuspended" };
      return { acts: dice.chance(0.15) ? [first, this.#event()] : [first] };
    }

    const lasts = dice.chance(0.2) && ({ lasts: true } as const);
    if (!isIdle && dice.chance(0.3))
      return { acts: dice.chance(0.5) ? [this.#trade()] : [], trouble: dice.pick(ABSENCES), ...lasts };
    if (dice.chance(0.2)) {
      const acts = ["operator" in first ? this.#trade() : first];
      return { acts, trouble: { crashAfterMs: 20 * dice.between(0, 10, 0) } };
    }
    const acts = [first];
    if (dice.chance(0.35)) acts.push(this.#event());
    if (dice.chance(0.3)) acts.push({ calls: [this.#amendmentAfter(first)] });
    if (dice.chance(0.25))
      acts.push({ waitMs: dice.pick([100, 400, 2_000]) }, { restart: dice.pick(["kill", "ctrlC"] as const) });
    return { acts, trouble: dice.pick(TROUBLES), ...lasts };
  }

  #turn(): Act {
    const calls = this.#calls;
    const { working, close } = this.#ledger;
    const leavesLots = sumOf(working, (life) => (life.leavesLots < Infinity ? life.leavesLots : 0));
    const choices: (() => OrderCall[])[] = [];
    if (Math.abs(close.heldLots) + leavesLots < EXPOSED_LOTS_MAX / 2)
      choices.push(
        () => calls.grid(),
        () => [calls.limitEntry()],
        () => [calls.marketEntry()],
        () => [calls.specialEntry()],
      );
    if (close.heldLots !== 0)
      choices.push(
        () => [calls.limitExit()],
        () => [calls.limitExit()],
        () => calls.exitGrid(),
        () => [calls.otherExit()],
      );
    if (close.heldLots !== 0 && !this.#isLadder) choices.push(() => [calls.positionCall()]);
    if (working.length > 0)
      choices.push(
        () => [calls.replace(this.#order())],
        () => [calls.replace(this.#order())],
        () => this.#amendments(),
      );
    return { calls: this.#dice.pick(choices)() };
  }

  #amendments(): OrderCall[] {
    const dice = this.#dice;
    const calls = this.#calls;
    const life = this.#order();
    const { lives, working } = this.#ledger;
    const anyOrder =
      dice.pick([...lives.values()].filter(({ kind }) => kind === "limit" || kind === "triggered")) ?? life;
    return dice.pick<() => OrderCall[]>([
      () => [["cancel", tagOf(life)]],
      () => [["cancel", tagOf(anyOrder)]],
      () => [["cancelAll"]],
      () => [["cancelAll"], ...calls.grid()],
      () => [calls.replace(anyOrder)],
      () => [calls.replace(life), calls.replace(life)],
      () => [calls.replace(life), ["cancel", tagOf(life)]],
      () =>
        working
          .filter(({ kind }) => kind === "limit")
          .map((each) => calls.replace(each))
          .concat([["cancel", "none"]]),
    ])();
  }

  /** A change of mind while the trouble lasts, also about an order that the same step has sent. */
  #amendmentAfter(first: Act): OrderCall {
    const dice = this.#dice;
    const call = "calls" in first ? dice.pick(first.calls) : undefined;
    const isOrder = call?.[0] === "buy" || call?.[0] === "sell" || call?.[0] === "submit";
    if (isOrder && ticksIn(call[1].price, call[1].priceTicks) !== undefined) {
      const sign = (call[1].side ?? call[0]) === "buy" ? 1 : -1;
      return dice.chance(0.3) ? ["cancel", call[1].tag] : this.#calls.replaceNew(call[1], sign);
    }
    return this.#ledger.working.length === 0 || dice.chance(0.15) ? ["cancelAll"] : this.#calls.replace(this.#order());
  }

  /** Partly filled orders are the ones that get lost, so they are picked more often. */
  #order(): OrderLife {
    const { working } = this.#ledger;
    const partlyFilled = working.filter(({ filledLots }) => filledLots > 0);
    return this.#dice.pick(partlyFilled.length > 0 && this.#dice.chance(0.7) ? partlyFilled : working);
  }

  #event(): Act {
    const dice = this.#dice;
    if (dice.chance(0.06)) return { operator: dice.pick(["halt", "halt", "flatten"] as const) };
    return dice.chance(0.06) ? { waitMs: dice.pick([30_000, 65_000]) } : this.#trade();
  }

  #trade(): Act {
    const dice = this.#dice;
    const limits = this.#ledger.working.filter(({ kind }) => kind === "limit");
    if (limits.length === 0 || dice.chance(0.45)) return { moveTo: this.#destination() };
    const side = sideOf(dice.pick(limits).sign);
    const nearestFirst = limits
      .filter((life) => life.side === side)
      .toSorted((a, b) => a.sign * ((b.settled.priceTicks ?? 0) - (a.settled.priceTicks ?? 0)));
    const life = dice.chance(0.6) ? nearestFirst[0] : dice.pick(nearestFirst);
    return { touch: tagOf(life), share: dice.pick([0.2, 0.4, 0.6, 0.6, 0.97]) };
  }

  /** Mostly just beyond a price at which something is to happen. */
  #destination(): number {
    const dice = this.#dice;
    const { working, parcels, close } = this.#ledger;
    const price = close.priceTicks / 100;
    const orders = working.flatMap(
      ({ settled, order }) => ticksIn(order.triggerPrice, order.triggerTicks) ?? settled.priceTicks ?? [],
    );
    const stops = parcels.all?.map(({ stopTicks }) => stopTicks) ?? [];
    const levels = stops.length > 0 && dice.chance(0.5) ? stops : orders;
    if (levels.length === 0 || dice.chance(0.25)) {
      const drift = price / FIRST_PRICES[SYMBOL] - 1;
      const direction = Math.abs(drift) > 0.04 ? -Math.sign(drift) : dice.pick([1, -1]);
      return Math.round(price * (1 + direction * dice.between(0.003, 0.03, 4))) + 0.5;
    }
    const level = dice.pick(levels) / 100;
    return Math.round(level + Math.sign(level - price) * dice.between(2, 5)) + 0.5;
  }
}

function tagOf({ order }: OrderLife): string {
  return order.tag ?? "none";
}
