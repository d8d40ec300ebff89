import type { Guard } from "../../agents/made-agent.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";

/** Long enough to let a slow start or a burst pass. */
const WINDOW_NS = 10 * NS_PER_SECOND;
/** If all agents together take less of the desk's time, something else keeps it behind. */
const AGENTS_SHARE_MAX = 0.5;
const BLAMELESS_SHARE = 0.1;
/** About what an order and a denial cost a desk outside of any handler, with reports, journal entries and slicing. */
const ORDER_NS = 80_000;
const DENIAL_NS = 15_000;

export interface BusyWatchHost {
  /** By agent. */
  readonly guards: ReadonlyMap<number, Pick<Guard, "takeBusyNs" | "stopCallbacks">>;
  /** How late the desk's last valuation was, as a share of what is allowed. */
  lateness(): number;
  /** Whether the desk distrusts a market's data, which it does if it reads them late. */
  isDegraded(): boolean;
  isJournalBehind(): boolean;
  setAside(agent: number, reason: string): void;
}

/** Sets aside the busiest agents, whose calls each return in time, but together keep a desk behind its clock. */
export class BusyWatch implements DeskObserver {
  readonly #host: BusyWatchHost;
  /** By agent, in this window. */
  readonly #ordersNs: Nanos[] = [];
  #startNs: Nanos | undefined;
  /** Above 0 if the window's valuations were too late on average. */
  #excess = 0;
  /** When one last was. */
  #lateNs: Nanos = -Infinity;
  #wasJournalBehind = false;

  constructor(host: BusyWatchHost) {
    this.#host = host;
  }

  onDecided({ agent }: Pick<Intent, "agent">, { kind }: Pick<IntentOutcome, "kind">): void {
    this.#ordersNs[agent] = (this.#ordersNs[agent] ?? 0) + (kind === "denied" ? DENIAL_NS : ORDER_NS);
  }

  onValued(nowNs: Nanos): void {
    const excess = this.#host.lateness() - 1;
    this.#excess += excess;
    if (excess > 0) this.#lateNs = nowNs;
    this.#wasJournalBehind ||= this.#host.isJournalBehind();
    const windowNs = nowNs - (this.#startNs ??= nowNs);
    if (windowNs < WINDOW_NS) return;
    // One long stall is enough to have everybody's orders denied.
    const hasStalled = nowNs - this.#lateNs < 2 * WINDOW_NS && this.#host.isDegraded();
    // With few orders it is the disk that is slow.
    const isFlooded = this.#wasJournalBehind && this.#ordersNs.some((ns) => ns > BLAMELESS_SHARE * windowNs);
    this.#judge(windowNs, this.#excess > 0 || hasStalled || isFlooded);
    this.#startNs = nowNs;
    this.#excess = 0;
    this.#wasJournalBehind = false;
    this.#ordersNs.fill(0);
  }

  #judge(windowNs: Nanos, isBehind: boolean): void {
    const shares = Array.from(this.#host.guards, ([agent, guard]) => {
      const busyNs = guard.takeBusyNs(this.#ordersNs[agent] ?? 0);
      return { agent, guard, share: busyNs / windowNs };
    });
    if (!isBehind) return;
    let total = shares.reduce((sum, { share }) => sum + share, 0);
    for (const { agent, guard, share } of shares.toSorted((a, b) => b.share - a.share)) {
      if (total <= AGENTS_SHARE_MAX || share <= BLAMELESS_SHARE) return;
      total -= share;
      const reason = `it kept its desk behind, by computing for ${Math.round(100 * Math.min(1, share))} % of the time`;
      this.#host.setAside(agent, reason);
      guard.stopCallbacks(reason, BLAMELESS_SHARE * windowNs);
    }
  }
}
