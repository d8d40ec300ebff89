import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import { PAST_BARS_MAX, type Past, type PastOf, type StrategyPort } from "./strategy-port.ts";
import type { Universe } from "./universe.ts";

/** Divides the bars before a start into the warm-up, which handlers get, and the older ones for history and series. */
export class LoadedPast {
  readonly #universe: Universe;
  readonly #port: StrategyPort;
  /** By market: where its past begins, if more could have been loaded. */
  readonly #cutsMs = new Map<Market, number>();
  #warmUpBars = 0;
  #count = 0;

  constructor(universe: Universe, port: StrategyPort) {
    this.#universe = universe;
    this.#port = port;
  }

  /** @returns how many bars to ask for */
  plan(warmUpBars: number): number {
    this.#warmUpBars = warmUpBars;
    this.#count = Math.min(PAST_BARS_MAX, warmUpBars + this.#universe.preloadedBars);
    return this.#count;
  }

  /** See `BarListener.preload`. Each market's last older bar is left to `onPast`, which so ends the older bars as usual. */
  preload(pastOf: PastOf, closeMs: number): Bar[] | undefined {
    const universe = this.#universe;
    if (universe.watched.length > 0 || universe.graph.spansMarkets || this.#count <= this.#warmUpBars) return undefined;
    const only = universe.markets.length === 1 ? pastOf(universe.markets[0], this.#count) : undefined;
    let untilMs = closeMs;
    for (const market of this.#warmUpBars === 0 ? [] : universe.markets) {
      const warmUp = only?.slice(-this.#warmUpBars) ?? pastOf(market, this.#warmUpBars);
      untilMs = Math.min(untilMs, (warmUp.at(0)?.closeMs ?? Infinity) - 1);
    }

    return universe.markets.flatMap((market) => {
      const own = only ?? pastOf(market, this.#count);
      this.#noteCut(market, own, closeMs);
      const lastOlder = own.findLastIndex((bar) => bar.closeMs <= untilMs);
      const taken = Math.max(0, lastOlder);
      for (let at = 0; at < taken; at++) universe.add(own[at]);
      if (taken > 0) universe.close();
      return own.slice(taken);
    });
  }

  /** @returns the close of the last of the older bars */
  onLoaded({ bars, closeMs, isMadeUp }: Past): number {
    const { markets, watched, intervalMs } = this.#universe;
    const byMarket = Map.groupBy(bars, ({ market }) => market);
    // A made-up past may come later, with the first price.
    let untilMs = isMadeUp === true ? closeMs - this.#warmUpBars * intervalMs : closeMs;
    for (const market of [...markets, ...watched]) {
      const own = (byMarket.get(market) ?? []).sort((a, b) => a.closeMs - b.closeMs);
      this.#noteCut(market, own, closeMs);
      const firstOfWarmUp = own.at(Math.max(0, own.length - this.#warmUpBars));
      if (firstOfWarmUp !== undefined && !watched.includes(market))
        untilMs = Math.min(untilMs, firstOfWarmUp.closeMs - 1);
    }
    return this.#count > this.#warmUpBars ? untilMs : -Infinity;
  }

  #noteCut(market: Market, own: readonly Bar[], closeMs: number): void {
    if (own.length >= this.#count) this.#cutsMs.set(market, own.at(0)?.openMs ?? closeMs);
  }

  /** Names a call that reaches further back than the bars that were loaded, unless there are no earlier ones. */
  onShort(market: Market, call: string, spanMs: number): void {
    const cutMs = this.#cutsMs.get(market);
    if (cutMs === undefined) return;
    this.#cutsMs.delete(market);
    if (this.#port.hasBarsBefore?.(market, cutMs) === false) return;
    const wanted = Math.ceil((1.1 * spanMs) / this.#universe.intervalMs);
    this.#universe.graph.timeline.warn(
      `the call ${call} reaches further back than the bars that were loaded at the start: set bars.preload to ${wanted}`,
    );
  }
}
