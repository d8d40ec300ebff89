import type { Quote } from "../../agents/port.ts";
import type { Nanos } from "../../core/units.ts";
import type { FeedModeName } from "../../model/market-data.ts";
import type { DeskTimers } from "../desk-timers.ts";

/** How some agents want a market's quotes. */
export interface QuoteInterval {
  readonly market: number;
  /** `conflated`: where the quote has changed; `snapshots`: in any case. */
  readonly mode: Exclude<FeedModeName, "everyChange">;
  readonly intervalNs: Nanos;
}

export interface IntervalQuotesDependencies {
  readonly nowNs: () => Nanos;
  readonly timers: Pick<DeskTimers, "after">;
  readonly quoteOf: (market: number) => Quote | undefined;
  readonly send: (agent: number, quote: Quote) => void;
}

interface Group extends QuoteInterval {
  /** The last quote sent to each agent. */
  readonly agents: Map<number, Quote | undefined>;
}

/**
 * Sends agents a market's quotes at intervals, as a venue would: the desk has each of them, so that no venue need be
 * asked. Intervals are counted from the run's start.
 */
export class IntervalQuotes {
  readonly #dependencies: IntervalQuotesDependencies;
  readonly #groups: Group[] = [];

  constructor(dependencies: IntervalQuotesDependencies) {
    this.#dependencies = dependencies;
  }

  add(agent: number, interval: QuoteInterval): void {
    const { market, mode, intervalNs } = interval;
    const found = this.#find(interval);
    const group = found ?? { market, mode, intervalNs, agents: new Map() };
    group.agents.set(agent, undefined);
    // The current quote is sent at once.
    this.#dependencies.timers.after(0, () => this.#send(group, agent));
    if (found !== undefined) return;
    this.#groups.push(group);
    this.#awaitNext(group);
  }

  /** @returns whether the agent was subscribed at that interval */
  remove(agent: number, interval: QuoteInterval): boolean {
    return this.#find(interval)?.agents.delete(agent) ?? false;
  }

  #find({ market, mode, intervalNs }: QuoteInterval): Group | undefined {
    return this.#groups.find(
      (group) => group.market === market && group.mode === mode && group.intervalNs === intervalNs,
    );
  }

  #awaitNext(group: Group): void {
    const { nowNs, timers } = this.#dependencies;
    const { intervalNs, agents } = group;
    const dueNs = (Math.floor(nowNs() / intervalNs) + 1) * intervalNs;
    timers.after(dueNs - nowNs(), () => {
      if (agents.size === 0) {
        this.#groups.splice(this.#groups.indexOf(group), 1);
        return;
      }
      // An agent that resubscribes from its callback must not be notified twice.
      const subscribers = [...agents.keys()];
      for (const agent of subscribers) this.#send(group, agent);
      this.#awaitNext(group);
    });
  }

  /** Sends an agent the quote, which covers all changes since its last one. */
  #send({ market, mode, agents }: Group, agent: number): void {
    const quote = this.#dependencies.quoteOf(market);
    const reported = agents.get(agent);
    if (quote === undefined || !agents.has(agent) || (mode === "conflated" && quote === reported)) return;
    agents.set(agent, quote);
    this.#dependencies.send(agent, { ...quote, firstSequence: (reported?.lastSequence ?? 0) + 1 });
  }
}
