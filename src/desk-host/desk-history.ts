import { Listeners } from "../core/listeners.ts";
import type { Nanos, Units } from "../core/units.ts";
import type { DeskObserver } from "../desk/model/desk-observer.ts";
import type { Standings } from "../desk/monitor/standings.ts";
import type { Scope } from "../desk/model/scope.ts";
import type { Scopes } from "../desk/risk/scope.ts";

/** Points that are kept; when there are more, every other one goes and the rest stand further apart. */
export const HISTORY_MAX = 4_000;

/** How a desk stood at a moment, in the reporting asset. */
export interface HistoryPoint {
  readonly atNs: Nanos;
  /** Profit by strategy. */
  readonly profits: readonly Units[];
  /** The desk's gross exposure; Infinity if a position has no price. */
  readonly exposureUnits: Units;
}

/** A desk's profit and exposure over time, for charts, in a bounded number of points. */
export class DeskHistory implements DeskObserver {
  readonly points: HistoryPoint[] = [];
  readonly listeners = new Listeners<(point: HistoryPoint) => void>();
  readonly #strategies: readonly Scope[];
  readonly #portfolio: Scope | undefined;
  readonly #standings: Standings;
  #valuations = 0;
  #spacing = 1;

  constructor(scopes: Scopes, standings: Standings) {
    this.#strategies = scopes.all.filter(({ kind }) => kind === "strategy");
    this.#portfolio = scopes.all.find(({ kind }) => kind === "portfolio");
    this.#standings = standings;
  }

  onValued(nowNs: Nanos): void {
    if (this.#valuations++ % this.#spacing !== 0) return;
    this.points.push({
      atNs: nowNs,
      profits: this.#strategies.map((scope) => this.#standings.resultOf(scope).equityUnits),
      exposureUnits: this.#portfolio === undefined ? 0 : this.#standings.exposureOf(this.#portfolio).grossUnits,
    });
    for (const listener of this.listeners.all) listener(this.points[this.points.length - 1]);
    if (this.points.length < HISTORY_MAX) return;
    const kept = this.points.filter((_, place) => place % 2 === 0);
    this.points.splice(0, Infinity, ...kept);
    this.#spacing *= 2;
  }
}
