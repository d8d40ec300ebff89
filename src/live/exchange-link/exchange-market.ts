import type { Nanos, Ticks } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { DEFAULT_INGEST_POLICY } from "../../desk/ingest/ingest-policy.ts";
import type { FeedReport } from "../../desk/ingest/feed-provider.ts";
import { freshLevels } from "../../desk/ingest/fresh-levels.ts";
import type { InstrumentStatusEvent, MarketEvent, PriceLevel, QuoteEvent } from "../../desk/model/market-event.ts";
import { Side } from "../../model/side.ts";
import type { LineMessage, LineStream } from "../../connectors/remote/exchange-adapter.ts";
import type { FollowedMarketOptions } from "../live-feed/followed-market.ts";
import { FollowedMarket } from "../live-feed/followed-market.ts";
import { stepsOf } from "./exchange-rules.ts";
import type { FollowedBook } from "../../connectors/connector.ts";

/** As many levels a side as fit into a message with room to spare. */
const LEVELS_MAX = 5_000;
/** A book on a finer grid than the desk's is sent whole with each change, so it is kept short. */
const MERGED_LEVELS_MAX = 50;
/** On shorter delays the desk's own ingest stops new risk, while exits still have prices. */
const POLICY = { ...DEFAULT_INGEST_POLICY, delayNsMax: 5 * NS_PER_SECOND };
/** Frames that have not caught up with a quote after so long count again: its number may be wrong. */
const TOP_NS_MAX = 5 * NS_PER_SECOND;
const NO_LEVEL: PriceLevel = { priceTicks: 0, lots: 0 };

export type Grids = Pick<FollowedMarketOptions["instrument"], "tick" | "lot">;

interface ExchangeMarketOptions extends Omit<FollowedMarketOptions, "onEvent" | "onState"> {
  readonly market: number;
  /** The grids on which the feed is read: the instrument's, or finer ones. Without them it is not read. */
  readonly grids: Grids | undefined;
  /** The feed fails in a way that a changed grid or a suspension would explain. */
  readonly onDoubt: () => void;
  /** Sees each event first. */
  readonly tap?: ((event: MarketEvent, levels: FollowedBook["levels"]) => void) | undefined;
  readonly tell: (message: LineMessage) => void;
}

/** Gives a desk the streams of one market that it subscribes to. While the feed is lost, the book is empty. */
export class ExchangeMarket {
  readonly #options: ExchangeMarketOptions;
  #followed: FollowedMarket | undefined;
  /** How many of the feed's steps make one of the desk's. */
  #per = { tick: 1, lot: 1 };
  readonly #streams = new Set<LineStream>();
  #isWhole = false;
  /** The exchange's last quote, on the feed's grids, while its update id is beyond the book's. */
  #top: QuoteEvent | undefined;
  /** How long the last frame was on its way. */
  #frameDelayNs: Nanos = 0;
  /** Undefined before the first book. */
  #trust: "doubted" | "trusted" | undefined;
  #status: InstrumentStatusEvent["status"] | undefined;
  #sequence = 0;
  #lastTicks = 0;
  #volumeLots = 0;

  constructor(options: ExchangeMarketOptions) {
    this.#options = options;
    this.#followed = options.grids && this.#follow(options.grids);
  }

  /** Begins the feed anew if these are not its grids, or ends it if there are none. */
  readOn(grids: Grids | undefined): void {
    const wanted = grids && this.#stepsOf(grids);
    const present = this.#followed && this.#per;
    if (wanted?.tick === present?.tick && wanted?.lot === present?.lot) return;
    this.#followed?.end();
    this.#onLost();
    this.#followed = grids && this.#follow(grids);
    this.#extendFeed();
  }

  /** @returns 0 if that side is empty */
  bestTicks(side: Side): Ticks {
    return this.#levels(side, 1).at(0)?.priceTicks ?? 0;
  }

  /** By provider; none while the feed is not read. */
  providerReports(): readonly FeedReport[] {
    return this.#followed?.ingest.reports() ?? [];
  }

  /** The last quote is not repeated, because that would make a silent feed look fresh. */
  subscribe(stream: LineStream): void {
    this.#streams.add(stream);
    if (stream === "levels") this.#sendBook();
    else if (stream === "top" || stream === "watch") this.#extendFeed();
    if (stream === "watch" && this.#trust === "doubted") this.#tellTrust(this.#trust);
  }

  end(): void {
    this.#followed?.end();
  }

  get #now(): Pick<MarketEvent, "eventNs" | "receiveNs"> {
    const { clockNs } = this.#options.driver;
    return { eventNs: clockNs, receiveNs: clockNs };
  }

  /** A suspension empties the book. So does a finer tick, since readers drop levels that are off their grid. */
  get #hasEmptySide(): boolean {
    return this.bestTicks(Side.buy) === 0 || this.bestTicks(Side.sell) === 0;
  }

  get #isFiner(): boolean {
    return this.#per.tick > 1 || this.#per.lot > 1;
  }

  #stepsOf(grids: Grids): Record<keyof Grids, number> {
    const { tick, lot } = this.#options.instrument;
    return { tick: stepsOf(grids.tick, tick.text), lot: stepsOf(grids.lot, lot.text) };
  }

  #follow(grids: Grids): FollowedMarket {
    const { instrument, onDoubt } = this.#options;
    this.#per = this.#stepsOf(grids);
    return new FollowedMarket({
      ...this.#options,
      instrument: { symbol: instrument.symbol, ...grids },
      policy: POLICY,
      checksQuietBook: true,
      endsQuietly: true,
      pauseMsMax: POLICY.delayNsMax / NS_PER_MILLISECOND,
      onUnreadable: onDoubt,
      onOtherVendor: () => (this.#top = undefined),
      onEvent: (event) => (event.kind === "quote" ? this.#onQuote(event) : this.#onEvent(event)),
      onState: (state) => {
        this.#isWhole = false;
        if (state === "lost") this.#onLost();
      },
    });
  }

  #extendFeed(): void {
    if (this.#streams.has("top")) this.#followed?.followTop();
    if (this.#streams.has("watch")) this.#followed?.watchBook(() => this.#onSilent());
  }

  /** The prices stay, since exits need them. */
  #onSilent(): void {
    const { name, log } = this.#options;
    if (this.#trust === "trusted") log(`${name}: the book is silent, and the exchange has not confirmed it`);
    this.#judge("doubted");
  }

  #judge(trust: "doubted" | "trusted"): void {
    const before = this.#trust;
    if (trust === before || (before === undefined && trust === "doubted")) return;
    this.#trust = trust;
    if (before !== undefined && this.#streams.has("watch")) this.#tellTrust(trust);
  }

  #tellTrust(trust: "doubted" | "trusted"): void {
    this.#options.tell({ kind: "bookJudged", market: this.#options.market, trust });
  }

  #onLost(): void {
    this.#isWhole = false;
    this.#top = undefined;
    this.#judge("doubted");
    this.#sendBook();
    this.#sendQuote(this.#now);
  }

  /** The fields of market events end in their units. */
  #coarsened(event: MarketEvent): MarketEvent {
    if (event.kind === "bookDelta") {
      // Only the tap sees this change. It names the merged level, whose lots it cannot tell.
      const updates = event.updates.map(({ side, priceTicks }) => ({
        side,
        priceTicks: (side === Side.buy ? Math.floor : Math.ceil)(priceTicks / this.#per.tick),
        lots: Infinity,
      }));
      return { ...event, updates };
    }
    const fields = Object.entries(event).map(([name, value]: [string, unknown]) => {
      if (typeof value !== "number") return [name, value];
      if (name.endsWith("Ticks")) return [name, Math.round(value / this.#per.tick)];
      return [name, name.endsWith("Lots") ? Math.ceil(value / this.#per.lot) : value];
    });
    return Object.fromEntries(fields) as MarketEvent;
  }

  readonly #levels = (side: Side, count: number): PriceLevel[] => this.#levelsUnder(this.#top, side, count);

  /** The best levels on the desk's grids. Bids are rounded down and asks up, so each price can be traded at. */
  #levelsUnder(top: QuoteEvent | undefined, side: Side, count: number): PriceLevel[] {
    const book = this.#isWhole ? this.#followed?.ingest.bookOf(0)?.levels : undefined;
    if (book === undefined) return [];
    const levels = freshLevels(book, side, count * this.#per.tick, top);
    if (!this.#isFiner) return levels;
    const round = side === Side.buy ? Math.floor : Math.ceil;
    const merged: { priceTicks: Ticks; lots: number }[] = [];
    for (const level of levels) {
      const priceTicks = round(level.priceTicks / this.#per.tick);
      if (merged.at(-1)?.priceTicks !== priceTicks) {
        if (merged.length === count || priceTicks === 0) break;
        merged.push({ priceTicks, lots: 0 });
      }
      merged[merged.length - 1].lots += level.lots;
    }
    for (const level of merged) level.lots = Math.max(1, Math.floor(level.lots / this.#per.lot));
    return merged;
  }

  #isAheadOfBook({ sequence }: QuoteEvent): boolean {
    return sequence > (this.#followed?.ingest.bookOf(0)?.sequence ?? Infinity);
  }

  #onQuote(quote: QuoteEvent): void {
    // After a failover, the ingest lets the new provider repeat older quotes.
    if (!this.#isWhole || !this.#isAheadOfBook(quote) || quote.sequence <= (this.#top?.sequence ?? 0)) return;
    // Binance's spot quotes have no time of their own. They come the same way as the frames.
    const eventNs = quote.eventNs === quote.receiveNs ? quote.receiveNs - this.#frameDelayNs : quote.eventNs;
    this.#top = { ...quote, eventNs };
    this.#options.tap?.(this.#isFiner ? this.#coarsened(quote) : quote, this.#levels);
    this.#sendQuote(this.#top);
  }

  #onBook(event: MarketEvent & { readonly kind: "bookSnapshot" | "bookDelta" }): void {
    const wasWhole = this.#isWhole;
    this.#isWhole ||= event.kind === "bookSnapshot";
    const top = this.#top;
    if (top !== undefined && (!this.#isAheadOfBook(top) || event.receiveNs - top.receiveNs > TOP_NS_MAX))
      this.#top = undefined;
    this.#options.tap?.(event, this.#levels);
    if (!this.#isWhole) return;
    if (this.#hasEmptySide) this.#options.onDoubt();
    if (event.kind === "bookDelta") this.#frameDelayNs = event.receiveNs - event.eventNs;

    // A desk that lays its last quote over the levels must never have the newer levels first.
    const isQuoteFirst = wasWhole && this.#streams.has("top");
    if (isQuoteFirst && this.#top === undefined) this.#sendQuote(event);
    if (event.kind === "bookSnapshot" || this.#isFiner || event.updates.length > 2 * LEVELS_MAX) this.#sendBook();
    else if (this.#streams.has("levels")) this.#send({ ...event, sequence: ++this.#sequence });
    if (!isQuoteFirst) this.#sendQuote(event);
    this.#judge("trusted");
  }

  #onEvent(original: MarketEvent): void {
    const event = this.#isFiner ? this.#coarsened(original) : original;
    if (event.kind === "bookSnapshot" || event.kind === "bookDelta") return this.#onBook(event);
    this.#options.tap?.(event, this.#levels);
    if (event.kind === "trade") {
      this.#lastTicks = event.priceTicks;
      this.#volumeLots += event.qtyLots;
      if (this.#streams.has("trades")) this.#send({ ...event, sequence: 0 });
    } else if (event.kind === "status") this.#onStatus(event);
    else if (this.#streams.has("ticker")) this.#send(event);
  }

  /** A feed that polls repeats its status. */
  #onStatus(event: InstrumentStatusEvent): void {
    if (event.status === this.#status) return;
    this.#status = event.status;
    this.#send(event);
  }

  #sendBook(): void {
    if (!this.#streams.has("levels")) return;
    const count = this.#isFiner ? MERGED_LEVELS_MAX : LEVELS_MAX;
    this.#send({
      kind: "bookSnapshot",
      market: 0,
      sequence: ++this.#sequence,
      ...this.#now,
      bids: this.#levelsUnder(undefined, Side.buy, count),
      asks: this.#levelsUnder(undefined, Side.sell, count),
    });
  }

  #sendQuote({ eventNs, receiveNs }: Pick<MarketEvent, "eventNs" | "receiveNs">): void {
    const bid = this.#levels(Side.buy, 1).at(0) ?? NO_LEVEL;
    const ask = this.#levels(Side.sell, 1).at(0) ?? NO_LEVEL;
    const event: QuoteEvent = {
      kind: "quote",
      market: this.#options.market,
      sequence: ++this.#sequence,
      eventNs,
      receiveNs,
      bidTicks: bid.priceTicks,
      bidLots: bid.lots,
      askTicks: ask.priceTicks,
      askLots: ask.lots,
      volumeLots: this.#volumeLots,
      ...(this.#lastTicks > 0 && { lastTicks: this.#lastTicks }),
    };
    this.#options.tell({ kind: "marketData", event });
  }

  #send(event: MarketEvent): void {
    this.#options.tell({ kind: "marketData", event: { ...event, market: this.#options.market } });
  }
}
