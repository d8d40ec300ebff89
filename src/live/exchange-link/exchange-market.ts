import type { Ticks } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { DEFAULT_INGEST_POLICY } from "../../desk/ingest/ingest-policy.ts";
import type { FeedStream } from "../../desk/ingest/feed-message.ts";
import type { MarketEvent, PriceLevel } from "../../desk/model/market-event.ts";
import { Side } from "../../model/side.ts";
import type { LineMessage } from "../../connectors/remote/exchange-adapter.ts";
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
  readonly #streams = new Set<FeedStream>();
  #isWhole = false;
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
  }

  /** @returns 0 if that side is empty */
  bestTicks(side: Side): Ticks {
    return this.#levels(side, 1).at(0)?.priceTicks ?? 0;
  }

  /** The last quote is not repeated, because that would make a silent feed look fresh. */
  subscribe(stream: FeedStream): void {
    this.#streams.add(stream);
    if (stream === "levels") this.#sendBook();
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
      pauseMsMax: POLICY.delayNsMax / NS_PER_MILLISECOND,
      onUnreadable: onDoubt,
      onEvent: (event) => this.#onEvent(this.#isFiner ? this.#coarsened(event) : event),
      onState: (state) => {
        this.#isWhole = false;
        if (state === "lost") this.#onLost();
      },
    });
  }

  #onLost(): void {
    this.#isWhole = false;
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

  /** The best levels on the desk's grids. Bids are rounded down and asks up, so each price can be traded at. */
  #levels(side: Side, count: number): PriceLevel[] {
    const levels = this.#isWhole ? this.#followed?.ingest.bookOf(0)?.levels : undefined;
    if (levels === undefined) return [];
    const round = side === Side.buy ? Math.floor : Math.ceil;
    const merged: { priceTicks: Ticks; lots: number }[] = [];
    for (let place = 0; place < levels.levelCount(side); place++) {
      const priceTicks = round(levels.ticksAt(side, place) / this.#per.tick);
      if (merged.at(-1)?.priceTicks !== priceTicks) {
        if (merged.length === count || priceTicks === 0) break;
        merged.push({ priceTicks, lots: 0 });
      }
      merged[merged.length - 1].lots += levels.lotsAt(side, place);
    }
    for (const level of merged) level.lots = Math.max(1, Math.floor(level.lots / this.#per.lot));
    return merged;
  }

  #onEvent(event: MarketEvent): void {
    this.#isWhole ||= event.kind === "bookSnapshot";
    this.#options.tap?.(event, (side, count) => this.#levels(side, count));
    if (event.kind === "bookSnapshot") {
      if (this.#hasEmptySide) this.#options.onDoubt();
      this.#sendBook();
      this.#sendQuote(event);
    } else if (event.kind === "bookDelta") {
      if (!this.#isWhole) return;
      if (this.#hasEmptySide) this.#options.onDoubt();
      if (this.#isFiner || event.updates.length > 2 * LEVELS_MAX) this.#sendBook();
      else if (this.#streams.has("levels")) this.#send({ ...event, sequence: ++this.#sequence });
      this.#sendQuote(event);
    } else if (event.kind === "trade") {
      this.#lastTicks = event.priceTicks;
      this.#volumeLots += event.qtyLots;
      if (this.#streams.has("trades")) this.#send({ ...event, sequence: 0 });
    } else if (event.kind === "status" || (event.kind !== "quote" && this.#streams.has("ticker"))) this.#send(event);
  }

  #sendBook(): void {
    if (!this.#streams.has("levels")) return;
    const count = this.#isFiner ? MERGED_LEVELS_MAX : LEVELS_MAX;
    this.#send({
      kind: "bookSnapshot",
      market: 0,
      sequence: ++this.#sequence,
      ...this.#now,
      bids: this.#levels(Side.buy, count),
      asks: this.#levels(Side.sell, count),
    });
  }

  #sendQuote({ eventNs, receiveNs }: Pick<MarketEvent, "eventNs" | "receiveNs">): void {
    const [{ priceTicks: bidTicks, lots: bidLots }, { priceTicks: askTicks, lots: askLots }] = [
      Side.buy,
      Side.sell,
    ].map((side) => this.#levels(side, 1).at(0) ?? { priceTicks: 0, lots: 0 });
    const traded = { ...(this.#lastTicks > 0 && { lastTicks: this.#lastTicks }), volumeLots: this.#volumeLots };
    this.#send({
      kind: "quote",
      market: 0,
      sequence: ++this.#sequence,
      eventNs,
      receiveNs,
      bidTicks,
      bidLots,
      askTicks,
      askLots,
      ...traded,
    });
  }

  #send(event: MarketEvent): void {
    this.#options.tell({ kind: "marketData", event: { ...event, market: this.#options.market } });
  }
}
