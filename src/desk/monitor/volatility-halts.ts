import type { Nanos } from "../../core/units.ts";
import { RollingRange } from "../../market/rules/rolling-range.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { Scope } from "../model/scope.ts";
import type { KillSwitch } from "./kill-switch.ts";
import type { KillGrade } from "../model/kill-grade.ts";

/** When an instrument's trading pauses because its price runs away. */
export interface VolatilityHaltSpec {
  readonly instrument: Scope;
  /** From the lowest to the highest mid within the window, in millionths of the lowest: beyond it trading pauses. */
  readonly moveMillionths: number;
  readonly windowNs: Nanos;
  readonly pauseNs: Nanos;
  readonly grade: KillGrade;
}

/** The source of a volatility kill, which is released when the pause ends. */
export const VOLATILITY_HALT = "volatility halt";

interface Watched {
  readonly spec: VolatilityHaltSpec;
  readonly range: RollingRange;
}

/**
 * Pauses the trading of an instrument that has moved too far in a short time, at whichever venue. Unlike any other kill
 * it ends by itself, and the price comparison then restarts.
 */
export class VolatilityHalts {
  readonly #desk: RiskDesk;
  readonly #kill: KillSwitch;
  readonly #soon: (run: () => void) => void;
  /** By market. */
  readonly #watched: readonly (readonly Watched[])[];
  readonly #specs: readonly VolatilityHaltSpec[];

  constructor(
    { desk, kill, soon }: { desk: RiskDesk; kill: KillSwitch; soon: (run: () => void) => void },
    specs: readonly VolatilityHaltSpec[],
  ) {
    this.#desk = desk;
    this.#kill = kill;
    this.#soon = soon;
    this.#specs = specs;
    this.#watched = desk.listing.markets.map(({ number }) =>
      specs
        .filter(({ instrument }) => instrument.markets.includes(number))
        .map((spec) => ({ spec, range: new RollingRange(spec.windowNs) })),
    );
  }

  /** A market's best prices may have changed. */
  look(market: number, nowNs: Nanos): void {
    const watched = this.#watched[market];
    if (watched.length === 0) return;
    const mid = midHalfTicks(this.#desk.references[market]);
    if (mid === 0) return;
    for (const { spec, range } of watched) {
      if (this.#isHalted(spec.instrument)) continue;
      range.add(nowNs, mid);
      const { low, high } = range;
      if ((high - low) * 1e6 <= low * spec.moveMillionths) continue;
      range.clear();
      this.#soon(() => {
        if (this.#isHalted(spec.instrument)) return;
        this.#kill.engage(spec.instrument, spec.grade, { by: VOLATILITY_HALT, nowNs });
      });
    }
  }

  /** Looks at every market, and ends the pauses that are over. */
  tick(nowNs: Nanos): void {
    for (const market of this.#watched.keys()) this.look(market, nowNs);
    for (const { scope, by, atNs } of this.#kill.engaged) {
      if (by !== VOLATILITY_HALT) continue;
      const pauses = this.#specs.filter(({ instrument }) => instrument === scope).map(({ pauseNs }) => pauseNs);
      if (nowNs - atNs >= Math.max(0, ...pauses)) this.#kill.release(scope, VOLATILITY_HALT);
    }
  }

  #isHalted(instrument: Scope): boolean {
    return this.#kill.engaged.some(({ scope, by }) => scope === instrument && by === VOLATILITY_HALT);
  }
}
