import type { Nanos, Units } from "../../core/units.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { Scope } from "../model/scope.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { BreakerMeasureName } from "./breaker-measures.ts";
import type { KillEntry } from "../model/entries/kill-entry.ts";
import type { KillSwitch } from "./kill-switch.ts";
import type { KillGrade } from "../model/kill-grade.ts";
import { RollingSum } from "./rolling-sum.ts";
import type { Standings } from "./standings.ts";

/** When trading stops by itself: a measure of a scope passes a limit. */
export interface BreakerSpec {
  readonly measure: BreakerMeasureName;
  readonly scope: Scope;
  /** Beyond it the breaker trips. */
  readonly limit: number;
  /** The counting window; ignored by instantaneous measures. */
  readonly windowNs: Nanos;
  readonly grade: KillGrade;
}

interface Breaker extends BreakerSpec {
  readonly sum: RollingSum;
  /** The name under which it engages the kill switch. */
  readonly by: string;
  lastEquity: number | undefined;
  /** The drawdown at the last release: only further losses count. */
  forgivenUnits: Units;
  /** Has tripped, and the kill switch is about to be engaged. */
  isTripping: boolean;
}

/** A circuit breaker's dependencies. */
export interface BreakerDependencies {
  readonly desk: Pick<RiskDesk, "scopes">;
  readonly kill: KillSwitch;
  readonly standings: Standings;
  /** Runs something as soon as the present event has been dealt with: orders are not canceled while they are handled. */
  readonly soon: (run: () => void) => void;
  /** Appends to the journal. */
  readonly write: (entry: KillEntry) => number;
}

const BY = "circuit breaker: ";

/** Whether a kill was engaged by a circuit breaker. */
export function isByBreaker(by: string): boolean {
  return by.startsWith(BY);
}

/**
 * Engages the kill switch when a scope exceeds a threshold. The kill holds until it is released; meanwhile the breaker
 * does not count, so it restarts from zero.
 */
export class CircuitBreakers implements DurableStage {
  readonly #dependencies: BreakerDependencies;
  readonly #breakers: readonly Breaker[];
  /** By measure and scope. */
  readonly #byMeasure = new Map<BreakerMeasureName, Breaker[][]>();

  constructor(dependencies: BreakerDependencies, specs: readonly BreakerSpec[]) {
    this.#dependencies = dependencies;
    this.#breakers = specs.map((spec) => ({
      ...spec,
      sum: new RollingSum(spec.windowNs),
      by: `${BY}${spec.measure}`,
      lastEquity: undefined,
      forgivenUnits: 0,
      isTripping: false,
    }));
    const scopes = dependencies.desk.scopes.all;
    for (const breaker of this.#breakers) {
      let byScope = this.#byMeasure.get(breaker.measure);
      if (byScope === undefined) this.#byMeasure.set(breaker.measure, (byScope = scopes.map(() => [])));
      byScope[breaker.scope.number].push(breaker);
    }
  }

  /** Something was counted in a market for an agent. */
  count(measure: BreakerMeasureName, market: number, agent: number, nowNs: Nanos): void {
    this.#each(measure, market, agent, (breaker) => {
      breaker.sum.add(nowNs, 1);
      if (breaker.sum.total(nowNs) > breaker.limit) this.#trip(breaker, nowNs);
    });
  }

  /** Something was as large as this. */
  found(measure: BreakerMeasureName, amount: number, market: number, agent: number, nowNs: Nanos): void {
    this.#each(measure, market, agent, (breaker) => {
      if (amount > breaker.limit) this.#trip(breaker, nowNs);
    });
  }

  /** Looks at what was lost, whenever the desk has valued what it holds. */
  tick(nowNs: Nanos): void {
    for (const breaker of this.#breakers) {
      if (breaker.measure === "loss") this.#lookAtLoss(breaker, nowNs);
      else if (breaker.measure === "drawdown") this.#lookAtDrawdown(breaker, nowNs);
    }
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "drawdownForgiven") return;
    for (const breaker of this.#breakers) {
      const { measure, scope, grade } = breaker;
      const isMeant = scope.kind === entry.scope && scope.name === entry.name && grade === entry.grade;
      if (measure === "drawdown" && isMeant) breaker.forgivenUnits = entry.units;
    }
  }

  remembered(): readonly KillEntry[] {
    return this.#breakers.filter(({ forgivenUnits }) => forgivenUnits > 0).map(forgivenBy);
  }

  #lookAtLoss(breaker: Breaker, nowNs: Nanos): void {
    const { equityUnits } = this.#dependencies.standings.resultOf(breaker.scope);
    const lost = (breaker.lastEquity ?? equityUnits) - equityUnits;
    breaker.lastEquity = equityUnits;
    if (!this.#isArmed(breaker)) return;
    breaker.sum.add(nowNs, lost);
    if (breaker.sum.total(nowNs) > breaker.limit) this.#trip(breaker, nowNs);
  }

  #lookAtDrawdown(breaker: Breaker, nowNs: Nanos): void {
    const { drawdownUnits } = this.#dependencies.standings.resultOf(breaker.scope);
    const isArmed = this.#isArmed(breaker);
    const forgivenUnits = isArmed ? Math.min(breaker.forgivenUnits, drawdownUnits) : drawdownUnits;
    if (forgivenUnits !== breaker.forgivenUnits) {
      breaker.forgivenUnits = forgivenUnits;
      this.#dependencies.write(forgivenBy(breaker));
    }
    if (isArmed && drawdownUnits - forgivenUnits > breaker.limit) this.#trip(breaker, nowNs);
  }

  #each(measure: BreakerMeasureName, market: number, agent: number, look: (breaker: Breaker) => void): void {
    const byScope = this.#byMeasure.get(measure);
    if (byScope === undefined) return;
    for (const { number } of this.#dependencies.desk.scopes.of(market, agent)) {
      for (const breaker of byScope[number]) if (this.#isArmed(breaker)) look(breaker);
    }
  }

  /** A softer kill does not disarm a breaker: further losses must be able to trip the harder one. */
  #isArmed({ scope, grade, by, isTripping }: Breaker): boolean {
    const { engaged } = this.#dependencies.kill;
    return !isTripping && !engaged.some((kill) => kill.scope === scope && kill.grade === grade && kill.by === by);
  }

  #trip(breaker: Breaker, nowNs: Nanos): void {
    breaker.isTripping = true;
    breaker.sum.clear();
    this.#dependencies.soon(() => {
      breaker.isTripping = false;
      this.#dependencies.kill.engage(breaker.scope, breaker.grade, { by: breaker.by, nowNs });
    });
  }
}

function forgivenBy({ scope, grade, forgivenUnits }: Breaker): KillEntry {
  return { kind: "drawdownForgiven", scope: scope.kind, name: scope.name, grade, units: forgivenUnits };
}
