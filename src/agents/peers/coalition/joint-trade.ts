import type { Lots } from "../../../core/units.ts";
import { apportion } from "../apportion.ts";
import type { Delivery } from "../peer-port.ts";
import { shapleyValues } from "./shapley.ts";

/** What one member can trade, shall trade, or has traded. */
export interface JointLeg {
  readonly member: string;
  /** Positive for a purchase. */
  readonly lots: Lots;
  /** After fees; of a trade, the average. */
  readonly priceTicks: number;
}

/**
 * Matches the cheapest purchases with the dearest sales while that pays.
 * @returns the matched part of each leg, in the order given, and the profit in ticks times lots
 */
export function matchLegs(legs: readonly JointLeg[], lotsMax = Infinity): { matched: JointLeg[]; profit: number } {
  const rows = legs.map((leg) => ({ leg, left: Math.abs(leg.lots) }));
  const buys = rows.filter(({ leg }) => leg.lots > 0).sort((a, b) => a.leg.priceTicks - b.leg.priceTicks);
  const sells = rows.filter(({ leg }) => leg.lots < 0).sort((a, b) => b.leg.priceTicks - a.leg.priceTicks);
  let profit = 0;
  for (let room = lotsMax; room > 0 && buys.length > 0 && sells.length > 0;) {
    const [buy, sell] = [buys[0], sells[0]];
    if (sell.leg.priceTicks <= buy.leg.priceTicks) break;
    const lots = Math.min(room, buy.left, sell.left);
    profit += lots * (sell.leg.priceTicks - buy.leg.priceTicks);
    room -= lots;
    if ((buy.left -= lots) === 0) buys.shift();
    if ((sell.left -= lots) === 0) sells.shift();
  }
  const matched = rows.map(({ leg, left }) => ({ ...leg, lots: leg.lots - Math.sign(leg.lots) * left }));
  return { matched, profit: Math.round(profit) };
}

/** Shares the profit of traded legs. A subset is worth what its own legs would have made. */
export function shareProfit(legs: readonly JointLeg[]): number[] {
  const worthOf = (subset: number): number =>
    matchLegs(legs.filter((_, index) => ((subset >> index) & 1) === 1)).profit;
  return apportion(shapleyValues(legs.length, worthOf));
}

export interface SidePayment {
  readonly from: string;
  readonly to: string;
  readonly tickLots: number;
}

/**
 * The payments that leave each member with its share, when the lots are valued midway between the agreed prices. No
 * report can move that price, so no lie makes a member pay more than its own leg has gained.
 */
export function sidePayments(agreed: readonly JointLeg[], traded: readonly JointLeg[]): SidePayment[] {
  const [valueTicks, shares] = [valueTicksOf(agreed), shareProfit(traded)];
  const members = matchLegs(traded).matched.map(({ member, lots, priceTicks }, index) => ({
    member,
    excess: Math.round(lots * (valueTicks - priceTicks)) - shares[index],
  }));
  return evenOut(members).map(([from, to, tickLots]) => ({ from, to, tickLots }));
}

/** The sales, at that same price, by which the members that have bought cover those that have sold. */
export function deliveries(agreed: readonly JointLeg[], traded: readonly JointLeg[]): Delivery[] {
  const members = matchLegs(traded).matched.map(({ member, lots }) => ({ member, excess: lots }));
  return evenOut(members).map(([from, to, lots]) => ({ from, to, lots, priceTicks: valueTicksOf(agreed) }));
}

function valueTicksOf(agreed: readonly JointLeg[]): number {
  const pricesOf = (sign: number): number[] =>
    agreed.filter(({ lots }) => lots * sign > 0).map((leg) => leg.priceTicks);
  return Math.round((Math.max(...pricesOf(1)) + Math.min(...pricesOf(-1))) / 2);
}

function evenOut(
  members: readonly { readonly member: string; excess: number }[],
): [from: string, to: string, amount: number][] {
  const transfers: [string, string, number][] = [];
  for (const giver of members) {
    for (const taker of members) {
      const amount = Math.min(giver.excess, -taker.excess);
      if (amount <= 0) continue;
      transfers.push([giver.member, taker.member, amount]);
      giver.excess -= amount;
      taker.excess += amount;
    }
  }
  return transfers;
}
