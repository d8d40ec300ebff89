import type { Nanos } from "../../../core/units.ts";
import type { MarketEvent } from "../../model/market-event.ts";
import type { Feature } from "./feature.ts";

/** The latest value of a statistic that the venue publishes for an instrument. */
export class StatisticsFeature implements Feature {
  value = Number.NaN;
  expiresNs: Nanos = Infinity;
  readonly #ageNsMax: Nanos;
  readonly #read: (event: MarketEvent) => number | undefined;

  /** @param read undefined for events that lack the statistic */
  constructor(read: (event: MarketEvent) => number | undefined, ageNsMax: Nanos = Infinity) {
    this.#ageNsMax = ageNsMax;
    this.#read = read;
  }

  onStatistics(event: MarketEvent, nowNs: Nanos): void {
    const value = this.#read(event);
    if (value === undefined) return;
    this.value = value;
    this.expiresNs = nowNs + this.#ageNsMax;
  }
}
