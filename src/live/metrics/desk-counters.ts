import type { Nanos } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { ExecutionAlarm } from "../../desk/model/alarm.ts";
import { type OrderRecord, isStrategysOwn } from "../../desk/model/order-record.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { DeskListing } from "../../desk/model/listing.ts";
import type { FillOutcome } from "../../desk/model/fill-outcome.ts";
import type { Reconciliation } from "../../desk/model/reconciliation.ts";
import type { Roster } from "../../desk/model/roster.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { Side } from "../../model/side.ts";
import type { Metrics } from "./create-metrics.ts";

/** What belongs to no strategy is the house's. */
const HOUSE = "house";

export interface CountedDesk {
  readonly name: string;
  readonly listing: DeskListing;
  readonly roster: Roster;
  readonly nowNs: () => Nanos;
}

/** Counts what happens on a desk, as it happens: O(1) an event. */
export class DeskCounters implements DeskObserver {
  readonly #desk: CountedDesk;
  readonly #metrics: Metrics;
  /** By order: the mid at the decision, in half ticks. */
  readonly #decidedAt = new Map<number, number>();

  constructor(desk: CountedDesk, metrics: Metrics) {
    this.#desk = desk;
    this.#metrics = metrics;
  }

  onDecided({ agent, basis }: Intent, outcome: IntentOutcome): void {
    const desk = this.#desk.name;
    const strategy = this.#strategyOf(agent);
    this.#metrics.intents.inc({ desk, strategy, outcome: outcome.kind });
    if (outcome.kind === "denied") this.#metrics.denials.inc({ desk, strategy, reason: outcome.reason });
    else if (basis.midHalfTicks > 0) this.#decidedAt.set(outcome.order.plan.number, basis.midHalfTicks);
  }

  onAccepted({ plan, sentNs }: OrderRecord): void {
    if (sentNs === undefined) return;
    const labels = { desk: this.#desk.name, venue: this.#venueOf(plan.market) };
    this.#metrics.answer.observe(labels, (this.#desk.nowNs() - sentNs) / 1e9);
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void {
    // Each account report repeats the last hour's fills.
    if (outcome.kind === "duplicate") return;
    const desk = this.#desk.name;
    this.#metrics.fills.inc({ desk, venue: this.#venueOf(fill.market), outcome: outcome.kind });
    if (order === undefined || outcome.kind !== "booked") return;
    const decidedAt = this.#decidedAt.get(order.plan.number);
    if (decidedAt === undefined) return;
    const worse = fill.side === Side.buy ? 2 * fill.priceTicks - decidedAt : decidedAt - 2 * fill.priceTicks;
    const labels = { desk, strategy: this.#strategyOf(order.plan.agent) };
    this.#metrics.slippage.observe(labels, (worse / decidedAt) * 1e4);
  }

  onFinal({ plan, status, filledLots }: OrderRecord): void {
    const desk = this.#desk.name;
    const strategy = this.#strategyOf(plan.agent);
    this.#decidedAt.delete(plan.number);
    this.#metrics.orders.inc({ desk, venue: this.#venueOf(plan.market), strategy, status });
    if (!isStrategysOwn(plan)) return;
    this.#metrics.orderedLots.inc({ desk, strategy }, plan.qtyLots);
    this.#metrics.filledLots.inc({ desk, strategy }, filledLots);
  }

  onReconciled({ venue, mismatches }: Reconciliation): void {
    const labels = { desk: this.#desk.name, venue: this.#desk.listing.venues[venue] };
    for (const { mismatch, resolution } of mismatches)
      this.#metrics.mismatches.inc({ ...labels, kind: mismatch.kind, resolution });
  }

  onAlarm({ kind }: ExecutionAlarm): void {
    this.#metrics.alarms.inc({ desk: this.#desk.name, alarm: kind });
  }

  #strategyOf(agent: number): string {
    const { strategies, strategyOf } = this.#desk.roster;
    return strategies[strategyOf[agent]] ?? HOUSE;
  }

  #venueOf(market: number): string {
    const { markets, venues } = this.#desk.listing;
    return venues[markets[market].venue];
  }
}
