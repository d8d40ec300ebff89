import { percentText, signed } from "../../core/figure-text.ts";

/** What `--repeat` has found. Returns are fractions, after the model's cost. */
export interface Dice {
  /** How many runs were asked for. */
  readonly runs: number;
  /** Of each whole run, the reported one first. They are fewer than `runs` after a stop. */
  readonly returns: readonly number[];
  readonly low: number;
  readonly high: number;
  readonly mean: number;
  /** The share of decisions on which two runs agree. Null if no model has answered, or no decision could be compared. */
  readonly agreement: number | null;
  /** The number of comparisons behind that share. */
  readonly compared: number;
  readonly sentence: string;
}

/** Whether a lead in return is more than the dice alone have made between two runs. */
export function isBeyondDice(lead: number, ...all: readonly Pick<Dice, "low" | "high">[]): boolean {
  return all.every(({ low, high }) => lead > high - low);
}

/** Whether a gap in return is beyond the dice, and on the side on which the first runs have found it. */
export function isGapBeyondDice(
  side: "above" | "below" | "open",
  gap: number,
  ...all: readonly Pick<Dice, "low" | "high">[]
): boolean {
  return isBeyondDice({ above: gap, below: -gap, open: Math.abs(gap) }[side], ...all);
}

export function rangeText({ low, high }: Pick<Dice, "low" | "high">): string {
  return `${signed(percentText(low))} to ${signed(percentText(high))}`;
}
