import { SIDE_NAMES, oppositeOf } from "../../model/side.ts";
import type { ContingentOrders } from "../contingent/contingent-orders.ts";
import type { ExecutionAlarm } from "../model/alarm.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { FillOutcome } from "../model/fill-outcome.ts";
import type { OrderRecord } from "../model/order-record.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import type { AlertCause } from "./alert-book.ts";
import { qtyText, aboutPosition } from "./market-text.ts";

/** Deals with what a broker does late: orders that fill after they were given up, and fills that it does not list. */
export class LateOrders implements DeskObserver {
  readonly #path: OrderPath;
  readonly #contingent: ContingentOrders;
  readonly #raise: (cause: AlertCause) => void;

  constructor(path: OrderPath, contingent: ContingentOrders, raise: (cause: AlertCause) => void) {
    this.#path = path;
    this.#contingent = contingent;
    this.#raise = raise;
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void {
    const { givenUp, risk } = this.#path;
    if (givenUp.all.length === 0 || order === undefined || outcome.kind !== "booked") return;
    const { agent, market, side, reduceOnly } = order.plan;
    const isReversed = risk.desk.exposure.closable(agent, market, oppositeOf(side)) > 0;
    const hasClosedTooMuch = reduceOnly && isReversed && givenUp.hasLateExit(order.plan);
    if (hasClosedTooMuch) this.#contingent.plans.close({ agent, market }, "close");
    if (!order.isGivenUp && !hasClosedTooMuch) return;

    const held = qtyText(risk.desk, market, risk.desk.exposure.held(agent, market));
    const next = hasClosedTooMuch ? ", which the desk is closing" : "";
    this.#raise({
      name: "orderCameLate",
      ...aboutPosition(risk.desk, agent, market),
      detail: `the broker has carried out an order to ${SIDE_NAMES[fill.side]} that was given up; the position is now ${held}${next}`,
    });
  }

  /** An agent hears of its order's end only with the fills. If that order was to close all, the position's plan sends the rest. */
  onAlarm(alarm: ExecutionAlarm): void {
    const order = alarm.kind === "fillsMissing" ? this.#path.execution.orders.find(alarm.order) : undefined;
    if (order === undefined || order.restLots === 0 || order.plan.part !== undefined) return;
    const { agent, market, side, qtyLots } = order.plan;
    const wantedLots = qtyLots + order.restLots - order.filledLots;
    if (wantedLots >= this.#path.risk.desk.exposure.closable(agent, market, side))
      this.#contingent.plans.close({ agent, market }, "close");
  }
}
