import { Dice } from "../dice.ts";
import type { MemberJudge } from "./member-judge.ts";
import type { Member, MemberCall, MemberStep, MemberTrouble } from "./member-steps.ts";
import { MEMBERS } from "./member-steps.ts";

/** Stops lie on so coarse a grid that members often have the same one. */
const STOP_GRID = 20;
/** Few sizes, so that the net position is often 0, or equal to one member's. */
const ENTRY_LOTS = [500, 1_000, 1_000, 1_500, 2_000, 3_700];
/** An exit reaches 5% beyond the last quote. After a larger jump it misses until the quotes follow, and raises an alarm. */
const JUMP_MAX = 0.045;

/** Draws the next step of two or three members in one contract. */
export class RandomMembers {
  readonly #dice: Dice;
  readonly #members: readonly Member[];
  readonly #troubleRate: number;
  #targets = 0;

  constructor(seed: number) {
    this.#dice = new Dice(`members ${seed}`);
    this.#members = MEMBERS.slice(0, this.#dice.pick([2, 3, 3]));
    this.#troubleRate = this.#dice.pick([0, 0.3, 0.6]);
  }

  next(judge: MemberJudge): MemberStep {
    const dice = this.#dice;
    const trouble = dice.chance(this.#troubleRate) && { trouble: this.#trouble() };
    if (dice.chance(judge.hasBothSides ? 0.4 : 0.8)) {
      const first = dice.pick(this.#members);
      const callers = this.#members.filter((member) => member === first || dice.chance(0.3));
      return { calls: callers.map((member) => this.#call(member, judge)), ...trouble };
    }
    if (dice.chance(0.5)) return { moveTo: this.#destination(judge), ...trouble };
    const away = Array.from({ length: dice.pick([1, 1, 2]) }, () => this.#destination(judge));
    if (dice.chance(0.6)) away.push(judge.price);
    return { away, by: dice.pick(["kill", "ctrlC"] as const) };
  }

  #call(member: Member, judge: MemberJudge): MemberCall {
    const dice = this.#dice;
    const heldSign = Math.sign(judge.heldLots(member));
    const sign = heldSign || dice.pick([1, -1, -Math.sign(judge.netLots) || 1]);
    const stopPrice = STOP_GRID * (Math.round(judge.price / STOP_GRID) - sign * dice.pick([1, 2, 2, 3, 4]));
    if (heldSign !== 0 && dice.chance(0.5))
      return dice.chance(0.5) ? { member, close: true } : { member, newStop: stopPrice };
    const entry = { member, lots: sign * dice.pick(ENTRY_LOTS) };
    if (heldSign === 0 && dice.chance(0.1)) return entry;
    if (dice.chance(0.7)) return { ...entry, stopPrice };
    // No two take-profits have the same cents, so that a fill tells whose it was.
    const profitPrice = (100 * Math.round(judge.price + sign * dice.between(25, 90, 0)) + ++this.#targets) / 100;
    return { ...entry, stopPrice, profitPrice };
  }

  /** Mostly just beyond a stop or a take-profit. */
  #destination({ entries, price }: MemberJudge): number {
    const dice = this.#dice;
    const levels = entries.flatMap(({ stopPrice = [], profitPrice = [] }) => [stopPrice, profitPrice].flat());
    const level = levels.length > 0 && dice.chance(0.85) ? dice.pick(levels) : price + dice.between(-100, 100, 0);
    const distance = Math.min(Math.abs(level - price) + dice.between(2, 5), JUMP_MAX * price);
    return Math.round(price + Math.sign(level - price) * distance) + 0.5;
  }

  #trouble(): MemberTrouble {
    const dice = this.#dice;
    return dice.chance(0.6)
      ? { crashAfterMs: 20 * dice.between(0, 20, 0) }
      : dice.pick(["429", "reconnect", "lostAnswers"] as const);
  }
}
