import { intervalText } from "../../core/bar-interval.ts";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";
import { BarGatherer } from "./bar-series.ts";
import { type CandleAnswer, type CandleQuestion, CANDLES_A_PAGE, barsOfAnswer } from "./candle-service.ts";
import { priceOf, qtyOf } from "./plain-numbers.ts";
import { type BarListener, type BarRequest, PAST_BARS_MAX } from "./strategy-port.ts";
import { ALWAYS_OPEN, candleMsOf, nextCloseMs, startOfPast, type BarCalendar } from "./bar-calendar.ts";
import { marketName } from "../market-name.ts";

/** After its first candle, a close waits for the others for a third of the interval, and at most this long. */
export const GRACE_MS_MAX = 30_000;
/** An exchange needs a moment to finish a candle: a tenth of the interval, and at most this long. */
const SETTLING_MS_MAX = 1_000;
const LOOK_MS = 50;
const RETRY_MS = 2_000;
/**
 * A strategy may have a position to leave, so it does not wait for ever for the past of a market that it only reads, nor
 * for one venue's while it has another's.
 */
const PAST_TRIES = 15;

/** Gathered bars are kept for a warm-up, and for so many closes more, which a strategy may miss before it starts again. */
const MISSED_BARS_MAX = 1_000;

export function graceMsOf(intervalMs: number): number {
  return Math.min(GRACE_MS_MAX, intervalMs / 3);
}

export interface BarFeedHost {
  /** In UTC. */
  nowMs(): number;
  at(timeMs: number, run: () => void): void;
  /** Left out where bars are gathered from trades. An error is answered as text. */
  readonly ask?: ((question: CandleQuestion, onAnswer: (answer: CandleAnswer | string) => void) => void) | undefined;
  /** @returns from when on `onTrade` gets all of them */
  followTrades(market: Market): number;
  /** A pool has a price even while nobody trades, and its bars are made of that. 0 for any other market. */
  poolTicks?(market: Market): number;
  /** Empty for a real market, or while no price is known. */
  madeUpPast(market: Market, request: BarRequest, endMs: number, price?: number): readonly Bar[];
  /** Whether an order in one of these markets would be denied for now, for want of a known account or of sound data. */
  isInDoubt(markets: ReadonlyMap<Market, unknown>): boolean;
  /** Whether the exchange has suspended or delisted it. The other markets then do not wait for its candles. */
  isSuspended?(market: Market): boolean;
  /** A bar has come from the exchange, or has been gathered. Its followers may get it later. */
  onBarCame?(market: Market, intervalMs: number): void;
  /** Whether the desk has started without its exchange. Nobody waits for its candles either. */
  isAwaited?(market: Market): boolean;
  notice(text: string): void;
}

interface Source {
  readonly market: Market;
  readonly calendar: BarCalendar;
  /** The close of its last candle. */
  untilMs: number;
  isAsking: boolean;
  trades?: BarGatherer;
  /** The gathered bars that have been delivered, oldest first. No exchange could give them again. */
  readonly kept: Bar[];
  /** The most past bars that a follower has asked for. */
  pastBars: number;
}

interface PastSpan {
  readonly fromMs: number;
  readonly toMs: number;
  /** After so many errors, `mayGiveUp` decides. */
  readonly tries: number;
  readonly mayGiveUp: () => boolean;
}

interface Follower {
  readonly markets: ReadonlySet<Market>;
  readonly listener: BarListener;
  /** Collects its bars until all of its past has come. */
  past: Bar[] | undefined;
  /** Makes up the past of a market that had no price before this bar. */
  pastOf?: (bar: Bar) => readonly Bar[];
}

/**
 * The bars of one interval, by the clock. A close is delivered to all followers together, once all markets have it or its
 * grace is over. A bar that comes later goes with the next close, and one that never comes is not made up. While all
 * markets are closed, bars wait for the opening, since an order would be refused.
 */
export class BarFeed {
  readonly #host: BarFeedHost;
  readonly #intervalMs: number;
  readonly #calendars: ReadonlyMap<Market, BarCalendar>;
  readonly #apart: ReadonlyMap<Market, BarCalendar>;
  readonly #sources = new Map<Market, Source>();
  readonly #followers = new Map<number, Follower>();
  /** The sources that the present close waits for. */
  readonly #awaited = new Set<Source>();
  readonly #lastBars = new Map<Market, Bar>();
  #bars: Bar[] = [];
  #closeMs: number;
  #nextCloseMs = Infinity;

  /**
   * @param calendars of all its traded markets, unless all markets always trade and have the days of UTC
   * @param apart those of the watched markets then, whose hours neither make a close nor hold one back
   */
  constructor(
    host: BarFeedHost,
    intervalMs: number,
    calendars: ReadonlyMap<Market, BarCalendar> = new Map(),
    apart: ReadonlyMap<Market, BarCalendar> = new Map(),
  ) {
    this.#apart = apart;
    this.#calendars = calendars;
    this.#host = host;
    this.#intervalMs = intervalMs;
    this.#closeMs = Math.max(...this.#allCalendars.map(({ periodOf }) => periodOf(host.nowMs(), intervalMs).startMs));
    this.#awaitClose();
  }

  /** Begins to gather trades for a follower that is still to come. */
  watch(markets: readonly Market[]): void {
    if (this.#host.ask === undefined) for (const market of markets) this.#sourceOf(market);
  }

  /** @param agent a later life replaces an earlier one */
  follow(agent: number, request: BarRequest, listener: BarListener): void {
    const { watched = [], count, sinceMs = Infinity } = request;
    const markets = [...request.markets, ...watched];
    const [host, closeMs] = [this.#host, this.#closeMs];
    const follower: Follower = { markets: new Set(markets), listener, past: [] };
    const isLaterLife = this.#followers.has(agent);
    this.#followers.set(agent, follower);
    const sources = markets.map((market) => this.#sourceOf(market));
    for (const source of sources) source.pastBars = Math.max(source.pastBars, count);
    const keptOf = (market: Market): Bar[] => {
      const { kept } = this.#sourceOf(market);
      const handled = kept.findLastIndex((bar) => bar.closeMs <= sinceMs) + 1;
      return kept.slice(Math.max(0, handled - count)).map((bar) => Object.assign({}, bar));
    };
    const intervalMs = this.#intervalMs;
    const calendarOf = (market: Market): BarCalendar => this.#sourceOf(market).calendar;
    const endOf = (market: Market): number => calendarOf(market).periodOf(closeMs, intervalMs).startMs;
    if (host.ask === undefined) {
      follower.past = undefined;
      const isMadeUp = !isLaterLife || sources.every(({ kept }) => kept.length === 0);
      const bars = markets.flatMap((market) => {
        const kept = isMadeUp ? [] : keptOf(market);
        if (kept.length === 0) return host.madeUpPast(market, request, endOf(market));
        const isWhole = kept.length < this.#sourceOf(market).kept.length;
        return isWhole ? kept : [...host.madeUpPast(market, request, kept[0].openMs, kept[0].open), ...kept];
      });
      const done = new Set(bars.map(({ market }) => market));
      follower.pastOf = ({ market, open }) =>
        done.size < done.add(market).size ? host.madeUpPast(market, request, endOf(market), open) : [];
      return listener.onPast({ bars, closeMs, isMadeUp, calendarOf });
    }
    const earliestMs = closeMs - PAST_BARS_MAX * this.#intervalMs;
    if (sinceMs < earliestMs) host.notice(`only the last ${PAST_BARS_MAX} missed bars are caught up`);
    // At least one, to learn whether the exchange has such candles.
    const wanted = {
      intervalMs,
      count: Math.max(1, count),
      toMs: Math.min(sinceMs, closeMs),
      earliestMs: Math.max(0, earliestMs),
    };
    const past = markets.flatMap(keptOf);
    follower.past = past;
    const loading = new Set(sources);
    const answeredVenues = new Set<string>();
    const hasOtherVenue = ({ market }: Source): boolean => [...answeredVenues].some((venue) => venue !== market.venue);
    const onLoaded = (source: Source, missingFromMs?: number): void => {
      const isTraded = !watched.includes(source.market);
      if (isTraded && missingFromMs === undefined) answeredVenues.add(source.market.venue);
      if (isTraded && missingFromMs !== undefined && hasOtherVenue(source)) this.#putOffPast(source, missingFromMs);
      if (!loading.delete(source) || loading.size > 0) return;
      follower.past = undefined;
      const unique = new Map(past.map((bar) => [`${bar.market.venue} ${bar.market.symbol} ${bar.openMs}`, bar]));
      listener.onPast({ bars: [...unique.values()], closeMs: this.#closeMs, calendarOf });
    };
    host.at(closeMs + this.settlingMs, () => {
      for (const source of sources)
        this.#load(
          source,
          {
            fromMs: startOfPast(source.calendar, wanted),
            toMs: endOf(source.market),
            tries: PAST_TRIES,
            mayGiveUp: () => watched.includes(source.market) || hasOtherVenue(source),
          },
          past,
          onLoaded,
        );
    });
  }

  /** Whether a close has passed whose bars are still on their way. */
  get awaitsBars(): boolean {
    return this.#awaited.size > 0;
  }

  /** A follower that has had a close from this time on has had all of its closes up to `timeMs`. */
  closeBy(timeMs: number): number {
    return this.#nextCloseMs <= timeMs ? this.#nextCloseMs : Math.min(this.#closeMs, timeMs);
  }

  /** While a close is being delivered, some followers have not had it yet. */
  lastBarOf(market: Market): Bar | undefined {
    return this.#lastBars.get(market);
  }

  awaitsPast(agent: number): boolean {
    return this.#followers.get(agent)?.past !== undefined;
  }

  onTrade(market: Market, priceTicks: number, lots: number): void {
    const trades = this.#sources.get(market)?.trades;
    if (trades === undefined) return;
    const [nowMs, price] = [this.#host.nowMs(), priceOf(market, priceTicks)];
    // Volume is summed in lots, which is exact.
    trades.add({
      market,
      openMs: nowMs,
      closeMs: nowMs,
      open: price,
      high: price,
      low: price,
      close: price,
      volume: lots,
    });
  }

  get #allCalendars(): BarCalendar[] {
    return this.#calendars.size === 0 ? [ALWAYS_OPEN] : [...this.#calendars.values()];
  }

  get #graceMs(): number {
    return graceMsOf(this.#intervalMs);
  }

  /** How long after a close its bars are first asked for. */
  get settlingMs(): number {
    return this.#host.ask === undefined ? 0 : Math.min(SETTLING_MS_MAX, this.#intervalMs / 10);
  }

  #sourceOf(market: Market): Source {
    const calendar = this.#calendars.get(market) ?? this.#apart.get(market) ?? ALWAYS_OPEN;
    // The last candle is asked for once more, in case it is missing from the past.
    const untilMs = calendar.periodOf(this.#closeMs - 1, this.#intervalMs).startMs;
    const source = this.#sources.get(market) ?? { market, calendar, untilMs, isAsking: false, kept: [], pastBars: 0 };
    this.#sources.set(market, source);
    if (this.#host.ask === undefined) this.#useTrades(source);
    return source;
  }

  #useTrades(source: Source): void {
    const { market } = source;
    const onBar = (bar: Bar): void => {
      this.#bars.push({ ...bar, volume: qtyOf(market, bar.volume) });
      this.#host.onBarCame?.(market, this.#intervalMs);
    };
    source.trades ??= new BarGatherer(
      this.#intervalMs,
      onBar,
      this.#host.followTrades(market),
      source.calendar.periodOf,
    );
  }

  #awaitClose(): void {
    const closeMs = Math.min(...this.#allCalendars.map((each) => nextCloseMs(each, this.#closeMs, this.#intervalMs)));
    this.#nextCloseMs = closeMs;
    if (closeMs < Infinity) this.#host.at(closeMs + this.settlingMs, () => this.#onClose(closeMs));
  }

  #onClose(closeMs: number): void {
    this.#nameLate();
    this.#closeMs = closeMs;
    this.#awaitClose();
    for (const source of this.#sources.values()) {
      const { startMs, endMs } = source.calendar.periodOf(closeMs - 1, this.#intervalMs);
      if (source.trades !== undefined) this.#closeGathered(source.market, source.trades, closeMs);
      else if (this.#isOut(source)) this.#awaited.delete(source);
      else if (this.#apart.has(source.market) && this.#isBehind(source)) this.#awaited.add(source);
      else if (endMs === closeMs && source.calendar.openFrom(startMs) < closeMs) this.#awaited.add(source);
      else this.#awaited.delete(source);
    }
    if (this.#awaited.size === 0) return this.#deliver();
    for (const source of this.#awaited) this.#poll(source, this.settlingMs);
  }

  #closeGathered(market: Market, trades: BarGatherer, closeMs: number): void {
    trades.closeBy(closeMs);
    const openTicks = this.#host.poolTicks?.(market) ?? 0;
    if (openTicks > 0) this.onTrade(market, openTicks, 0);
  }

  /** The grace begins with the first bar of a close: without any, there is nothing to decide on. */
  #onCame(source: Source): void {
    const [host, closeMs] = [this.#host, this.#closeMs];
    if (!this.#awaited.delete(source)) return;
    if (this.#awaited.size === 0) return this.#deliver();
    host.at(host.nowMs() + this.#graceMs, () => {
      if (this.#awaited.size === 0 || closeMs !== this.#closeMs) return;
      this.#nameLate();
      this.#deliver();
    });
  }

  #isOut({ market }: Source): boolean {
    return this.#host.isSuspended?.(market) === true || this.#host.isAwaited?.(market) === true;
  }

  #isBehind({ market, calendar, untilMs }: Source): boolean {
    return this.#apart.has(market)
      ? nextCloseMs(calendar, untilMs, this.#intervalMs) <= this.#closeMs
      : untilMs < this.#closeMs;
  }

  /** It then comes with the first close for which the venue answers. */
  #putOffPast(source: Source, fromMs: number): void {
    source.untilMs = Math.min(source.untilMs, fromMs);
    this.#host.notice(`bars go on without ${this.#nameOf(source.market)}, whose past is read once its venue answers`);
  }

  #nameOf(market: Market): string {
    return marketName(market, [...this.#sources.keys()]);
  }

  #nameLate(): void {
    for (const { market } of this.#awaited) this.#host.notice(`a bar of ${this.#nameOf(market)} was late or missing`);
  }

  #poll(source: Source, pauseMs: number): void {
    if (source.isAsking || !this.#awaited.has(source)) return;
    const closeMs = this.#closeMs;
    source.isAsking = true;
    this.#ask(source, { fromMs: source.untilMs, toMs: closeMs }, (bars, toMs) => {
      source.isAsking = false;
      this.#bars.push(...(bars ?? []));
      if (bars !== undefined) source.untilMs = toMs < closeMs ? toMs : (bars.at(-1)?.closeMs ?? source.untilMs);
      if (!this.#isBehind(source) || source.trades !== undefined) this.#onCame(source);
      else if (closeMs < this.#closeMs) this.#poll(source, this.settlingMs);
      else
        this.#host.at(this.#host.nowMs() + pauseMs, () => {
          if (closeMs === this.#closeMs) this.#poll(source, Math.min(2 * pauseMs, GRACE_MS_MAX));
        });
    });
  }

  #load(source: Source, span: PastSpan, into: Bar[], onLoaded: (source: Source, missingFromMs?: number) => void): void {
    if (source.trades !== undefined) return onLoaded(source);
    this.#ask(source, span, (bars, toMs) => {
      into.push(...(bars ?? []));
      const isLastTry = span.tries <= 1 && span.mayGiveUp();
      if (bars === undefined && (isLastTry || this.#isOut(source))) onLoaded(source, span.fromMs);
      else if (bars === undefined)
        this.#host.at(this.#host.nowMs() + RETRY_MS, () =>
          this.#load(source, { ...span, tries: span.tries - 1 }, into, onLoaded),
        );
      else if (toMs < span.toMs && source.trades === undefined)
        this.#load(source, { ...span, fromMs: toMs }, into, onLoaded);
      else onLoaded(source);
    });
  }

  /** Asks for the first page of a span. Its bars are undefined after an error. */
  #ask(
    source: Source,
    span: Pick<CandleQuestion, "fromMs" | "toMs">,
    onPage: (bars: Bar[] | undefined, toMs: number) => void,
  ): void {
    const { market } = source;
    const [{ venue, symbol }, { fromMs }, { periodOf, openFrom }] = [market, span, source.calendar];
    const firstCloseMs = periodOf(fromMs, this.#intervalMs).endMs;
    const intervalMs = candleMsOf(source.calendar, this.#intervalMs, firstCloseMs);
    const isGathered = intervalMs !== this.#intervalMs;
    const pageEndMs = periodOf(fromMs + CANDLES_A_PAGE * intervalMs, this.#intervalMs).startMs;
    const toMs = Math.min(span.toMs, Math.max(firstCloseMs, pageEndMs));
    this.#host.ask?.({ venue, symbol, intervalMs, fromMs, toMs }, (answer) => {
      if (typeof answer === "string") {
        this.#host.notice(`the candles of ${this.#nameOf(market)} cannot be read, and are asked for again: ${answer}`);
        return onPage(undefined, toMs);
      }
      if ("unsupported" in answer) {
        const what = `${intervalText(this.#intervalMs)} bars of ${this.#nameOf(market)} are gathered from trades, without a past`;
        this.#host.notice(`${what}: ${answer.unsupported}`);
        this.#useTrades(source);
        return onPage([], toMs);
      }
      if (answer.fundingProblem !== undefined)
        this.#host.notice(`bars of ${this.#nameOf(market)} came without a funding rate: ${answer.fundingProblem}`);
      if (answer.cut !== undefined)
        this.#host.notice(`older bars of ${this.#nameOf(market)} are missing: ${answer.cut}`);
      const bars = barsOfAnswer(answer, market, intervalMs);
      if (bars.length > 0) this.#host.onBarCame?.(market, this.#intervalMs);
      if (!isGathered) return onPage(bars, toMs);
      const gathered: Bar[] = [];
      const gatherer = new BarGatherer(this.#intervalMs, (bar) => gathered.push(bar), fromMs, periodOf);
      for (const bar of bars) gatherer.add(bar);
      // Its last part may still be on its way.
      if (openFrom(toMs - intervalMs) >= toMs || this.#host.nowMs() >= toMs + this.#graceMs) gatherer.closeBy(toMs);
      onPage(gathered, toMs);
    });
  }

  #keep(bar: Bar): void {
    this.#lastBars.set(bar.market, bar);
    const { trades, kept, pastBars } = this.#sourceOf(bar.market);
    if (trades === undefined) return;
    kept.push(bar);
    // Old bars go in batches, so that keeping one costs no more than adding it.
    if (kept.length >= pastBars + 2 * MISSED_BARS_MAX) kept.splice(0, MISSED_BARS_MAX);
  }

  #deliver(untilMs = this.#host.nowMs() + this.#graceMs): void {
    const [host, closeMs] = [this.#host, this.#closeMs];
    this.#awaited.clear();
    const opensMs = Math.min(...this.#allCalendars.map(({ openFrom }) => openFrom(host.nowMs())));
    if (opensMs > host.nowMs() && opensMs < Infinity) return host.at(opensMs, () => this.#deliver());
    if (host.nowMs() + LOOK_MS <= untilMs && host.isInDoubt(this.#sources))
      return host.at(host.nowMs() + LOOK_MS, () => {
        if (closeMs === this.#closeMs) this.#deliver(untilMs);
      });
    const due = this.#bars.filter((bar) => bar.closeMs <= closeMs);
    this.#bars = this.#bars.filter((bar) => bar.closeMs > closeMs);
    for (const bar of due) this.#keep(bar);
    for (const { markets, listener, past, pastOf } of this.#followers.values()) {
      // Copies, because agents may change them.
      const bars = due.filter(({ market }) => markets.has(market)).map((bar) => Object.assign({}, bar));
      if (past === undefined)
        listener.onBars(pastOf === undefined ? bars : [...bars.flatMap(pastOf), ...bars], closeMs);
      else for (const bar of bars) past.push(bar);
    }
  }
}
