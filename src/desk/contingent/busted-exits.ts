import { isImmediate } from "../../model/order-flags.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import { copyOf } from "../model/contingent-order.ts";
import type { DeskObservers } from "../model/desk-observer.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { SpentExit } from "../model/entries/contingent-entry.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { OrderPlan } from "../model/order-record.ts";
import { reachAt } from "../model/right-of-way.ts";
import { HOUSE } from "../model/roster.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { ContingentOrdersHost } from "./contingent-host.ts";
import type { ContingentOrders } from "./contingent-orders.ts";
import { isEarlierExit } from "./earlier-exits.ts";
import { pricesOf } from "./position-exits.ts";

/** As many as a broker's connector keeps trades. */
const SPENT_EXITS_MAX = 5_000;

interface Host extends Pick<ContingentOrdersHost, "path" | "write"> {
  readonly observers: DeskObservers;
}

/** When a broker or a reorganisation undoes a trade that closed a position, the lots get back the exit that they had. */
export class BustedExits implements DurableStage {
  readonly #orders: ContingentOrders;
  readonly #host: Host;
  /** By the id of the closing order, which the desk itself forgets within minutes. Oldest first. */
  readonly #spent = new Map<string, SpentExit>();

  constructor(orders: ContingentOrders, host: Host) {
    this.#orders = orders;
    this.#host = host;
    host.observers.add({
      onFill: (fill, order, { kind }) => {
        if (kind !== "booked" || order === undefined) return;
        const isSwap = fill.isProvisional === true && host.path.portfolio.listing.markets[fill.market].swaps;
        if (isSwap) this.#rememberSwap(fill, order.plan);
        else if (fill.isBustable) this.#remember(fill, order.plan);
      },
    });
    // By then the bust has closed whatever was held on the other side, and the house has the rest.
    host.observers.addActing({
      onFill: (fill, _order, { kind }) => {
        const spent = fill.bustOf === undefined ? undefined : this.#spent.get(fill.bustOf);
        if (spent !== undefined && kind === "booked") this.#restore(fill, spent);
      },
      onFillReverted: (fill) => {
        const spent = this.#spent.get(fill.clientOrderId);
        if (spent !== undefined) this.#restoreSwap(fill, spent);
      },
    });
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "exitSpent") return;
    this.#spent.set(entry.clientOrderId, entry);
    const [oldest] = this.#spent.keys();
    if (this.#spent.size > SPENT_EXITS_MAX) this.#spent.delete(oldest);
  }

  remembered(): Iterable<DeskEntry> {
    return this.#spent.values();
  }

  #rememberSwap(fill: VenueFill, plan: OrderPlan): void {
    const { agent, market, part, cancelsOwn, timeInForce, label } = plan;
    const isAtMarket = part !== undefined && cancelsOwn === true && isImmediate(timeInForce);
    if (!isAtMarket) return this.#remember(fill, plan);
    const fired = part.stopReason ?? (label === undefined ? "stop" : "close");
    this.#keep({ kind: "exitSpent", clientOrderId: fill.clientOrderId, agent, market, legs: [], fired });
  }

  /** Keeps the exit that has traded, or else the one with the nearest stop. */
  #remember({ clientOrderId }: VenueFill, { agent, market, side, part }: OrderPlan): void {
    if (this.#spent.has(clientOrderId)) return;
    const stops = [...this.#orders.exitsOf(agent, market)]
      .filter((each) => each.legs[0].side === side && pricesOf(each).stopTicks !== undefined)
      .sort((a, b) => reachAt(side, pricesOf(a).stopTicks) - reachAt(side, pricesOf(b).stopTicks));
    const isSwap = this.#host.path.portfolio.listing.markets[market].swaps !== undefined;
    // A pool's take-profit waits at the desk, so it can come back even without a stop.
    const own = isSwap && part !== undefined ? this.#orders.find(part.number) : undefined;
    const exit = own?.isExit === true ? own : (stops.find(({ number }) => number === part?.number) ?? stops.at(0));
    if (exit !== undefined) this.#keep({ kind: "exitSpent", clientOrderId, agent, market, legs: copyOf(exit).legs });
  }

  #keep(entry: SpentExit): void {
    this.#host.write(entry);
    this.follow(entry);
  }

  /** The reversal has given the lots back to their agent already. */
  #restoreSwap({ market, side, qtyLots }: VenueFill, spent: SpentExit): void {
    const lots = Math.min(qtyLots, this.#host.path.risk.desk.exposure.closable(spent.agent, market, side));
    if (lots > 0) this.#orders.plans.restoreSwapped(spent, lots);
  }

  #restore({ market, side, qtyLots: bustedLots, priceTicks }: VenueFill, { agent, legs }: SpentExit): void {
    const { path } = this.#host;
    const qtyLots = Math.min(bustedLots, path.risk.desk.exposure.closable(HOUSE, market, oppositeOf(side)));
    if (qtyLots <= 0 || this.#orders.isFull) return;
    this.#orders.plans.open({ agent, market });
    // The exit is journaled first, so that no crash leaves the agent with the lots alone.
    const exit = this.#orders.hold({
      agent,
      market,
      legs: legs.map((leg) => ({ ...leg })),
      lots: qtyLots,
      isExit: true,
      endsWhenFlat: true,
    });
    const [buyer, seller] = side === Side.buy ? [agent, HOUSE] : [HOUSE, agent];
    path.transfer({ cause: "outside", market, buyer, seller, qtyLots, priceTicks });
    if (!isEarlierExit(exit)) return;
    this.#orders.plans.restore(exit, exit);
    this.#orders.cancel(exit.number);
  }
}
