import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import type { BarFeedHost } from "../../agents/strategy/bar-feed.ts";
import { BarFeed } from "../../agents/strategy/bar-feed.ts";
import type { CandleAnswer, CandleQuestion } from "../../agents/strategy/candle-service.ts";
import { CANDLE_SERVICE } from "../../agents/strategy/candle-service.ts";
import { simulatedPast } from "../../agents/strategy/simulated-past.ts";
import type { BarRequest } from "../../agents/strategy/strategy-port.ts";
import { RandomStream } from "../../core/random.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { midHalfTicks } from "../../desk/model/reference.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DeskQuestions } from "./desk-questions.ts";
import { ticksOf } from "../../agents/strategy/plain-numbers.ts";

/** A wide universe must not open a connection for each symbol at once. */
const QUESTIONS_MAX = 16;

/** Gives the bar feeds a desk's clock, trades and candles. */
export class DeskBars implements BarFeedHost, DeskObserver {
  /** Time 0 of the run, in UTC. */
  originMs: number;
  readonly ask: BarFeedHost["ask"];
  readonly #desk: DeskAgentsDependencies;
  readonly #questions: DeskQuestions;
  /** By interval. */
  readonly #feeds = new Map<number, BarFeed>();
  readonly #queued: (() => void)[] = [];
  #asking = 0;

  constructor(desk: DeskAgentsDependencies, questions: DeskQuestions) {
    const { bars } = desk.options;
    this.#desk = desk;
    this.#questions = questions;
    this.originMs = bars?.originMs ?? 0;
    this.ask = bars?.source === "candles" ? (question, onAnswer) => this.#ask(question, onAnswer) : undefined;
  }

  feedOf(intervalMs: number): BarFeed {
    if (this.#feeds.size === 0) this.#desk.observers.add(this);
    const feed = this.#feeds.get(intervalMs) ?? new BarFeed(this, intervalMs);
    this.#feeds.set(intervalMs, feed);
    return feed;
  }

  onMarketEvent(event: MarketEvent): void {
    if (event.kind !== "trade") return;
    const market = this.#desk.options.markets[event.market];
    for (const feed of this.#feeds.values()) feed.onTrade(market, event.priceTicks, event.qtyLots);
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
    return simulatedPast(market, { intervalMs, count, endMs, endTicks }, random);
  }

  isInDoubt(markets: ReadonlyMap<Market, unknown>): boolean {
    const { path, equity, options } = this.#desk;
    const { isReconciling, references, listing } = path.risk.desk;
    return (
      !equity.isOpen ||
      listing.markets.some(
        ({ number, venue }) =>
          markets.has(options.markets[number]) && (isReconciling[venue] || references[number].isDegraded),
      )
    );
  }

  notice(text: string): void {
    this.#desk.record.notice(text);
  }

  #ask(question: CandleQuestion, onAnswer: (answer: CandleAnswer | string) => void): void {
    if (this.#asking === QUESTIONS_MAX) return void this.#queued.push(() => this.#ask(question, onAnswer));
    this.#asking++;
    this.#questions.ask(CANDLE_SERVICE, question, undefined, ({ answer, error }) => {
      this.#asking--;
      this.#queued.shift()?.();
      onAnswer(error ?? (answer as CandleAnswer));
    });
  }
}
