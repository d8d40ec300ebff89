import type { Nanos } from "../core/units.ts";
import type { Clock } from "./clock.ts";
import type { RunEnd, RunOptions } from "./driver.ts";
import type { ExternalInput, InputSource } from "./external-input.ts";
import type { Kernel } from "./kernel.ts";
import { earlierNs } from "../core/instants.ts";

/** What the drivers differ in. */
export interface Course {
  readonly clock: Clock;
  readonly inputs: InputSource;
  readonly waiting: Waiting;
  /** The last kernel time whose events may happen by now. */
  horizonNs(): Nanos;
  /** Kernel nanoseconds per wall nanosecond. */
  readonly pace: number;
  /** Whether an input should be answered in its own turn of the event loop. */
  readonly isLive?: boolean;
}

/** A slice of events should take about this long: short enough for Ctrl-C, long enough to cost nothing. */
const SLICE_MS = 10;
/** A live run keeps the event loop waiting no longer, beyond the slice that it is in. */
const TURN_MS_MAX = 2;
const SLICE_EVENTS_AT_START = 16;
const SLICE_EVENTS_MAX = 1 << 20;
/** No sleep is longer, because timers of more than 24 days do not exist. */
const SLEEP_MS_MAX = 1_000;
/** Two readings of the clock for the same deadline differ by less. */
const ALARM_SLACK_MS = 0.1;
const PROGRESS_MS = 250;
const NS_PER_MS = 1_000_000;

/** A driver's sleep, which a new input can interrupt. It may also end early for no reason. */
export class Waiting {
  #wake: (() => void) | undefined;
  #isYielding = false;
  /** It outlasts an interrupted sleep and serves the next one, since a live desk is woken hundreds of times a second. */
  #alarm: { readonly dueMs: number; readonly cancel: () => void } | undefined;

  /** When a turn of the event loop was asked for that has not come yet. */
  #turnAskedMs: number | undefined;

  /**
   * Lets the event loop turn. Work that is due waits for no turn, and a new input ends the wait, unless the turn is overdue:
   * events that cause each other would otherwise shut out sockets and signals.
   */
  yield(clock: Clock, isWorkDue: boolean): Promise<void> {
    const nowMs = clock.nowMs();
    if (this.#turnAskedMs === undefined) {
      this.#turnAskedMs = nowMs;
      void clock.yield().then(() => this.#onTurn());
    } else if (nowMs - this.#turnAskedMs > TURN_MS_MAX) return clock.yield();
    if (isWorkDue) return Promise.resolve();
    this.#isYielding = true;
    return new Promise((resolve) => (this.#wake = resolve));
  }

  #onTurn(): void {
    this.#turnAskedMs = undefined;
    if (this.#isYielding) this.end();
  }

  begin(clock: Clock, ms: number): Promise<void> {
    if (clock.alarm === undefined) {
      const sleep = new AbortController();
      this.#wake = () => sleep.abort();
      return clock.sleep(ms, sleep.signal);
    }
    const dueMs = clock.nowMs() + ms;
    if (this.#alarm === undefined || dueMs < this.#alarm.dueMs - ALARM_SLACK_MS) {
      this.#alarm?.cancel();
      this.#alarm = { dueMs, cancel: clock.alarm(ms, () => this.close()) };
    }
    return new Promise((resolve) => (this.#wake = resolve));
  }

  end(): void {
    this.#wake?.();
    this.#wake = undefined;
    this.#isYielding = false;
  }

  /** Ends the sleep, and leaves no timer behind. */
  close(): void {
    this.#alarm?.cancel();
    this.#alarm = undefined;
    this.end();
  }
}

/** Runs a kernel in slices until there is a reason to stop. */
export async function drive(kernel: Kernel, course: Course, options: RunOptions): Promise<RunEnd> {
  const { untilNs = Infinity, eventsMax = Infinity, signal, onProgress, progressMs = PROGRESS_MS } = options;
  const { clock, inputs, waiting } = course;
  const sleepMsMax = onProgress === undefined ? SLEEP_MS_MAX : Math.min(SLEEP_MS_MAX, progressMs);
  const wake = (): void => waiting.end();
  let progressAtMs = clock.nowMs() + progressMs;
  let sliceEvents = SLICE_EVENTS_AT_START;
  signal?.addEventListener("abort", wake);
  try {
    for (;;) {
      if (signal?.aborted === true) return "stopped";
      if (kernel.events >= eventsMax) return "events";
      const { heldNs } = kernel.questions;
      const readyNs = Math.min(kernel.nextTimeNs, inputs.nextTimeNs);
      const nextNs = Math.min(readyNs, heldNs);
      if (nextNs === Infinity && !inputs.isOpen) return "idle";
      const horizonNs = course.horizonNs();
      if (nextNs > untilNs && (!inputs.isOpen || horizonNs >= untilNs)) return "time";

      if (heldNs <= readyNs && heldNs <= untilNs) {
        // The answer itself ends the wait.
        await waiting.begin(clock, sleepMsMax);
      } else if (nextNs <= horizonNs && nextNs <= untilNs) {
        const sliceEnd = Math.min(eventsMax, kernel.events + sliceEvents);
        const startMs = clock.nowMs();
        advance(kernel, course, { untilNs: Math.min(horizonNs, untilNs), eventsMax: sliceEnd });
        const tookMs = clock.nowMs() - startMs;
        if (tookMs > 2 * SLICE_MS) sliceEvents = Math.max(1, sliceEvents >>> 1);
        else if (tookMs < SLICE_MS && kernel.events >= sliceEnd)
          sliceEvents = Math.min(SLICE_EVENTS_MAX, sliceEvents * 2);
        if (course.isLive !== true || kernel.events >= sliceEnd) await clock.yield();
        else await waiting.yield(clock, Math.min(kernel.nextTimeNs, inputs.nextTimeNs) <= course.horizonNs());
      } else {
        const aheadNs = Math.min(nextNs, untilNs) - horizonNs;
        await waiting.begin(clock, Math.min(sleepMsMax, aheadNs / (course.pace * NS_PER_MS)));
      }
      if (onProgress !== undefined && clock.nowMs() >= progressAtMs) {
        onProgress({ timeNs: kernel.nowNs, events: kernel.events, messages: kernel.messages });
        progressAtMs = clock.nowMs() + progressMs;
      }
    }
  } finally {
    waiting.close();
    signal?.removeEventListener("abort", wake);
  }
}

/**
 * Runs the kernel up to a time and lets in the inputs on the way. An input enters when every event before its time has
 * happened, and none at its time or later: so it has the same place among the events wherever the slices are cut, in
 * the run itself as in its replay.
 */
export function advance(
  kernel: Kernel,
  { inputs }: Pick<Course, "inputs">,
  stop: { untilNs: Nanos; eventsMax: number },
): void {
  while (inputs.nextTimeNs <= stop.untilNs && inputs.nextTimeNs < Infinity) {
    kernel.run(earlierNs(inputs.nextTimeNs), stop.eventsMax);
    if (kernel.events >= stop.eventsMax || kernel.questions.heldNs <= inputs.nextTimeNs) return;
    // The kernel was paused.
    if (kernel.nextTimeNs < inputs.nextTimeNs) return;
    enter(kernel, inputs.take());
  }
  kernel.run(stop.untilNs, stop.eventsMax);
}

function enter(kernel: Kernel, input: ExternalInput): void {
  if ("directive" in input) kernel.direct(input.directive, input.timeNs);
  else kernel.inject(input.to, input.records, input.timeNs);
}
