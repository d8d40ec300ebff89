// A round trip to another process costs far more than a bar. So a bar's event may carry a stretch of coming bars in
// which nothing happens to the account, and the other side answers them all without waiting. The engine still plays
// each of them, and takes the next answer in place of asking. An order ends the stretch.
import { assert } from "../../../core/assert.ts";
import type { Bar } from "../../bar.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import type { BarSettings } from "../bar-settings.ts";
import type { SeriesValues } from "../indicators/series-values.ts";
import { RunningStrategy } from "../running-strategy.ts";
import type { PlainHolding } from "../plain-holding.ts";
import { accountRow, comingAccount } from "./coming-account.ts";
import { ComingSeries, seriesRow, valuesOf } from "./coming-series.ts";
import { areSame, packed } from "./number-rows.ts";
import type { Made, Stretch } from "./remote-protocol.ts";
import type { RemoteSeries } from "./remote-series.ts";

/** Longer ones save no more time. */
const BARS_MAX = 256;

/** Series whose values only the strategy or the host can give. */
const UNKNOWN_AHEAD: ReadonlySet<string> = new Set(["series", "column", "texts"]);

export interface StretchParts {
  readonly settings: BarSettings;
  readonly made: Made;
  readonly series: RemoteSeries;
}

/** The stretches of one strategy in a backtest. */
export class Stretches {
  readonly #agent: HostedAgent;
  readonly #strategy: RunningStrategy;
  readonly #market: Market;
  readonly #values: readonly SeriesValues[];
  readonly #comingSeries: ComingSeries;
  /** The bars that the other side has, and the engine has not played yet. */
  readonly #coming: number[][] = [];
  /** Of the present stretch: the bars that are left, their accounts, and what must stay as it is. */
  #left = 0;
  #accounts: number[][] = [];
  #steady: readonly number[] = [];
  #barsSinceOrder = 0;
  #usualBarsBetweenOrders = 0;

  private constructor(agent: HostedAgent, strategy: RunningStrategy, { settings, made, series }: StretchParts) {
    this.#agent = agent;
    this.#strategy = strategy;
    this.#market = strategy.universe.markets[0];
    this.#values = valuesOf(series);
    this.#comingSeries = new ComingSeries(strategy.universe, settings, made.indicators);
  }

  /** Call it at the strategy's start. @returns undefined if what the strategy sees cannot be known ahead */
  static of(agent: HostedAgent, parts: StretchParts): Stretches | undefined {
    const { strategy, host } = agent;
    if (!(strategy instanceof RunningStrategy)) return undefined;
    const { markets, watched } = strategy.universe;
    if (markets.length + watched.length > 1 || host.port.isMember !== undefined) return undefined;
    // After a split, a series' values depend on how far back the strategy has looked.
    if (strategy.universe.traitsOf(markets[0]).isAdjusted) return undefined;
    if (parts.made.indicators.some(({ name }) => UNKNOWN_AHEAD.has(name))) return undefined;
    return new Stretches(agent, strategy, parts);
  }

  /** Whether the other side goes on to the next bar by itself. */
  get isRunning(): boolean {
    return this.#left > 0;
  }

  /** At a bar that the other side has yet to hear of. @returns the stretch that follows it, if any */
  begin(bar: Bar): Stretch | undefined {
    this.#pass(bar);
    const bars = this.#strategy.isWarmingUp ? this.#pastBarsAfter(bar) : this.#quietBars();
    if (bars.length === 0) return undefined;
    const fresh = bars.slice(this.#coming.length).map((each) => this.#comingSeries.add(each));
    this.#coming.push(...fresh);
    const holding = this.#agent.holding(this.#market);
    const accounts = comingAccount(this.#agent, holding, bars);
    this.#left = bars.length;
    this.#accounts = accounts.toReversed();
    this.#steady = this.#steadyPart(holding);
    return {
      count: bars.length,
      bars: packed(fresh),
      accounts: packed(accounts),
      newRows: this.#values.map(({ newRows }) => newRows),
    };
  }

  /** At a bar that the other side has handled already. @throws {InvariantError} if it was told anything else */
  play(bar: Bar): void {
    this.#left--;
    this.#pass(bar);
    const holding = this.#agent.holding(this.#market);
    const account = this.#accounts.pop();
    const isAsTold =
      areSame(this.#steadyPart(holding), this.#steady) &&
      (account === undefined || areSame(accountRow(this.#agent.equity, holding), account));
    assert(isAsTold, "the account is what the strategy's process was told ahead");
  }

  /** After each call of the other side. @returns whether it has ended a stretch that had bars left */
  endIfOrdered(): boolean {
    const hasOrdered = this.#strategy.orders.hasChanges;
    if (hasOrdered && this.#barsSinceOrder > 0) {
      this.#usualBarsBetweenOrders = (3 * this.#usualBarsBetweenOrders + this.#barsSinceOrder - 1) / 4;
      this.#barsSinceOrder = 0;
    }
    if (!this.isRunning || !hasOrdered) return false;
    this.#left = 0;
    return true;
  }

  /** Twice as many as are likely to be used, so none for a strategy that orders at every bar. */
  #quietBars(): readonly Bar[] {
    const likely = Math.max(this.#barsSinceOrder - 1, this.#usualBarsBetweenOrders);
    const count = Math.min(BARS_MAX, Math.floor(2 * likely));
    if (count === 0) return [];
    return this.#agent.host.port.quietBars?.(count) ?? [];
  }

  /** Empty where it warms up on the run's own bars, any of which may be the last of the warm-up. */
  #pastBarsAfter({ closeMs }: Bar): readonly Bar[] {
    const { playedPast } = this.#strategy;
    const from = playedPast.findIndex((bar) => bar.closeMs > closeMs);
    return from < 0 ? [] : playedPast.slice(from, from + BARS_MAX);
  }

  /** Counts a bar, and holds it against what was sent ahead. */
  #pass(bar: Bar): void {
    if (!this.#strategy.isWarmingUp) this.#barsSinceOrder++;
    const told = this.#coming.shift();
    if (told === undefined) return;
    const isAsTold = areSame(seriesRow(bar, this.#values), told) && bar.adjustment === undefined;
    assert(isAsTold, "a bar and its series are what the strategy's process was told ahead");
  }

  #steadyPart({ qty, entryPrice, stopPrice = NaN, profitPrice = NaN, stopQty, entries }: PlainHolding): number[] {
    const { isWarmingUp, orders } = this.#strategy;
    const cash = this.#agent.host.port.cash();
    return [
      qty,
      entryPrice,
      stopPrice,
      profitPrice,
      stopQty,
      entries,
      cash,
      orders.working.byId.size,
      Number(isWarmingUp),
    ];
  }
}
