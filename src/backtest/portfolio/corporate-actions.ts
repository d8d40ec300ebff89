import { isObject } from "../../agents/guard/shape.ts";
import type { OwnOrder } from "../../agents/strategy/working-orders.ts";
import { snapToWhole } from "../../core/nearly-whole.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import type { Slice } from "../../desk/model/slice.ts";
import { Side } from "../../model/side.ts";
import { onlyReduces } from "../bars/bar-order.ts";
import type { BarOrder } from "../bars/bar-order.ts";
import type { CorporateAction } from "../../data/bar-types.ts";
import type { BarDesk } from "../orders/bar-desk.ts";
import { adjustmentOf } from "../instruments/market-terms.ts";
import type { Holding } from "./holding.ts";

/** Applies the splits, dividends and rolls that are due when an instrument's next row opens. */
export function applyActions(holding: Holding, openMs: number): void {
  const { terms, loop } = holding.sleeve;
  const { actions } = terms;
  loop.advanceTo(openMs);
  loop.ticker.wake();
  while (holding.actions < actions.length && actions[holding.actions].timeMs <= openMs)
    applyAction(holding, actions[holding.actions++]);
  holding.actionMs = actions.at(holding.actions)?.timeMs ?? Infinity;
}

function applyAction({ sleeve, cursor, ticksPerUnit }: Holding, action: CorporateAction): void {
  const { desk, host, lane, loop, books } = sleeve;
  const { split, dividend, rollGap } = action;
  const { open } = cursor;
  const gapTicks = Math.round((rollGap ?? 0) * ticksPerUnit);
  // What the agent has not heard or the venue not received yet is in the old terms.
  host.deliverReports();
  loop.flush();
  if (split !== 1 || gapTicks !== 0) for (const orderId of desk.algorithms.parents.keys()) cancel(desk, orderId);

  const change = new OrderChange(
    split,
    gapTicks,
    Math.round(dividend * ticksPerUnit),
    desk.market.instrument.priceTicksMin ?? 1,
  );
  for (const order of desk.venue.orders.all)
    if (order.state !== "done" && !order.isExit) adjustOrder(desk, order, change);
  for (const own of (host.agent.strategy?.orders ?? host.agent).working?.in(desk.market) ?? []) adjustOwn(own, change);

  const { account } = desk;
  const before = account.lots;
  if (split !== 1) {
    lane.lots = account.lots = change.lots(before);
    account.dustLots = change.lots(account.dustLots);
    books.split(cursor.openMs, split, snapToWhole(before * split) - account.lots, desk.ticker.lastClose / split);
    desk.note("split");
    if (!host.port.wantsPast) desk.note("unheededSplit");
  }
  desk.venue.orders.exits.rescale(account.lots, {
    slice: (slice) => change.slice(slice, before < 0),
    pending: (pending) => {
      const entry = desk.venue.orders.all.find(({ request }) => request.orderId === pending.orderId);
      return change.of(pending, entry?.request.side === Side.buy);
    },
  });
  if (dividend !== 0 && account.lots !== 0) {
    books.dividend(dividend);
    desk.note("dividend");
  }
  if (rollGap !== undefined && account.lots !== 0) desk.roll(Math.round(open * ticksPerUnit), gapTicks);
  lane.averageTicks = lane.lots && lane.averageTicks / split + gapTicks;

  const adjustment = adjustmentOf(action, desk.ticker.lastClose);
  desk.risk.adjust(account.lots - before, adjustment.factor, gapTicks);
  desk.ticker.lastClose = desk.ticker.lastClose * adjustment.factor + adjustment.shift;
  loop.adjust(adjustment);
  host.adjust(lane, adjustment);
}

/** As at a broker, a dividend lowers only the orders that the fall of the price would reach: limits to buy and stops to sell. */
class OrderChange {
  readonly #split: number;
  readonly #gapTicks: Ticks;
  readonly #dividendTicks: Ticks;
  readonly #ticksMin: Ticks;

  constructor(split: number, gapTicks: Ticks, dividendTicks: Ticks, ticksMin: Ticks) {
    this.#split = split;
    this.#gapTicks = gapTicks;
    this.#dividendTicks = dividendTicks;
    this.#ticksMin = ticksMin;
  }

  lots(lots: Lots): Lots {
    return Math.trunc(snapToWhole(lots * this.#split)) + 0;
  }

  coveringLots(lots: Lots): Lots {
    return Math.ceil(snapToWhole(lots * this.#split));
  }

  /** The entry price follows a dividend as a stop does, so that the fall of the price reaches no stop-loss in per cent. */
  slice(slice: Slice, isBuy: boolean): Slice {
    const stop = (stopTicks: Ticks | undefined): Ticks | undefined => this.of({ stopTicks }, isBuy).stopTicks;
    return {
      ...slice,
      lots: this.coveringLots(slice.lots),
      exits: this.of(slice.exits, isBuy),
      entryTicks: slice.entryTicks / this.#split + this.#gapTicks - this.#dividendTicks,
      enteredLots: this.coveringLots(slice.enteredLots),
      takenLots: this.lots(slice.takenLots),
      trailedTicks: stop(slice.trailedTicks),
      breakEvenTicks: stop(slice.breakEvenTicks),
    };
  }

  /** A copy of an order, a leg or exits, with each of their prices and quantities changed. */
  of<Terms extends object>(terms: Terms, isBuy: boolean): Terms {
    const waits = "triggerTicks" in terms && terms.triggerTicks !== undefined;
    const entries = Object.entries(terms).map(([key, value]: [string, unknown]) => {
      if (key === "exits" && isObject(value)) return [key, this.of(value, !isBuy)];
      if (key === "partials") return [key, (value as object[]).map((target) => this.of(target, isBuy))];
      if (typeof value !== "number") return [key, value];
      if (key === "qtyLots") return [key, this.lots(value)];
      if (key === "trailTicks") return [key, Math.max(1, Math.round(value / this.#split))];
      if (!key.endsWith("Ticks")) return [key, value];
      const fallTicks = isBuy === (waits || key === "stopTicks") ? 0 : this.#dividendTicks;
      return [key, Math.max(this.#ticksMin, Math.round(value / this.#split) + this.#gapTicks - fallTicks)];
    });
    return Object.fromEntries(entries) as Terms;
  }
}

function adjustOrder(desk: BarDesk, order: BarOrder, change: OrderChange): void {
  const isBuy = order.request.side === Side.buy;
  if (!onlyReduces(order) && order.leavesLots > 0 && change.lots(order.leavesLots) === 0) {
    desk.note("voided");
    return desk.venue.orders.end(order, "canceled", "canceledByVenue");
  }
  order.request = change.of(order.request, isBuy);
  order.legs = order.legs.map((leg) => change.of(leg, leg.side === Side.buy));
  order.change &&= change.of(order.change, isBuy);
  // Rounded up, the exits of several entries still cover the whole position.
  order.leavesLots = onlyReduces(order) ? change.coveringLots(order.leavesLots) : change.lots(order.leavesLots);
  order.filledLots = change.lots(order.filledLots);
  return desk.risk.reserveAnew(order);
}

function adjustOwn(own: OwnOrder, change: OrderChange): void {
  own.order = change.of(own.order, own.order.side === "buy");
  own.newExits &&= change.of(own.newExits, own.order.side !== "buy");
  if (own.goal !== undefined) own.goal.leavesLots = change.coveringLots(own.goal.leavesLots);
  own.leavesLots = change.lots(own.leavesLots);
  own.filledLots = change.lots(own.filledLots);
}

function cancel(desk: BarDesk, orderId: number): void {
  desk.note("voided");
  desk.cancel(orderId);
}
