// How a swarm's money is divided, and how it moves between members. A backtest and a desk both ask here.
import { assert } from "../../core/assert.ts";
import { powerOfTen } from "../../core/decimal.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import type { Units } from "../../core/units.ts";
import { type AllocationRule, cappedShares, tiltsOf } from "./allocation-rules.ts";

/** A share of the starting cash is in cents, or finer where the cash has fewer digits than this. */
const SHARE_DIGITS = 6;
const SHARE_DECIMALS_MIN = 2;
/** What a giver still owes is dropped below this share of its equity, since no order would be worth its fee. */
const SALE_SHARE_MIN = 0.005;

/** What a member has at a rebalancing. */
export interface Stake {
  readonly weight: number;
  readonly equityUnits: Units;
  readonly returns: PastReturns;
}

/** Sums of a member's daily returns and of their squares. They are of returns, so that more capital looks no riskier. */
export interface PastReturns {
  readonly sum: number;
  readonly squares: number;
}

export const NO_RETURNS: PastReturns = { sum: 0, squares: 0 };

/** The decimals in which this much cash is divided. */
export function shareDecimalsOf(cash: number): number {
  const wholeDigits = Math.floor(cash).toFixed(0).length;
  return Math.max(SHARE_DECIMALS_MIN, SHARE_DIGITS - wholeDigits);
}

/** The cash with which each member starts. Give the members in the order of their names. */
export function startingShares(cash: number, weights: readonly number[]): number[] {
  const scale = powerOfTen(shareDecimalsOf(cash));
  const steps = inProportion(Math.floor(cash * scale), weights);
  // The heaviest member gets what is finer than a step.
  const heaviest = weights.indexOf(Math.max(...weights));
  const othersSteps = sum(steps) - steps[heaviest];
  const rest = othersSteps === 0 ? cash : Number((cash - othersSteps / scale).toPrecision(15));
  return steps.map((count, at) => (at === heaviest ? rest : count / scale));
}

/**
 * What brings each equity to its weight: positive for a receiver, negative for a giver. A member without weight winds
 * down and gives all that it has. One whose equity is gone neither gives nor receives.
 */
export function duesOf(stakes: readonly Stake[], rule: AllocationRule): Units[] {
  const equities = stakes.map(({ equityUnits }) => Math.max(0, equityUnits));
  const tilts = tiltsOf(
    rule,
    stakes.map(({ weight, returns }) => (weight > 0 ? returns : NO_RETURNS)),
  );
  const weights = stakes.map(({ weight, equityUnits }, at) => (equityUnits < 0 ? 0 : weight * tilts[at]));
  if (sum(weights) === 0) return stakes.map(() => 0);

  const targets = inProportion(sum(equities), weights);
  const dues = targets.map((target, at) => target - equities[at]);
  assert(sum(dues) === 0, "transfers add up to nothing");
  return dues;
}

/**
 * The transfers that can be made now. Each giver pays what it owes, as far as its free cash goes, and the receivers share
 * that in proportion to their dues. Subtract the result from the dues to get what is left.
 */
export function transfersOf(dues: readonly Units[], freeUnits: readonly Units[]): Units[] {
  const payments = dues.map((due, at) => Math.max(0, Math.min(0 - due, Math.floor(freeUnits[at]))));
  const receipts = receiptsOf(sum(payments), dues);
  const transfers = receipts.map((receipt, at) => receipt - payments[at]);
  assert(sum(transfers) === 0, "transfers add up to nothing");
  return transfers;
}

/**
 * The share of each position that a giver sells for what it still owes; 0 if that is too little for an order.
 * @param investedUnits the part of its equity that its positions take
 */
export function saleShareOf(owedUnits: Units, investedUnits: Units, equityUnits: Units): number {
  if (investedUnits <= 0 || owedUnits < SALE_SHARE_MIN * equityUnits) return 0;
  return Math.min(1, owedUnits / investedUnits);
}

/** Adds a day's return, which leaves transfers out. */
export function withReturn(past: PastReturns, dayReturn: number): PastReturns {
  return { sum: past.sum + dayReturn, squares: past.squares + dayReturn * dayReturn };
}

/** At each rebalancing the past loses half of its weight, as in a desk's `allocation`. */
export function faded(past: PastReturns): PastReturns {
  return { sum: past.sum / 2, squares: past.squares / 2 };
}

/** Each receiver's share is rounded against what is left, so the last one gets exactly the rest and none more than its due. */
function receiptsOf(paidUnits: Units, dues: readonly Units[]): Units[] {
  let unitsLeft = paidUnits;
  let duesLeft = sum(dues.map((due) => Math.max(0, due)));
  assert(paidUnits <= duesLeft, "givers owe no more than receivers are due");
  return dues.map((due) => {
    if (due <= 0) return 0;
    const receipt = Number((BigInt(unitsLeft) * BigInt(due)) / BigInt(duesLeft));
    unitsLeft -= receipt;
    duesLeft -= due;
    return receipt;
  });
}

export function inProportion(total: Units, weights: readonly number[]): Units[] {
  const shares = cappedShares(
    total,
    weights.map((weight) => ({ weight, cap: total })),
  );
  // Sums of weights are rounded, so a unit can be left over.
  const heaviest = weights.indexOf(Math.max(...weights));
  shares[heaviest] += total - sum(shares);
  return shares;
}
