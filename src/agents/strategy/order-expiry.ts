import { parseFixedInterval } from "../../core/bar-interval.ts";
import { NS_PER_DAY } from "../../core/units.ts";
import type { AgentHost } from "../hosted-agent.ts";
import { unixMsOf } from "./strategy-port.ts";
import type { OwnOrder, WorkingOrders } from "./working-orders.ts";

/** No run lasts so long, so a later expiry was built from a Unix time. */
const EXPIRY_NS_MAX = 20 * 365 * NS_PER_DAY;

/** Keeps the time of a strategy's orders with `expireAfter`. */
export class OrderExpiry {
  /** On a desk only. A backtest's venue ends them itself. */
  readonly orders = new Set<OwnOrder>();
  readonly #host: AgentHost;
  readonly #working: WorkingOrders;

  constructor(host: AgentHost, working: WorkingOrders) {
    this.#host = host;
    this.#working = working;
  }

  /** @param closeMs the close at which it was decided on, if it was */
  set(own: OwnOrder, closeMs: number | undefined): void {
    const { expireAfter, expireTimeNs = 0 } = own.order;
    const { port, nowNs } = this.#host;
    if (expireTimeNs - nowNs > EXPIRY_NS_MAX)
      port.notice(
        `an order in ${own.market.symbol} never expires: expireTimeNs counts like agent.nowNs, not from 1970; write expireAfter: "3h"`,
      );
    if (expireAfter === undefined) return;
    own.expiresMs = (closeMs ?? unixMsOf(this.#host)) + (parseFixedInterval(expireAfter) ?? 0);
    if (port.store !== undefined) this.orders.add(own);
  }

  /** The working orders whose time is up, each once. */
  takeDue(): OwnOrder[] {
    const due: OwnOrder[] = [];
    for (const own of this.orders) {
      const isWorking = this.#working.byId.has(own.id);
      if (isWorking && unixMsOf(this.#host) < (own.expiresMs ?? 0)) continue;
      this.orders.delete(own);
      if (isWorking) due.push(own);
    }
    return due;
  }
}
