import type { Nanos } from "../../core/units.ts";
import type { ContingentOrder } from "./contingent-order.ts";
import type { DeskStopwatch } from "./desk-stopwatch.ts";
import type { ExecutionAlarm, IngestAlarm } from "./alarm.ts";
import type { OrderRecord, ReplaceOutcome } from "./order-record.ts";
import type { Intent } from "./intent.ts";
import type { IntentOutcome } from "./intent-outcome.ts";
import type { MarketEvent } from "./market-event.ts";
import type { FillOutcome } from "./fill-outcome.ts";
import type { Reconciliation } from "./reconciliation.ts";
import type { StrategyEntry } from "./entries/strategy-entry.ts";
import type { VenueFill } from "./venue-fill.ts";
import type { FundingShare } from "./funding.ts";
import type { Transfer } from "./entries/ensemble-entry.ts";

/** Receives a desk's events. Observers are notified in the order in which they were added. */
export interface DeskObserver {
  /** A clean market event, after the references have taken it in. It is valid during the call only: copy what you keep. */
  onMarketEvent?(event: MarketEvent): void;
  /** A market's data can, or can no longer, be trusted with new risk. */
  onFeedState?(market: number, isDegraded: boolean): void;
  onFeedAlarm?(alarm: IngestAlarm): void;
  /** An intent has been placed as an order, or denied. */
  onDecided?(intent: Intent, outcome: IntentOutcome): void;
  /** An order waits at the desk. Each part of it that leaves is an intent of its own. */
  onHeld?(order: ContingentOrder): void;
  /** @param reason why the risk stage denied it, `canceledByOwner`, `expired` or `none` */
  onHoldEnded?(order: ContingentOrder, reason: string): void;
  onAccepted?(order: OrderRecord): void;
  /** A fill has been booked, kept apart or refused; the order is undefined where none is known. */
  onFill?(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void;
  /** A provisional fill has been taken out of the books again. */
  onFillReverted?(fill: VenueFill, agent: number): void;
  /** One side of a trade between two agents of the desk has been booked. No venue knows of it. */
  onInternalFill?(fill: VenueFill, agent: number, cause: Transfer["cause"] | "fee"): void;
  /** One sub-account's part in a payment of funding has been booked. */
  onFunding?(share: FundingShare): void;
  /** A payment fits no position that the desk remembers. It goes by the earliest that is known, or to the house. */
  onFundingInDoubt?(market: number): void;
  /** A deposit or the like has been booked, which is no profit or loss. @param isRecorded whether the exchange's ledger lists it */
  onMoved?(venue: number, asset: number, units: bigint, isRecorded?: boolean): void;
  /** It is known what came of a replace; `reason` is why the order was kept as it was. */
  onReplaced?(order: OrderRecord, outcome: ReplaceOutcome, reason: string): void;
  /** It is known that an order works, and nothing is under way that would change it. */
  onSettled?(order: OrderRecord): void;
  onFinal?(order: OrderRecord): void;
  onReconciled?(reconciliation: Reconciliation): void;
  onAlarm?(alarm: ExecutionAlarm): void;
  /** A strategy has been enabled, disabled or put into shadow. */
  onSwitched?(change: StrategyEntry): void;
  /** All holdings have been revalued. */
  onValued?(nowNs: Nanos): void;
}

/** Notifies all of a desk's observers. */
export class DeskObservers implements Required<DeskObserver> {
  /** Measures the desk's latency, if the host has a clock. */
  stopwatch: DeskStopwatch | undefined = undefined;
  #observers: DeskObserver[] = [];
  #with = byCallback([]);
  /** How many of them act; they are the last. */
  #acting = 0;

  add(observer: DeskObserver): void {
    this.#observers = this.#observers.toSpliced(this.#observers.length - this.#acting, 0, observer);
    this.#with = byCallback(this.#observers);
  }

  /** Undoes `add`. Both copy the list, so they are safe during a notification. */
  remove(observer: DeskObserver): void {
    this.#observers = this.#observers.filter((other) => other !== observer);
    this.#with = byCallback(this.#observers);
  }

  /**
   * Adds an observer that may send orders from a callback. It is notified last, so that no observer sees an effect
   * before its cause.
   */
  addActing(observer: DeskObserver): void {
    this.#observers.push(observer);
    this.#acting++;
    this.#with = byCallback(this.#observers);
  }

  onMarketEvent(event: MarketEvent): void {
    this.stopwatch?.ingested(event);
    for (const observer of this.#with.onMarketEvent) observer.onMarketEvent?.(event);
  }

  onFeedState(market: number, isDegraded: boolean): void {
    for (const observer of this.#observers) observer.onFeedState?.(market, isDegraded);
  }

  onFeedAlarm(alarm: IngestAlarm): void {
    for (const observer of this.#observers) observer.onFeedAlarm?.(alarm);
  }

  onDecided(intent: Intent, outcome: IntentOutcome): void {
    for (const observer of this.#with.onDecided) observer.onDecided?.(intent, outcome);
  }

  onHeld(order: ContingentOrder): void {
    for (const observer of this.#observers) observer.onHeld?.(order);
  }

  onHoldEnded(order: ContingentOrder, reason: string): void {
    for (const observer of this.#observers) observer.onHoldEnded?.(order, reason);
  }

  onAccepted(order: OrderRecord): void {
    for (const observer of this.#with.onAccepted) observer.onAccepted?.(order);
  }

  /** @param settle books what follows from the fill: after it is recorded, and before an agent can act on it */
  onFill(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome, settle?: () => void): void {
    if (settle === undefined) {
      for (const observer of this.#with.onFill) observer.onFill?.(fill, order, outcome);
      return;
    }
    const [all, recording] = [this.#observers, this.#observers.length - this.#acting];
    for (const observer of all.slice(0, recording)) observer.onFill?.(fill, order, outcome);
    settle();
    for (const observer of all.slice(recording)) observer.onFill?.(fill, order, outcome);
  }

  onInternalFill(fill: VenueFill, agent: number, cause: Transfer["cause"] | "fee"): void {
    for (const observer of this.#observers) observer.onInternalFill?.(fill, agent, cause);
  }

  onFunding(share: FundingShare): void {
    for (const observer of this.#observers) observer.onFunding?.(share);
  }

  onFundingInDoubt(market: number): void {
    for (const observer of this.#observers) observer.onFundingInDoubt?.(market);
  }

  onMoved(venue: number, asset: number, units: bigint, isRecorded?: boolean): void {
    for (const observer of this.#observers) observer.onMoved?.(venue, asset, units, isRecorded);
  }

  onFillReverted(fill: VenueFill, agent: number): void {
    for (const observer of this.#observers) observer.onFillReverted?.(fill, agent);
  }

  onReplaced(order: OrderRecord, outcome: ReplaceOutcome, reason: string): void {
    for (const observer of this.#observers) observer.onReplaced?.(order, outcome, reason);
  }

  onSettled(order: OrderRecord): void {
    for (const observer of this.#with.onSettled) observer.onSettled?.(order);
  }

  onFinal(order: OrderRecord): void {
    for (const observer of this.#with.onFinal) observer.onFinal?.(order);
  }

  onReconciled(reconciliation: Reconciliation): void {
    for (const observer of this.#observers) observer.onReconciled?.(reconciliation);
  }

  onAlarm(alarm: ExecutionAlarm): void {
    for (const observer of this.#observers) observer.onAlarm?.(alarm);
  }

  onSwitched(change: StrategyEntry): void {
    for (const observer of this.#observers) observer.onSwitched?.(change);
  }

  onValued(nowNs: Nanos): void {
    for (const observer of this.#with.onValued) observer.onValued?.(nowNs);
  }
}

const FREQUENT = ["onMarketEvent", "onDecided", "onAccepted", "onFill", "onSettled", "onFinal", "onValued"] as const;
type ByCallback = Record<(typeof FREQUENT)[number], readonly DeskObserver[]>;

/** Keeps an observer from costing anything on the frequent events that it ignores. */
function byCallback(observers: readonly DeskObserver[]): ByCallback {
  const lists = FREQUENT.map((name) => [name, observers.filter((observer) => observer[name] !== undefined)]);
  return Object.fromEntries(lists) as ByCallback;
}
