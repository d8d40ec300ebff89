import { marketSavedAs } from "../../agents/strategy/plain-numbers.ts";
import { type Nanos, NS_PER_MILLISECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { BarAgents } from "./bar-agents.ts";
import type { WaitingOrders } from "./waiting-orders.ts";

interface TimeLimitsParts {
  readonly reports: AgentReports;
  readonly waiting: WaitingOrders;
  readonly onBars: BarAgents;
}

/**
 * A strategy ages its positions at the closes of its bars. For one that has failed for good the desk does that, so that its
 * time limits and stepped take-profits still come due.
 */
export class TimeLimits implements DeskObserver {
  readonly #desk: DeskAgentsDependencies;
  readonly #parts: TimeLimitsParts;

  constructor(desk: DeskAgentsDependencies, parts: TimeLimitsParts) {
    this.#desk = desk;
    this.#parts = parts;
  }

  onValued(nowNs: Nanos): void {
    const { reports, waiting } = this.#parts;
    const { options, strategies, isOutForGood } = this.#desk;
    for (const agent of options.roster.agents.keys()) {
      if (!isOutForGood(agent)) continue;
      const { exposure, health, listing } = strategies.pathOf(agent).risk.desk;
      for (const { number: market, venue } of listing.markets) {
        // Until the account has been compared, a stop may have closed the position unseen.
        if (exposure.held(agent, market) === 0 || !health[venue].isReconciled) continue;
        const ageMs = this.#ageMs(agent, market, nowNs);
        if (ageMs !== undefined) reports.serve(() => waiting.of(agent).plans.age({ agent, market }, ageMs));
      }
    }
  }

  /** The books lack the start of a position from an early release, and the strategy lacks one that began after its failure. */
  #ageMs(agent: number, market: number, nowNs: Nanos): number | undefined {
    const { options, strategies } = this.#desk;
    const booked = strategies.pathOf(agent).history.resultsOf(agent, market).trades.at(-1);
    if (booked?.record !== undefined) return Math.floor((nowNs - booked.openedNs) / NS_PER_MILLISECOND);
    const { memory, bars } = this.#parts.onBars;
    const { open = [] } = memory.of(options.roster.agents[agent])?.trades ?? {};
    const saved = open.find((name) => marketSavedAs(name, options.markets) === options.markets[market]);
    return saved && bars.nowMs() - saved.trade.entryMs;
  }
}
