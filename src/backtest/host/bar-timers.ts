import type { Nanos } from "../../core/units.ts";

interface Timer<Tag> {
  readonly id: number;
  readonly dueNs: Nanos;
  readonly tag: Tag;
}

/** The timers of a backtest's agent. */
export class BarTimers<Tag = number> {
  /** Canceled ones count until their time. */
  isEmpty = true;
  /** Latest first, once sorted. */
  readonly #timers: Timer<Tag>[] = [];
  readonly #live = new Set<number>();
  #areSorted = true;
  #lastId = 0;

  get nextNs(): Nanos {
    const timers = this.#timers;
    if (!this.#areSorted) timers.sort((a, b) => b.dueNs - a.dueNs || b.id - a.id);
    this.#areSorted = true;
    return timers.at(-1)?.dueNs ?? Infinity;
  }

  /** @returns its id */
  set(dueNs: Nanos, tag: Tag): number {
    const timer = { id: ++this.#lastId, dueNs, tag };
    this.#areSorted &&= dueNs < (this.#timers.at(-1)?.dueNs ?? Infinity);
    this.#timers.push(timer);
    this.#live.add(timer.id);
    this.isEmpty = false;
    return timer.id;
  }

  cancel(id: number): void {
    this.#live.delete(id);
  }

  /** A timer that `onTimer` sets waits for the next call, however short it is. */
  fire(nowNs: Nanos, onTimer: (tag: Tag) => void): void {
    const timers = this.#timers;
    if (this.nextNs > nowNs) return;
    const due = timers.splice(timers.findLastIndex(({ dueNs }) => dueNs > nowNs) + 1);
    this.isEmpty = timers.length === 0;
    for (const { id, tag } of due.toReversed()) if (this.#live.delete(id)) onTimer(tag);
  }
}
