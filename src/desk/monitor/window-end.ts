import type { Nanos } from "../../core/units.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { forcedOutBy, isClosing, WINDOW_END_CAUSE } from "../risk/trading-window.ts";
import { awaitsOrders, closingIntent, isOwners } from "./flatten.ts";
import { TermsWatch } from "./terms-watch.ts";
import type { AlertCause } from "./alert-book.ts";

/**
 * Closes positions before the trading window of their strategy ends, unless it may hold them: it cancels working
 * orders, waits for confirmation, then closes at the market, retrying as needed. It does the same at an instrument's
 * expiry, before a split, and in a margin call.
 */
export class WindowEnd {
  readonly #path: OrderPath;
  readonly #terms: TermsWatch;

  constructor(path: OrderPath, raise?: (cause: AlertCause) => void) {
    this.#terms = new TermsWatch(path, raise);
    this.#path = path;
  }

  /** Takes the steps that are due. Called periodically. */
  tick(nowNs: Nanos): void {
    const { desk } = this.#path.risk;
    this.#terms.tick(nowNs);
    for (const agent of desk.roster.agents.keys()) {
      for (const market of desk.listing.markets.keys()) {
        // The owner's own positions keep no trading hours.
        if (isOwners(desk, { agent, market })) continue;
        const isIdle = desk.exposure.held(agent, market) === 0 && desk.exposure.worstOfBoth(agent, market) === 0;
        if (!isIdle && isClosing(desk.scopes.of(market, agent), desk, nowNs, market)) this.#close(agent, market, nowNs);
      }
    }
  }

  #close(agent: number, market: number, nowNs: Nanos): void {
    const { execution, risk } = this.#path;
    const working = execution.orders.working.filter(({ plan }) => plan.agent === agent && plan.market === market);
    // Immediate orders need no cancel.
    for (const { plan } of working) if (plan.timeInForce !== TimeInForce.IOC) execution.cancel(plan.number);
    const isPool = risk.desk.listing.markets[market].swaps !== undefined;
    const mustWait = isPool ? awaitsOrders(risk.desk, { agent, market }) : working.length > 0;
    if (mustWait) return;
    const cause = forcedOutBy(risk.desk, market, nowNs) ?? WINDOW_END_CAUSE;
    const intent = closingIntent(this.#path, { agent, market }, nowNs, cause);
    if (intent !== undefined) this.#path.onIntent(intent);
  }
}
