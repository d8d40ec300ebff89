import { NS_PER_SECOND } from "../../core/units.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import { awaitsPoolPrice } from "../contingent/contingent-parts.ts";
import type { ContingentOrders } from "../contingent/contingent-orders.ts";
import { protectionOf } from "../contingent/protection.ts";
import type { Protection } from "../contingent/protection.ts";
import { HEDGED, JUMPED, QUOTED } from "../contingent/resting-stops.ts";
import { isTriggered } from "../model/contingent-order.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import { HOUSE } from "../model/roster.ts";
import type { ExchangeClosing, VenueFill } from "../model/venue-fill.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { leastLotsAt } from "../risk/risk-desk.ts";
import { type AlertCause, SETTLE_NS } from "./alert-book.ts";
import { qtyText, aboutPosition } from "./market-text.ts";

/** A stop that is being placed or moved is missing for less time than this. */
const GRACE_NS = 3 * NS_PER_SECOND;
/** A swap is overdue after so many blocks. */
const PATIENCE_BLOCKS = 3;
const CLOSINGS: Readonly<Record<ExchangeClosing, string>> = {
  liquidation: "liquidated by the exchange",
  deleveraging: "closed by the exchange's auto-deleveraging",
  delisting: "settled by the exchange, which has delisted the contract",
  expiry: "settled by the exchange at the contract's expiry",
};

/** Tells people when a position at a real exchange lacks its stop there or has been closed without the desk, and when an exit at a pool waits. */
export class PositionAlerts implements DeskObserver {
  readonly #path: OrderPath;
  readonly #contingent: ContingentOrders;
  readonly #raise: (cause: AlertCause) => void;
  readonly #hasPools: boolean;
  /** By alert and position: since when its cause lasts. */
  #sinceNs = new Map<string, Nanos>();
  /** By agent and market: the beginning of the wait of which `stopWaits` has told. */
  readonly #toldWaiting = new Map<string, Nanos>();
  /** By alert and what has happened: the lots so far, and when the last of them went. */
  readonly #sums = new Map<string, { readonly lots: Lots; readonly atNs: Nanos }>();

  constructor(path: OrderPath, contingent: ContingentOrders, raise: (cause: AlertCause) => void) {
    this.#path = path;
    this.#contingent = contingent;
    this.#raise = raise;
    this.#hasPools = path.portfolio.listing.markets.some(({ swaps }) => swaps !== undefined);
  }

  onValued(nowNs: Nanos): void {
    if (this.#path.accounts.followers.size === 0 && !this.#hasPools) return;
    const before = this.#sinceNs;
    this.#sinceNs = new Map();
    for (const protection of protectionOf(this.#contingent, this.#path)) {
      const about = aboutPosition(this.#path.risk.desk, protection.agent, protection.market);
      for (const { name, detail } of this.#problemsOf(protection, nowNs)) {
        const key = `${name} ${about.subject}`;
        const sinceNs = before.get(key) ?? nowNs;
        this.#sinceNs.set(key, sinceNs);
        if (nowNs - sinceNs < GRACE_NS) continue;
        const cause = { name, ...about, detail, isOver: (): boolean => !this.#sinceNs.has(key) };
        if (name === "stopWaits") this.#tellOnce(cause, sinceNs);
        else this.#raise(cause);
      }
    }
  }

  /** In a swarm, stops begin and cease to wait with every other trade. So only the first wait is told, and kept up to date until it ends. */
  #tellOnce(cause: AlertCause, sinceNs: Nanos): void {
    if (!this.#toldWaiting.has(cause.subject)) this.#toldWaiting.set(cause.subject, sinceNs);
    if (this.#toldWaiting.get(cause.subject) === sinceNs) this.#raise({ ...cause, settleNs: 0 });
  }

  *#problemsOf(protection: Protection, nowNs: Nanos): Iterable<Pick<AlertCause, "name" | "detail">> {
    const { market, lots, problem, stopLots, restingLots, onlyWaits } = protection;
    const { swaps } = this.#path.portfolio.listing.markets[market];
    if (swaps !== undefined) {
      const obstacle = this.#obstacleAtPool(protection, nowNs - PATIENCE_BLOCKS * swaps.blockNs);
      if (obstacle !== undefined)
        yield { name: "exitBlocked", detail: `${this.#qtyText(market, lots)} are open: ${obstacle}` };
      return;
    }
    if (this.#path.accounts.followers.size === 0) return;
    if (this.#contingent.stops.isJumped(protection))
      yield { name: "exitBlocked", detail: `${this.#qtyText(market, lots)} are open: ${JUMPED}` };
    else if (problem !== undefined && problem !== HEDGED && problem !== QUOTED)
      yield {
        name: onlyWaits ? "stopWaits" : "stopNotResting",
        detail: `${this.#qtyText(market, stopLots - restingLots)}: ${problem}`,
      };
    const { desk } = this.#path.risk;
    const bareLots = Math.abs(lots) - stopLots;
    // A rest that no order could sell is dust once the stop has filled.
    if (stopLots > 0 && bareLots >= leastLotsAt(desk, market, desk.references[market].bidTicks))
      yield {
        name: "lotsWithoutStop",
        detail: `${this.#qtyText(market, bareLots)} of ${this.#qtyText(market, Math.abs(lots))} have no stop`,
      };
  }

  /** What an exit waits for, if that has not ended. Exits that fail are `ExitWatch`'s to report. */
  #obstacleAtPool({ agent, market, lots }: Protection, overdueNs: Nanos): string | undefined {
    const { execution, risk, exits } = this.#path;
    const side = lots > 0 ? Side.sell : Side.buy;
    const stops = [...this.#contingent.exitsOf(agent, market)].filter(isTriggered);
    if (stops.some((stop) => stop.lots > 0 && awaitsPoolPrice(stop, stop.lots, this.#path))) return JUMPED;
    const overdue = execution.orders.working.filter(
      ({ plan, sentNs = Infinity }) =>
        plan.agent === agent && plan.market === market && plan.side === side && sentNs < overdueNs,
    );
    if (overdue.some(({ plan }) => plan.cancelsOwn === true)) return "its swap has not been mined";
    const isFlattening = risk.desk.scopes.of(market, agent).some(({ number }) => risk.desk.isFlattening[number]);
    const isDue = isFlattening || exits.isStopping({ agent, market, side });
    return isDue && overdue.length > 0 ? "another order holds its lots until its end is final" : undefined;
  }

  onInternalFill(fill: VenueFill, agent: number, cause: string): void {
    if (agent === HOUSE) return;
    const { market, side, byExchange } = fill;
    const about = aboutPosition(this.#path.risk.desk, agent, market);
    const verb = this.#path.risk.desk.exposure.closable(agent, market, oppositeOf(side)) > 0 ? "reopened" : "closed";
    const what = byExchange === undefined ? `${verb} without the desk` : CLOSINGS[byExchange];
    // Under one subject, an alert about a trade by hand would swallow a liquidation that follows it.
    const changed = byExchange === undefined ? about.subject : `${about.subject} (${byExchange})`;
    if (cause === "outside") this.#tellSum({ name: "accountChanged", ...about, subject: changed }, fill, what);
    if (cause === "dust") this.#tellSum({ name: "dustLeft", ...about }, fill, "stay in the account");
  }

  /** A position may go in several parts, which are one alert. It has their sum. */
  #tellSum(cause: Omit<AlertCause, "detail">, fill: VenueFill, what: string): void {
    const key = `${cause.name} ${cause.subject} ${what}`;
    const before = this.#sums.get(key);
    // A trade inside the desk is stamped with the desk's time.
    const nowNs = fill.venueTimeNs;
    const lots = fill.qtyLots + (before !== undefined && nowNs - before.atNs < SETTLE_NS ? before.lots : 0);
    this.#sums.set(key, { lots, atNs: nowNs });
    this.#raise({ ...cause, detail: `${this.#qtyText(fill.market, lots)} ${what}` });
  }

  #qtyText(market: number, lots: Lots): string {
    return qtyText(this.#path.risk.desk, market, lots);
  }
}
