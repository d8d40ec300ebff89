// A stretch is a row of coming bars in which nothing happens to the account. Their turns are known ahead, and go to the
// other side with the present one. An order ends the stretch.
import { assert } from "../../../core/assert.ts";
import type { Bar } from "../../bar.ts";
import type { Market } from "../../market.ts";
import type { SeriesValues } from "../indicators/series-values.ts";
import { type AccountView, comingAccounts, isSameAccount } from "./coming-account.ts";
import { type ComingBar, ComingSeries, isAsItCame, valuesOf } from "./coming-series.ts";
import type { PackedParts } from "./packed-parts.ts";

/** Longer ones save no more time. */
const BARS_MAX = 256;

/** Series whose values only the strategy or the host can give. */
const UNKNOWN_AHEAD: ReadonlySet<string> = new Set(["series", "column", "texts"]);

/** The stretches of one strategy in a backtest. */
export class Stretches {
  readonly #parts: PackedParts;
  readonly #market: Market;
  readonly #values: readonly SeriesValues[];
  readonly #comingSeries: ComingSeries;
  /** The bars that the second set of series has had, and the engine has not played yet. */
  readonly #coming: ComingBar[] = [];
  /** Of the present stretch: the accounts at the bars that are left, the next one last, and what must stay as it is. */
  #accounts: AccountView[] = [];
  #orderCount = 0;
  #isWarmingUp = false;
  #barsSinceOrder = 0;
  #usualBarsBetweenOrders = 0;

  private constructor(parts: PackedParts) {
    const { strategy, loaded, made, series } = parts;
    this.#parts = parts;
    this.#market = strategy.universe.markets[0];
    this.#values = valuesOf(series);
    this.#comingSeries = new ComingSeries(strategy.universe, loaded.bars, made.indicators);
  }

  /** Call it at the strategy's start. @returns undefined if what the strategy sees cannot be known ahead */
  static of(parts: PackedParts): Stretches | undefined {
    const { strategy, agent, made } = parts;
    const { markets, watched } = strategy.universe;
    if (markets.length + watched.length > 1 || agent.host.port.isMember !== undefined) return undefined;
    // After a split, a series' values depend on how far back the strategy has looked.
    if (strategy.universe.traitsOf(markets[0]).isAdjusted) return undefined;
    if (made.indicators.some(({ name }) => UNKNOWN_AHEAD.has(name))) return undefined;
    return new Stretches(parts);
  }

  /** Whether the other side goes on to the next bar by itself. */
  get isRunning(): boolean {
    return this.#accounts.length > 0;
  }

  /** Adds the turns that follow this bar's, as far as they are known. @returns how many */
  begin(bar: Bar): number {
    const { agent, strategy } = this.#parts;
    this.#pass(bar);
    const bars = strategy.isWarmingUp ? this.#pastBarsAfter(bar) : this.#quietBars();
    if (bars.length === 0) return 0;
    for (const fresh of bars.slice(this.#coming.length)) this.#coming.push(this.#comingSeries.add(fresh));
    const accounts = comingAccounts(agent, this.#account(), bars);
    this.#orderCount = strategy.orders.working.byId.size;
    this.#isWarmingUp = strategy.isWarmingUp;
    for (const [at, account] of accounts.entries()) this.#pack(at, account);
    this.#accounts = accounts.toReversed();
    return bars.length;
  }

  /** At a bar that the other side has handled already. @throws {InvariantError} if it was told anything else */
  play(bar: Bar): void {
    const { strategy } = this.#parts;
    this.#pass(bar);
    const told = this.#accounts.pop();
    const isAsTold =
      told !== undefined &&
      isSameAccount(this.#account(), told) &&
      strategy.orders.working.byId.size === this.#orderCount &&
      strategy.isWarmingUp === this.#isWarmingUp;
    assert(isAsTold, "the account is what the strategy's process was told ahead");
  }

  /** After each call of the other side. @returns whether it has ended a stretch that had bars left */
  endIfOrdered(): boolean {
    const hasOrdered = this.#parts.strategy.orders.hasChanges;
    if (hasOrdered && this.#barsSinceOrder > 0) {
      this.#usualBarsBetweenOrders = (3 * this.#usualBarsBetweenOrders + this.#barsSinceOrder - 1) / 4;
      this.#barsSinceOrder = 0;
    }
    if (!this.isRunning || !hasOrdered) return false;
    this.#accounts = [];
    return true;
  }

  /** The other side has stopped by itself. The next stretches begin short, and grow. */
  end(): void {
    this.#accounts = [];
    this.#barsSinceOrder = this.#usualBarsBetweenOrders = 0;
  }

  /** Holds a bar against what was sent ahead. */
  passOver(bar: Bar): void {
    const told = this.#coming.shift();
    if (told === undefined) return;
    assert(isAsItCame(told, bar, this.#values), "a bar and its series are what the strategy's process was told ahead");
  }

  /** No further stretch will begin. */
  close(): void {
    assert(!this.isRunning, "the past has been played before the run's first close");
    this.#comingSeries.close();
  }

  /** @param at the bar's place among the coming ones */
  #pack(at: number, { equity, cash, holding }: AccountView): void {
    const { turns, strategy, made, places } = this.#parts;
    const { bar, series } = this.#coming[at];
    const place = places.get(this.#market) ?? NaN;
    const isWarmingUp = this.#isWarmingUp;
    const hasOrders = this.#orderCount > 0;
    turns.begin({ instance: made.instance, isWarmingUp, hasOrders, equity, cash, barCount: 1, hasHoldings: true });
    turns.addBar(place, bar, strategy.universe.seriesOf(this.#market).revision + at + 1);
    turns.addHolding(place, holding);
    turns.addSeriesRow(series);
  }

  #account(): AccountView {
    const { agent } = this.#parts;
    return { equity: agent.equity, cash: agent.host.port.cash(), holding: agent.holding(this.#market) };
  }

  /** Twice as many as are likely to be used, so none for a strategy that orders at every bar. */
  #quietBars(): readonly Bar[] {
    const { agent, isAlone } = this.#parts;
    const likely = Math.max(this.#barsSinceOrder - 1, this.#usualBarsBetweenOrders);
    const count = Math.min(BARS_MAX, Math.floor(2 * likely));
    if (count === 0 || !isAlone()) return [];
    return agent.host.port.quietBars?.(count) ?? [];
  }

  /**
   * A strategy has all of its past before the next one starts, so it need not be alone.
   * Empty where it warms up on the run's own bars, any of which may be the last of the warm-up.
   */
  #pastBarsAfter({ closeMs }: Bar): readonly Bar[] {
    const { playedPast } = this.#parts.strategy;
    const from = playedPast.findIndex((bar) => bar.closeMs > closeMs);
    return from < 0 ? [] : playedPast.slice(from, from + BARS_MAX);
  }

  /** Counts a bar, and holds it against what was sent ahead. */
  #pass(bar: Bar): void {
    if (!this.#parts.strategy.isWarmingUp) this.#barsSinceOrder++;
    this.passOver(bar);
  }
}
