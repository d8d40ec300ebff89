import type { Lots } from "../../core/units.ts";
import type { AgentHost } from "../hosted-agent.ts";
import type { Market } from "../market.ts";
import type { BarCalendar } from "./bar-calendar.ts";
import { type Closing, closingAfter } from "./closing.ts";
import type { DormantOrders } from "./dormant-orders.ts";
import { directionOf } from "./position-orders.ts";
import { unixMsOf } from "./strategy-port.ts";
import type { OwnOrder, WorkingOrders } from "./working-orders.ts";

interface Orders {
  readonly working: WorkingOrders;
  readonly dormant: DormantOrders;
  note(own: OwnOrder, fields?: Partial<OwnOrder>): void;
  withdraw(own: OwnOrder): void;
  setGoal(own: OwnOrder, untilMs?: number): void;
  launch(own: OwnOrder, options: { readonly isAtClose: boolean }): void;
}

/** A strategy's orders for the next close, until that comes. No host has them yet, so they can always be canceled. */
export class HeldOrders {
  /** On a desk, from the end of the loading on. */
  calendarOf: ((market: Market) => BarCalendar) | undefined;
  /** Oldest first. A desk finds each one's closing when it first needs it. */
  readonly #all = new Map<OwnOrder, Closing | undefined>();
  readonly #host: AgentHost;
  readonly #orders: Orders;
  readonly #intervalMs: number;

  constructor(host: AgentHost, orders: Orders, intervalMs: number) {
    this.#host = host;
    this.#orders = orders;
    this.#intervalMs = intervalMs;
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  /** When a desk must send the first of them; Infinity if never. */
  get dueMs(): number {
    let dueMs = Infinity;
    for (const own of this.#all.keys()) dueMs = Math.min(dueMs, this.#closingOf(own)?.sendMs ?? Infinity);
    return dueMs;
  }

  add(own: OwnOrder): void {
    this.#all.set(own, undefined);
  }

  in(market: Market): OwnOrder[] {
    return this.isEmpty ? [] : this.#orders.working.in(market).filter((own) => this.#all.has(own));
  }

  /** If the order is held, it goes to the dormant ones, which report its end. */
  cancel(own: OwnOrder): void {
    if (this.#all.delete(own)) this.#orders.dormant.ids.add(own.id);
  }

  /** A `close` or a `target` takes the place of all that waits in its market. */
  withdrawIn(market: Market): void {
    for (const own of this.in(market)) this.#orders.withdraw(own);
  }

  /**
   * In a backtest, a market has reached a close.
   * @param tradedMs the time of its last price. A later decision, at the close of another market, waits for the next one.
   */
  releaseIn(market: Market, { closeMs, tradedMs }: Readonly<Record<"closeMs" | "tradedMs", number>>): void {
    const due = this.in(market).filter(({ decidedMs = -Infinity }) => decidedMs <= tradedMs);
    for (const own of salesFirst(due)) if (this.#take(own, closeMs)) this.#launch(own, undefined);
  }

  /** On a desk, sends those whose time has come. */
  releaseDue(): void {
    const nowMs = unixMsOf(this.#host);
    for (const own of salesFirst([...this.#all.keys()])) {
      const closing = this.#closingOf(own);
      if (closing === undefined || nowMs < closing.sendMs || !this.#take(own, closing.closeMs)) continue;
      const isKilled = !this.#reduces(own) && this.#host.port.store?.endsPurchase(own.market, own.id) === true;
      if (nowMs >= closing.lateMs) this.#onMissed(own);
      else if (isKilled) this.#orders.dormant.ids.add(own.id);
      else this.#launch(own, closing.lateMs);
    }
  }

  /** Ends the wait, and fits the order to the position as it is by now. @returns false if it has nothing left to do */
  #take(own: OwnOrder, closeMs: number): boolean {
    const closableLots = this.#closableLots(own);
    if (own.order.reduceOnly === true && closableLots <= 0) {
      this.#orders.withdraw(own);
      return false;
    }
    this.#all.delete(own);
    this.#orders.note(own, { heldSinceMs: undefined, forCloseMs: closeMs });
    if (own.source === "close")
      this.#orders.note(own, { leavesLots: closableLots, order: { ...own.order, qtyLots: closableLots } });
    return true;
  }

  #launch(own: OwnOrder, untilMs: number | undefined): void {
    this.#orders.setGoal(own, untilMs);
    this.#orders.launch(own, { isAtClose: this.#host.port.store === undefined });
  }

  /** The desk was away at the close. A way out is still wanted, but an entry at another price is not. */
  #onMissed(own: OwnOrder): void {
    const { id, market } = own;
    const isWayOut = this.#reduces(own);
    if (isWayOut) this.#orders.setGoal(own);
    else own.expiresMs = unixMsOf(this.#host);
    this.#orders.dormant.ids.add(id);
    const fate = isWayOut ? "it reduces the position, so it is sent as soon as possible" : "it is not sent";
    this.#host.port.notice(`order ${id} in ${market.symbol} has missed its close: ${fate}`);
  }

  #closingOf(own: OwnOrder): Closing | undefined {
    const { market, heldSinceMs } = own;
    const known = this.#all.get(own);
    if (known !== undefined || this.calendarOf === undefined || heldSinceMs === undefined) return known;
    const closing = closingAfter(this.calendarOf(market), heldSinceMs, this.#intervalMs);
    this.#all.set(own, closing);
    return closing;
  }

  #reduces(own: OwnOrder): boolean {
    return own.order.reduceOnly === true || (own.leavesLots > 0 && own.leavesLots <= this.#closableLots(own));
  }

  #closableLots(own: OwnOrder): Lots {
    return -directionOf(own) * this.#host.position(own.market);
  }
}

function salesFirst(orders: readonly OwnOrder[]): OwnOrder[] {
  const rankOf = ({ order }: OwnOrder): number => (order.reduceOnly === true ? 0 : 1);
  return orders.toSorted((a, b) => rankOf(a) - rankOf(b));
}
