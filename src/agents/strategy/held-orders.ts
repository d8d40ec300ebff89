// When a strategy's orders for the next close leave. No host has them before, so they can always be canceled.
import type { Market } from "../market.ts";
import type { BarCalendar } from "./bar-calendar.ts";
import { type Closing, closingAfter } from "./closing.ts";
import { type DeskScene, type Scene, closableLots, reduces } from "./order-scene.ts";
import { unixMsOf } from "./strategy-port.ts";
import type { OwnOrder } from "./working-orders.ts";

/** On a desk, finds the close that each held order waits for. */
export class Closings {
  /** Known from the end of the loading on. */
  calendarOf: ((market: Market) => BarCalendar) | undefined;
  readonly #known = new WeakMap<OwnOrder, Closing>();
  readonly #intervalMs: number;

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  of(own: OwnOrder): Closing | undefined {
    const { market, phase } = own;
    if (this.calendarOf === undefined || phase.kind !== "awaitingClose") return undefined;
    const closing = this.#known.get(own) ?? closingAfter(this.calendarOf(market), phase.sinceMs, this.#intervalMs);
    if (closing !== undefined) this.#known.set(own, closing);
    return closing;
  }

  firstSendMs(orders: Iterable<OwnOrder>): number {
    let sendMs = Infinity;
    for (const own of orders) sendMs = Math.min(sendMs, this.of(own)?.sendMs ?? Infinity);
    return sendMs;
  }
}

/** Fits a held order to the position as it is by its close. @returns undefined if it has nothing left to do */
export function termsAtClose(scene: Scene, own: OwnOrder, closeMs: number): Partial<OwnOrder> | undefined {
  const qtyLots = closableLots(scene, own);
  if (own.order.reduceOnly === true && qtyLots <= 0) return undefined;
  if (own.source !== "close") return { forCloseMs: closeMs };
  return { forCloseMs: closeMs, leavesLots: qtyLots, order: { ...own.order, qtyLots } };
}

/** What becomes of a held order on a desk. After a missed close a way out is still wanted, but an entry at another price is not. */
export function fateAtClose(
  scene: DeskScene,
  own: OwnOrder,
  { sendMs, lateMs }: Closing,
): "wait" | "send" | "halted" | "sendLate" | "missed" {
  const { store, host } = scene;
  const { market, id, phase } = own;
  const isWayOut = own.order.reduceOnly === true || reduces(scene, own);
  if (phase.kind === "awaitingClose" && phase.sinceMs <= store.haltedMs(market)) return "halted";
  if (unixMsOf(host) >= lateMs) return isWayOut ? "sendLate" : "missed";
  if (!isWayOut && store.endsPurchase(market, id)) return "halted";
  return unixMsOf(host) < sendMs ? "wait" : "send";
}

export function salesFirst(orders: readonly OwnOrder[]): OwnOrder[] {
  const rankOf = ({ order }: OwnOrder): number => (order.reduceOnly === true ? 0 : 1);
  return orders.toSorted((a, b) => rankOf(a) - rankOf(b));
}
