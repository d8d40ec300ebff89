import type { Nanos, Units } from "../../core/units.ts";
import type { LimitSetting } from "../model/limits.ts";
import type { Roster } from "../model/roster.ts";
import type { LimitBook } from "../risk/limit-book.ts";
import type { AllocationRule } from "./allocation-rules.ts";
import { cappedShares, tiltsOf } from "./allocation-rules.ts";
import type { StrategySwitches } from "./strategy-switches.ts";

/** The author of the limits that an allocation sets. */
export const ALLOCATED = "allocation";

export interface AllocationPolicy {
  readonly capitalUnits: Units;
  readonly rule: AllocationRule;
  /** The most that one strategy gets. */
  readonly capUnits: Units;
  readonly everyNs: Nanos;
  /** By strategy. */
  readonly weights: readonly number[];
}

export interface AllocationDependencies {
  readonly roster: Roster;
  readonly limits: LimitBook;
  readonly switches: StrategySwitches;
  /** A strategy's real profit; undefined while prices are missing. */
  readonly profitOf: (strategy: number) => Units | undefined;
  readonly changeLimits: (settings: readonly LimitSetting[]) => void;
}

/** Divides capital among the enabled strategies, as their `grossExposureMax`. */
export class Allocation {
  readonly #policy: AllocationPolicy;
  readonly #dependencies: AllocationDependencies;
  /** By strategy. `ceiling` is the limit that the scenario or an operator has set, which no allocation exceeds. */
  readonly #records: { sum: number; squares: number; last?: Units | undefined; isEnabled: boolean; ceiling: Units }[];
  #dueNs: Nanos = -Infinity;
  #versionRead = 0;

  constructor(policy: AllocationPolicy, dependencies: AllocationDependencies) {
    this.#policy = policy;
    this.#dependencies = dependencies;
    this.#records = policy.weights.map(() => ({ sum: 0, squares: 0, isEnabled: false, ceiling: Infinity }));
  }

  /** Called after each valuation, and when a strategy is switched. */
  tick(nowNs: Nanos): void {
    const { profitOf, switches } = this.#dependencies;
    this.#readCeilings();
    for (const [strategy, record] of this.#records.entries()) {
      const profit = profitOf(strategy);
      const change = profit === undefined ? 0 : profit - (record.last ?? profit);
      record.sum += change;
      record.squares += change * change;
      record.last = profit;
      const isEnabled = switches.stateOf(strategy) === "enabled";
      if (isEnabled !== record.isEnabled) this.#dueNs = nowNs;
      record.isEnabled = isEnabled;
    }
    if (nowNs < this.#dueNs) return;
    this.#dueNs = nowNs + this.#policy.everyNs;
    this.#allocate();
  }

  #allocate(): void {
    const { capitalUnits, capUnits, rule, weights } = this.#policy;
    const { roster, changeLimits } = this.#dependencies;
    const tilts = tiltsOf(rule, this.#records);
    const claims = this.#records.map(({ isEnabled, ceiling }, strategy) => ({
      weight: isEnabled ? weights[strategy] * tilts[strategy] : 0,
      cap: Math.min(capUnits, ceiling),
    }));
    const shares = cappedShares(capitalUnits, claims);
    changeLimits(
      roster.strategies.map((name, strategy) => ({
        scope: "strategy",
        name,
        limit: "grossExposureMax",
        // A strategy in shadow uses no capital, but needs a limit to be scored under.
        value: this.#records[strategy].isEnabled ? shares[strategy] : claims[strategy].cap,
      })),
    );
    for (const record of this.#records) {
      record.sum /= 2;
      record.squares /= 2;
    }
  }

  #readCeilings(): void {
    const { limits, roster } = this.#dependencies;
    const unread = limits.changes.slice(
      limits.changes.findLastIndex(({ version }) => version <= this.#versionRead) + 1,
    );
    for (const { by, settings, version } of unread) {
      this.#versionRead = version;
      for (const { scope, name, limit, value = Infinity } of settings) {
        if (by === ALLOCATED || scope !== "strategy" || limit !== "grossExposureMax") continue;
        this.#records[roster.strategies.indexOf(name)].ceiling = value;
        this.#dueNs = -Infinity;
      }
    }
  }
}
