import type { Goal } from "../../agents/strategy/goals.ts";
import { marketSavedAs } from "../../agents/strategy/plain-numbers.ts";
import { NS_PER_MILLISECOND, type Nanos } from "../../core/units.ts";
import { DENIED_REASONS } from "../../desk/model/denied-reason.ts";
import type { SavedOrder } from "../../desk/model/entries/saved-strategy.ts";
import type { Intent } from "../../desk/model/intent.ts";
import { isQuote } from "../../desk/model/order-label.ts";
import { mayRest } from "../../desk/model/right-of-way.ts";
import { SIDE_NAMES, oppositeOf } from "../../model/side.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";

/** Long enough for a cancel, and for the attempt that is due. */
const AWAY_MS = 2_000;
/** A starting desk has this long to make the attempts that fell due while it was away. */
const START_MS = 10_000;
/** An entry that the desk denies for one of these reasons would gain nothing from a clear way. */
const OTHER_DENIALS: ReadonlySet<string> = new Set(
  DENIED_REASONS.map(({ name }) => name).filter((name) => name !== "selfCross"),
);

type Place = Pick<Intent, "agent" | "market" | "side">;

/** The saved terms of an order that tell whether it is an entry, and how its attempts have gone. */
interface TriedTerms {
  readonly order: { readonly side: string; readonly reduceOnly?: boolean };
  readonly goal?: Pick<Goal, "reason" | "failures" | "sinceMs" | "dueMs">;
  readonly isUnwanted?: boolean;
}

/** The strategies of a desk, as far as their orders matter here. */
export interface Takers {
  /** The orders that an agent has saved, and has not seen end. They outlast a restart. */
  ordersOf(agent: number): Iterable<SavedOrder>;
  isAtDesk(agent: number, orderId: number): boolean;
  nowMs(): number;
}

/** A maker is at the best price most of the time, so its neighbours can trade at the market only if its quotes leave. */
export class WayForTakers {
  readonly #desk: DeskAgentsDependencies;
  readonly #takers: Takers;
  /** By side and market: until when quotes stay away for an order that was denied because of them. */
  readonly #awayUntilNs = [new Map<number, Nanos>(), new Map<number, Nanos>()];
  /** The places whose last denial as `selfCross` has made quotes leave. */
  readonly #cleared = new Set<string>();
  #startedMs = 0;

  constructor(desk: DeskAgentsDependencies, takers: Takers) {
    this.#desk = desk;
    this.#takers = takers;
  }

  start(): void {
    this.#startedMs = this.#takers.nowMs();
  }

  /** An order was denied as `selfCross`. If it is to trade at once, the quotes against it leave. */
  onDenied(intent: Intent): void {
    const { agent, market, side } = intent;
    const { execution } = this.#desk.strategies.pathOf(agent);
    this.#cleared.delete(keyOf(intent));
    if (mayRest(intent)) return;
    for (const { plan } of execution.orders.working) {
      if (!isQuote(plan) || plan.agent === agent || plan.market !== market || plan.side === side) continue;
      this.#awayUntilNs[plan.side].set(market, this.#desk.nowNs() + AWAY_MS * NS_PER_MILLISECOND);
      this.#cleared.add(keyOf(intent));
      execution.cancel(plan.number);
    }
  }

  /** Whether a denied order is worth another attempt. The quotes may be gone before its strategy hears of the denial. */
  wasClearedFor(place: Place): boolean {
    return this.#cleared.has(keyOf(place));
  }

  keepsAway(quote: Place): boolean {
    const { nowNs, options, strategies } = this.#desk;
    if (nowNs() < (this.#awayUntilNs[quote.side].get(quote.market) ?? -Infinity)) return true;
    const against = { market: quote.market, side: oppositeOf(quote.side) };
    for (const agent of options.roster.agents.keys()) {
      if (agent === quote.agent || strategies.pathOf(agent) !== strategies.pathOf(quote.agent)) continue;
      for (const saved of this.#takers.ordersOf(agent))
        if (this.#isRepeatedEntry(saved, { agent, ...against })) return true;
    }
    return false;
  }

  /** An entry that misses its next attempt, because of its price, a halt or a failed strategy, holds the way no longer. */
  #isRepeatedEntry(saved: SavedOrder, { agent, market, side }: Place): boolean {
    const { markets } = this.#desk.options;
    const { order, goal, isUnwanted } = saved.terms as unknown as TriedTerms;
    if (goal === undefined || isUnwanted === true || order.reduceOnly === true) return false;
    if (order.side !== SIDE_NAMES[side] || marketSavedAs(saved, markets) !== markets[market]) return false;
    const isRestored = goal.sinceMs < this.#startedMs;
    if ((goal.failures === 0 && !isRestored) || OTHER_DENIALS.has(goal.reason)) return false;
    const dueMs = Math.max(goal.dueMs, isRestored ? this.#startedMs + START_MS : 0);
    return this.#takers.nowMs() < dueMs + AWAY_MS || this.#takers.isAtDesk(agent, saved.id);
  }
}

function keyOf({ agent, market, side }: Place): string {
  return `${agent} ${market} ${side}`;
}
