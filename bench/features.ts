import { ATR, BollingerBands, EMA, MACD, RSI, SMA } from "trading-signals";
import { RandomStream } from "../src/core/random.ts";
import { NS_PER_MILLISECOND } from "../src/core/units.ts";
import type { MarketEvent, QuoteEvent, TradeEvent } from "../src/desk/model/market-event.ts";
import type { Bar, Feature } from "../src/desk/signal/features/feature.ts";
import type { FeatureKindName } from "../src/desk/signal/features/feature-kinds.ts";
import { FEATURE_KIND_NAMES, FEATURE_KINDS } from "../src/desk/signal/features/feature-kinds.ts";
import { settleFeature } from "../src/desk/signal/features/feature-spec.ts";
import { FeatureStore } from "../src/desk/signal/features/feature-store.ts";
import { cpuSecondsOf } from "./event-queue.ts";
import type { BenchRow } from "./row.ts";
import { median } from "./row.ts";

export interface FeatureBenchOptions {
  readonly events?: number;
  readonly rounds?: number;
}

const DEFAULTS = { events: 500_000, rounds: 7 } as const;
/** Between two events, so that a bar has a thousand of them. */
const STEP_NS = NS_PER_MILLISECOND;

/** What features cost: to keep one of each kind up to date, to read one, and a bar against the published indicators. */
export function benchFeatures(options: FeatureBenchOptions = {}): BenchRow[] {
  const { events, rounds } = { ...DEFAULTS, ...options };
  const store = new FeatureStore(1);
  for (const kind of FEATURE_KIND_NAMES) store.declare({ name: kind, kind });
  const random = RandomStream.named(1, "bench", "features");
  const mids = Array.from({ length: 1_000 }, () => 10_000 + random.integer(-50, 50));
  const quote = { ...HEAD, kind: "quote", bidTicks: 0, askTicks: 0, bidLots: 5, askLots: 7 } as Writable<QuoteEvent>;
  const trade: TradeEvent = { ...HEAD, kind: "trade", tradeId: "", priceTicks: 10_000, qtyLots: 3, aggressor: 0 };
  // What a venue says beside its book comes seldom. It is said before each reading, since a mark price expires.
  const statistics: readonly MarketEvent[] = [
    { ...HEAD, kind: "ticker", lastTicks: 10_000, volumeLots: 5_000, vwapTicks: 10_000 },
    { ...HEAD, kind: "markPrice", markTicks: 10_000 },
    { ...HEAD, kind: "fundingRate", rate: 0.0001, nextNs: 0 },
  ];
  let nowNs = 0;
  let read = 0;
  const keep = (): void => {
    for (let count = 0; count < events; count++) {
      nowNs += STEP_NS;
      if (count % 4 === 0) {
        store.onMarketEvent(trade, nowNs);
        continue;
      }
      quote.bidTicks = mids[count % mids.length];
      quote.askTicks = quote.bidTicks + 2;
      store.onMarketEvent(quote, nowNs);
    }
    for (const event of statistics) store.onMarketEvent(event, nowNs);
  };
  const readAll = (): void => {
    for (let count = 0; count < events; count++) read += store.valueAt(0, count % FEATURE_KIND_NAMES.length, nowNs);
  };
  const bars = Array.from({ length: Math.ceil(events / 20) }, (_, place): Bar => {
    const closeTicks = mids[place % mids.length];
    return { highTicks: closeTicks + 3, lowTicks: closeTicks - 3, closeTicks };
  });
  const seconds = { keep: [] as number[], read: [] as number[], ours: [] as number[], theirs: [] as number[] };
  for (let round = -1; round < rounds; round++) {
    const took = {
      keep: cpuSecondsOf(keep) / events,
      read: cpuSecondsOf(readAll) / events,
      ours: cpuSecondsOf(() => feed(ourIndicators(), bars)) / bars.length,
      theirs: cpuSecondsOf(() => feed(publishedIndicators(), bars)) / bars.length,
    };
    // The first round warms up.
    if (round < 0) continue;
    for (const name of ["keep", "read", "ours", "theirs"] as const) seconds[name].push(took[name]);
  }
  if (Number.isNaN(read)) throw new Error("a feature knew nothing after half a million events");
  const row = (what: string, of: string, each: number): BenchRow => ({
    bench: what,
    case: of,
    value: each * 1e9,
    unit: "ns",
  });
  return [
    row("features, a quote or trade", `${FEATURE_KIND_NAMES.length} features, one of each kind`, median(seconds.keep)),
    row("features, a reading", "any of them", median(seconds.read)),
    {
      ...row("features, a bar", CLASSIC.join(", "), median(seconds.ours)),
      ratio: median(seconds.theirs) / median(seconds.ours),
      against: "trading-signals",
    },
  ];
}

type Writable<Type> = { -readonly [Key in keyof Type]: Type[Key] };

const HEAD = { market: 0, sequence: 0, eventNs: 0, receiveNs: 0 } as const;

const CLASSIC = ["sma", "ema", "rsi", "macd", "bollingerUpper", "atr"] as const satisfies readonly FeatureKindName[];

function ourIndicators(): ((bar: Bar) => void)[] {
  return CLASSIC.map((kind) => {
    const feature: Feature = FEATURE_KINDS[kind].create(settleFeature({ name: kind, kind }).parameters);
    return (bar) => feature.onBar?.(bar);
  });
}

function publishedIndicators(): ((bar: Bar) => void)[] {
  const [sma, ema, rsi, bands, atr] = [new SMA(20), new EMA(20), new RSI(14), new BollingerBands(20), new ATR(14)];
  const macd = new MACD(new EMA(12), new EMA(26), new EMA(9));
  return [
    ...[sma, ema, rsi, macd, bands].map(
      (one) =>
        ({ closeTicks }: Bar) =>
          void one.add(closeTicks),
    ),
    ({ highTicks, lowTicks, closeTicks }) => void atr.add({ high: highTicks, low: lowTicks, close: closeTicks }),
  ];
}

function feed(indicators: readonly ((bar: Bar) => void)[], bars: readonly Bar[]): void {
  for (const bar of bars) for (const add of indicators) add(bar);
}
