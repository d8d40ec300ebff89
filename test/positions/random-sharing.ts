import { Dice } from "./dice.ts";
import type { Owner } from "./judge/owner.ts";
import type { OwnerAct, Step } from "./judge/steps.ts";
import { coinOf, LISTED_PRICES, LOT, NOTIONAL_MIN, rounded, SYMBOLS } from "./judge/steps.ts";
import type { Player } from "./player.ts";
import type { Vocabulary } from "./random-steps.ts";
import { RandomSteps } from "./random-steps.ts";

/** Below the five in an hour after which a desk rightly waits for a person. */
const STALLS_MAX = 3;

/** Draws the steps of two desks on one account, those of its owner, and outages. */
export class RandomSharing {
  readonly #dice: Dice;
  readonly #strategies: RandomSteps;
  #stalls = 0;
  #isProbeDue = false;

  constructor(seed: number, vocabulary: Vocabulary = {}) {
    this.#dice = new Dice(`sharing ${seed}`);
    this.#strategies = new RandomSteps(seed, vocabulary);
  }

  next({ judges, owner }: Player): Step {
    const dice = this.#dice;
    const [{ suspended, positions }] = judges;
    if (this.#isProbeDue) {
      this.#isProbeDue = false;
      return { probe: true };
    }
    if (suspended !== undefined && dice.chance(0.25)) return this.#fault({ reopen: suspended });
    if (suspended === undefined && dice.chance(0.05)) return this.#fault({ suspend: dice.pick(SYMBOLS) });
    const desk = dice.pick([0, 1]);
    if (dice.chance(0.05)) return this.#fault({ desk, maintenance: dice.pick(["running", "restarting"] as const) });
    if (dice.chance(0.2)) {
      const act = ownerAct(dice, owner, LISTED_PRICES);
      return this.#fault({ desk, owner: act, ...(dice.chance(0.5) && { trouble: this.#absence() }) });
    }
    const step = { desk, ...this.#strategies.next({ ...positions, ...judges[desk].positions }) };
    if ("move" in step && dice.chance(0.2)) return this.#fault({ ...step, trouble: this.#absence() });
    if ("calls" in step && step.blockedUntil === undefined && dice.chance(0.05))
      return this.#fault({ ...step, trouble: "maintenance" });
    return step;
  }

  #fault(step: Step): Step {
    this.#isProbeDue = this.#dice.chance(0.6);
    return step;
  }

  #absence(): "away" | "stall" | "reboot" {
    const absence = this.#dice.pick(["away", "stall", "stall", "reboot"] as const);
    return absence === "stall" && ++this.#stalls > STALLS_MAX ? "reboot" : absence;
  }
}

/** He often parts with all that he has of an asset, so that nothing spare hides a desk's mistake. */
export function ownerAct(dice: Dice, { free, stops }: Owner, prices: Readonly<Record<string, number>>): OwnerAct {
  const symbols = Object.keys(prices);
  const symbol = dice.pick([symbols[0], ...symbols]);
  const coin = coinOf(symbol);
  const share = dice.pick([0.3, 0.5, 1, 1]);
  const ownQty = rounded(Math.floor((share * (free[coin] ?? 0)) / LOT) * LOT);
  const value = dice.pick([15, 300, 2_500]);
  const newQty = rounded(value / prices[symbol]);
  const acts: OwnerAct[] = [
    ["transfer", "USDT", 3_000],
    ["transfer", coin, newQty],
  ];
  if (free.USDT > 2 * value)
    acts.push(["buy", symbol, newQty], ["buy", symbol, newQty], ["transfer", "USDT", -Math.floor(share * free.USDT)]);
  if (ownQty * prices[symbol] > 4 * NOTIONAL_MIN)
    acts.push(
      ["sell", symbol, ownQty],
      ["sell", symbol, ownQty],
      ["transfer", coin, -ownQty],
      [stops === 0 ? "protect" : "sell", symbol, ownQty],
    );
  return dice.pick(acts);
}
