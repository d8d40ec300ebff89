import type { Nanos } from "../../../core/units.ts";
import type { MarketEvent, QuoteEvent, TradeEvent } from "../../model/market-event.ts";
import type { Feature } from "./feature.ts";
import type { FEATURE_KINDS, FeatureKindName, FeatureParameters } from "./feature-kinds.ts";
import { Steps } from "./steps.ts";

/** All features of one market, and the steps of time that they share. */
export class MarketFeatures {
  /** By place. */
  readonly #features: Feature[] = [];
  /** By place: undefined for those that need no time. */
  readonly #stepsOf: (Steps | undefined)[] = [];
  readonly #steps: Steps[] = [];
  #isBlind = false;

  add({ create }: (typeof FEATURE_KINDS)[FeatureKindName], parameters: FeatureParameters): void {
    const feature = create(parameters);
    const steps = parameters.everyNs === 0 ? undefined : this.#ofLength(parameters.everyNs);
    steps?.add(feature);
    this.#features.push(feature);
    this.#stepsOf.push(steps);
  }

  onQuote(quote: QuoteEvent, nowNs: Nanos): void {
    this.#advance(nowNs);
    for (const steps of this.#steps) steps.onQuote(quote);
    for (const feature of this.#features) feature.onQuote?.(quote);
  }

  onTrade(trade: TradeEvent, nowNs: Nanos): void {
    this.#advance(nowNs);
    for (const feature of this.#features) feature.onTrade?.(trade);
  }

  onStatistics(event: MarketEvent, nowNs: Nanos): void {
    this.#advance(nowNs);
    for (const feature of this.#features) feature.onStatistics?.(event, nowNs);
  }

  setBlind(isBlind: boolean, nowNs: Nanos): void {
    this.#isBlind = isBlind;
    for (const steps of this.#steps) steps.setBlind(isBlind, nowNs);
  }

  valueAt(place: number, nowNs: Nanos): number {
    this.#stepsOf[place]?.advance(nowNs);
    const { value, expiresNs = Infinity } = this.#features[place];
    return nowNs > expiresNs ? Number.NaN : value;
  }

  #advance(nowNs: Nanos): void {
    for (const steps of this.#steps) {
      steps.advance(nowNs);
      steps.onEvent();
    }
  }

  #ofLength(stepNs: Nanos): Steps {
    const known = this.#steps.find((steps) => steps.stepNs === stepNs);
    if (known !== undefined) return known;
    const steps = new Steps(stepNs, this.#isBlind);
    this.#steps.push(steps);
    return steps;
  }
}
