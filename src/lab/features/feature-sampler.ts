import type { Nanos } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import type { FeatureSpec } from "../../desk/signal/features/feature-spec.ts";
import { FeatureStore } from "../../desk/signal/features/feature-store.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { FeatureTable } from "./feature-table.ts";

/**
 * Writes down a desk's features at equal intervals while its run is made again. It computes them anew, from the same
 * definitions and the same events at the same times, so a sample is what an agent of the desk would have read then.
 */
export class FeatureSampler implements DeskObserver {
  readonly table = new FeatureTable();
  readonly #desk: Desk;
  readonly #everyNs: Nanos;
  readonly #markets: number;
  readonly #features: FeatureStore;
  readonly #mids: FeatureStore;
  /** Markets with a gap in their data: the mid is unknown, and later samples would look unchanged. */
  readonly #degraded = new Set<number>();
  #nextNs: Nanos;

  /** @param startNs when the desk starts; samples are taken at the later multiples of `everyNs` */
  constructor(desk: Desk, everyNs: Nanos, startNs: Nanos = 0) {
    this.#desk = desk;
    this.#everyNs = everyNs;
    this.#nextNs = (Math.floor(startNs / everyNs) + 1) * everyNs;
    this.#markets = desk.path.portfolio.listing.markets.length;
    this.#features = new FeatureStore(this.#markets);
    this.#mids = new FeatureStore(this.#markets);
    this.#mids.declare({ name: "mid", kind: "mid" });
    desk.observers.add(this);
  }

  get specs(): readonly FeatureSpec[] {
    return this.#features.specs;
  }

  onMarketEvent(event: MarketEvent): void {
    const { nowNs, features } = this.#desk.signals;
    // What is sampled at a time is known when that time is over.
    this.#sampleBefore(nowNs);
    for (const { name, kind, parameters } of features.specs.slice(this.specs.length)) {
      this.#features.adopt({ name, kind, parameters });
    }
    this.#features.onMarketEvent(event, nowNs);
    this.#mids.onMarketEvent(event, nowNs);
  }

  onFeedState(market: number, isDegraded: boolean): void {
    const { nowNs } = this.#desk.signals;
    this.#sampleBefore(nowNs);
    this.#features.onFeedState(market, isDegraded, nowNs);
    if (isDegraded) this.#degraded.add(market);
    else this.#degraded.delete(market);
  }

  /** The run is over: samples up to its end follow from what was last received. */
  finish(endNs: Nanos): void {
    this.#sampleBefore(endNs + 1);
  }

  #sampleBefore(nowNs: Nanos): void {
    for (; this.#nextNs < nowNs; this.#nextNs += this.#everyNs) {
      for (let market = 0; market < this.#markets; market++) {
        const mid = this.#degraded.has(market) ? Number.NaN : this.#mids.valueAt(market, 0, this.#nextNs);
        this.table.begin(this.#nextNs, market, mid);
        for (const place of this.specs.keys()) {
          this.table.add(place, this.#features.valueAt(market, place, this.#nextNs));
        }
      }
    }
  }
}
