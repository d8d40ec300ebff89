import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Market } from "../../agents/market.ts";
import type { BookLevel, Quote } from "../../agents/port.ts";
import type { Nanos } from "../../core/units.ts";
import { freshLevels } from "../../desk/ingest/fresh-levels.ts";
import type { Ingest } from "../../desk/ingest/ingest.ts";
import type { LevelUpdate, MarketEvent } from "../../desk/model/market-event.ts";
import { SNAPSHOT_LEVELS_MAX } from "../../model/market-data.ts";
import { Side, SIDE_NAMES } from "../../model/side.ts";
import type { DeskTimers } from "../desk-timers.ts";
import type { QuoteInterval } from "./interval-quotes.ts";

/** How an agent wants a market's levels. */
export interface LevelInterval extends QuoteInterval {
  readonly agent: number;
  /** Of each side in a snapshot; 0 for as many as it holds. */
  readonly levels: number;
}

export interface IntervalLevelsDependencies {
  readonly markets: readonly Market[];
  readonly members: () => readonly (HostedAgent | undefined)[];
  readonly nowNs: () => Nanos;
  readonly timers: Pick<DeskTimers, "after">;
  readonly bookOf: Ingest["bookOf"];
  readonly quoteOf: (market: number) => Quote | undefined;
}

interface Subscription extends LevelInterval {
  /** The sequence number of the last message. */
  sent: number;
  /** For `conflated`: the changes since then, by twice the price plus the side; undefined if a whole book is due. */
  changes: Map<number, LevelUpdate> | undefined;
}

/**
 * Sends agents a market's levels at intervals, where the venue has no such feed. As in a backtest, an agent has one
 * subscription for each market and mode, and the book is empty while its feed is lost.
 */
export class IntervalLevels {
  readonly #dependencies: IntervalLevelsDependencies;
  readonly #subscriptions = new Set<Subscription>();

  constructor(dependencies: IntervalLevelsDependencies) {
    this.#dependencies = dependencies;
  }

  add(interval: LevelInterval): void {
    this.remove(interval);
    const subscription: Subscription = { ...interval, sent: 0, changes: undefined };
    this.#subscriptions.add(subscription);
    this.#dependencies.timers.after(0, () => this.#onDue(subscription));
  }

  /** @returns whether the agent had such a subscription */
  remove({ agent, market, mode }: Pick<LevelInterval, "agent" | "market" | "mode">): boolean {
    for (const other of this.#subscriptions)
      if (other.agent === agent && other.market === market && other.mode === mode)
        return this.#subscriptions.delete(other);
    return false;
  }

  onMarketEvent(event: MarketEvent): void {
    if (event.kind !== "bookSnapshot" && event.kind !== "bookDelta") return;
    for (const subscription of this.#subscriptions) {
      const { market, changes } = subscription;
      if (market !== event.market || changes === undefined) continue;
      if (event.kind === "bookSnapshot") subscription.changes = undefined;
      else for (const update of event.updates) changes.set(2 * update.priceTicks + update.side, { ...update });
    }
  }

  #onDue(subscription: Subscription): void {
    if (!this.#subscriptions.has(subscription)) return;
    const { nowNs, timers, members } = this.#dependencies;
    const { intervalNs, changes } = subscription;
    timers.after(intervalNs - (nowNs() % intervalNs), () => this.#onDue(subscription));
    const agent = members()[subscription.agent];
    if (agent === undefined) return;
    if (changes === undefined) this.#sendSnapshot(agent, subscription);
    else this.#sendChanges(agent, subscription, changes);
  }

  #sendSnapshot(agent: HostedAgent, subscription: Subscription): void {
    const bids = this.#levelsOf(subscription, Side.buy);
    const asks = this.#levelsOf(subscription, Side.sell);
    // The exchange's first book is still on its way.
    if (subscription.sent === 0 && bids.length + asks.length === 0) return;
    if (subscription.mode === "conflated") subscription.changes = new Map();
    const market = this.#dependencies.markets[subscription.market];
    const lastSequence = ++subscription.sent;
    agent.handlers.onSnapshot?.(agent, { market, bids, asks, lastSequence });
  }

  #levelsOf({ market, mode, levels }: Subscription, side: Side): BookLevel[] {
    const { bookOf, quoteOf } = this.#dependencies;
    const book = bookOf(market);
    if (book?.isWhole !== true) return [];
    // Changes apply to the book as its frames left it, so only a snapshot that stands alone shows the newer quote.
    const best =
      mode === "snapshots"
        ? freshLevels(book.levels, side, levels || SNAPSHOT_LEVELS_MAX, quoteOf(market))
        : freshLevels(book.levels, side, Infinity, undefined);
    return best.map(({ priceTicks, lots }) => ({ priceTicks, lots, orders: 0 }));
  }

  #sendChanges(agent: HostedAgent, subscription: Subscription, changes: Map<number, LevelUpdate>): void {
    const market = this.#dependencies.markets[subscription.market];
    for (const { side, priceTicks, lots, orders = 0 } of changes.values()) {
      const sequence = ++subscription.sent;
      const covered = { firstSequence: sequence, lastSequence: sequence };
      agent.handlers.onLevel?.(agent, { market, side: SIDE_NAMES[side], priceTicks, lots, orders, ...covered });
    }
    changes.clear();
  }
}
