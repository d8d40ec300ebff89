import type { Lots, Ticks } from "../../core/units.ts";
import type { Exits } from "../../desk/model/exits.ts";
import type { Market } from "../market.ts";
import type { Fill, NewOrder, OrderEvent, SizedOrder } from "../port.ts";
import type { Delay } from "./delays.ts";
import type { Goal } from "./goals.ts";
import { type Phase, UNSENT } from "./order-phase.ts";
import type { OrderSource } from "./order-source.ts";
import { priceOf, qtyOf } from "./plain-numbers.ts";
import type { PlainFill, WorkingOrder } from "./strategy-calls.ts";

/** A fill as a host hands it to a user's agent. */
export interface HostedFill extends Fill, Pick<PlainFill, "fee" | "exit" | "tag"> {
  /** The position that it left, after a fee in the coin and dust, where that may differ from what the host says by now. */
  readonly heldLots?: Lots | undefined;
  /** Set in a backtest for a close at the end of a trading window, of which a desk does not tell the agent either. */
  readonly isUntold?: true;
}

/** An order's event as a desk hands it to a strategy's layer. */
export interface HostedOrderEvent extends OrderEvent {
  /** Another replace of the order that is not answered yet. */
  readonly pendingChange?: OwnOrder["change"];
  /** The strategy's layer has refused the call itself. */
  readonly isOfLayer?: true;
}

/** That field is not for the strategy's own code. */
export function withoutHeldLots(fill: HostedFill): HostedFill {
  if (!("heldLots" in fill)) return fill;
  const { heldLots: _, ...rest } = fill;
  return rest;
}

export function withoutHostFields(event: HostedOrderEvent): OrderEvent {
  if (!("pendingChange" in event) && !("isOfLayer" in event)) return event;
  const { pendingChange: _change, isOfLayer: _layer, ...rest } = event;
  return rest;
}

export function withTag<Report>({ order }: OwnOrder, report: Report): Report {
  return order.tag === undefined ? report : { ...report, tag: order.tag };
}

/** The answer to a cancel or a replace that is refused. The order goes on. */
export function requestRejected({ id, market, order }: OwnOrder, reason: string): OrderEvent {
  const nothing = { priceTicks: 0, qtyLots: 0, leavesLots: 0, filledLots: 0 };
  return { market, status: "requestRejected", orderId: id, side: order.side, reason, ...nothing };
}

export interface OwnOrder {
  readonly id: number;
  readonly market: Market;
  order: NewOrder | SizedOrder;
  filledLots: Lots;
  leavesLots: Lots;
  /** The remaining fields are kept for strategies only. */
  phase: Phase;
  source?: OrderSource | undefined;
  /** Whether it is cut to the free cash, like a target's purchase. */
  isFitted?: boolean;
  goal?: Goal | undefined;
  /** It was a stop-limit, and is placed again without its trigger. */
  wasStop?: true;
  /** The position's exits, or those of `setExits`, in place of its own. */
  newExits?: Exits | undefined;
  /** Whether it was sent behind a close, and so belongs to the next position. */
  isForNext?: boolean;
  /** Whether it has been paused as displaced, or by a restart, and has not been accepted again. */
  wasDisplaced?: boolean;
  /** For a limit order on a desk, while it is kept from the book. */
  delay?: Delay | undefined;
  /** On a desk: false until the strategy has heard that it was accepted. Release 0.2.0 did not save it. */
  isAccepted?: boolean | undefined;
  /** When it is next sent back. */
  dueMs?: number;
  /** Whether a `close` or a `target` has counted on its cancel, so that a late fill of it must be undone. */
  isOverruled?: boolean;
  /** Whether it has been paused behind an order. In any later pause it waits for earlier market orders too. */
  wasBehind?: boolean;
  /** The Unix time at which its `expireAfter` ends. */
  expiresMs?: number;
  /** For an order for the next close: the end of its bar, once it has left. */
  forCloseMs?: number;
  /** The last close before it was decided on. */
  decidedMs?: number | undefined;
  /** On a desk, for a market or stop order that may open a position: the market's price when it was decided on. */
  decidedTicks?: Ticks;
  /** A cancel or a replace that has not been answered. */
  isUnwanted?: boolean;
  change?: { readonly priceTicks: Ticks; readonly qtyLots: Lots } | undefined;
}

/** An agent's orders, as its calls and its reports tell them. So they read the same on every host. */
export class WorkingOrders {
  readonly byId = new Map<number, OwnOrder>();
  /** The reduce-only market orders. */
  readonly sales = new Set<OwnOrder>();
  readonly #byMarket = new Map<Market, Set<OwnOrder>>();

  add(id: number, market: Market, order: NewOrder | SizedOrder): OwnOrder {
    const leavesLots = "qtyLots" in order ? order.qtyLots : 0;
    const own = { id, market, order: { ...order }, filledLots: 0, leavesLots, phase: UNSENT };
    this.keep(own);
    return own;
  }

  keep(own: OwnOrder): void {
    this.byId.set(own.id, own);
    if (own.order.reduceOnly === true && own.order.orderType === "market") this.sales.add(own);
    const others = this.#byMarket.get(own.market);
    if (others === undefined) this.#byMarket.set(own.market, new Set([own]));
    else others.add(own);
  }

  drop(own: OwnOrder): void {
    this.byId.delete(own.id);
    this.sales.delete(own);
    this.#byMarket.get(own.market)?.delete(own);
  }

  /** Oldest first. */
  in(market: Market): OwnOrder[] {
    const all = this.#byMarket.get(market);
    return all === undefined || all.size === 0 ? [] : [...all];
  }

  /** @returns the report, with its order's tag if that has one */
  take<Report extends HostedFill | OrderEvent>(report: Report): Report {
    const own = this.byId.get(report.orderId);
    if (own === undefined) return report;
    if ("status" in report) this.#onOrder(own, report);
    // Exits are reported under the id of their entry.
    else if (own.order.exits !== undefined && report.side !== own.order.side) return report;
    else {
      own.filledLots += report.qtyLots;
      own.leavesLots = report.leavesLots;
      if (own.leavesLots === 0) this.drop(own);
    }
    return withTag(own, report);
  }

  list(): WorkingOrder[] {
    if (this.byId.size === 0) return [];
    return [...this.byId.values()].map(({ id, market, order, filledLots, leavesLots }) => ({
      id,
      market,
      side: order.side,
      orderType: order.orderType ?? "limit",
      price: order.priceTicks && priceOf(market, order.priceTicks),
      triggerPrice: order.triggerTicks && priceOf(market, order.triggerTicks),
      qty: qtyOf(market, filledLots + leavesLots),
      filledQty: qtyOf(market, filledLots),
      leavesQty: qtyOf(market, leavesLots),
      tag: order.tag,
    }));
  }

  #onOrder(own: OwnOrder, { status, leavesLots, priceTicks }: OrderEvent): void {
    if (status === "replaced" || status === "requestRejected") own.change = undefined;
    if (status === "accepted" || status === "replaced") {
      own.leavesLots = leavesLots;
      if ((own.order.priceTicks || priceTicks) !== priceTicks) own.order = { ...own.order, priceTicks };
    } else if (status !== "triggered" && status !== "requestRejected") this.drop(own);
  }
}
