// The arithmetic of `agent.quote`: which orders must go, and which may come, for a ladder to be true.
import { assert } from "../../../core/assert.ts";
import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import type { SideName } from "../../../model/side.ts";

export type BySide<Value> = Record<SideName, Value>;

export const SIDES: readonly SideName[] = ["buy", "sell"];

export interface Rung {
  readonly priceTicks: Ticks;
  readonly lots: Lots;
}

/** Each side's rungs have different prices, and the innermost comes first. */
export interface Ladder extends Readonly<BySide<readonly Rung[]>> {
  readonly toleranceTicks: Ticks;
}

export const NO_LADDER: Ladder = { buy: [], sell: [], toleranceTicks: 0 };

/** A quote that may still fill. */
export interface QuoteOrder {
  readonly id: number;
  priceTicks: Ticks;
  /** What was asked for, less the fills. Lots that a limit has cut off count too, or further orders would get around it. */
  lots: Lots;
  /** Its cancel is on the way. */
  isLeaving: boolean;
  /** Its former price and what is left of its former lots, while a move is unanswered. It may still rest so. */
  former: { readonly priceTicks: Ticks; lots: Lots } | undefined;
  filledLots: Lots;
  /** When it was placed or moved; undefined once that is answered. */
  askedNs: Nanos | undefined;
  /** When it gives up its place. Infinity unless it was cut. */
  untilNs: Nanos;
}

/** When an order can be moved. It is `soon` while the answer to its last request is awaited. */
export type Mobility = "now" | "soon" | "never";

export interface LadderScene {
  readonly ladder: Ladder;
  /** Oldest first. */
  readonly orders: Readonly<BySide<readonly QuoteOrder[]>>;
  /** Of two equally urgent rungs, the one of this side goes first. */
  readonly firstSide: SideName;
  /** The smallest order at a price; Infinity while that side takes no new ones. */
  leastLots(side: SideName, priceTicks: Ticks): Lots;
  /** How many new orders and moves may leave. It is asked only if some are needed. */
  allowance(): number;
  mobilityOf(order: QuoteOrder): Mobility;
}

export interface NewQuote extends Rung {
  readonly side: SideName;
}

export interface QuoteMove {
  readonly order: QuoteOrder;
  readonly to: NewQuote;
}

export interface LadderSteps {
  readonly cancels: readonly QuoteOrder[];
  readonly moves: readonly QuoteMove[];
  readonly places: readonly NewQuote[];
}

const NO_STEPS: LadderSteps = { cancels: [], moves: [], places: [] };

interface Need extends NewQuote {
  /** Its rung's place, from 0 for the innermost. */
  readonly depth: number;
}

interface Matching {
  /** By rung: the lots that no order stands for. */
  readonly lacking: Lots[];
  /** The orders that stand for no rung, and are not leaving yet. */
  readonly strays: QuoteOrder[];
}

/** How much nearer to the other side one price is than another. */
export function aheadBy(side: SideName, ticks: Ticks, ofTicks: Ticks): number {
  return side === "buy" ? ticks - ofTicks : ofTicks - ticks;
}

/** In place. A ladder is short and mostly in order already, where this costs less than `Array.sort`. */
export function sortInnerFirst(side: SideName, rungs: Rung[]): void {
  for (let next = 1; next < rungs.length; next++) {
    const rung = rungs[next];
    let at = next;
    for (; at > 0 && aheadBy(side, rung.priceTicks, rungs[at - 1].priceTicks) > 0; at--) rungs[at] = rungs[at - 1];
    rungs[at] = rung;
  }
}

export function totalLots(rungs: readonly Rung[]): Lots {
  let total = 0;
  for (const { lots } of rungs) total += lots;
  return total;
}

/** The most that these orders can still fill. */
export function fillableLots(orders: readonly QuoteOrder[]): Lots {
  let total = 0;
  for (const { lots, former } of orders) total += Math.max(lots, former?.lots ?? 0);
  return total;
}

/** Sorted rungs within bounds. Those beyond `innermostTicks` step back to it, and the outer ones give up what exceeds `lotsMax`. */
export function bounded(side: SideName, rungs: readonly Rung[], innermostTicks: Ticks, lotsMax: Lots): readonly Rung[] {
  if (areWithin(side, rungs, innermostTicks, lotsMax)) return rungs;
  const kept: Rung[] = [];
  let leftLots = lotsMax;
  for (const rung of rungs) {
    const priceTicks = aheadBy(side, rung.priceTicks, innermostTicks) > 0 ? innermostTicks : rung.priceTicks;
    const lots = Math.min(rung.lots, leftLots);
    if (lots <= 0 || priceTicks < 1) continue;
    leftLots -= lots;
    const twin = kept.at(-1)?.priceTicks === priceTicks ? kept.pop() : undefined;
    kept.push({ priceTicks, lots: lots + (twin?.lots ?? 0) });
  }
  return kept;
}

function areWithin(side: SideName, rungs: readonly Rung[], innermostTicks: Ticks, lotsMax: Lots): boolean {
  for (let at = 0; at < rungs.length; at++) {
    const { priceTicks, lots } = rungs[at];
    const isTwin = at > 0 && rungs[at - 1].priceTicks === priceTicks;
    if (lots === 0 || isTwin || aheadBy(side, priceTicks, innermostTicks) > 0) return false;
  }
  return totalLots(rungs) <= lotsMax;
}

/**
 * The next steps towards a ladder. Orders that are leaving still count, so a successor waits for its predecessor, and a side
 * never gets more lots that can fill than it wants. An order that is being moved counts at both prices, with the larger size.
 */
export function stepsToLadder(scene: LadderScene): LadderSteps {
  const { ladder, orders } = scene;
  const matchings = { buy: match(ladder, "buy", orders.buy), sell: match(ladder, "sell", orders.sell) };
  const needs = needsOf(scene, matchings);
  if (needs.length + matchings.buy.strays.length + matchings.sell.strays.length === 0) return NO_STEPS;
  const allowance = needs.length === 0 ? 0 : scene.allowance();
  const roomLots = {
    buy: totalLots(ladder.buy) - fillableLots(orders.buy),
    sell: totalLots(ladder.sell) - fillableLots(orders.sell),
  };
  // A rung that must wait keeps its room, so that no outer one takes it.
  const keptLots = { buy: 0, sell: 0 };
  const moves: QuoteMove[] = [];
  const places: NewQuote[] = [];
  for (let turn = 0; turn < needs.length; turn++) {
    const need = needs[turn];
    const { side, priceTicks, lots } = need;
    const { strays } = matchings[side];
    if (turn >= allowance) {
      spareStandIn(need, strays);
      continue;
    }
    const isClear = !meetsOwn(side, priceTicks, orders[side === "buy" ? "sell" : "buy"]);
    const freeLots = roomLots[side] - keptLots[side];
    const order = innermostToMove(scene, side, strays);
    const addedLots = order === undefined ? lots : lots - fillableLots([order]);
    if (order !== undefined && addedLots <= (addedLots > 0 ? freeLots : roomLots[side])) {
      // If it cannot move yet, it stays until the answer that it waits for.
      strays.splice(strays.indexOf(order), 1);
      roomLots[side] -= Math.max(0, addedLots);
      if (isClear && scene.mobilityOf(order) === "now") moves.push({ order, to: need });
    } else if (isClear && lots <= freeLots) {
      roomLots[side] -= lots;
      places.push(need);
    } else keptLots[side] += lots;
  }
  return { cancels: matchings.buy.strays.concat(matchings.sell.strays), moves, places };
}

function meetsOwn(side: SideName, ticks: Ticks, opposite: readonly QuoteOrder[]): boolean {
  const reaches = (rung: Rung | undefined): boolean => rung !== undefined && aheadBy(side, ticks, rung.priceTicks) >= 0;
  return opposite.some((order) => reaches(order) || reaches(order.former));
}

/** The innermost stray is the likeliest to fill at a price that is no longer wanted. */
function innermostToMove(scene: LadderScene, side: SideName, strays: readonly QuoteOrder[]): QuoteOrder | undefined {
  let innermost: QuoteOrder | undefined;
  for (const order of strays) {
    if (scene.mobilityOf(order) === "never") continue;
    if (innermost === undefined || aheadBy(side, order.priceTicks, innermost.priceTicks) > 0) innermost = order;
  }
  return innermost;
}

/** The inner rungs come first, and of those the one on a side without any order. */
function needsOf(scene: LadderScene, matchings: BySide<Matching>): Need[] {
  const needs: Need[] = [];
  for (const side of SIDES) {
    const { lacking } = matchings[side];
    for (let depth = 0; depth < lacking.length; depth++) {
      const lots = lacking[depth];
      const { priceTicks } = scene.ladder[side][depth];
      if (lots > 0 && lots >= scene.leastLots(side, priceTicks)) needs.push({ side, priceTicks, lots, depth });
    }
  }
  if (needs.length < 2) return needs;
  const isBare = (side: SideName): boolean => scene.orders[side].every(({ isLeaving }) => isLeaving);
  const first = isBare("buy") === isBare("sell") ? scene.firstSide : SIDES.find(isBare);
  return needs.sort((one, other) => one.depth - other.depth || (one.side === first ? -1 : 1));
}

/** Where no successor could follow, the nearest order that is only too cautious is better than none. It is no stray then. */
function spareStandIn({ side, priceTicks, lots }: Need, strays: QuoteOrder[]): void {
  let nearest: QuoteOrder | undefined;
  for (const order of strays) {
    if (order.lots > lots || aheadBy(side, order.priceTicks, priceTicks) > 0) continue;
    if (nearest === undefined || aheadBy(side, order.priceTicks, nearest.priceTicks) > 0) nearest = order;
  }
  if (nearest !== undefined) strays.splice(strays.indexOf(nearest), 1);
}

/** Gives each rung the orders at its price, and then those within the tolerance, from the inside out. */
function match(ladder: Ladder, side: SideName, orders: readonly QuoteOrder[]): Matching {
  const rungs = ladder[side];
  const lacking = rungs.map(({ lots }) => lots);
  const facing = ladder[side === "buy" ? "sell" : "buy"].at(0);
  const joinsRung = (order: QuoteOrder, toleranceTicks: Ticks): boolean => {
    if (facing !== undefined && aheadBy(side, order.priceTicks, facing.priceTicks) >= 0) return false;
    for (let at = 0; at < rungs.length; at++) {
      if (order.lots > lacking[at] || Math.abs(order.priceTicks - rungs[at].priceTicks) > toleranceTicks) continue;
      lacking[at] -= order.lots;
      return true;
    }
    return false;
  };
  const inexact = orders.filter((order) => !order.isLeaving && !joinsRung(order, 0));
  if (ladder.toleranceTicks === 0) return { lacking, strays: inexact };
  sortInnerFirst(side, inexact);
  return { lacking, strays: inexact.filter((order) => !joinsRung(order, ladder.toleranceTicks)) };
}

/**
 * The ladder without lots that have filled, or whose order was ended by someone else. They come off the nearest rungs that
 * lack an order, so a late fill of a predecessor takes the place of its successor.
 * @param orders those of that side, as they are after the loss
 */
export function afterLoss(ladder: Ladder, loss: NewQuote, orders: readonly QuoteOrder[]): Ladder {
  const rungs = ladder[loss.side];
  const { lacking } = match(ladder, loss.side, orders);
  const distanceOf = (at: number): Ticks => Math.abs(rungs[at].priceTicks - loss.priceTicks);
  const nearestFirst = [...rungs.keys()].sort((one, other) => distanceOf(one) - distanceOf(other));
  const left = rungs.map(({ lots }) => lots);
  let owedLots = loss.lots;
  for (const available of [lacking, left])
    for (const at of nearestFirst) {
      const takenLots = Math.min(owedLots, available[at]);
      left[at] -= takenLots;
      owedLots -= takenLots;
    }
  const kept = rungs.map(({ priceTicks }, at) => ({ priceTicks, lots: left[at] })).filter(({ lots }) => lots > 0);
  assert(totalLots(kept) === Math.max(0, totalLots(rungs) - loss.lots), "a side loses exactly the lots that are gone");
  return { ...ladder, [loss.side]: kept };
}
