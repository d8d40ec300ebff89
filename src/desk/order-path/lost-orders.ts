import { TimeInForce } from "../../model/order-flags.ts";
import { clientOrderIdOf, parseClientOrderId } from "../execution/client-order-id.ts";
import { grantOfNumber, grantsByMarket, windowOf } from "../model/ahead-grants.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { AheadEntry, AheadGrant, LostWindow } from "../model/entries/ahead-entry.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { OrderPlan } from "../model/order-record.ts";
import type { VenueOrder } from "../model/venue-account.ts";
import type { AccountSyncOptions } from "./account-sync-options.ts";

/** An order that may exist at an exchange, although the journal lacks it. */
export interface SoughtOrder {
  readonly market: number;
  readonly clientOrderId: string;
}

/**
 * Takes in the orders that an earlier epoch has sent ahead of the disk, and whose entries a power cut has taken. Their
 * numbers are skipped at once. The doubt stays in the journal until each venue has been asked, through any further crash.
 */
export class LostOrders implements DurableStage {
  readonly #options: Pick<AccountSyncOptions, "name" | "risk" | "execution" | "books" | "host">;
  #windows: readonly LostWindow[] = [];

  constructor(options: Pick<AccountSyncOptions, "name" | "risk" | "execution" | "books" | "host">) {
    this.#options = options;
  }

  /** Those that some venue has yet to be asked about, oldest first. */
  get windows(): readonly LostWindow[] {
    return this.#windows;
  }

  isSeekingAt(venue: number): boolean {
    return this.#windows.some(({ grants }) => grants.some((grant) => this.#venueOf(grant) === venue));
  }

  /** What a venue must be asked for before its account is read. */
  soughtAt(venue: number): SoughtOrder[] {
    const sought: SoughtOrder[] = [];
    for (const { from, to, grants } of this.#windows)
      for (const market of grantsByMarket(grants.filter((grant) => this.#venueOf(grant) === venue)).keys())
        for (let number = from; number < to; number++)
          sought.push({ market, clientOrderId: clientOrderIdOf(this.#options.name, number, 0) });
    return sought;
  }

  /** Takes a venue's answer to all of `soughtAt`. The orders' fills are booked as any others, and what rests is canceled. */
  onFound(venue: number, found: readonly VenueOrder[]): void {
    const { risk, execution, books, host } = this.#options;
    for (const order of found) {
      const plan = this.#planOf(order);
      // An epoch that ended in the midst of this loop has taken some already.
      if (plan === undefined || execution.orders.of(order.clientOrderId) !== undefined) continue;
      host.write({ kind: "orderPlaced", plan });
      const record = execution.follow(plan);
      books.expect(record);
      books.reserve(plan, plan.qtyLots);
      risk.countRates(plan.market, plan.agent, host.nowNs);
      execution.askAbout(record);
    }
    for (const { clientOrderId } of found) {
      const record = execution.orders.of(clientOrderId);
      if (record !== undefined) execution.cancel(record.plan.number);
    }
    const windows = this.#windows
      .map((window) => ({ ...window, grants: window.grants.filter((grant) => this.#venueOf(grant) !== venue) }))
      .filter(({ grants }) => grants.length > 0);
    this.#keep({ kind: "lostWindowsKept", windows });
  }

  follow(entry: DeskEntry): void {
    const { risk, execution } = this.#options;
    const { ahead } = execution;
    if (entry.kind === "aheadGranted") ahead.granted = entry;
    else if (entry.kind === "lostWindowsKept") this.#windows = entry.windows;
    if (entry.kind !== "aheadEnded") return;
    const grants = ahead.granted?.grants ?? [];
    ahead.granted = undefined;
    if (entry.isWhole || grants.length === 0) return;
    const from = risk.state.nextOrder;
    const to = from + windowOf(grants);
    this.#windows = [...this.#windows, { from, to, grants }];
    risk.restore({ ...risk.state, nextOrder: to });
  }

  *remembered(): IterableIterator<AheadEntry> {
    const { granted } = this.#options.execution.ahead;
    if (granted !== undefined) yield granted;
    if (this.#windows.length > 0) yield { kind: "lostWindowsKept", windows: this.#windows };
  }

  /** Whoever has made the journal whole has ended the grants too. */
  takeOver(): void {
    if (this.#options.execution.ahead.granted !== undefined) this.#keep({ kind: "aheadEnded", isWhole: false });
  }

  /** As a resting limit order, since that reserves the most until the exchange has told what became of it. */
  #planOf({ market, clientOrderId, side, priceTicks, qtyLots, filledLots }: VenueOrder): OrderPlan | undefined {
    const number = parseClientOrderId(this.#options.name, clientOrderId)?.order ?? NaN;
    const window = this.#windows.find(({ from, to }) => number >= from && number < to);
    const grants = window && grantsByMarket(window.grants).get(market);
    if (grants === undefined) return undefined;
    const { agent, label } = grantOfNumber(grants, number);
    return {
      number,
      agent,
      intent: 0,
      market,
      side,
      // A move may have cut a quote to less than it had filled.
      qtyLots: Math.max(qtyLots, filledLots),
      limitTicks: priceTicks,
      worstTicks: priceTicks,
      midHalfTicks: 0,
      timeInForce: TimeInForce.GTC,
      postOnly: false,
      reduceOnly: false,
      label,
    };
  }

  #venueOf({ market }: AheadGrant): number {
    return this.#options.risk.desk.listing.markets[market].venue;
  }

  #keep(entry: AheadEntry): void {
    this.follow(entry);
    this.#options.host.write(entry);
  }
}
