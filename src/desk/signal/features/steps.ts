import type { Nanos } from "../../../core/units.ts";
import type { QuoteEvent } from "../../model/market-event.ts";
import type { Bar, Feature } from "./feature.ts";

/**
 * How many steps may end without an event before a market's features stand still until the next one. It bounds the work
 * after a silence; no window is longer, so all of them are empty by then.
 */
export const QUIET_STEPS_MAX = 1_000;

/**
 * Cuts a market's time into steps of equal length, from the run's start on, for the features that need them. A step is
 * closed by the first read or event after its end; features are the same either way.
 */
export class Steps {
  readonly stepNs: Nanos;
  readonly #features: Feature[] = [];
  /** Features that start with the next event; they never see a step that began earlier. */
  readonly #joining: Feature[] = [];
  /** The current step, and how many have ended since the last event. */
  #step = -1;
  #quiet = QUIET_STEPS_MAX;
  #isBlind: boolean;
  /** The mid's bar of the current step; 0 before there was a mid. */
  readonly #bar = { highTicks: 0, lowTicks: 0, closeTicks: 0 } satisfies Bar;

  constructor(stepNs: Nanos, isBlind: boolean) {
    this.stepNs = stepNs;
    this.#isBlind = isBlind;
  }

  add(feature: Feature): void {
    this.#joining.push(feature);
  }

  /** Ends every step that is over at that time. */
  advance(nowNs: Nanos): void {
    const step = Math.floor(nowNs / this.stepNs);
    if (step <= this.#step) return;
    const quietMax = this.#isBlind ? 1 : QUIET_STEPS_MAX;
    const ending = Math.max(0, Math.min(step - this.#step, quietMax - this.#quiet));
    for (let ended = 0; ended < ending; ended++) this.#end();
    this.#quiet += ending;
    this.#step = step;
  }

  /**
   * Whether the market's data may miss something from now on. Then a step in which nothing comes is left out: it would look
   * like a calm market, and the first price after it like a breakout.
   */
  setBlind(isBlind: boolean, nowNs: Nanos): void {
    this.advance(nowNs);
    this.#isBlind = isBlind;
  }

  /** Notes an event in the current step. */
  onEvent(): void {
    this.#quiet = 0;
    if (this.#joining.length > 0) this.#features.push(...this.#joining.splice(0));
  }

  onQuote({ bidTicks, askTicks }: QuoteEvent): void {
    // Without one of the sides there is no mid, and the last one stands.
    if (bidTicks === 0 || askTicks === 0) return;
    const mid = (bidTicks + askTicks) / 2;
    const bar = this.#bar;
    if (bar.closeTicks === 0) bar.highTicks = bar.lowTicks = mid;
    else if (mid > bar.highTicks) bar.highTicks = mid;
    else if (mid < bar.lowTicks) bar.lowTicks = mid;
    bar.closeTicks = mid;
  }

  #end(): void {
    const bar = this.#bar;
    for (const feature of this.#features) {
      if (bar.closeTicks !== 0) feature.onBar?.(bar);
      feature.onStepEnd?.();
    }
    bar.highTicks = bar.lowTicks = bar.closeTicks;
  }
}
