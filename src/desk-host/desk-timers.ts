import type { Nanos } from "../core/units.ts";
import type { ActorContext, TimerHandle } from "../kernel/actor.ts";
import { laterNs } from "../core/instants.ts";

interface Timer {
  readonly handle: TimerHandle;
  readonly run: () => void;
  /** The agent that set it, and that alone may cancel it; undefined for the desk's own. */
  readonly agent: number | undefined;
}

/** All of a desk's timers: maps the kernel's timer numbers to callbacks. */
export class DeskTimers {
  readonly #context: () => ActorContext;
  readonly #pending = new Map<number, Timer>();
  #next = 0;

  constructor(context: () => ActorContext) {
    this.#context = context;
  }

  /** @returns a number by which it is canceled */
  after(delayNs: Nanos, run: () => void, agent?: number): number {
    const context = this.#context();
    // Numbers are int32 to the kernel; those that come round again are long over.
    const number = this.#next;
    this.#next = (this.#next + 1) & 0x3fff_ffff;
    const { nowNs } = context;
    const atNs = Math.ceil(nowNs + delayNs);
    // On an old desk a short delay would be rounded away, and a timer that sets itself again would stop the clock.
    const handle = context.setTimer(atNs === nowNs && delayNs >= 1 ? laterNs(nowNs) : atNs, number);
    this.#pending.set(number, { handle, run, agent });
    return number;
  }

  /** Also cancels a timer that has fired but is still queued. */
  cancel(number: number, agent?: number): void {
    const timer = this.#pending.get(number);
    if (timer === undefined || timer.agent !== agent) return;
    this.#context().cancelTimer(timer.handle);
    this.#pending.delete(number);
  }

  onTimer(number: number): void {
    const timer = this.#pending.get(number);
    this.#pending.delete(number);
    timer?.run();
  }
}
