import type { Nanos } from "../../core/units.ts";
import type { TradingSession } from "./trading-session.ts";

/** Collects reasons to decide, and keeps decisions between the shortest and the longest interval. */
export class WakeWatch {
  readonly #session: TradingSession;
  readonly #reasons = new Set<string>(["start"]);
  #earliestNs: Nanos;
  #latestNs: Nanos = Infinity;
  #midTicks: readonly number[] = [];
  #alerts: readonly string[] = [];

  constructor(session: TradingSession) {
    this.#session = session;
    this.#earliestNs = session.agent.nowNs + session.settings.wake.first;
  }

  add(reason: "fill" | "exit" | "signal"): void {
    this.#reasons.add(reason);
  }

  /** Lets no decision begin for a time, as a provider's `Retry-After` demands. */
  pause(durationNs: Nanos): void {
    this.#earliestNs = Math.max(this.#earliestNs, this.#session.agent.nowNs + durationNs);
  }

  /** @returns the reasons for a decision that begins now; none if it is not time for one */
  take(): readonly string[] {
    const { account, agent, markets, settings } = this.#session;
    const { intervalMin, intervalMax, moveBps } = settings.wake;
    const alerts = account.alerts();
    if (alerts.some((alert) => !this.#alerts.includes(alert))) this.#reasons.add("alert");
    this.#alerts = alerts;
    if (agent.nowNs < this.#earliestNs) return [];
    const mids = markets.map((market) => this.#session.midTicks(market));
    if (mids.some((mid, index) => 1e4 * Math.abs(mid / this.#midTicks[index] - 1) >= moveBps))
      this.#reasons.add("price move");
    if (agent.nowNs >= this.#latestNs) this.#reasons.add("interval");
    const reasons = [...this.#reasons];
    if (reasons.length === 0) return reasons;
    this.#reasons.clear();
    this.#midTicks = mids;
    this.#earliestNs = agent.nowNs + intervalMin;
    this.#latestNs = agent.nowNs + intervalMax;
    return reasons;
  }
}
