// The end of a trading window on recorded data. The desk's own check says when it has come.
import { requestOf } from "../../agents/order-request.ts";
import type { Nanos, Ticks } from "../../core/units.ts";
import { closingLabel } from "../../desk/model/order-label.ts";
import { isClosing, openForNs, WINDOW_END_CAUSE } from "../../desk/risk/trading-window.ts";
import type { BarRisk } from "./bar-risk.ts";
import type { BarVenue } from "../bars/bar-venue.ts";
import type { MarginAccount } from "../bars/margin-account.ts";
import { type BarOrder, barOrder } from "../bars/bar-order.ts";

/** See `BarDesk`. */
interface WindowDesk {
  readonly risk: BarRisk;
  readonly account: MarginAccount;
  readonly venue: BarVenue;
  readonly note: (kind: "windowLate") => void;
  cancelOpeningOrders(): void;
}

/** Cancels a market's orders and closes its position when a desk would, at the first price that the data has from then on. */
export class BarWindow {
  /** The last order by which it has closed a position. */
  closing: BarOrder | undefined;
  readonly #desk: WindowDesk;
  /** The end of the window in which the market was last seen. */
  #endsNs: Nanos = Infinity;

  constructor(desk: WindowDesk) {
    this.#desk = desk;
  }

  /** The market trades at this price at this time. */
  onPrice(nowNs: Nanos, priceTicks: Ticks): void {
    const { risk, account } = this.#desk;
    const { portfolio } = risk.desk.scopes;
    const openNs = openForNs(portfolio, risk.desk, nowNs);
    const isOver = nowNs > this.#endsNs;
    this.#endsNs = openNs > 0 ? nowNs + openNs : Infinity;
    if (portfolio.limits.mayHold === 1) {
      if (isOver || openNs === 0) this.#desk.cancelOpeningOrders();
      return;
    }
    if (isOver && account.lots !== 0) this.#desk.note("windowLate");
    if (isOver || isClosing([portfolio], risk.desk, nowNs)) this.#close(priceTicks);
  }

  #close(priceTicks: Ticks): void {
    const { account, venue } = this.#desk;
    const { orders } = venue;
    // A stop that has not fired waits at the desk, which cancels only what is at the exchange.
    for (const order of orders.all)
      if (
        !order.isExit &&
        order.state === "working" &&
        order.legs.some(({ triggerTicks }) => triggerTicks === undefined)
      )
        orders.end(order, "canceled", "canceledByOwner");
    if (account.lots !== 0) {
      const side = account.lots > 0 ? "sell" : "buy";
      const request = requestOf("close", { side, orderType: "market", qtyLots: Math.abs(account.lots) }, 0);
      this.closing = barOrder({ ...request, label: closingLabel(WINDOW_END_CAUSE) }, Infinity);
      orders.force(this.closing, priceTicks, undefined);
    }
    orders.sweep();
  }
}
