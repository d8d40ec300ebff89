import { NS_PER_MILLISECOND, type Nanos } from "../../core/units.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import { type HedgeEntry, type HedgeMarks, numberOfLeg } from "../model/entries/hedge-entry.ts";
import { type ByLeg, type HedgeTerms, lotSizesOf } from "../model/hedge.ts";
import type { IntentOutcome } from "../model/intent-outcome.ts";
import type { Intent } from "../model/intent.ts";
import { isOfHedgeRule } from "../model/order-label.ts";
import type { OrderRecord } from "../model/order-record.ts";
import type { PositionChange } from "../order-path/bookkeeping.ts";
import type { HedgedPair } from "../risk/hedged-pairs.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { HedgeHost } from "./hedge-host.ts";
import { PairClose } from "./pair-close.ts";
import { PairWorker } from "./pair-worker.ts";

/** How often legs that are apart are looked at, besides at each of their events. */
const LOOK_NS = 100 * NS_PER_MILLISECOND;

export interface PairRule extends ByLeg<number> {
  readonly agent: number;
  readonly terms: HedgeTerms;
}

/** The standing rules of `agent.hedge`. They belong to the desk, so they hold while an agent is starting, busy or has failed. */
export class DeskHedges implements DeskObserver, DurableStage {
  readonly #host: HedgeHost;
  readonly #desk: RiskDesk;
  readonly #workers = new Map<HedgedPair, PairWorker>();
  readonly #closes = new Map<HedgedPair, PairClose>();
  /** The pairs whose positions or orders have changed since their last look. */
  readonly #changed = new Set<HedgedPair>();
  /** The delays of the looks that are coming. */
  readonly #timers = new Set<Nanos>();

  constructor(host: HedgeHost) {
    this.#host = host;
    this.#desk = host.path.risk.desk;
    host.path.positionListeners.add((change) => this.#onPosition(change));
  }

  /** Whether any legs are apart, or may be. */
  get isWorking(): boolean {
    return this.#changed.size > 0 || [...this.#workers.values()].some(({ isApart }) => isApart);
  }

  /** Begins a rule, or gives it other terms. */
  set(rule: PairRule): void {
    const isUnfunded = this.#desk.exposure.worstOfBoth(rule.agent, rule.lead) > 0;
    const pair = this.#desk.hedges.of(rule.agent, rule.lead) ?? this.#add(rule, { isUnwinding: false, isUnfunded });
    pair.terms = rule.terms;
    pair.lotSizes = this.#lotSizesOf(rule);
    this.#host.write(this.#entryOf(pair));
    this.#changed.add(pair);
    this.#lookSoon();
  }

  end(agent: number, lead: number): void {
    const pair = this.#desk.hedges.of(agent, lead);
    if (pair === undefined) return;
    this.#delete(pair);
    this.#host.write({ ...this.#entryOf(pair), terms: undefined });
  }

  onDecided(intent: Intent, outcome: IntentOutcome): void {
    const pair = this.#desk.hedges.of(intent.agent, intent.market);
    if (pair !== undefined) this.#closes.get(pair)?.onDecided(intent, outcome);
  }

  onFill(): void {
    this.#lookSoon();
  }

  onInternalFill(): void {
    this.#lookSoon();
  }

  onFinal(order: OrderRecord): void {
    const pair = this.#desk.hedges.of(order.plan.agent, order.plan.market);
    if (pair === undefined) return;
    if (isOfHedgeRule(order.plan)) this.#workers.get(pair)?.onFinal(order);
    this.#closes.get(pair)?.onFinal(order);
    this.#changed.add(pair);
    this.#lookSoon();
  }

  onFeedState(): void {
    this.onValued();
  }

  onValued(): void {
    for (const pair of this.#workers.keys()) this.#changed.add(pair);
    this.#lookSoon();
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "hedgeKept") return;
    const { terms } = entry;
    const agent = this.#desk.roster.agents.indexOf(entry.agent);
    const lead = numberOfLeg(this.#desk.listing, entry.lead);
    const hedge = numberOfLeg(this.#desk.listing, entry.hedge);
    // An agent or a market can be taken off the desk only without a position.
    if (Math.min(agent, lead, hedge) < 0) return;
    const known = this.#desk.hedges.of(agent, lead);
    if (known !== undefined) this.#delete(known);
    if (terms !== undefined) this.#add({ agent, lead, hedge, terms }, entry);
  }

  remembered(): HedgeEntry[] {
    const pairs = [...this.#workers.keys()].toSorted((a, b) => a.agent - b.agent || a.lead - b.lead);
    return pairs.map((pair) => this.#entryOf(pair));
  }

  /** A standby hears this too, so no crash can come between a liquidation and the mark that keeps the hedge from reopening. */
  #onPosition({ agent, market, order, isCrumb }: PositionChange): void {
    const pair = this.#desk.hedges.of(agent, market);
    if (pair === undefined) return;
    const isByRule = order !== undefined && isOfHedgeRule(order);
    if (market === pair.hedge && !isByRule && isCrumb !== true) pair.isUnwinding = true;
    this.#changed.add(pair);
  }

  #lookSoon(): void {
    if (this.#changed.size > 0) this.#lookAfter(0);
  }

  #lookAfter(delayNs: Nanos): void {
    if (this.#timers.has(delayNs)) return;
    this.#timers.add(delayNs);
    this.#host.after(delayNs, () => {
      this.#timers.delete(delayNs);
      for (const [pair, worker] of this.#workers) if (this.#changed.delete(pair) || worker.isApart) this.#look(worker);
    });
  }

  #look(worker: PairWorker): void {
    const { pair } = worker;
    worker.look();
    this.#closes.get(pair)?.look();
    if (worker.isApart) return this.#lookAfter(LOOK_NS);
    const { exposure } = this.#desk;
    const mayGrow = exposure.worstOfBoth(pair.agent, pair.lead) > Math.abs(exposure.held(pair.agent, pair.lead));
    const isUnfunded = pair.isUnfunded && mayGrow;
    if (!pair.isUnwinding && isUnfunded === pair.isUnfunded) return;
    pair.isUnwinding = false;
    pair.isUnfunded = isUnfunded;
    this.#host.write(this.#entryOf(pair));
  }

  #lotSizesOf({ lead, hedge, terms }: PairRule): ByLeg<number> {
    const { markets } = this.#desk.listing;
    return lotSizesOf({ lead: markets[lead].listed.instrument, hedge: markets[hedge].listed.instrument }, terms);
  }

  #add(rule: PairRule, { isUnwinding, isUnfunded, closeSpreadMillionths }: HedgeMarks): HedgedPair {
    const { agent, lead, hedge, terms } = rule;
    const lotSizes = this.#lotSizesOf(rule);
    const marks = { isUnwinding, isUnfunded, closeSpreadMillionths };
    const pair: HedgedPair = { agent, lead, hedge, terms, lotSizes, ...marks, isLate: false, entriesFromNs: 0 };
    this.#desk.hedges.add(pair);
    this.#workers.set(pair, new PairWorker(pair, this.#host));
    const close = new PairClose(pair, this.#host, () => this.#host.write(this.#entryOf(pair)));
    this.#closes.set(pair, close);
    pair.stepLots = (order) => close.stepLots(order);
    return pair;
  }

  #delete(pair: HedgedPair): void {
    this.#desk.hedges.delete(pair);
    this.#workers.delete(pair);
    this.#closes.delete(pair);
    this.#changed.delete(pair);
  }

  #entryOf({ agent, lead, hedge, terms, isUnwinding, isUnfunded, closeSpreadMillionths }: HedgedPair): HedgeEntry {
    const names = { agent: this.#desk.roster.agents[agent], lead: this.#nameOf(lead), hedge: this.#nameOf(hedge) };
    return { kind: "hedgeKept", ...names, terms, isUnwinding, isUnfunded, closeSpreadMillionths };
  }

  #nameOf(market: number): HedgeEntry["lead"] {
    const { markets, venues } = this.#desk.listing;
    return { venue: venues[markets[market].venue], symbol: markets[market].listed.instrument.symbol };
  }
}
