import { startOfBar } from "../../core/bar-interval.ts";
import { ln } from "../../core/portable-math.ts";
import { RandomStream } from "../../core/random.ts";
import type { FeatureTrial } from "../../learning/model-file.ts";
import type { Bar } from "../bar.ts";
import { AgentStopped } from "../guard/isolation.ts";
import type { Market } from "../market.ts";
import { type Indicators, indicatorsInto } from "../strategy/indicators/declare-indicators.ts";
import type { DeclaredIndicator } from "../strategy/indicators/declared-indicator.ts";
import { PAST_BARS_MAX } from "../strategy/strategy-port.ts";
import { Universe } from "../strategy/universe.ts";
import { CYCLE_BARS, madeUpBars, madeUpColumn, madeUpMarket } from "./made-up-data.ts";
import { MarketSampler } from "./market-sampler.ts";
import type { OwnFeature } from "./model-features.ts";

const STRETCHES = 8;
/** Another order of the same arithmetic, or another machine's `Math.log`, stays below this. */
const TOLERANCE = 1e-9;

export interface TrialTerms {
  readonly symbols: readonly string[];
  readonly intervalMs: number;
  /** The bars end with the training period, so that a function which looks up dates finds the same ones. */
  readonly toMs: number;
  /** By default a cycle more than the feature's warm-up. */
  readonly bars?: number | undefined;
  readonly warmUp?: number | undefined;
}

/** Computes a function on made-up bars and columns. @throws whatever its setup or its series throw */
export function tryFeature(feature: OwnFeature, terms: TrialTerms): FeatureTrial & { readonly varies: boolean } {
  const { intervalMs, warmUp = 0 } = terms;
  const { universe, samplers } = openFeature(feature, terms);
  const { bars = CYCLE_BARS + Math.min(PAST_BARS_MAX, universe.pastBars + warmUp) } = terms;
  const makers = [...universe.markets, ...universe.watched].map((market) => madeUpBars(market));
  const firstMs = startOfBar(terms.toMs, intervalMs) - bars * intervalMs;
  const weights = RandomStream.named(1, "feature trial", "weights");
  const sums = Array.from({ length: STRETCHES }, () => 0);
  const sizes = [...sums];
  const seen = new Set<number>();
  let missing = 0;
  for (let at = 0; at < bars; at++) {
    const openMs = firstMs + at * intervalMs;
    for (const make of makers) universe.add(make(openMs, openMs + intervalMs));
    universe.close();
    const stretch = Math.floor((at * STRETCHES) / bars);
    for (const sampler of samplers) {
      const value = valueOf(sampler, universe.last(sampler.market) as Bar);
      const term = (1 + weights.uniform()) * damped(value);
      if (Number.isFinite(term)) {
        sums[stretch] += term;
        sizes[stretch] += Math.abs(term);
        if (seen.size < 2) seen.add(value);
      } else missing++;
    }
  }
  return { bars, missing, sums, sizes, varies: seen.size > 1 };
}

export function trialsAgree(one: FeatureTrial, other: FeatureTrial): boolean {
  const isNear = (sum: number, at: number): boolean => Math.abs(sum - other.sums[at]) <= TOLERANCE * one.sizes[at];
  return one.missing === other.missing && one.sums.every(isNear);
}

function openFeature(
  feature: OwnFeature,
  { symbols, intervalMs }: TrialTerms,
): { universe: Universe; samplers: MarketSampler[] } {
  const markets = symbols.map((symbol, index) => madeUpMarket(symbol, index));
  const readable = [...markets];
  const indicators: DeclaredIndicator[] = [];
  const samplers = markets.map((market) => {
    const calls = withAnyMarket(indicatorsInto(indicators, { market, markets: readable }), readable);
    return new MarketSampler({ feature }, { market, indicators: calls });
  });
  const universe = new Universe({ markets, intervalMs, settings: { history: PAST_BARS_MAX }, indicators });
  universe.connect(madeUpColumn);
  return { universe, samplers };
}

/** Makes up each market that a call names. */
function withAnyMarket(indicators: Indicators, markets: Market[]): Indicators {
  const calls = Object.entries(indicators).map(([name, call]) => [
    name,
    (...given: unknown[]): unknown => {
      const { market } = Object(given.at(-1)) as { market?: unknown };
      if (typeof market === "string" && markets.every(({ symbol }) => symbol !== market))
        markets.push(madeUpMarket(market, markets.length));
      return Reflect.apply(call, undefined, given);
    },
  ]);
  return Object.fromEntries(calls) as Indicators;
}

/** A function may refuse a bar that real data never has. */
function valueOf(sampler: MarketSampler, bar: Bar): number {
  try {
    sampler.onBar(bar);
    return sampler.row[0];
  } catch (error) {
    if (error instanceof AgentStopped) throw error;
    return NaN;
  }
}

/** One huge value must not hide a change in the others. */
function damped(value: number): number {
  return Math.abs(value) <= 1 ? value : Math.sign(value) * (1 + ln(Math.abs(value)));
}
