import { DAY_MS } from "../../core/bar-interval.ts";
import { exp, ln } from "../../core/portable-math.ts";
import type { RandomStream } from "../../core/random.ts";
import { MOVE_SLOTS, Moves, MoveSlot } from "./moves.ts";
import { dateLeadMs, type RealSeries } from "./real-series.ts";

/** Two coins for each moment, one for the gap and one for the candle. All instruments get the same. */
export class Coins {
  readonly #slotMs: number;
  readonly #firstKey: number;
  readonly #secondKey: number;

  /** @param rowMs the longest rows that are traded; shorter ones within one of them share its coins */
  constructor(random: RandomStream, rowMs: number) {
    this.#slotMs = Math.min(rowMs, DAY_MS);
    this.#firstKey = random.int32();
    this.#secondKey = random.int32();
  }

  /** The coins are the two lowest bits. */
  at(timeMs: number): number {
    return mixed(mixed(Math.floor(timeMs / this.#slotMs) ^ this.#firstKey) ^ this.#secondKey);
  }
}

/** A number for all gaps that move, and one for all bodies that do. */
interface ByPart {
  readonly gap: number;
  readonly body: number;
}

/**
 * The real candles on their dates, each mirrored around the drift or not, as the coins say. The copy ends at the real last
 * price: the real path always returns to its own trend, and copies that did not would flatter every rule that bets on that.
 */
export function flippedMoves(real: RealSeries, fromMs: number, coins: Coins): Moves {
  const moves = new Moves(real, fromMs);
  for (let row = moves.kept; row < real.count; row++) moves.addRow(real.rows.openMs[row], real, row);
  const growth = growthOf(moves);
  const weights = weightsOf(moves);
  mirror(moves, coins, spread(growth, weights));
  multiply(moves, spread(growth / growthOf(moves), weights));
  return moves;
}

function mirror({ real, numbers, count }: Moves, coins: Coins, drift: ByPart): void {
  const leadMs = dateLeadMs(real.terms.bars.intervalMs);
  for (let at = 0; at < MOVE_SLOTS * count; at += MOVE_SLOTS) {
    const tossed = coins.at(numbers[at + MoveSlot.openMs] + leadMs);
    const gap = numbers[at + MoveSlot.gap];
    if ((tossed & 1) !== 0 && gap !== 1) numbers[at + MoveSlot.gap] = (drift.gap * drift.gap) / gap;
    if ((tossed & 2) === 0) continue;
    const body = numbers[at + MoveSlot.body];
    const upperWick = numbers[at + MoveSlot.upperWick];
    if (body !== 1) numbers[at + MoveSlot.body] = (drift.body * drift.body) / body;
    numbers[at + MoveSlot.upperWick] = numbers[at + MoveSlot.lowerWick];
    numbers[at + MoveSlot.lowerWick] = upperWick;
  }
}

function multiply({ numbers, count }: Moves, factors: ByPart): void {
  for (let at = 0; at < MOVE_SLOTS * count; at += MOVE_SLOTS) {
    if (numbers[at + MoveSlot.gap] !== 1) numbers[at + MoveSlot.gap] *= factors.gap;
    if (numbers[at + MoveSlot.body] !== 1) numbers[at + MoveSlot.body] *= factors.body;
  }
}

function growthOf({ numbers, count }: Moves): number {
  let growth = 1;
  for (let at = 0; at < MOVE_SLOTS * count; at += MOVE_SLOTS)
    growth *= numbers[at + MoveSlot.gap] * numbers[at + MoveSlot.body];
  return growth;
}

/** Each move's share of the drift. Gaps and bodies get it as they share the variance, and a price that stood still gets none. */
function weightsOf(moves: Moves): ByPart {
  const gaps = activityOf(moves, MoveSlot.gap);
  const bodies = activityOf(moves, MoveSlot.body);
  const squares = gaps.squares + bodies.squares;
  return { gap: gaps.squares / squares / gaps.moved || 0, body: bodies.squares / squares / bodies.moved || 0 };
}

function activityOf({ numbers, count }: Moves, slot: number): { moved: number; squares: number } {
  let moved = 0;
  let squares = 0;
  for (let at = slot; at < MOVE_SLOTS * count; at += MOVE_SLOTS) {
    const change = numbers[at] - 1;
    moved += change === 0 ? 0 : 1;
    squares += change * change;
  }
  return { moved, squares };
}

/** The factors that make up a growth together. */
function spread(growth: number, weights: ByPart): ByPart {
  return { gap: exp(weights.gap * ln(growth)), body: exp(weights.body * ln(growth)) };
}

/** The last step of MurmurHash3. */
function mixed(word: number): number {
  const once = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return twice ^ (twice >>> 16);
}
