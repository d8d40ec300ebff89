import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";

/** Long enough to let a slow start or a burst pass. */
const WINDOW_NS = 10 * NS_PER_SECOND;
/** If all agents together take less of the desk's time, something else keeps it behind. */
const AGENTS_SHARE_MAX = 0.5;
const BLAMELESS_SHARE = 0.1;

export interface BusyWatchHost {
  /** By agent. The watch resets their times. */
  readonly guards: ReadonlyMap<number, { busyNs: Nanos }>;
  /** How late the desk's last valuation was, as a share of what is allowed. */
  lateness(): number;
  setAside(agent: number, reason: string): void;
}

/** Sets aside the busiest agents, whose handlers each return in time, but together keep a desk that goes by the clock behind. */
export class BusyWatch implements DeskObserver {
  readonly #host: BusyWatchHost;
  #startNs: Nanos | undefined;
  /** Above 0 if the window's valuations were too late on average. */
  #excess = 0;

  constructor(host: BusyWatchHost) {
    this.#host = host;
  }

  onValued(nowNs: Nanos): void {
    const host = this.#host;
    this.#excess += host.lateness() - 1;
    const windowNs = nowNs - (this.#startNs ??= nowNs);
    if (windowNs < WINDOW_NS) return;
    if (this.#excess > 0) this.#shed(windowNs);
    for (const guard of host.guards.values()) guard.busyNs = 0;
    this.#startNs = nowNs;
    this.#excess = 0;
  }

  #shed(windowNs: Nanos): void {
    const shares = Array.from(this.#host.guards, ([agent, { busyNs }]) => ({ agent, share: busyNs / windowNs }));
    let total = shares.reduce((sum, { share }) => sum + share, 0);
    for (const { agent, share } of shares.toSorted((a, b) => b.share - a.share)) {
      if (total <= AGENTS_SHARE_MAX || share <= BLAMELESS_SHARE) return;
      total -= share;
      const percent = Math.round(100 * Math.min(1, share));
      this.#host.setAside(agent, `it kept its desk behind, by computing for ${percent} % of the time`);
    }
  }
}
