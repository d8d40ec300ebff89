import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import { type BarFeedHost, BarFeed } from "../../agents/strategy/bar-feed.ts";
import { type CandleAnswer, type CandleQuestion, CANDLE_SERVICE } from "../../agents/strategy/candle-service.ts";
import { simulatedPast } from "../../agents/strategy/simulated-past.ts";
import { type BarRequest, PAST_BARS_MAX } from "../../agents/strategy/strategy-port.ts";
import { RandomStream } from "../../core/random.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { MarketEvent, QuoteEvent } from "../../desk/model/market-event.ts";
import { midHalfTicks } from "../../desk/model/reference.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DeskQuestions } from "./desk-questions.ts";
import { ticksOf } from "../../agents/strategy/plain-numbers.ts";
import { ALWAYS_OPEN, startOfPast } from "../../agents/strategy/bar-calendar.ts";
import type { BarCalendar } from "../../agents/strategy/bar-calendar.ts";
import { DAY_MS, isInMonths, isWholeDays, periodInUtc } from "../../core/bar-interval.ts";
import type { SeriesWindow } from "../../desk/model/entries/own-data-entry.ts";
import { fullName } from "../../agents/market-name.ts";
import { AnnouncedRates, ListedRates, paymentsCounter, withFundingRate } from "../../agents/strategy/paid-rates.ts";
import type { FundingSchedule } from "../../desk/model/funding.ts";
import { scheduledFunding } from "./scheduled-funding.ts";

/** A wide universe must not open a connection for each symbol at once. */
const QUESTIONS_MAX = 16;

interface QuestionQueue {
  asking: number;
  readonly waiting: (() => void)[];
}

/** Gives the bar feeds a desk's clock, trades and candles. */
export class DeskBars implements BarFeedHost, DeskObserver {
  /** Time 0 of the run, in UTC. */
  originMs: number;
  /** Whether an agent names its venues. If none does they share one queue, which earlier sessions need for their replay. */
  asksByVenue = false;
  readonly ask: BarFeedHost["ask"];
  readonly #desk: DeskAgentsDependencies;
  readonly #questions: DeskQuestions;
  /** By interval, and by markets where these have hours. */
  readonly #feeds = new Map<string, BarFeed>();
  /** By venue, so that one that is out holds up no other. */
  readonly #queues = new Map<string, QuestionQueue>();
  readonly #funding = new Map<Market, AnnouncedRates>();
  /** The payments that have come with candles, by the full names of their markets. */
  readonly #listed = new Map<string, ListedRates>();
  readonly #hasPools: boolean;

  constructor(desk: DeskAgentsDependencies, questions: DeskQuestions) {
    const { bars } = desk.options;
    this.#desk = desk;
    this.#questions = questions;
    this.originMs = bars?.originMs ?? 0;
    this.#hasPools = desk.options.listing.markets.some(({ swaps }) => swaps !== undefined);
    this.ask = bars?.source === "candles" ? (question, onAnswer) => this.#ask(question, onAnswer) : undefined;
  }

  feedOf({ intervalMs, markets, watched = [] }: Pick<BarRequest, "intervalMs" | "markets" | "watched">): BarFeed {
    if (this.#feeds.size === 0) this.#desk.observers.add(this);
    const calendars = new Map(markets.map((market) => [market, this.#calendarOf(market, intervalMs)]));
    const apart = new Map(watched.map((market) => [market, this.#calendarOf(market, intervalMs)]));
    if ([...calendars.values(), ...apart.values()].every((calendar) => calendar === ALWAYS_OPEN)) {
      calendars.clear();
      apart.clear();
    }
    const names = [calendars, apart].map((all) => Array.from(all.keys(), ({ venue, symbol }) => `${venue} ${symbol}`));
    const key = JSON.stringify([intervalMs, names]);
    const feed = this.#feeds.get(key) ?? new BarFeed(this, intervalMs, calendars, apart);
    this.#feeds.set(key, feed);
    return feed;
  }

  /** Covers every close that a request would get now, even if its feed is still a bar behind the clock. */
  windowOf({ markets, watched = [], intervalMs, count, sinceMs = Infinity }: BarRequest): SeriesWindow {
    const nowMs = this.nowMs();
    const toMs = Math.min(sinceMs, nowMs - intervalMs);
    const past = { intervalMs, count: count + 1, toMs, earliestMs: toMs - PAST_BARS_MAX * intervalMs };
    const calendars = [...new Set([...markets, ...watched].map((market) => this.#calendarOf(market, intervalMs)))];
    const fromMs = Math.min(...calendars.map((calendar) => startOfPast(calendar, past)));
    if (calendars.every(({ periodOf }) => periodOf === periodInUtc))
      return { fromMs, nowMs, gridMs: isWholeDays(intervalMs) ? DAY_MS : intervalMs };
    // A market's own days and sessions may end at any minute.
    return { fromMs, nowMs, gridMs: intervalMs % 60_000 === 0 || isWholeDays(intervalMs) ? 60_000 : 1 };
  }

  /** Gives one agent's bars their funding. An exchange's candles bring their last rates, and the payments beside them. */
  fundingFor({ markets, watched = [], readsFunding }: BarRequest): (bars: readonly Bar[]) => readonly Bar[] {
    const { options, feed } = this.#desk;
    if (this.ask !== undefined) return paymentsCounter((market) => this.#listed.get(fullName(market)));
    if (readsFunding === undefined) return (bars) => bars;
    const readsPaid = readsFunding === "fundingPaid";
    if (options.bars?.source === "simulation") {
      const scheduleOf = (market: Market): FundingSchedule | undefined =>
        options.fundingSchedules?.[options.markets.indexOf(market)];
      if (markets.every((market) => scheduleOf(market) === undefined))
        this.notice("a simulated market pays no funding, so its rate is 0");
      const withScheduled = scheduledFunding(scheduleOf, { originMs: this.originMs, readsPaid });
      return (bars) => bars.map(withScheduled);
    }
    for (const market of [...markets, ...watched]) {
      if (!this.#funding.has(market)) this.#funding.set(market, new AnnouncedRates());
      feed.follow(options.markets.indexOf(market), "ticker");
    }
    const withPaid = paymentsCounter((market) => (readsPaid ? this.#funding.get(market) : undefined));
    return (bars) => withPaid(bars.map((bar) => withFundingRate(bar, this.#funding.get(bar.market))));
  }

  /** As far as candles have brought the market's payments. */
  lastPaidRate(market: Market): number | undefined {
    return this.#listed.get(fullName(market))?.rate.at(-1);
  }

  onMarketEvent(event: MarketEvent): void {
    if (event.kind === "fundingRate")
      this.#funding
        .get(this.#desk.options.markets[event.market])
        ?.announce(this.originMs + event.nextNs / NS_PER_MILLISECOND, event.rate);
    if (event.kind !== "trade" && event.kind !== "quote") return;
    const market = this.#desk.options.markets[event.market];
    const isTrade = event.kind === "trade";
    const priceTicks = this.#poolTicksAt(event.market) || (isTrade ? event.priceTicks : this.#ticksForTrade(event));
    if (priceTicks === 0) return;
    for (const feed of this.#feeds.values()) feed.onTrade(market, priceTicks, isTrade ? event.qtyLots : 0);
  }

  onBarCame(market: Market, intervalMs: number): void {
    const { observers, options } = this.#desk;
    observers.stopwatch?.barCame?.(options.markets.indexOf(market), intervalMs);
  }

  poolTicks(market: Market): number {
    return this.#hasPools ? this.#poolTicksAt(this.#desk.options.markets.indexOf(market)) : 0;
  }

  #poolTicksAt(market: number): number {
    const { listing, references } = this.#desk.path.risk.desk;
    return listing.markets[market].swaps === undefined ? 0 : Math.round(midHalfTicks(references[market]) / 2);
  }

  /** Where a feed has no trades, the mid of a quote stands in for one. 0 elsewhere. */
  #ticksForTrade({ market, bidTicks, askTicks }: QuoteEvent): number {
    const standsIn = this.#desk.path.risk.desk.rules[market]?.lacksTrades === true && bidTicks > 0 && askTicks > 0;
    return standsIn ? Math.round((bidTicks + askTicks) / 2) : 0;
  }

  nowMs(): number {
    return this.originMs + Math.floor(this.#desk.nowNs() / NS_PER_MILLISECOND);
  }

  at(timeMs: number, run: () => void): void {
    const { timers, nowNs } = this.#desk;
    timers.after(Math.max(0, (timeMs - this.originMs) * NS_PER_MILLISECOND - nowNs()), run);
  }

  followTrades(market: Market): number {
    const { feed, options, nowNs } = this.#desk;
    feed.follow(options.markets.indexOf(market), "trades");
    // A simulated market has had no trades before its start, so its first bar is whole.
    return options.bars?.source === "simulation" && nowNs() === 0 ? -Infinity : this.nowMs();
  }

  madeUpPast(market: Market, { intervalMs, count }: BarRequest, endMs: number, price = 0): readonly Bar[] {
    const { options, path } = this.#desk;
    const reference = path.risk.desk.references[options.markets.indexOf(market)];
    const endTicks = ticksOf(market, price) || midHalfTicks(reference) / 2 || market.instrument.referencePriceTicks;
    if (options.bars?.source !== "simulation" || endTicks === 0) return [];
    const random = RandomStream.named(options.bars.seed, market.symbol, "past");
    const calendar = this.#calendarOf(market, intervalMs);
    const isUneven = isInMonths(intervalMs) || calendar.partMs !== undefined;
    return simulatedPast(market, { intervalMs, count, endMs, endTicks, ...(isUneven && { calendar }) }, random);
  }

  isInDoubt(markets: ReadonlyMap<Market, unknown>): boolean {
    const { path, equity, options, nowNs } = this.#desk;
    const { references, listing, rules, health } = path.risk.desk;
    return (
      !equity.isOpen ||
      this.#desk.passingHalts.isRecovering ||
      listing.markets.some(({ number, venue, terms }) => {
        const startNs = terms?.sessionStartNs(nowNs()) ?? -Infinity;
        if (!markets.has(options.markets[number]) || startNs > nowNs()) return false;
        if (rules[number]?.haltedAs !== undefined || health[venue].state.account === "awaited") return false;
        const { isDegraded, isHalted, updatedNs } = references[number];
        const isOpening = startNs > -Infinity && (isHalted || updatedNs < startNs);
        return !health[venue].isReconciled || isDegraded || isOpening;
      })
    );
  }

  isSuspended(market: Market): boolean {
    const { path, options } = this.#desk;
    return path.risk.desk.rules[options.markets.indexOf(market)]?.haltedAs !== undefined;
  }

  isAwaited(market: Market): boolean {
    const { path, options } = this.#desk;
    const { listing, health } = path.risk.desk;
    return health[listing.markets[options.markets.indexOf(market)].venue].state.account === "awaited";
  }

  awaitsPast(agent: number): boolean {
    return [...this.#feeds.values()].some((feed) => feed.awaitsPast(agent));
  }

  notice(text: string): void {
    this.#desk.record.notice(text);
  }

  #calendarOf(market: Market, intervalMs: number): BarCalendar {
    const { listing, markets } = this.#desk.options;
    const { terms } = listing.markets[markets.indexOf(market)];
    const days = terms?.days?.shapesBars(intervalMs) === true ? terms.days : undefined;
    if (terms === undefined || (days === undefined && !terms.hasPauses)) return ALWAYS_OPEN;
    const openFrom = (timeMs: number): number => {
      const startNs = terms.sessionStartNs((timeMs - this.originMs) * NS_PER_MILLISECOND);
      return Math.max(timeMs, this.originMs + Math.round(startNs / NS_PER_MILLISECOND));
    };
    if (days === undefined) return { periodOf: periodInUtc, openFrom };
    return { periodOf: days.periodOf, openFrom, ...(intervalMs < DAY_MS && { partMs: days.partMsOf(intervalMs) }) };
  }

  #ask(question: CandleQuestion, onAnswer: (answer: CandleAnswer | string) => void): void {
    const key = this.asksByVenue ? question.venue : "";
    const queue = this.#queues.get(key) ?? { asking: 0, waiting: [] };
    this.#queues.set(key, queue);
    if (queue.asking === QUESTIONS_MAX) return void queue.waiting.push(() => this.#ask(question, onAnswer));
    queue.asking++;
    this.#questions.ask(CANDLE_SERVICE, question, undefined, ({ answer, error }) => {
      queue.asking--;
      queue.waiting.shift()?.();
      if (error === undefined) this.#keepPayments(question, answer as CandleAnswer);
      onAnswer(error ?? (answer as CandleAnswer));
    });
  }

  #keepPayments(question: CandleQuestion, answer: CandleAnswer): void {
    if ("unsupported" in answer || answer.fundingPayments === undefined) return;
    const listed = this.#listed.get(fullName(question)) ?? new ListedRates();
    this.#listed.set(fullName(question), listed);
    for (const [timeMs, rate] of answer.fundingPayments) listed.add(timeMs, rate);
  }
}
