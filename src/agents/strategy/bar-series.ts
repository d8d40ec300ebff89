import { startOfBar } from "../../core/bar-interval.ts";
import type { Bar } from "../bar.ts";

/** Gathers trades or short bars of one market into bars of an interval. An interval without any has no bar. */
export class BarGatherer {
  readonly #intervalMs: number;
  readonly #onBar: (bar: Bar) => void;
  #forming: { -readonly [Key in keyof Bar]: Bar[Key] } | undefined;
  #sinceMs: number | undefined;

  /** @param sinceMs from when on it gets everything, by default its first part; a bar that opened earlier is dropped */
  constructor(intervalMs: number, onBar: (bar: Bar) => void, sinceMs?: number) {
    this.#intervalMs = intervalMs;
    this.#onBar = onBar;
    this.#sinceMs = sinceMs;
  }

  add(part: Bar): void {
    this.closeBy(part.openMs);
    const bar = this.#forming;
    if (bar === undefined) {
      const openMs = startOfBar(part.openMs, this.#intervalMs);
      this.#sinceMs ??= part.openMs;
      if (openMs >= this.#sinceMs) this.#forming = { ...part, openMs, closeMs: openMs + this.#intervalMs };
    } else {
      bar.high = Math.max(bar.high, part.high);
      bar.low = Math.min(bar.low, part.low);
      bar.close = part.close;
      bar.volume += part.volume;
    }
    this.closeBy(part.closeMs);
  }

  closeBy(timeMs: number): void {
    const bar = this.#forming;
    if (bar === undefined || timeMs < bar.closeMs) return;
    this.#forming = undefined;
    this.#onBar(bar);
  }
}

/** The recent bars of one market and interval. */
export class BarSeries {
  /** Indicators and longer intervals. */
  readonly readers: { add(bar: Bar): void }[] = [];
  /** How many bars it has ever had. */
  count = 0;
  last: Bar | undefined;
  readonly #ring: Bar[] = [];
  readonly #size: number;
  #next = 0;

  constructor(size: number) {
    this.#size = size;
  }

  add(bar: Bar): void {
    this.#ring[this.#next] = bar;
    if (++this.#next === this.#size) this.#next = 0;
    this.count++;
    this.last = bar;
    if (this.readers.length > 0) for (const reader of this.readers) reader.add(bar);
  }

  /** Oldest first. */
  recent(count: number): Bar[] {
    const bars: Bar[] = [];
    for (let at = Math.max(0, this.count - count); at < this.count; at++) bars.push(this.#ring[at % this.#size]);
    return bars;
  }
}
