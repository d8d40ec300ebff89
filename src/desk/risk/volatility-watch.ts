import { exp } from "../../core/portable-math.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { Reference } from "../model/reference.ts";
import { midHalfTicks } from "../model/reference.ts";

/** After so long a return counts for 1 / e of a new one. */
const MEMORY_NS: Nanos = 5 * NS_PER_MINUTE;
/** The minimum history for an estimate. */
const KNOWN_NS: Nanos = 30 * NS_PER_SECOND;

interface Watched {
  midHalfTicks: number;
  atNs: Nanos;
  /** Sums over returns, each weighted by its age: their squares, and the time in which they came. */
  squares: number;
  timeNs: Nanos;
}

/**
 * Keeps each market's volatility for the risk stage: the root of the mean square return of its mid, looked at whenever the
 * desk values what it holds, and scaled to a minute. Old returns fade, so that it follows the market.
 */
export class VolatilityWatch implements DeskObserver {
  readonly #references: readonly Reference[];
  /** By market. */
  readonly #watched: readonly Watched[];

  constructor(references: readonly Reference[]) {
    this.#references = references;
    this.#watched = references.map(() => ({ midHalfTicks: 0, atNs: 0, squares: 0, timeNs: 0 }));
  }

  onValued(nowNs: Nanos): void {
    for (const [market, watched] of this.#watched.entries()) {
      const reference = this.#references[market];
      const mid = midHalfTicks(reference);
      // While nothing can be known of a market it is not calm: its next return is that of all this time.
      if (mid === 0 || reference.isDegraded) continue;
      if (watched.midHalfTicks > 0 && nowNs > watched.atNs) {
        const passedNs = nowNs - watched.atNs;
        const change = mid / watched.midHalfTicks - 1;
        const fade = exp(-passedNs / MEMORY_NS);
        watched.squares = watched.squares * fade + change * change;
        watched.timeNs = watched.timeNs * fade + passedNs;
        const isKnown = watched.timeNs >= KNOWN_NS;
        const perMinute = (watched.squares / watched.timeNs) * NS_PER_MINUTE;
        reference.volatilityMillionths = isKnown ? Math.sqrt(perMinute) * 1e6 : undefined;
      }
      watched.midHalfTicks = mid;
      watched.atNs = nowNs;
    }
  }
}
