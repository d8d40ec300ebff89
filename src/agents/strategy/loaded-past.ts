import type { Market } from "../market.ts";
import { PAST_BARS_MAX, type Past, type StrategyPort } from "./strategy-port.ts";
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

  /** @returns the close of the last of the older bars */
  onLoaded({ bars, closeMs, isMadeUp }: Past): number {
    const { markets, watched, intervalMs } = this.#universe;
    const byMarket = Map.groupBy(bars, ({ market }) => market);
    // A made-up past may come later, with the first price.
    let untilMs = isMadeUp === true ? closeMs - this.#warmUpBars * intervalMs : closeMs;
    for (const market of [...markets, ...watched]) {
      const own = (byMarket.get(market) ?? []).sort((a, b) => a.closeMs - b.closeMs);
      if (own.length >= this.#count) this.#cutsMs.set(market, own.at(0)?.openMs ?? closeMs);
      const firstOfWarmUp = own.at(Math.max(0, own.length - this.#warmUpBars));
      if (firstOfWarmUp !== undefined && !watched.includes(market))
        untilMs = Math.min(untilMs, firstOfWarmUp.closeMs - 1);
    }
    return this.#count > this.#warmUpBars ? untilMs : -Infinity;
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
