import type { MarketEvent } from "../../model/market-event.ts";
import type { Feature } from "./feature.ts";

/** The latest value of a statistic that the venue publishes for an instrument. */
export class StatisticsFeature implements Feature {
  value = Number.NaN;
  readonly #read: (event: MarketEvent) => number | undefined;

  /** @param read undefined for events that lack the statistic */
  constructor(read: (event: MarketEvent) => number | undefined) {
    this.#read = read;
  }

  onStatistics(event: MarketEvent): void {
    this.value = this.#read(event) ?? this.value;
  }
}
