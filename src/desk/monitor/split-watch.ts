import type { Nanos } from "../../core/units.ts";
import type { ContingentOrders } from "../contingent/contingent-orders.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { DeskMarket } from "../model/listing.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { CLOSE_AHEAD_NS } from "../risk/trading-window.ts";
import type { AlertCause } from "./alert-book.ts";
import { NOTICE_NS } from "./terms-watch.ts";

/**
 * A desk takes nothing into a split that is announced, since its strategies' bars are not adjusted. This warns, and ends the orders that wait at the
 * desk for a price. `WindowEnd` closes the positions.
 */
export class SplitWatch implements DeskObserver {
  readonly #desk: RiskDesk;
  readonly #contingent: ContingentOrders;
  readonly #raise: (cause: AlertCause) => void;
  readonly #markets: readonly DeskMarket[];

  constructor(desk: RiskDesk, contingent: ContingentOrders, raise: (cause: AlertCause) => void) {
    this.#desk = desk;
    this.#contingent = contingent;
    this.#raise = raise;
    this.#markets = desk.listing.markets.filter(({ terms }) => terms?.nextSplit !== undefined);
  }

  onValued(nowNs: Nanos): void {
    const { exposure, listing, roster } = this.#desk;
    for (const { number, terms, listed, venue } of this.#markets) {
      const split = terms?.nextSplit?.(nowNs);
      if (split === undefined || split.eveEndsNs - nowNs > NOTICE_NS) continue;
      const isOver = (): boolean => roster.agents.every((_, agent) => exposure.held(agent, number) === 0);
      const subject = `${listed.instrument.symbol} at ${listing.venues[venue]}`;
      if (!isOver())
        this.#raise({
          name: "splitNear",
          subject,
          symbol: listed.instrument.symbol,
          detail: `its positions are closed before the split of ${split.day}`,
          isOver,
        });
      if (split.eveEndsNs - nowNs > CLOSE_AHEAD_NS) continue;
      for (const order of this.#contingent.all) {
        const isNeeded = order.isExit && exposure.held(order.agent, number) !== 0;
        if (order.market === number && !isNeeded) this.#contingent.cancel(order.number, "expired");
      }
    }
  }
}
