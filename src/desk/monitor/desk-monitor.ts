import { formatDuration } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { ExecutionAlarm, IngestAlarm } from "../model/alarm.ts";
import { type OrderRecord, quoting } from "../model/order-record.ts";
import type { Intent } from "../model/intent.ts";
import type { IntentOutcome } from "../model/intent-outcome.ts";
import type { JournalLag } from "../journal/journal-lag.ts";
import type { MarketEvent } from "../model/market-event.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import type { FillOutcome } from "../model/fill-outcome.ts";
import { HOUSE } from "../model/roster.ts";
import type { Reconciliation } from "../model/reconciliation.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { Scope } from "../model/scope.ts";
import type { ScopeKind } from "../model/scope-kind.ts";
import { Side } from "../../model/side.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { AlertCause } from "./alert-book.ts";
import { AlertBook } from "./alert-book.ts";
import type { BreakerSpec } from "./circuit-breakers.ts";
import { CircuitBreakers } from "./circuit-breakers.ts";
import type { DeskEquity } from "./desk-equity.ts";
import type { EscalationRule, Notification } from "./escalation.ts";
import { Escalation } from "./escalation.ts";
import { FeedAlerts } from "./feed-alerts.ts";
import type { HealthPolicy } from "./health-policy.ts";
import { HealthWatch } from "./health-watch.ts";
import type { KillEntry } from "../model/entries/kill-entry.ts";
import type { KillSwitch } from "./kill-switch.ts";
import { HALTING_VENUE } from "./kill-sources.ts";
import { Predictions } from "./predictions.ts";
import { scopeTitle } from "./scope-text.ts";
import { Standings } from "./standings.ts";
import type { VolatilityHaltSpec } from "./volatility-halts.ts";
import { VolatilityHalts } from "./volatility-halts.ts";
import { lossUse } from "../risk/loss-limit.ts";
import { LOSS_KINDS } from "../model/limits.ts";
import { aboutAgent, qtyText, aboutPosition } from "./market-text.ts";
import { aboutOf } from "../model/agent-names.ts";

/** The share of a loss limit at which an alert is raised. */
const NEAR = 0.8;

/** How a desk is watched. */
export interface MonitorPolicy {
  readonly breakers: readonly BreakerSpec[];
  readonly volatilityHalts: readonly VolatilityHaltSpec[];
  readonly escalation: readonly EscalationRule[];
  readonly health: HealthPolicy;
}

export interface MonitorDependencies {
  readonly path: OrderPath;
  readonly kill: KillSwitch;
  readonly equity: DeskEquity;
  readonly journal: JournalLag;
  readonly nowNs: () => Nanos;
  /** How often the desk values what it holds. */
  readonly valuedEveryNs: Nanos;
  /** Runs something as soon as the present event has been dealt with. */
  readonly soon: (run: () => void) => void;
  /** Appends to the journal. */
  readonly write: (entry: KillEntry) => number;
}

/**
 * Watches a desk and stops it where it must: circuit breakers, volatility halts, health, and alerts for people. It
 * receives every desk event, and runs its other checks after each valuation.
 */
export class DeskMonitor implements DeskObserver {
  readonly alerts = new AlertBook();
  readonly standings: Standings;
  readonly health: HealthWatch;
  readonly predictions: Predictions;
  readonly breakers: CircuitBreakers;
  /** Takes notifications to where they are to go; without one they are only counted. */
  notify: ((notification: Notification) => void) | undefined = undefined;
  /** Notifications sent, by kind of channel. */
  readonly notifications = new Map<string, number>();
  /** By agent: its last failure, and when it starts again. */
  readonly agentFailures = new Map<number, { readonly message: string; readonly untilNs: Nanos }>();
  readonly #dependencies: MonitorDependencies;
  readonly #volatilityHalts: VolatilityHalts;
  readonly #escalation: Escalation;
  readonly #feedAlerts: FeedAlerts;
  /** Orders awaiting a venue's answer, by the alert that reports them. */
  readonly #owed = { orderUnknown: new Set<OrderRecord>(), fillsMissing: new Set<OrderRecord>() };

  constructor(dependencies: MonitorDependencies, { breakers, volatilityHalts, escalation, health }: MonitorPolicy) {
    const { path, kill, journal, soon, write } = dependencies;
    const { desk } = path.risk;
    this.#dependencies = dependencies;
    this.standings = new Standings(desk);
    this.predictions = new Predictions(desk);
    this.health = new HealthWatch({ path, kill, journal, raise: (cause) => this.#raise(cause) }, health);
    this.breakers = new CircuitBreakers({ desk, kill, standings: this.standings, soon, write }, breakers);
    this.#volatilityHalts = new VolatilityHalts({ desk, kill, soon }, volatilityHalts);
    this.#feedAlerts = new FeedAlerts(desk, (cause) => this.#raise(cause));
    this.#escalation = new Escalation(escalation, (notification) => this.#notify(notification));
  }

  onMarketEvent({ kind, market }: MarketEvent): void {
    if (kind === "quote" || kind === "bookSnapshot" || kind === "bookDelta")
      this.#volatilityHalts.look(market, this.#dependencies.nowNs());
  }

  onFeedAlarm(alarm: IngestAlarm): void {
    this.#feedAlerts.onAlarm(alarm, this.#dependencies.nowNs());
  }

  onDecided(intent: Intent, { kind }: IntentOutcome): void {
    const { market, agent } = intent;
    // An unknown agent or market belongs to no scope.
    const { listing, roster } = this.#dependencies.path.risk.desk;
    if (!(market in listing.markets && agent in roster.agents)) return;
    this.predictions.add(intent);
    this.breakers.count(kind === "placed" ? "orders" : "denials", market, agent, this.#dependencies.nowNs());
  }

  onFinal({ status, plan }: OrderRecord): void {
    if (status === "rejected" && plan.stop === undefined)
      this.breakers.count("rejects", plan.market, plan.agent, this.#dependencies.nowNs());
  }

  onFill(fill: VenueFill, order: OrderRecord | undefined, outcome: FillOutcome): void {
    const nowNs = this.#dependencies.nowNs();
    const agent = order?.plan.agent ?? HOUSE;
    if (outcome.kind === "booked") {
      // It may have traded long ago, while the desk was away.
      if (fill.isOutside === true || order?.plan.stop !== undefined) return;
      this.breakers.found("offMarket", this.#offMarketMillionths(fill), fill.market, agent, nowNs);
    } else if (outcome.kind !== "duplicate") {
      this.breakers.count("strayFills", fill.market, agent, nowNs);
      this.#onStrayFill(outcome.kind === "refused");
    }
  }

  onReconciled(reconciliation: Reconciliation): void {
    this.health.onReconciled(reconciliation, this.#dependencies.nowNs());
    const { venue, isHalted, mismatches } = reconciliation;
    if (!isHalted) return;
    const { desk } = this.#dependencies.path.risk;
    const kinds = mismatches.filter(({ resolution }) => resolution === "halt").map(({ mismatch }) => mismatch.kind);
    this.#raise({
      name: "reconciliationHalted",
      subject: desk.listing.venues[venue],
      detail: [...new Set(kinds)].join(", "),
      isOver: () => desk.health[venue].isReconciled,
    });
  }

  onAlarm(alarm: ExecutionAlarm): void {
    const { path, nowNs } = this.#dependencies;
    const { listing } = path.portfolio;
    switch (alarm.kind) {
      case "orderUnknown": {
        const order = path.execution.orders.find(alarm.order);
        if (order === undefined) return;
        this.breakers.count("unknownOrders", order.plan.market, order.plan.agent, nowNs());
        this.#onOwed(alarm.kind, order);
        return;
      }
      case "fillsMissing": {
        const order = path.execution.orders.find(alarm.order);
        if (order !== undefined) this.#onOwed(alarm.kind, order);
        return;
      }
      case "venueExcluded": {
        const health = path.execution.health[alarm.venue];
        const isOver = (): boolean => health.isOpen(nowNs());
        const detail = quoting("too many orders in a row were refused or lost", health.lastWords);
        this.#raise({ name: alarm.kind, subject: listing.venues[alarm.venue], detail, isOver });
        return;
      }
      case "haltedByVenue":
        this.#haltItself("venue", listing.venues[alarm.venue], HALTING_VENUE);
        return;
      case "exitBlocked": {
        const { exposure } = path.risk.desk;
        const { agent, market, reason } = alarm;
        const lots = exposure.held(agent, market);
        const about = aboutPosition(path.risk.desk, agent, market);
        // The next position must not keep the alert of this one alive.
        let wasClosed = false;
        const isOver = (): boolean => (wasClosed ||= exposure.held(agent, market) * lots <= 0);
        const detail = `${qtyText(path.risk.desk, market, lots)} are open: ${reason}`;
        this.#raise({ name: alarm.kind, ...about, detail, isOver });
        return;
      }
      case "strayEvent": {
        const detail = `${alarm.event.kind}: ${alarm.event.clientOrderId}`;
        this.#raise({ name: alarm.kind, subject: listing.venues[alarm.venue], detail });
        return;
      }
      case "agentFailed": {
        const { agent, message, restartsNs } = alarm;
        this.agentFailures.set(agent, { message: message.split("\n")[0], untilNs: nowNs() + (restartsNs ?? Infinity) });
        const next =
          restartsNs === undefined ? "it is not started again" : `it starts again after ${formatDuration(restartsNs)}`;
        const about = aboutAgent(path.risk.desk.roster, agent);
        const cause = { name: alarm.kind, ...about, detail: `${message}; ${next}` };
        // An agent that stays out is not back in order until its desk starts again.
        this.#raise(restartsNs === undefined ? { ...cause, isOver: () => false } : cause);
      }
    }
  }

  onValued(nowNs: Nanos): void {
    this.predictions.settle(nowNs);
    // Loss limits cannot be checked before the accounts are known.
    if (this.#dependencies.equity.isOpen) {
      this.breakers.tick(nowNs);
      for (const scope of this.#dependencies.path.risk.desk.scopes.all) this.#lookAtLosses(scope);
    }
    this.#volatilityHalts.tick(nowNs);
    this.health.tick(nowNs, this.#dependencies.valuedEveryNs);
    this.#escalation.tick(this.alerts, nowNs);
  }

  /** Warns when a loss, as the risk stage counts it, nears the limit that makes a scope reduce-only. */
  #lookAtLosses(scope: Scope): void {
    const { desk } = this.#dependencies.path.risk;
    for (const kind of LOSS_KINDS) {
      const use = lossUse(desk, scope, kind);
      if (use === undefined || use.found < use.limit * NEAR) continue;
      const isReached = use.found >= use.limit;
      const from = isReached ? use.limit : use.limit * NEAR;
      this.#raise({
        name: isReached ? "lossLimitReached" : "lossNearLimit",
        subject: `${kind === "dailyLoss" ? "daily loss" : "drawdown"} of ${scopeTitle(scope)}`,
        ...aboutOf(scope),
        detail: `${Math.floor((use.found / Math.max(1, use.limit)) * 100)} % of this limit is used`,
        isOver: () => (lossUse(desk, scope, kind)?.found ?? 0) < from,
      });
    }
  }

  #onStrayFill(isRefused: boolean): void {
    const { quarantine } = this.#dependencies.path.portfolio;
    if (!isRefused) {
      this.#raise({
        name: "fillQuarantined",
        subject: "portfolio",
        detail: `fills without an owner: ${quarantine.count}. The status lists them, each with the command that assigns it`,
        command: "tradeswarm status",
        isOver: () => quarantine.count === 0,
      });
      return;
    }
    const isOver = (): boolean => !quarantine.isFull;
    this.#raise({ name: "fillsRefused", subject: "portfolio", detail: "the quarantine is full", isOver });
    this.#haltItself("portfolio", "portfolio", "full quarantine");
  }

  /** A venue owes an answer about an order. Where the line is cut it owes one about each, and that is one alert. */
  #onOwed(name: "orderUnknown" | "fillsMissing", order: OrderRecord): void {
    const { venues, markets } = this.#dependencies.path.portfolio.listing;
    const { venue } = markets[order.plan.market];
    const owed = this.#owed[name];
    owed.add(order);
    const left = (): number => {
      for (const each of owed) if (each.status !== "unknown") owed.delete(each);
      return [...owed].filter(({ plan }) => markets[plan.market].venue === venue).length;
    };
    this.#raise({
      name,
      subject: venues[venue],
      detail: `orders in doubt: ${left()}, of which the latest is ${order.clientOrderId}`,
      isOver: () => left() === 0,
    });
  }

  /** Engages the kill switch after the current event; only once until it is released. */
  #haltItself(kind: ScopeKind, name: string, by: string): void {
    const { path, kill, soon, nowNs } = this.#dependencies;
    const scope = path.risk.desk.scopes.find(kind, name);
    if (scope === undefined) return;
    soon(() => {
      const isEngaged = kill.engaged.some((engaged) => engaged.scope === scope && engaged.by === by);
      if (!isEngaged) kill.engage(scope, "halt", { by, nowNs: nowNs() });
    });
  }

  /** How much worse than the mid a fill was; 0 where it was better, or nothing is known of the market. */
  #offMarketMillionths({ market, side, priceTicks }: VenueFill): number {
    const mid = midHalfTicks(this.#dependencies.path.risk.desk.references[market]) / 2;
    if (mid === 0) return 0;
    return (Math.max(0, side === Side.buy ? priceTicks - mid : mid - priceTicks) * 1e6) / mid;
  }

  #raise(cause: AlertCause): void {
    this.alerts.raise(cause, this.#dependencies.nowNs());
  }

  #notify(notification: Notification): void {
    const { kind } = notification.to;
    this.notifications.set(kind, (this.notifications.get(kind) ?? 0) + 1);
    this.notify?.(notification);
  }
}
