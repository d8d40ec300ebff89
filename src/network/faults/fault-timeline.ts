import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import { FAULTS_MAX } from "../network-limits.ts";
import type { FaultDirective, NetworkFault } from "./fault.ts";
import { faultEndNs } from "./fault.ts";
import type { NetworkAlerts } from "./network-alerts.ts";

/** Applies the beginnings and ends of faults. `whole` is the fault itself, or the flapping fault of which it is one cut. */
export interface FaultTarget {
  begin(fault: NetworkFault, timeNs: Nanos, whole: NetworkFault): void;
  end(fault: NetworkFault, timeNs: Nanos): void;
}

/** Sees a flapping link as one fault, from its first cut to the end of its last. */
export type FaultWatcher = Pick<NetworkAlerts, "begin" | "end" | "heal" | "settle">;

interface Moment {
  readonly timeNs: Nanos;
  readonly does: "begin" | "end" | "heal";
  /** The fault, or one cut of a flapping link; undefined for the end of all faults. */
  readonly fault: NetworkFault | undefined;
  /** The fault that contains it, and when that began. An end has `whole` only if that ends with it. */
  readonly whole?: NetworkFault;
  readonly sinceNs: Nanos;
}

const RANKS = { begin: 0, end: 1, heal: 2 } as const;

/**
 * The beginnings and ends of faults, in order of time. At the same time beginnings come first, so that nothing
 * recovers for an instant between two consecutive faults; otherwise the order is that of insertion.
 */
export class FaultTimeline {
  /** Those before `#place` are done. */
  #moments: Moment[] = [];
  readonly #target: FaultTarget;
  readonly #schedule: (atNs: Nanos) => void;
  readonly #watcher: FaultWatcher;
  readonly #active = new Set<NetworkFault>();
  #place = 0;
  #faults = 0;
  /** The next scheduled call of `advance`. */
  #scheduledNs: Nanos = Infinity;

  /** @param schedule schedules a call of `advance` */
  constructor(
    faults: readonly NetworkFault[],
    target: FaultTarget,
    schedule: (atNs: Nanos) => void,
    watcher: FaultWatcher,
  ) {
    this.#watcher = watcher;
    this.#target = target;
    this.#schedule = schedule;
    this.#add(faults.flatMap(momentsOfFault));
    this.#awaitNext();
  }

  /** Adds a fault, or the end of all faults, now or later. */
  take(directive: FaultDirective, timeNs: Nanos): void {
    const { atNs } = directive;
    assert(atNs >= timeNs, "a fault begins now or later");
    this.#add(
      directive.kind === "heal"
        ? [{ timeNs: atNs, does: "heal", fault: undefined, sinceNs: atNs }]
        : momentsOfFault(directive),
    );
    this.advance(timeNs);
  }

  /** Applies everything that is due, if anything. */
  advance(timeNs: Nanos): void {
    if (timeNs >= this.#scheduledNs) this.#scheduledNs = Infinity;
    while (this.#nextTimeNs <= timeNs) {
      const { fault, does, whole } = this.#moments[this.#place++];
      if (fault === undefined) this.#heal(timeNs);
      else if (does === "begin") this.#begin(fault, timeNs, whole ?? fault);
      else this.#end(fault, timeNs);
      if (does === "end" && whole !== undefined) this.#watcher.end(whole);
    }
    this.#watcher.settle(timeNs);
    this.#awaitNext();
  }

  /** Infinity if nothing is left. */
  get #nextTimeNs(): Nanos {
    return this.#moments[this.#place]?.timeNs ?? Infinity;
  }

  /** Schedules the next moment. An added fault may come before the scheduled one, which then finds nothing to do. */
  #awaitNext(): void {
    if (this.#nextTimeNs >= this.#scheduledNs) return;
    this.#scheduledNs = this.#nextTimeNs;
    this.#schedule(this.#scheduledNs);
  }

  #begin(fault: NetworkFault, timeNs: Nanos, whole: NetworkFault): void {
    this.#active.add(fault);
    this.#target.begin(fault, timeNs, whole);
    this.#watcher.begin(whole);
  }

  #end(fault: NetworkFault, timeNs: Nanos): void {
    this.#active.delete(fault);
    this.#target.end(fault, timeNs);
  }

  /** Ends the active faults, including the coming cuts of flapping links. A pause keeps its own end. */
  #heal(timeNs: Nanos): void {
    const later = this.#moments
      .slice(this.#place)
      .filter(({ sinceNs, fault }) => sinceNs >= timeNs || fault?.kind === "pause");
    this.#moments.splice(this.#place, Infinity, ...later);
    for (const fault of this.#active) if (fault.kind !== "pause") this.#end(fault, timeNs);
    this.#watcher.heal();
  }

  #add(moments: readonly Moment[]): void {
    this.#faults += moments.length;
    // Each fault has a beginning and an end, and a run may add as many faults as it started with.
    assert(this.#faults <= 4 * FAULTS_MAX, "too many faults for one run");
    // The sort is stable, so equal moments keep the order of insertion.
    const rest = [...this.#moments.slice(this.#place), ...moments];
    this.#moments = rest.sort((a, b) => a.timeNs - b.timeNs || RANKS[a.does] - RANKS[b.does]);
    this.#place = 0;
  }
}

/** The number of separate cuts that a flapping fault consists of; 1 for other faults. */
export function cutsOf(fault: FaultDirective): number {
  if (fault.kind !== "flap") return 1;
  return Math.ceil((fault.forNs ?? 0) / (fault.downNs + fault.upNs));
}

function momentsOfFault(fault: NetworkFault): Moment[] {
  const moments = withoutFlapping(fault).flatMap((part) => momentsOf(part, fault));
  const last = moments.at(-1);
  return last?.does === "end" ? moments.with(moments.length - 1, { ...last, whole: fault }) : moments;
}

/** Splits a flapping fault into its cuts. */
function withoutFlapping(fault: NetworkFault): NetworkFault[] {
  if (fault.kind !== "flap") return [fault];
  const { links, atNs, downNs, upNs } = fault;
  const endNs = faultEndNs(fault);
  return Array.from({ length: cutsOf(fault) }, (_, cut) => {
    const fromNs = atNs + cut * (downNs + upNs);
    return { kind: "cut", links, atNs: fromNs, forNs: Math.min(downNs, endNs - fromNs) };
  });
}

function momentsOf(fault: NetworkFault, whole: NetworkFault): Moment[] {
  const sinceNs = whole.atNs;
  const endNs = faultEndNs(fault);
  const begin: Moment = { timeNs: fault.atNs, does: "begin", fault, whole, sinceNs };
  return endNs === Infinity ? [begin] : [begin, { timeNs: endNs, does: "end", fault, sinceNs }];
}
