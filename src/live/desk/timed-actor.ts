import type { Actor, ActorContext } from "../../kernel/actor.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MICROSECOND, NS_PER_MILLISECOND } from "../../core/units.ts";

/** How far the run's time may trail the clock. It covers a late wake-up, which the next idle moment makes up for. */
const TRAIL_NS_MAX = 10 * NS_PER_MILLISECOND;

export interface Timing {
  /** How far the run's time is behind the clock. */
  trailNs(): Nanos;
  onBegin?(): void;
  onHandled?(spentNs: Nanos): void;
}

/**
 * An actor that is busy for as long as it really computes. A run that goes by the clock then knows when it falls behind: what
 * comes meanwhile waits in its mailbox, and its timers come late by as much as they do.
 *
 * Time that passes outside its handlers counts too, once the run trails the clock. Otherwise a busy actor would fall ever
 * further behind, and its timers would seem punctual and its prices fresh.
 */
export class TimedActor implements Actor {
  readonly #actor: Actor;
  readonly #timing: Timing;

  constructor(actor: Actor, timing: Timing) {
    this.#actor = actor;
    this.#timing = timing;
  }

  onStart(context: ActorContext): void {
    const startMs = this.#begin();
    this.#actor.onStart?.(context);
    this.#spendSince(context, startMs);
  }

  onMessage(context: ActorContext, words: Int32Array, at: number): void {
    const startMs = this.#begin();
    this.#actor.onMessage(context, words, at);
    this.#spendSince(context, startMs);
  }

  onTimer(context: ActorContext, tag: number): void {
    const startMs = this.#begin();
    this.#actor.onTimer?.(context, tag);
    this.#spendSince(context, startMs);
  }

  admits(context: ActorContext, at: number): boolean {
    return this.#actor.admits?.(context, at) ?? true;
  }

  shedLoad(events: number): boolean {
    return this.#actor.shedLoad?.(events) === true;
  }

  #begin(): number {
    this.#timing.onBegin?.();
    return performance.now();
  }

  /** What was sent has left already: nothing waits for the end of the computing but what comes next. */
  #spendSince(context: ActorContext, startMs: number): void {
    const computedNs = (performance.now() - startMs) * NS_PER_MILLISECOND;
    const exactNs = Math.max(computedNs, this.#timing.trailNs() - TRAIL_NS_MAX);
    // Finer digits are noise, and would take a tenth of a maker's tape.
    const spentNs = Math.ceil(exactNs / NS_PER_MICROSECOND) * NS_PER_MICROSECOND;
    context.spend(spentNs);
    this.#timing.onHandled?.(spentNs);
  }
}
