import { assert } from "../../../core/assert.ts";
import type { Nanos } from "../../../core/units.ts";
import type { MarketEvent } from "../../model/market-event.ts";
import { FEATURE_KINDS } from "./feature-kinds.ts";
import { MarketTouch } from "../market-touch.ts";
import type { FeatureDeclaration, FeatureSpec } from "./feature-spec.ts";
import { DECLARED, isSameFeature, problemsOfFeature, settleFeature } from "./feature-spec.ts";
import { MarketFeatures } from "./market-features.ts";

/** How many features a desk may have, each in all of its markets. */
export const FEATURES_MAX = 1_024;

/**
 * A desk's features, computed per market from events as they are received. A value does not depend on later events, on
 * other reads, or on whether the run is live or replayed, so a model is trained on exactly what its agent will see.
 */
export class FeatureStore {
  readonly #specs: FeatureSpec[] = [];
  readonly #places = new Map<string, number>();
  readonly #markets: readonly MarketFeatures[];
  readonly #touches: readonly MarketTouch[];

  constructor(markets: number) {
    this.#markets = Array.from({ length: markets }, () => new MarketFeatures());
    this.#touches = Array.from({ length: markets }, (_, market) => new MarketTouch(market));
  }

  /** By place. */
  get specs(): readonly FeatureSpec[] {
    return this.#specs;
  }

  /** Adds a feature, which begins with the next event. A second declaration of the same changes nothing. */
  declare(declaration: FeatureDeclaration): void {
    const { name, kind } = declaration;
    // An agent's types are gone when it runs.
    const strange = Object.keys(declaration).filter((key) => !DECLARED.has(key));
    assert(strange.length === 0, () => `the feature ${name} has no ${strange.join(", ")}`);
    assert(Object.hasOwn(FEATURE_KINDS, kind), () => `the feature ${name}: there is no kind ${kind}`);
    const problems = problemsOfFeature(declaration).map(([parameter, message]) => `${parameter}: ${message}`);
    assert(problems.length === 0, () => `the feature ${name}: ${problems.join("; ")}`);
    this.adopt(settleFeature(declaration));
  }

  /** The same for a feature that another store has. */
  adopt(spec: FeatureSpec): void {
    const { name } = spec;
    const known = this.#specs[this.#places.get(name) ?? -1];
    if (known !== undefined) {
      assert(isSameFeature(known, spec), () => `the feature ${name} is declared twice, each time as something else`);
      return;
    }
    assert(this.#specs.length < FEATURES_MAX, `a desk has at most ${FEATURES_MAX} features`);
    this.#places.set(name, this.#specs.length);
    this.#specs.push(spec);
    for (const market of this.#markets) market.add(FEATURE_KINDS[spec.kind], spec.parameters);
  }

  /** @returns its index; undefined if it was not declared */
  find(name: string): number | undefined {
    return this.#places.get(name);
  }

  /** Applies an event received at `nowNs`, which never decreases. */
  onMarketEvent(event: MarketEvent, nowNs: Nanos): void {
    const features = this.#markets[event.market];
    switch (event.kind) {
      case "trade":
        features.onTrade(event, nowNs);
        break;
      case "ticker":
      case "bar":
      case "markPrice":
      case "fundingRate":
      case "liquidation":
        features.onStatistics(event, nowNs);
        break;
      default: {
        const quote = this.#touches[event.market].quoteOf(event);
        if (quote !== undefined) features.onQuote(quote, nowNs);
      }
    }
  }

  /** Whether a market's data can be trusted from that time on. */
  onFeedState(market: number, isDegraded: boolean, nowNs: Nanos): void {
    this.#markets[market].setBlind(isDegraded, nowNs);
  }

  /** A feature's value at that time, which is not before the last event. @returns NaN while too little is known */
  valueAt(market: number, place: number, nowNs: Nanos): number {
    return this.#markets[market].valueAt(place, nowNs);
  }
}
