// Cases in which several strategies trade one contract, long and short. Prices are in USDT.
import type { Condition } from "../player.ts";

/** Not in the order of the alphabet, which decides between stops at one price. */
export const MEMBERS = ["trend", "carry", "dip"] as const;
export type Member = (typeof MEMBERS)[number];

/** `lots` are negative for a short. */
export interface Entry {
  readonly member: Member;
  readonly lots: number;
  readonly stopPrice?: number;
  readonly profitPrice?: number;
}

export type MemberCall =
  | Entry
  | { readonly member: Member; readonly close: true }
  | { readonly member: Member; readonly newStop: number };

export type MemberTrouble = Extract<Condition, "429" | "reconnect" | "lostAnswers"> | { readonly crashAfterMs: number };

export type MemberStep =
  | { readonly calls: readonly MemberCall[]; readonly trouble?: MemberTrouble }
  | { readonly moveTo: number; readonly trouble?: MemberTrouble }
  /** The prices that the market goes through while the desk is away. */
  | { readonly away: readonly number[]; readonly by: "kill" | "ctrlC" };

export interface MemberCase {
  /** Whether the exchange cancels the oldest stops as soon as they add up to more than a smaller position. */
  readonly cancelsExcess?: boolean;
  readonly lagsQuotes?: boolean;
  /** Draws the funding. Without it none is paid. */
  readonly fundingSeed?: number;
  readonly steps: readonly MemberStep[];
}
