import type { Nanos } from "../../core/units.ts";
import type { TimerHandle } from "../../kernel/actor.ts";
import { RunDeskJournal } from "../journal/desk-journal.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import { DeskObservers } from "../model/desk-observer.ts";
import { DEFAULT_EXECUTION_POLICY } from "../execution/execution-policy.ts";
import type { MarketEvent } from "../model/market-event.ts";
import { DeskEquity } from "../monitor/desk-equity.ts";
import { WindowEnd } from "../monitor/window-end.ts";
import { OrderPath } from "../order-path/order-path.ts";
import { CAUTIOUS_POLICY } from "../model/reconciliation.ts";
import { Portfolio } from "../portfolio/portfolio.ts";
import type { Reconciliation } from "../model/reconciliation.ts";
import { RiskEngine } from "../risk/risk-engine.ts";
import { openRiskDesk } from "../risk/risk-desk.ts";
import type { ShadowFees } from "./shadow-venue.ts";
import { ShadowVenue } from "./shadow-venue.ts";
import { isDivided } from "../risk/budget.ts";

/** Numbers of shadow orders begin here, so that they are never a real one's. */
export const SHADOW_ORDERS_FROM = 500_000_000_000;

export interface ShadowDeskDependencies {
  readonly name: string;
  /** The way of the real orders, whose limits and markets hold here too. */
  readonly real: OrderPath;
  /** By venue. */
  readonly fees: readonly ShadowFees[];
  /** How long a message takes to a venue, and back. */
  readonly delayNs: Nanos;
  readonly nowNs: () => Nanos;
  readonly after: (delayNs: Nanos, run: () => void) => TimerHandle;
  readonly cancelTimer: (timer: TimerHandle) => void;
}

/**
 * Runs shadow strategies: the same stages as for real orders, from the risk checks to the profit, with virtual money
 * and venues. Nothing of it is in the journal.
 */
export class ShadowDesk implements DeskObserver {
  readonly path: OrderPath;
  readonly equity: DeskEquity;
  /** Observers of shadow orders. */
  readonly observers = new DeskObservers();
  readonly #venues: readonly ShadowVenue[];
  readonly #windowEnd: WindowEnd;

  constructor(dependencies: ShadowDeskDependencies) {
    const { name, real, fees, nowNs, after } = dependencies;
    const { desk: realDesk } = real.risk;
    const { dayEndNs, listing, roster, valuation, scopes, references, lastIntents } = realDesk;
    const own = openRiskDesk({
      dayEndNs,
      listing,
      roster,
      reportingAsset: valuation.reportingAsset,
      budgetUnits: realDesk.budget?.units,
      division: realDesk.budget?.shares && {
        ofDesk: realDesk.budget.shares,
        byStrategy: realDesk.strategyBudgets.map((budget) => budget?.shares),
      },
      ownBudgets: realDesk.budgetedOrders && {
        units: realDesk.strategyBudgets.map((budget) => budget?.units),
        leverages: realDesk.leverages,
        isSwarm: scopes.find("swarm", "swarm") !== undefined,
      },
    });
    own.funds.takeCredit(realDesk.funds);
    own.staleData.blocks = (...order) => realDesk.staleData.blocks(...order);
    const desk = { ...own, scopes, references, lastIntents };
    const portfolio = new Portfolio({ listing, subAccounts: roster.agents.slice(1), isDivided: isDivided(own) });
    const isOpen = listing.venues.map(() => false);
    this.#venues = listing.venues.map(
      (_, venue) =>
        new ShadowVenue({
          ...dependencies,
          venue,
          listing,
          dayEndNs,
          fees: fees[venue],
          emit: (event) => this.path.onVenueEvent(venue, event),
          holdings: () => {
            // It begins with as much as the real account has, and counts as the desk does from there on.
            const { balances } = isOpen[venue] ? portfolio : real.portfolio;
            isOpen[venue] = true;
            return {
              positions: portfolio.positions.map(({ lots }, market) => ({ market, lots, markTicks: 0 })),
              balances: [...balances[venue]].map(([asset, units]) => ({ asset, units })),
            };
          },
        }),
    );
    const journal = new RunDeskJournal();
    journal.onDurable = (entry) => this.path.onDurable(entry);
    this.path = new OrderPath({
      name,
      risk: new RiskEngine(desk, { nextOrder: SHADOW_ORDERS_FROM }),
      portfolio,
      ports: this.#venues,
      rateLimits: this.#venues.map(() => []),
      executionPolicy: DEFAULT_EXECUTION_POLICY,
      reconciliationPolicy: CAUTIOUS_POLICY,
      host: {
        get nowNs() {
          return nowNs();
        },
        write: (entry) => journal.write(entry),
        setTimer: (delayNs, tag) => after(delayNs, () => this.path.onTimer(tag)),
        cancelTimer: dependencies.cancelTimer,
      },
      observers: this.observers,
    });
    this.equity = new DeskEquity({ desk, portfolio });
    this.#windowEnd = new WindowEnd(this.path);
    this.observers.add(this.equity);
  }

  onMarketEvent(event: MarketEvent): void {
    this.#venues[this.path.portfolio.listing.markets[event.market].venue].onMarketEvent(event);
  }

  /** A real account has been compared: then the imaginary one is, too, which opens it and lets go of what is over. */
  onReconciled({ venue, isStale }: Reconciliation): void {
    if (!isStale) this.path.requestAccount(venue);
  }

  onValued(nowNs: Nanos): void {
    this.equity.update(nowNs);
    this.#windowEnd.tick(nowNs);
  }
}
