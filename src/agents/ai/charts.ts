import { DAY_MS, intervalText } from "../../core/bar-interval.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import { formatDuration } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { type FeatureDeclaration, settleFeature } from "../../desk/signal/features/feature-spec.ts";
import type { Bar } from "../bar.ts";
import type { Facts } from "../decision-event.ts";
import type { Market } from "../market.ts";
import type { Adjustment } from "../strategy/adjustment.ts";
import { indicatorsInto } from "../strategy/indicators/declare-indicators.ts";
import type { DeclaredIndicator } from "../strategy/indicators/declared-indicator.ts";
import { type IndicatorKind, INDICATORS } from "../strategy/indicators/indicator-table.ts";
import { lotsOf, priceOf, ticksOf } from "../strategy/plain-numbers.ts";
import { PAST_BARS_MAX } from "../strategy/strategy-port.ts";
import { Universe } from "../strategy/universe.ts";
import { bps, rounded } from "./notation.ts";
import { invalid } from "./refusal.ts";
import type { IndicatorName, RunFacts, TraderSettings } from "./settings.ts";
import type { SessionCore } from "./session-core.ts";

export const BARS_KEPT = 300;
export const BAR_COLUMNS = "opened,open,high,low,close,base_volume";
/** Without an exchange, timeframes share one made-up past, unless one is this many times the shortest. */
const GATHERED_MAX = 300;

const LINES = {
  sma: ["sma_20", "sma", "value"],
  ema: ["ema_20", "ema", "value"],
  rsi: ["rsi_14", "rsi", "value"],
  macd: ["macd_12_26", "macd", "value"],
  macdSignal: ["macdSignal_12_26_9", "macd", "signal"],
  bollingerUpper: ["bollingerUpper_20", "bollinger", "upper"],
  bollingerLower: ["bollingerLower_20", "bollinger", "lower"],
  atr: ["atr_14", "atr", "value"],
} as const satisfies Record<IndicatorName, readonly [label: string, kind: string, line: string]>;

interface Timeframe {
  readonly universe: Universe;
  readonly interval: string;
  /** In the order of the settings. */
  readonly indicators: ReadonlyMap<Market, readonly DeclaredIndicator[]>;
}

interface ChartListener {
  onBars(bars: readonly Bar[]): void;
  onAdjustment(market: Market, adjustment: Adjustment): void;
}

/** The timeframes, by the interval of the bars that they are gathered from. */
export function sourcesOf(
  { timeframes }: TraderSettings,
  { mode, candles }: Pick<RunFacts, "mode" | "candles">,
): Map<number, Nanos[]> {
  const shortestMs = msOf(Math.min(...timeframes));
  const sourceOf = (ms: number): number =>
    mode === "simulated" && ms % shortestMs === 0 && ms <= GATHERED_MAX * shortestMs ? shortestMs : ms;
  return Map.groupBy(timeframes, (ns) => candles?.intervalMs ?? sourceOf(msOf(ns)));
}

/** A trader's bars and indicators, which the strategy layer loads and keeps. */
export class Charts {
  /** Where the past ends that a simulated market was given. */
  madeUpUntilMs: number | undefined;
  readonly #session: SessionCore;
  readonly #universes: Universe[] = [];
  readonly #timeframes = new Map<Nanos, Timeframe>();
  readonly #rows = new WeakMap<Bar, string>();
  #loaded = 0;
  #followedNs = 0;

  constructor(session: SessionCore) {
    this.#session = session;
    const { candles, markets, settings } = session;
    for (const [intervalMs, lengths] of sourcesOf(settings, session)) {
      const declared = lengths.map((ns) => this.#declare(intervalText(msOf(ns))));
      const universe = new Universe({
        ...candles,
        markets,
        intervalMs,
        settings: { history: BARS_KEPT },
        indicators: declared.flat(),
      });
      for (const [at, ns] of lengths.entries())
        this.#timeframes.set(ns, {
          universe,
          interval: intervalText(msOf(ns)),
          indicators: Map.groupBy(declared[at], ({ market }) => market),
        });
      this.#universes.push(universe);
    }
  }

  get isLoaded(): boolean {
    return this.#loaded === this.#universes.length;
  }

  get isWarm(): boolean {
    return this.#universes.every((universe) => universe.lack() === undefined);
  }

  follow(listener: ChartListener): void {
    const { agent, settings } = this.#session;
    this.#followedNs = agent.nowNs;
    if (settings.indicatorsFrom === "mid")
      for (const name of settings.indicators)
        for (const everyNs of settings.timeframes) agent.desk?.declareFeature(midFeature(name, everyNs));
    for (const universe of this.#universes.slice(0, this.#loadsInTurn ? 1 : undefined)) this.#load(universe, listener);
  }

  /** A desk loads an agent's own data before its bars, for one request at a time. */
  get #loadsInTurn(): boolean {
    return (this.#session.settings.columns ?? []).length > 0;
  }

  #load(universe: Universe, listener: ChartListener): void {
    const { account, mode } = this.#session;
    const { markets, intervalMs, pastBars } = universe;
    const kept = Array.from(this.#timeframes, ([ns, each]) =>
      each.universe === universe ? ((BARS_KEPT + 1) * msOf(ns)) / intervalMs : 0,
    );
    const count = Math.min(PAST_BARS_MAX, Math.max(pastBars, ...kept));
    const add = (bars: readonly Bar[]): void => {
      for (const bar of bars.toSorted((a, b) => a.closeMs - b.closeMs)) universe.add(bar);
    };
    account.port.follow(
      { markets, intervalMs, count, sinceMs: undefined },
      {
        onPast: ({ bars, closeMs, isMadeUp }) => {
          add(bars);
          if (isMadeUp === true && (bars.length > 0 || mode === "simulated"))
            this.madeUpUntilMs = Math.max(closeMs, this.madeUpUntilMs ?? closeMs);
          this.#loaded++;
          const lack = mode === "live" || mode === "paper" ? universe.lack() : undefined;
          if (lack !== undefined) account.port.notice(`too little history: ${lack}; some indicators are null at first`);
          if (this.#loadsInTurn && !this.isLoaded) this.#load(this.#universes[this.#loaded], listener);
        },
        onBars: (bars) => {
          add(bars);
          listener.onBars(bars);
        },
        onAdjustment: (market, adjustment) => {
          universe.adjust(market, adjustment);
          listener.onAdjustment(market, adjustment);
        },
      },
    );
  }

  /** By the names of the timeframes. */
  each<Value>(of: (everyNs: Nanos) => Value): Record<string, Value> {
    return Object.fromEntries(this.#session.settings.timeframes.map((ns) => [formatDuration(ns), of(ns)]));
  }

  /** The last closed bars, oldest first. */
  bars(market: Market, everyNs: Nanos, count: number): readonly Bar[] {
    const frame = this.#timeframes.get(everyNs);
    return frame?.universe.history(market, count, frame.interval) ?? [];
  }

  /** Of the market whose newest bar is the oldest; undefined before the first bar. */
  lastCloseMs(everyNs: Nanos): number | undefined {
    const closes = this.#session.markets.flatMap((market) =>
      this.bars(market, everyNs, 1).map(({ closeMs }) => closeMs),
    );
    return closes.length === 0 ? undefined : Math.min(...closes);
  }

  /** Models add badly, so the rows come with their range and change. */
  barFacts(market: Market, everyNs: Nanos, count: number): Facts {
    const bars = this.bars(market, everyNs, count);
    if (bars.length === 0) return { rows: [] };
    const { notation } = this.#session;
    return {
      high: notation.plainPrice(market, Math.max(...bars.map(({ high }) => high))),
      low: notation.plainPrice(market, Math.min(...bars.map(({ low }) => low))),
      change_bps: bps(bars[bars.length - 1].close / bars[0].open - 1),
      rows: bars.map((bar) => this.#rows.get(bar) ?? this.#rowOf(bar)),
    };
  }

  /** From a day ago, or from as far back as the bars go, to the present mid. */
  dayFacts(market: Market): Facts | null {
    const { notation, nowMs, settings } = this.#session;
    const all = settings.timeframes.flatMap((ns) =>
      this.bars(market, ns, Math.min(BARS_KEPT, Math.ceil(DAY_MS / msOf(ns)))),
    );
    const bars = all.filter(({ openMs }) => openMs >= nowMs - DAY_MS);
    if (bars.length === 0) return null;
    const first = bars.reduce((one, other) => (other.openMs < one.openMs ? other : one));
    const mid = priceOf(market, this.#session.midTicks(market));
    return {
      since: notation.date(first.openMs),
      high: notation.plainPrice(market, Math.max(mid || first.high, ...bars.map(({ high }) => high))),
      low: notation.plainPrice(market, Math.min(mid || first.low, ...bars.map(({ low }) => low))),
      change_bps: bps(mid / first.open - 1),
    };
  }

  indicatorFacts(market: Market, everyNs: Nanos, names: readonly IndicatorName[]): Facts {
    const { settings } = this.#session;
    if (settings.indicatorsFrom === "mid") return this.#midFacts(market, everyNs, names);
    const declared = this.#timeframes.get(everyNs)?.indicators.get(market) ?? [];
    const facts: Record<string, unknown> = {};
    let needed = 0;
    for (const name of names) {
      const [label, , line] = LINES[name];
      const { view, needs } = declared[settings.indicators.indexOf(name)];
      const value = Number(Reflect.get(view, line));
      if (!view.isReady) needed = Math.max(needed, needs);
      facts[label] = this.#shown(market, name, value);
    }
    if (needed === 0) return facts;
    return { ...facts, ready_in_s: ((needed - this.bars(market, everyNs, needed).length) * msOf(everyNs)) / 1000 };
  }

  /** Indicators of the model's own length, computed from the bars that are kept. @throws {Refusal} */
  factsOfLength(market: Market, everyNs: Nanos, names: readonly IndicatorName[], length: number): Facts {
    const bars = this.bars(market, everyNs, BARS_KEPT);
    const facts: Record<string, unknown> = {};
    for (const name of names) {
      const [, kindName, line] = LINES[name];
      const { create, defaults }: IndicatorKind = INDICATORS[kindName];
      if (!("length" in defaults)) invalid("badArguments", `${name} takes no length. Ask for it in another call.`);
      const formula = create(...Object.values({ ...defaults, length }));
      const last = bars.map((bar) => formula(bar.close, bar)).at(-1) ?? NaN;
      facts[`${name}_${length}`] = this.#shown(market, name, typeof last === "number" ? last : last[line]);
    }
    return { ...facts, bars_known: bars.length };
  }

  #shown(market: Market, name: IndicatorName, value: number): unknown {
    if (Number.isNaN(value) || name === "rsi") return rounded(value);
    return this.#session.notation.distance(market, value * stepsPerUnit(market.instrument.tick));
  }

  #midFacts(market: Market, everyNs: Nanos, names: readonly IndicatorName[]): Facts {
    const { agent, notation } = this.#session;
    const facts: Record<string, unknown> = {};
    let waitNs = 0;
    for (const name of names) {
      const feature = midFeature(name, everyNs);
      const { length, signal } = settleFeature(feature).parameters;
      const value = agent.desk?.feature(market, feature.name);
      if (value === undefined)
        waitNs = Math.max(waitNs, everyNs, this.#followedNs + (length + signal + 1) * everyNs - agent.nowNs);
      facts[LINES[name][0]] = value === undefined || name === "rsi" ? rounded(value) : notation.distance(market, value);
    }
    return waitNs === 0 ? facts : { ...facts, ready_in_s: Math.ceil(msOf(waitNs) / 1000) };
  }

  #declare(interval: string): DeclaredIndicator[] {
    const { markets, settings } = this.#session;
    const declared: DeclaredIndicator[] = [];
    const indicators = indicatorsInto(declared, { market: markets[0], markets });
    for (const market of markets)
      for (const name of settings.indicators) indicators[LINES[name][1]]({ market, interval });
    return declared;
  }

  #rowOf(bar: Bar): string {
    const { notation } = this.#session;
    const { market, openMs, open, high, low, close, volume } = bar;
    const prices = [open, high, low, close].map((price) => notation.distance(market, ticksOf(market, price)));
    const row = [notation.date(openMs), ...prices, notation.quantity(market, lotsOf(market, volume) || 0)].join(",");
    this.#rows.set(bar, row);
    return row;
  }
}

function midFeature(kind: IndicatorName, everyNs: Nanos): FeatureDeclaration {
  return { name: `ai.${kind}.${formatDuration(everyNs)}`, kind, everyNs };
}

function msOf(ns: Nanos): number {
  return Math.round(ns / NS_PER_MILLISECOND);
}
