import type { Guard } from "../../agents/made-agent.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { Intent } from "../../desk/model/intent.ts";

/** Long enough to let a slow start or a burst pass. */
const WINDOW_NS = 10 * NS_PER_SECOND;
/** If all agents together take less of the desk's time, something else keeps it behind. */
const AGENTS_SHARE_MAX = 0.5;
const BLAMELESS_SHARE = 0.1;
/** About what an order costs a desk outside of any handler: its reports and journal entries, or its slicing. */
const INTENT_NS = 30_000;

export interface BusyWatchHost {
  /** By agent. */
  readonly guards: ReadonlyMap<number, Pick<Guard, "takeBusyNs" | "stopCallbacks">>;
  /** How late the desk's last valuation was, as a share of what is allowed. */
  lateness(): number;
  setAside(agent: number, reason: string): void;
  /** Called after that. */
  onRelieved?(): void;
}

/** Sets aside the busiest agents, whose handlers and callbacks each return in time, but together keep a desk that goes by the clock behind. */
export class BusyWatch implements DeskObserver {
  readonly #host: BusyWatchHost;
  /** By agent, in this window. */
  readonly #intents: number[] = [];
  #startNs: Nanos | undefined;
  /** Above 0 if the window's valuations were too late on average. */
  #excess = 0;

  constructor(host: BusyWatchHost) {
    this.#host = host;
  }

  onDecided({ agent }: Pick<Intent, "agent">): void {
    this.#intents[agent] = (this.#intents[agent] ?? 0) + 1;
  }

  onValued(nowNs: Nanos): void {
    const host = this.#host;
    this.#excess += host.lateness() - 1;
    const windowNs = nowNs - (this.#startNs ??= nowNs);
    if (windowNs < WINDOW_NS) return;
    const shares = Array.from(host.guards, ([agent, guard]) => ({
      agent,
      guard,
      share: guard.takeBusyNs(INTENT_NS * (this.#intents[agent] ?? 0)) / windowNs,
    }));
    let total = shares.reduce((sum, { share }) => sum + share, 0);
    for (const { agent, guard, share } of shares.toSorted((a, b) => b.share - a.share)) {
      if (this.#excess <= 0 || total <= AGENTS_SHARE_MAX || share <= BLAMELESS_SHARE) break;
      total -= share;
      const reason = `it kept its desk behind, by computing for ${Math.round(100 * Math.min(1, share))} % of the time`;
      host.setAside(agent, reason);
      guard.stopCallbacks(reason, BLAMELESS_SHARE * windowNs);
      host.onRelieved?.();
    }
    this.#startNs = nowNs;
    this.#excess = 0;
    this.#intents.fill(0);
  }
}
