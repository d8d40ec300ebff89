import type { Units } from "../../core/units.ts";
import { lotValue, valueOf } from "../risk/market-value.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { Scope } from "../model/scope.ts";

/** The result of a scope's trading, in the reporting asset. */
export interface ScopeResult {
  /**
   * Account value for the portfolio or a venue; profit for an agent or a strategy; profit before fees for an
   * instrument.
   */
  readonly equityUnits: Units;
  readonly dailyLossUnits: Units;
  readonly drawdownUnits: Units;
}

/** A scope's holdings at the mids, in the reporting asset; Infinity if any has no price. */
export interface ScopeExposure {
  readonly grossUnits: Units;
  /** Long less short. */
  readonly netUnits: Units;
}

/** How every scope of a desk stands: agents, strategies, venues, instruments, the portfolio. */
export class Standings {
  readonly #desk: RiskDesk;

  constructor(desk: RiskDesk) {
    this.#desk = desk;
  }

  resultOf({ number }: Scope): ScopeResult {
    const { equity } = this.#desk;
    return {
      equityUnits: equity.equity(number),
      dailyLossUnits: equity.dailyLoss(number),
      drawdownUnits: equity.drawdown(number),
    };
  }

  exposureOf({ row, markets }: Scope): ScopeExposure {
    let grossUnits = 0;
    let netUnits = 0;
    for (const market of markets) {
      const lots = this.#desk.exposure.held(row, market);
      const units = valueOf(lots, lotValue(this.#desk, market));
      grossUnits += Math.abs(units);
      netUnits += units;
    }
    return { grossUnits, netUnits };
  }
}
