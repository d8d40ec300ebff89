import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { OrderRecord } from "../../desk/model/order-record.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { FillOutcome } from "../../desk/model/fill-outcome.ts";
import type { LimitName } from "../../desk/model/limits.ts";
import type { RiskDesk } from "../../desk/risk/risk-desk.ts";
import type { Scope } from "../../desk/model/scope.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { Side } from "../../model/side.ts";

/** Breaches that are kept in full; the count goes on. */
export const BREACHES_KEPT_MAX = 100;

/** A limit that an order passed although it should not have. */
export interface Breach {
  readonly scope: string;
  readonly limit: LimitName;
  readonly allowed: number;
  readonly found: number;
  readonly order: number;
}

interface AuditedOrder {
  readonly agent: number;
  readonly market: number;
  readonly side: Side;
  /** While it is being replaced, the larger of what it was and what it may be. */
  qtyLots: number;
  filledLots: number;
}

/** What a scope may come to hold: by market, the most lots long and short. */
interface Reach {
  readonly long: number[];
  readonly short: number[];
}

/**
 * Looks over a desk's shoulder: it knows the limits as they are written, and counts anew, from orders and fills alone and
 * by the plainest means, what each scope holds and may still come to hold. It shares nothing with the risk stage, whose
 * word it checks at each order that is let through.
 */
export class DeskAudit implements DeskObserver {
  readonly breaches: Breach[] = [];
  breachCount = 0;
  ordersAudited = 0;
  /** Orders that a venue had while the desk's disk did not. */
  readonly unwritten = new Set<number>();
  readonly #desk: RiskDesk;
  readonly #journal: { readonly waiting: readonly DeskEntry[] };
  readonly #working = new Map<number, AuditedOrder>();
  /** By agent, then by market. */
  readonly #held: number[][];

  /** @param journal reports what the disk has not taken */
  constructor(desk: RiskDesk, journal: { readonly waiting: readonly DeskEntry[] }) {
    this.#desk = desk;
    this.#journal = journal;
    this.#held = desk.roster.agents.map(() => desk.listing.markets.map(() => 0));
  }

  onDecided(_intent: Intent, outcome: IntentOutcome): void {
    if (outcome.kind === "denied") return;
    const { plan, replace } = outcome.order;
    const scopes = this.#desk.scopes.all.filter((scope) => this.#isIn(scope, plan.agent, plan.market));
    const before = scopes.map((scope) => this.#reachOf(scope));
    const { agent, market, side } = plan;
    const wantedLots = replace?.qtyLots ?? plan.qtyLots;
    const { qtyLots = 0, filledLots = 0 } = this.#working.get(plan.number) ?? {};
    this.#working.set(plan.number, { agent, market, side, qtyLots: Math.max(qtyLots, wantedLots), filledLots });
    this.ordersAudited++;
    for (const [place, scope] of scopes.entries()) {
      this.#compare(scope, plan.number, { orderLotsMax: [0, wantedLots - filledLots] });
      this.#compare(scope, plan.number, this.#measuresOf(before[place], this.#reachOf(scope)));
    }
  }

  onInternalFill({ market, side, qtyLots }: VenueFill, agent: number): void {
    this.#held[agent][market] += side === Side.buy ? qtyLots : 0 - qtyLots;
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void {
    if (outcome.kind !== "booked") return;
    this.#held[outcome.subAccount][fill.market] += fill.side === Side.buy ? fill.qtyLots : 0 - fill.qtyLots;
    const working = this.#working.get(order?.plan.number ?? 0);
    if (working !== undefined) working.filledLots += fill.qtyLots;
  }

  onReplaced({ plan }: OrderRecord): void {
    const working = this.#working.get(plan.number);
    if (working !== undefined) working.qtyLots = plan.qtyLots;
  }

  onAccepted({ plan }: OrderRecord): void {
    this.#lookAtDisk(plan.number);
  }

  onFinal({ plan, sentNs }: OrderRecord): void {
    this.#working.delete(plan.number);
    if (sentNs !== undefined) this.#lookAtDisk(plan.number);
  }

  #lookAtDisk(order: number): void {
    const isWaiting = this.#journal.waiting.some(
      (entry) => entry.kind === "orderPlaced" && entry.plan.number === order,
    );
    if (isWaiting) this.unwritten.add(order);
  }

  /** An order that makes nothing larger may pass where a price or a limit has moved over what is held already. */
  #compare(
    { name, limits }: Scope,
    order: number,
    measures: Partial<Record<LimitName, readonly [before: number, after: number]>>,
  ): void {
    for (const [measured, [before, after]] of Object.entries(measures)) {
      const limit = measured as LimitName;
      const allowed = limits[limit];
      if (allowed === undefined || after <= allowed || after <= before) continue;
      this.breachCount++;
      if (this.breaches.length < BREACHES_KEPT_MAX)
        this.breaches.push({ scope: name, limit, allowed, found: after, order });
    }
  }

  #measuresOf(before: Reach, after: Reach): Partial<Record<LimitName, readonly [number, number]>> {
    const both = (measure: (reach: Reach) => number): readonly [number, number] => [measure(before), measure(after)];
    const most = ({ long, short }: Reach): number[] => long.map((lots, market) => Math.max(lots, short[market]));
    const worth = (lots: readonly number[]): number =>
      lots.reduce((sum, each, market) => sum + (each === 0 ? 0 : each * this.#lotValue(market)), 0);
    return {
      positionLotsMax: both((reach) => Math.max(...most(reach))),
      positionsMax: both((reach) => most(reach).filter((lots) => lots > 0).length),
      grossExposureMax: both((reach) => worth(most(reach))),
      netExposureMax: both(({ long, short }) => Math.max(worth(long), worth(short))),
    };
  }

  #reachOf(scope: Scope): Reach {
    const { listing, roster } = this.#desk;
    const sum = (market: number, side: Side): number => {
      let lots = 0;
      for (const agent of roster.agents.keys()) {
        if (this.#isIn(scope, agent, market))
          lots += side === Side.buy ? this.#held[agent][market] : -this.#held[agent][market];
      }
      for (const order of this.#working.values()) {
        if (order.market === market && order.side === side && this.#isIn(scope, order.agent, market))
          lots += Math.max(0, order.qtyLots - order.filledLots);
      }
      return lots;
    };
    return {
      long: listing.markets.map(({ number }) => sum(number, Side.buy)),
      short: listing.markets.map(({ number }) => sum(number, Side.sell)),
    };
  }

  #isIn({ kind, name }: Scope, agent: number, market: number): boolean {
    const { listing, roster } = this.#desk;
    const { venue, listed } = listing.markets[market];
    switch (kind) {
      case "agent":
        return roster.agents[agent] === name;
      case "strategy":
        return roster.strategies[roster.strategyOf[agent]] === name;
      case "venue":
        return listing.venues[venue] === name;
      case "instrument":
        return listed.instrument.symbol === name;
      case "swarm":
        return roster.strategyOf[agent] >= 0;
      case "portfolio":
        return true;
    }
  }

  /** At the mid, in the asset in which the desk reports. */
  #lotValue(market: number): number {
    const { references, valuation, listing } = this.#desk;
    const { bidTicks, askTicks } = references[market];
    const { quoteAsset, tickLotUnits } = listing.markets[market].listed;
    return valuation.unitsOf(quoteAsset, Math.floor(((bidTicks + askTicks) * tickLotUnits) / 2));
  }
}
