import type { Lots, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { LevelBook } from "../ingest/level-book.ts";
import type { LevelUpdate, MarketEvent, PriceLevel, QuoteEvent } from "../model/market-event.ts";

/** The best prices of one market, from quotes if the feed has them, or else from the top of its book. */
export class MarketTouch {
  #hasQuotes = false;
  readonly #book = new LevelBook();
  /** Used again for each quote that a book makes. */
  readonly #quote: { -readonly [Key in keyof QuoteEvent]: QuoteEvent[Key] };

  constructor(market: number) {
    const times = { eventNs: 0, receiveNs: 0 };
    const empty = { bidTicks: 0, askTicks: 0, bidLots: 0, askLots: 0 };
    this.#quote = { kind: "quote", market, sequence: 0, ...times, ...empty };
  }

  /** @returns the best prices that an event brings, valid during the call only; undefined where they stay as they were */
  quoteOf(event: MarketEvent): QuoteEvent | undefined {
    if (event.kind === "quote") {
      this.#hasQuotes = true;
      return event;
    }
    if (this.#hasQuotes || (event.kind !== "bookSnapshot" && event.kind !== "bookDelta")) return undefined;
    if (event.kind === "bookDelta") this.#update(event.updates);
    else {
      this.#book.clear();
      this.#setAll(Side.buy, event.bids);
      this.#setAll(Side.sell, event.asks);
    }
    if (!this.#takeTouch()) return undefined;
    const quote = this.#quote;
    quote.sequence = event.sequence;
    quote.eventNs = event.eventNs;
    quote.receiveNs = event.receiveNs;
    return quote;
  }

  #update(updates: readonly LevelUpdate[]): void {
    for (const { side, priceTicks, lots } of updates) this.#book.set(side, priceTicks, lots);
  }

  #setAll(side: Side, levels: readonly PriceLevel[]): void {
    for (const { priceTicks, lots } of levels) this.#book.set(side, priceTicks, lots);
  }

  /** @returns whether anything is new */
  #takeTouch(): boolean {
    const quote = this.#quote;
    const bidTicks: Ticks = this.#book.ticksAt(Side.buy, 0);
    const askTicks: Ticks = this.#book.ticksAt(Side.sell, 0);
    const bidLots: Lots = this.#book.lotsAt(Side.buy, 0);
    const askLots: Lots = this.#book.lotsAt(Side.sell, 0);
    if (
      bidTicks === quote.bidTicks &&
      askTicks === quote.askTicks &&
      bidLots === quote.bidLots &&
      askLots === quote.askLots
    )
      return false;
    quote.bidTicks = bidTicks;
    quote.askTicks = askTicks;
    quote.bidLots = bidLots;
    quote.askLots = askLots;
    return true;
  }
}
