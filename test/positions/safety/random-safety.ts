// Draws the life of two leveraged strategies in one contract, with thin books, gaps, an owner who trades by hand, and kills.
import type { KillGrade } from "../../../src/desk/model/kill-grade.ts";
import { Dice } from "../dice.ts";

export const MEMBERS = ["ann", "bob"] as const;
export type Member = (typeof MEMBERS)[number];

const ENTRIES = ["market", "submit", "stop", "twap", "atClose", "limit"] as const;

export type SafetyAct =
  /** A member that is flat enters. `stop` is the distance of its stop-loss, and `equity` its size, as shares. */
  | { enter: Member; sign: 1 | -1; how: (typeof ENTRIES)[number]; equity: number; stop?: number }
  | { close: Member }
  /** It offers a part of its position 2% from the price. */
  | { offer: Member }
  /** The next order on that side finds a tenth of an ether, and then a hole of this share of the price. */
  | { thin: "buy" | "sell"; hole: number }
  | { jump: number }
  /** The price moves by this share without a gap. */
  | { slide: number }
  | { byHand: number }
  | { kill: KillGrade }
  | { release: KillGrade }
  | { waitMs: number }
  /** `jumpAway` is the share by which the price moves while the desk is down. */
  | { desk: "crash"; jumpAway?: number };

export interface SafetyCase {
  /** Whether the exchange takes stop orders. */
  readonly restsStops: boolean;
  readonly steps: readonly { readonly acts: readonly SafetyAct[] }[];
}

const STEPS = 7;
const GRADES = ["halt", "halt", "reduceOnly", "flatten"] as const;

export function safetyCaseOf(seed: number): SafetyCase {
  const dice = new Dice(`safety ${seed}`);
  const steps = Array.from({ length: STEPS }, () => ({ acts: actsOf(dice) }));
  const byHand = dice.chance(0.4) ? [{ acts: [{ byHand: dice.pick([2, -2]) }] }] : [];
  return { restsStops: dice.chance(0.5), steps: [...byHand, ...steps] };
}

/** Each step is a small story, so that its trouble meets an order. The members' positions and the kills outlast it. */
function actsOf(dice: Dice): SafetyAct[] {
  const member = dice.pick(MEMBERS);
  const sign = dice.pick([1, -1] as const);
  const [side, otherSide] = sign > 0 ? (["buy", "sell"] as const) : (["sell", "buy"] as const);
  const hole = dice.pick([0.08, 0.2, 0.4]);
  const grade = dice.pick(GRADES);
  const enter = { enter: member, sign, how: dice.pick(ENTRIES), equity: dice.pick([0.5, 1]) };
  const plain = { ...enter, how: "market" } as const;
  const settle = { waitMs: 1_000 };
  const pause = [settle, { kill: grade }, settle, { release: grade }, { slide: sign * 0.03 }];
  const story = dice.pick<SafetyAct[]>([
    [{ thin: side, hole }, enter, { jump: sign * 0.015 }, { waitMs: 7_000 }],
    [enter, { jump: sign * dice.pick([0.03, 0.09]) }, { waitMs: 7_000 }],
    [{ ...enter, how: dice.pick(["stop", enter.how]) }, { desk: "crash", jumpAway: sign * 0.09 }, { waitMs: 7_000 }],
    [plain, settle, { thin: otherSide, hole }, { close: member }, { waitMs: 4_000 }],
    [plain, settle, { thin: otherSide, hole }, { close: member }, settle, { kill: grade }, settle, { release: grade }],
    [{ ...plain, stop: 0.03 }, settle, { kill: grade }, settle, { slide: -sign * 0.06 }],
    [{ ...plain, stop: 0.03 }, settle, { offer: member }, ...pause],
    [
      enter,
      { waitMs: 200 },
      { kill: grade },
      { waitMs: 400 },
      { release: grade },
      { slide: sign * dice.pick([0.02, -0.02]) },
    ],
    [{ kill: "halt" }, { kill: "reduceOnly" }, settle, { release: dice.pick(GRADES) }, settle, plain],
    [{ ...plain, equity: 4 }, settle, ...(dice.chance(0.5) ? [{ kill: grade }] : []), { slide: -sign * 0.3 }],
    [{ byHand: sign }, { ...plain, stop: 0.03 }, settle, { offer: member }, ...(dice.chance(0.5) ? pause : [])],
    [{ byHand: sign }, plain, settle, { kill: "flatten" }],
  ]);
  const releases = dice.chance(0.8) ? (["halt", "flatten", "reduceOnly"] as const).map((release) => ({ release })) : [];
  const acts: SafetyAct[] = [...releases, { close: member }, settle, ...story];
  return dice.chance(0.2) ? acts.toSpliced(dice.between(1, acts.length, 0), 0, { desk: "crash" }) : acts;
}
