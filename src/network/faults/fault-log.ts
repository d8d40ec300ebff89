import type { Nanos } from "../../core/units.ts";
import type { NetworkCounts } from "../network-counts.ts";
import type { FaultEffects } from "./fault-effects.ts";
import type { FaultTarget } from "./fault-timeline.ts";
import type { NetworkFault } from "./fault.ts";
import { cutsLinks, faultEndNs } from "./fault.ts";

/** Later faults are only counted. */
export const FAULTS_LOGGED_MAX = 1_000;

/** A fault that has begun. */
export interface LoggedFault {
  readonly fault: NetworkFault;
  /** The links that it acts on, and those that each other fault had cut when it began. */
  readonly links: readonly number[];
  readonly otherCuts: (readonly number[])[];
  /** `dropped` is the network's count of dropped packets at that moment. */
  readonly begin: { readonly dropped: number };
  end: { readonly dropped: number; readonly timeNs: Nanos } | undefined;
}

/** The faults that happened, whether scheduled, drawn or injected. A flapping link is one fault. */
export class FaultLog {
  total = 0;
  readonly #counts: NetworkCounts;
  readonly #logged = new Map<NetworkFault, LoggedFault>();
  readonly #active = new Map<NetworkFault, LoggedFault>();

  constructor(counts: NetworkCounts) {
    this.#counts = counts;
  }

  /** In the order in which they began. */
  get entries(): LoggedFault[] {
    return [...this.#logged.values()];
  }

  /** A target that logs each fault and passes it on. */
  around(effects: FaultEffects): FaultTarget {
    return {
      begin: (fault, timeNs, whole) => {
        if (fault.atNs === whole.atNs && ++this.total <= FAULTS_LOGGED_MAX) this.#add(whole, effects.linksOf(whole));
        const entry = this.#logged.get(whole);
        if (entry !== undefined) {
          entry.end = undefined;
          this.#active.set(fault, entry);
        }
        effects.begin(fault, timeNs);
      },
      end: (fault, timeNs) => {
        effects.end(fault, timeNs);
        const entry = this.#active.get(fault);
        this.#active.delete(fault);
        if (entry !== undefined) entry.end = { dropped: this.#counts.dropped, timeNs };
      },
    };
  }

  #add(fault: NetworkFault, links: readonly number[]): void {
    const otherCuts: (readonly number[])[] = [];
    for (const [part, other] of this.#active) {
      if (cutsLinks(part) && faultEndNs(part) > fault.atNs) otherCuts.push(other.links);
      if (cutsLinks(fault) && other.fault.atNs === fault.atNs) other.otherCuts.push(links);
    }
    this.#logged.set(fault, { fault, links, otherCuts, begin: { dropped: this.#counts.dropped }, end: undefined });
  }
}
