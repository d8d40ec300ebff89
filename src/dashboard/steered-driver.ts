import { once } from "node:events";
import type { Nanos } from "../core/units.ts";
import { NS_PER_MILLISECOND } from "../core/units.ts";
import type { Driver, RunEnd, RunOptions } from "../kernel/driver.ts";
import type { VirtualDriver } from "../kernel/virtual-driver.ts";

/** How far a paused run advances after an input, so that a busy receiver gets to handle it. */
const STEP_NS = NS_PER_MILLISECOND;

/** A virtual driver that can be paused, and whose pace can change. Neither affects the run's events. */
export class SteeredDriver implements Driver {
  readonly #driver: VirtualDriver;
  #leg = new AbortController();
  #stepToNs: Nanos | undefined;
  #headStartNs: Nanos;
  pace: number;
  phase: "running" | "paused" | "ended" = "running";

  /** @param headStartNs up to here it goes as fast as it can, unless it is steered */
  constructor(driver: VirtualDriver, pace: number, headStartNs: Nanos = 0) {
    this.#headStartNs = headStartNs;
    this.#driver = driver;
    this.pace = pace;
  }

  async run(options: RunOptions = {}): Promise<RunEnd> {
    const { signal: stop, untilNs = Infinity } = options;
    try {
      for (;;) {
        if (stop?.aborted === true) return "stopped";
        this.#leg = new AbortController();
        const signal = AbortSignal.any(stop ? [stop, this.#leg.signal] : [this.#leg.signal]);
        if (this.#headStartNs > 0) {
          this.#driver.setPace(Infinity);
          await this.#driver.run({ ...options, signal, untilNs: Math.min(untilNs, this.#headStartNs) });
          this.#headStartNs = 0;
          this.#driver.setPace(this.pace);
        } else if (this.phase !== "paused") {
          const end = await this.#driver.run({ ...options, signal });
          if (end !== "stopped") return end;
        } else if (this.#stepToNs === undefined) await once(signal, "abort");
        else {
          await this.#driver.run({ ...options, signal, untilNs: Math.min(untilNs, this.#stepToNs) });
          if (!signal.aborted) this.#stepToNs = undefined;
          this.#driver.setPace(this.pace);
        }
      }
    } finally {
      this.phase = "ended";
    }
  }

  hand(to: number, records: Int32Array): void {
    this.#driver.hand(to, records);
  }

  steer(change: { readonly pace?: number; readonly phase?: "running" | "paused" }): void {
    Object.assign(this, change);
    this.#driver.setPace(this.pace);
    this.#leg.abort();
  }

  /** Lets an input enter right after the last event, even if the run is paused or lags behind its pace. */
  enter(hand: (driver: VirtualDriver) => void): void {
    this.steer({});
    this.#stepToNs = this.#driver.entryNs + STEP_NS;
    hand(this.#driver);
  }
}
