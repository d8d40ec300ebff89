/** A series that is being computed from others. It sees them as they were at the close of its bar. */
export interface Reading {
  readonly closeMs: number;
  /** The close of its bar before that one, or else the opening of that one. */
  readonly previousCloseMs: number;
  /** Hears of each series that is read. */
  onInput(input: SeriesValues, hasValue: boolean): void;
}

/** Hides the rows of a series that were computed before their bars closed. Such a series has a row for each bar. */
export interface Curtain {
  /** How many of the last rows. */
  readonly hidden: number;
  /** The timeline's step at the last bar that has closed, and how many closed in it. */
  readonly step: number;
  readonly barsInStep: number;
}

/** All rows of a series. */
export interface Column {
  readonly ring: Float64Array;
  readonly count: number;
}

/** Keeps all values of a series for a chart. A row has a closing time, and then the lines. */
export interface SeriesLog {
  /** Ignores a row that closes no later than its last. */
  add(rows: ArrayLike<number>, at: number): void;
  /** Forgets the rows that were computed ahead of this close. */
  dropAfter(closeMs: number): void;
}

/** What the series of one strategy share. */
export class Timeline {
  /** Counts the closes that the strategy is given; 0 before the first bar. A crossing lasts for one step. */
  step = 0;
  /** Whether the strategy has had the present step, so that the next bar begins another. */
  isShown = true;
  /** Whether a series waits for the other bars of its close. */
  hasDueSeries = false;
  closeMs = -Infinity;
  /** The close of the step before the present one. */
  previousCloseMs = -Infinity;
  reading: Reading | undefined;
  /** How many values each series keeps. */
  size = 2;
  readonly warnings = new Set<string>();
  onWarning: ((text: string) => void) | undefined;
  /** Hears that a handler wants a value from before the first. It may compute the series anew, from further back. */
  onMissing: ((values: SeriesValues, back: number) => void) | undefined;

  /** Called before each bar is added. */
  advance(closeMs: number): void {
    if (this.isShown) {
      this.step++;
      this.previousCloseMs = this.closeMs;
    }
    this.isShown = false;
    if (closeMs > this.closeMs) this.closeMs = closeMs;
  }

  /** Tells the person who runs the strategy, once. */
  warn(text: string): void {
    if (this.warnings.has(text)) return;
    this.warnings.add(text);
    this.onWarning?.(text);
  }
}

/** The recent values of one series, from its first on. Each row of the ring has a closing time and then the lines. */
export class SeriesValues {
  readonly title: string;
  readonly lines: readonly string[];
  readonly timeline: Timeline;
  /** The rows to keep, if more than the timeline's size. */
  depth = 0;
  log: SeriesLog | undefined;
  #version = 0;
  #curtain: Curtain | undefined;
  /** Room for the hidden rows. */
  #spare = 0;
  readonly #width: number;
  #ring: Float64Array;
  /** The ring's rows less one. Their number is a power of two. */
  #mask = 1;
  /** With the hidden ones. */
  #count = 0;
  #step = 0;
  #rowsInStep = 0;

  constructor(title: string, lines: readonly string[], timeline: Timeline) {
    this.title = title;
    this.lines = lines;
    this.timeline = timeline;
    this.#width = lines.length + 1;
    this.#ring = new Float64Array(2 * this.#width);
  }

  get count(): number {
    return this.#curtain === undefined ? this.#count : Math.max(0, this.#count - this.#curtain.hidden);
  }

  /** Changes whenever a value does. */
  get version(): number {
    return this.#version - (this.#curtain?.hidden ?? 0);
  }

  get column(): Column {
    return { ring: this.#ring, count: this.#count };
  }

  get isReady(): boolean {
    const { reading } = this.timeline;
    return reading === undefined ? this.count > 0 : this.#rowAt(reading.closeMs) >= 0;
  }

  /** How many rows have come since the close before this one. */
  get newRows(): number {
    const { reading, step } = this.timeline;
    if (reading !== undefined) return this.#rowAt(reading.closeMs) - this.#rowAt(reading.closeMs - 1);
    const curtain = this.#curtain;
    if (curtain !== undefined) return curtain.step === step ? Math.min(curtain.barsInStep, this.count) : 0;
    return this.#step === step ? this.#rowsInStep : 0;
  }

  hideBehind(curtain: Curtain, rowsMax: number): void {
    this.#curtain = curtain;
    this.#spare = rowsMax;
  }

  /** Takes the place of all its rows. The column is shared, so none may be pushed afterwards. */
  adopt({ ring, count }: Column): void {
    this.#ring = ring;
    this.#mask = ring.length / this.#width - 1;
    this.#count = count;
    this.#version = count;
    if (this.log !== undefined) for (let row = 0; row < count; row++) this.log.add(ring, row * this.#width);
  }

  push(closeMs: number, result: number | Readonly<Record<string, number>>): void {
    if (this.#count === this.#mask + 1) this.#growIfWanted();
    const ring = this.#ring;
    const at = (this.#count++ & this.#mask) * this.#width;
    ring[at] = closeMs;
    if (typeof result === "number") ring[at + 1] = result;
    else for (let line = 0; line < this.lines.length; line++) ring[at + 1 + line] = result[this.lines[line]];
    this.log?.add(ring, at);

    const { step } = this.timeline;
    this.#rowsInStep = this.#step === step ? this.#rowsInStep + 1 : 1;
    this.#step = step;
    this.#version++;
  }

  /** @returns NaN if there is no such value */
  read(line: number, back: number): number {
    const { reading } = this.timeline;
    const row = (reading === undefined ? this.count - 1 : this.#rowAt(reading.closeMs)) - back;
    const hasValue = row >= 0 && this.#count - 1 - row <= this.#mask;
    reading?.onInput(this, hasValue);
    return hasValue ? this.#ring[(row & this.#mask) * this.#width + 1 + line] : NaN;
  }

  /** Forgets all rows, so that they can be computed again. @returns what to call once they are, since they are no news */
  restart(): () => void {
    const step = this.#step;
    const rowsInStep = this.#rowsInStep;
    this.#count = 0;
    this.#version++;
    return () => {
      this.#step = step;
      this.#rowsInStep = rowsInStep;
      if (this.#count > 0 && this.log !== undefined) this.#logRestated(this.log);
    };
  }

  /** What the strategy has seen stays in the log. The last value, computed anew, holds from its last close on. */
  #logRestated(log: SeriesLog): void {
    const { isShown, closeMs, previousCloseMs } = this.timeline;
    const at = ((this.#count - 1) & this.#mask) * this.#width;
    log.dropAfter(this.#ring[at]);
    log.add(this.#ring.slice(at, at + this.#width).with(0, (isShown ? closeMs : previousCloseMs) + 1), 0);
  }

  /** The last row that had closed by a time; -1 if none is kept. */
  #rowAt(closeMs: number): number {
    const oldest = Math.max(0, this.#count - 1 - this.#mask);
    let low = oldest - 1;
    let high = this.count - 1;
    // The newest row is tried first, because it is nearly always the one.
    for (let middle = high; low < high; middle = Math.ceil((low + high) / 2)) {
      if (this.#ring[(middle & this.#mask) * this.#width] <= closeMs) low = middle;
      else high = middle - 1;
    }
    return low < oldest ? -1 : low;
  }

  #growIfWanted(): void {
    if (this.#count > Math.max(this.depth, this.timeline.size) + this.#spare) return;
    const factor = this.#count < 512 ? 16 : 2;
    const ring = new Float64Array(factor * this.#ring.length);
    ring.set(this.#ring);
    this.#ring = ring;
    this.#mask = factor * this.#count - 1;
  }
}
