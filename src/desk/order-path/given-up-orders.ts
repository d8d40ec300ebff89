import { type Nanos, NS_PER_DAY, NS_PER_MINUTE } from "../../core/units.ts";
import type { Intent } from "../model/intent.ts";
import { opensHedge } from "../model/order-label.ts";
import type { OrderPlan, OrderRecord } from "../model/order-record.ts";
import { mayRest } from "../model/right-of-way.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";

/** After an entry is given up, its agent sends no other one on that side for so long. Gateways time out well within it. */
const AWAITED_NS = 5 * NS_PER_MINUTE;
/** A broker may keep an order for its next opening, over a weekend and holidays. */
const KEPT_NS = 7 * NS_PER_DAY;

type Way = Pick<OrderPlan, "agent" | "market" | "side">;

/** Orders that a broker did not know when it was asked, and may still carry out. Their fills stay their agents'. */
export class GivenUpOrders {
  /** Oldest first. */
  readonly all: OrderRecord[] = [];
  readonly #desk: RiskDesk;

  constructor(desk: RiskDesk) {
    this.#desk = desk;
  }

  /** @returns those that are no longer kept at this time */
  dropOld(timeNs: Nanos): OrderRecord[] {
    return this.all.splice(0, this.all.findLastIndex(({ closedNs }) => closedNs < timeNs - KEPT_NS) + 1);
  }

  /** The entries that keep others from being sent. */
  awaitedEntries(nowNs: Nanos): OrderRecord[] {
    return this.all.filter(
      ({ plan, filledLots, closedNs }) => !plan.reduceOnly && filledLots === 0 && nowNs - closedNs < AWAITED_NS,
    );
  }

  /**
   * Whether an entry could double a position, because its agent does not see an earlier one that may yet fill. A limit
   * order that is still being asked for is among the agent's orders, where the agent expects it.
   */
  mayDouble(intent: Intent, orders: { readonly working: readonly OrderRecord[] }, nowNs: Nanos): boolean {
    const { agent, market, side, qtyLots } = intent;
    const { rules, exposure } = this.#desk;
    if (rules[market]?.takesLateOrders !== true || intent.reduceOnly === true || opensHedge(intent)) return false;
    if (intent.replaces !== undefined || qtyLots <= exposure.closable(agent, market, side)) return false;
    const unanswered = orders.working.filter(
      ({ plan, status, isAcknowledged, filledLots }) =>
        status === "unknown" && !isAcknowledged && filledLots === 0 && !plan.reduceOnly && !mayRest(plan),
    );
    return [...unanswered, ...this.awaitedEntries(nowNs)].some(({ plan }) => isSameWay(plan, intent));
  }

  /** Whether an exit that was given up has traded after all, so that it and its repetition may have closed too much. */
  hasLateExit(way: Way): boolean {
    return this.all.some(({ plan, hasTraded }) => hasTraded && plan.reduceOnly && isSameWay(plan, way));
  }
}

function isSameWay(one: Way, other: Way): boolean {
  return one.agent === other.agent && one.market === other.market && one.side === other.side;
}
