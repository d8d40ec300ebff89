import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";

/** For how long a provider must be on time after it was late once. */
const FIRST_CALM_NS = 3 * NS_PER_SECOND;
/** Each relapse makes that time so many times longer. */
const RELAPSE_FACTOR = 5;
/** As in the 99th percentile, one message in so many may be late. */
const MESSAGES_PER_STRAGGLER = 100;

/**
 * Follows a provider whose percentile of delays is bad, and tells when its delays are over. The percentile itself
 * remembers a hiccup for up to two minutes.
 */
export class DelayRecovery {
  readonly #delayNsMax: Nanos;
  #calmNs: Nanos = FIRST_CALM_NS;
  #hasRecovered = false;
  /** The first message that was on time after the last spell of late ones, and the counts since then. */
  #onTimeSinceNs: Nanos = Infinity;
  #messages = 0;
  #lateMessages = 0;

  constructor(delayNsMax: Nanos) {
    this.#delayNsMax = delayNsMax;
  }

  get hasRecovered(): boolean {
    return this.#hasRecovered;
  }

  /** Only a message can show a recovery, since silence may be the next stall. */
  onDelay(delayNs: Nanos, receiveNs: Nanos): void {
    this.#messages++;
    if (delayNs <= this.#delayNsMax) {
      this.#onTimeSinceNs = Math.min(this.#onTimeSinceNs, receiveNs);
      this.#hasRecovered ||= receiveNs - this.#onTimeSinceNs >= this.#calmNs;
      return;
    }
    this.#lateMessages++;
    const isStraggler = this.#lateMessages <= Math.max(1, this.#messages / MESSAGES_PER_STRAGGLER);
    if (!isStraggler || this.#onTimeSinceNs === Infinity) this.#onLateSpell();
  }

  #onLateSpell(): void {
    if (this.#hasRecovered) this.#calmNs *= RELAPSE_FACTOR;
    this.#hasRecovered = false;
    this.#onTimeSinceNs = Infinity;
    this.#messages = 0;
    this.#lateMessages = 0;
  }
}
