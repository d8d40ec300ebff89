import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";

/** Long enough to let a slow start or a burst pass. */
const WINDOW_NS = 10 * NS_PER_SECOND;

export interface BusyWatchHost {
  /** By agent. The watch resets their times. */
  readonly guards: ReadonlyMap<number, { busyNs: Nanos }>;
  /** How late the desk's last valuation was, as a share of what is allowed. */
  lateness(): number;
  setAside(agent: number, reason: string): void;
}

/** Sets aside an agent whose handlers each return in time, but together keep a desk that goes by the clock behind. */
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
    for (const [agent, guard] of host.guards) {
      const share = Math.min(1, guard.busyNs / windowNs);
      guard.busyNs = 0;
      if (this.#excess > 0 && share > 0.5)
        host.setAside(agent, `it kept its desk behind, by computing for ${Math.round(100 * share)} % of the time`);
    }
    this.#startNs = nowNs;
    this.#excess = 0;
  }
}
