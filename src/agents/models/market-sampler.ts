import { ln } from "../../core/portable-math.ts";
import { FEATURE_KINDS } from "../../desk/signal/features/feature-kinds.ts";
import type { Sample } from "../../learning/samples.ts";
import type { AgentDesk } from "../agent-desk.ts";
import type { Bar } from "../bar.ts";
import { check, mismatch, oneOf } from "../guard/shape.ts";
import type { Market } from "../market.ts";
import type { Adjustment } from "../strategy/adjustment.ts";
import type { Indicators } from "../strategy/indicators/declare-indicators.ts";
import { priceOf, qtyOf } from "../strategy/plain-numbers.ts";
import { isOfBook } from "./model-features.ts";
import type { BookFeature, ColumnFeature, IndicatorFeature, ModelFeatures, OwnFeature } from "./model-features.ts";

export interface ForecastSample extends Sample {
  /** What the model said at the time. */
  readonly forecast: number;
}

type Pending = { -readonly [Key in keyof ForecastSample]: ForecastSample[Key] } & { price: number };

/**
 * Computes one market's features, and holds each row back until its outcome is known. Training and trading both get
 * their rows here, and nowhere else.
 */
export class MarketSampler {
  readonly market: Market;
  readonly #row: number[];
  readonly #ofBars: { readonly at: number; readonly read: (bar: Bar) => number }[] = [];
  readonly #ofBook: { readonly at: number; readonly read: () => number }[] = [];
  readonly #features: ModelFeatures;
  readonly #pending: Pending[] = [];
  #close = NaN;
  #price = (): number => this.#close;
  #spread = (): number => 0;

  constructor(features: ModelFeatures, setup: Parameters<OwnFeature>[0]) {
    this.market = setup.market;
    this.#features = features;
    this.#row = Object.keys(features).map(() => NaN);
    for (const [at, [name, feature]] of Object.entries(features).entries()) {
      const place = `features.${name}`;
      if (typeof feature === "function") this.#ofBars.push({ at, read: ownReader(place, feature(setup)) });
      else if ("column" in feature) this.#ofBars.push({ at, read: columnReader(feature, setup.indicators) });
      else if (!isOfBook(feature)) this.#ofBars.push({ at, read: indicatorReader(place, feature, setup.indicators) });
    }
  }

  /** The present values, in an array that is used again. */
  get row(): readonly number[] {
    for (const { at, read } of this.#ofBook) this.#row[at] = read();
    return this.#row;
  }

  /** From now on outcomes are moves of the mid, not of the close. */
  followBook(desk: AgentDesk): void {
    for (const [at, feature] of Object.values(this.#features).entries())
      if (isOfBook(feature)) this.#ofBook.push({ at, read: bookReader(desk, this.market, feature) });
    this.#price = bookReader(desk, this.market, { kind: "mid" });
    this.#spread = bookReader(desk, this.market, { kind: "spread" });
  }

  onBar(bar: Bar): void {
    this.#close = bar.close;
    for (const { at, read } of this.#ofBars) this.#row[at] = read(bar);
  }

  adjust({ factor, shift }: Adjustment): void {
    for (const pending of this.#pending) pending.price = pending.price * factor + shift;
  }

  take(timeMs: number, forecast: number): void {
    const price = this.#price();
    const spread = this.#spread() / 2 / price;
    this.#pending.push({
      symbol: this.market.symbol,
      timeMs,
      knownMs: NaN,
      row: this.row.slice(),
      move: NaN,
      spread,
      forecast,
      price,
    });
  }

  /** The oldest row with its outcome at the present price, if it has waited that long. */
  settle(nowMs: number, waitMs: number): ForecastSample | undefined {
    const sample = this.#pending.at(0);
    if (sample === undefined || nowMs - sample.timeMs < waitMs) return undefined;
    const price = this.#price();
    sample.knownMs = nowMs;
    sample.move = sample.price > 0 ? ln(price / sample.price) : NaN;
    sample.spread += this.#spread() / 2 / price;
    return this.#pending.shift();
  }
}

function indicatorReader(place: string, feature: IndicatorFeature, indicators: Indicators): () => number {
  const { indicator, parameters = [], line = "value", ...options } = feature;
  const lines = indicators[indicator](...parameters, options);
  check(`${place}.line`, oneOf(Object.keys(lines.previous)), line);
  return () => lines[line as "value"];
}

function columnReader({ column, ...options }: ColumnFeature, indicators: Indicators): () => number {
  const series = indicators.column(column, options);
  return () => series.value;
}

function ownReader(place: string, read: unknown): (bar: Bar) => number {
  if (typeof read !== "function")
    throw new TypeError(place + mismatch("it to return a function, as in () => (bar) => bar.volume", read));
  return (bar) => {
    const value = (read as (bar: Bar) => unknown)(bar) ?? NaN;
    if (typeof value !== "number") throw new TypeError(place + mismatch("a number", value));
    return value;
  };
}

/** In prices and quantities, because tick and lot may differ between the training data and the venue. */
function bookReader(desk: AgentDesk, market: Market, feature: BookFeature): () => number {
  const name = `model ${Object.entries(feature).flat().join(" ")}`;
  const { unit } = FEATURE_KINDS[feature.kind];
  const size = unit === "ticks" ? priceOf(market, 1) : unit === "lots" ? qtyOf(market, 1) : 1;
  desk.declareFeature({ ...feature, name });
  return () => (desk.feature(market, name) ?? NaN) * size;
}
