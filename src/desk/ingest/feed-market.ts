import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { SequenceRule } from "../../model/feed-rules.ts";
import { Side } from "../../model/side.ts";
import type { InstrumentStatus, MarketEvent } from "../model/market-event.ts";
import { hasNarrowSpread } from "../model/going-price.ts";
import type { Reference } from "../model/reference.ts";
import type { MarketEventQueue } from "./market-event-queue.ts";
import type { FeedMessage, FeedStream } from "./feed-message.ts";
import type { IngestEntry } from "../model/entries/ingest-entry.ts";
import type { IngestPolicy } from "./ingest-policy.ts";
import type { LevelBook } from "./level-book.ts";
import type { TradeMessage, TradeSequenceHost } from "./trade-sequence.ts";
import { TRADE_IDS_MAX, TradeSequence } from "./trade-sequence.ts";

/** State updates: the latest is valid regardless of missed ones. */
type StateKind = "quote" | "ticker" | "markPrice" | "fundingRate" | "status";
export type StateMessage = FeedMessage & { readonly kind: StateKind };

/** Two vendors' times for one trade may differ by this much, since some give only the time of its arrival. */
const VENDORS_APART_NS = NS_PER_SECOND;
/** Two copies of one time differ by this much at most, once each is put on the desk's clock. */
const COPIES_APART_NS = 5 * NS_PER_MILLISECOND;

interface Newest {
  sequence: number;
  eventNs: Nanos;
}

/** The ingest's state for one market across all providers, which it reports to the risk stage. */
export class FeedMarket {
  readonly number: number;
  readonly venue: number;
  readonly streams: FeedStream[];
  /** By vendor. Each is kept up to date, and only the first is journaled: a desk itself has one for each venue. */
  readonly trades: ReadonlyMap<number, TradeSequence>;
  readonly reference: Reference;
  status: InstrumentStatus = "trading";
  readonly #newest: Readonly<Record<StateKind, Newest>> = {
    quote: { sequence: 0, eventNs: -Infinity },
    ticker: { sequence: 0, eventNs: -Infinity },
    markPrice: { sequence: 0, eventNs: -Infinity },
    fundingRate: { sequence: 0, eventNs: -Infinity },
    status: { sequence: 0, eventNs: -Infinity },
  };
  /** By length of the bars: when the last one began. */
  readonly #bars = new Map<Nanos, Nanos>();
  readonly #journaled: TradeSequence;
  readonly #policy: IngestPolicy;
  #tradeNs: Nanos = -Infinity;
  /** Trades up to `deliveredNs` may have come from the vendor before. It ends, because a time may have been wrong. */
  #overlap = { deliveredNs: -Infinity, endsNs: -Infinity };
  #liquidationNs: Nanos = -Infinity;
  #liquidationsDeliveredNs: Nanos = -Infinity;
  #hasNotified = false;
  /** The last entry written, with the ids of entries before it. */
  #written: IngestEntry | undefined;

  constructor(
    place: Pick<FeedMarket, "number" | "venue" | "reference"> & { readonly streams: readonly FeedStream[] },
    setup: {
      /** By vendor. */
      readonly rules: ReadonlyMap<number, SequenceRule>;
      readonly policy: IngestPolicy;
      readonly hostOf: (vendor: number) => TradeSequenceHost;
    },
  ) {
    this.number = place.number;
    this.venue = place.venue;
    this.streams = [...place.streams];
    this.reference = place.reference;
    this.#policy = setup.policy;
    this.trades = new Map(
      Array.from(setup.rules, ([vendor, rule]) => [
        vendor,
        new TradeSequence(rule, setup.policy, setup.hostOf(vendor)),
      ]),
    );
    [this.#journaled] = this.trades.values();
  }

  /** Whether a message is newer than the last of its kind, by the venue's numbers or else its clock. */
  isNews({ kind, sequence, eventNs }: StateMessage): boolean {
    const newest = this.#newest[kind];
    const isNumbered = sequence > 0 && newest.sequence > 0;
    return isNumbered ? sequence > newest.sequence : eventNs >= newest.eventNs;
  }

  /** Records an accepted message; later ones must be newer. */
  onNews({ kind, sequence, eventNs }: StateMessage): void {
    const newest = this.#newest[kind];
    newest.sequence = sequence;
    newest.eventNs = eventNs;
  }

  /** The same for bars: each is delivered once. */
  isNewBar({ openNs, closeNs }: FeedMessage & { readonly kind: "bar" }): boolean {
    const lengthNs = closeNs - openNs;
    if ((this.#bars.get(lengthNs) ?? -Infinity) >= openNs) return false;
    this.#bars.set(lengthNs, openNs);
    return true;
  }

  /** Liquidations have no sequence numbers: after a failover, skip those that the old provider may have delivered. */
  isNewLiquidation({ eventNs }: FeedMessage & { readonly kind: "liquidation" }): boolean {
    if (eventNs <= this.#liquidationsDeliveredNs) return false;
    this.#liquidationNs = Math.max(this.#liquidationNs, eventNs);
    return true;
  }

  /** Vendors share no ids, so after a change of the vendor only its time tells whether a trade was passed on. */
  isNewTrade({ eventNs, receiveNs }: TradeMessage): boolean {
    if (eventNs <= this.#overlap.deliveredNs && receiveNs < this.#overlap.endsNs) return false;
    if (eventNs > this.#tradeNs) this.#tradeNs = eventNs;
    return true;
  }

  onOtherVendor(nowNs: Nanos): void {
    this.#overlap = { deliveredNs: this.#tradeNs + VENDORS_APART_NS, endsNs: nowNs + this.#policy.ageNsMax };
  }

  /** Another provider is used from now on. */
  onSwitched(): void {
    this.#liquidationsDeliveredNs = this.#liquidationNs + COPIES_APART_NS;
    this.forgetNumbers();
  }

  /** Accepts the next message regardless of its sequence number and time, which may come from another source. */
  forgetNumbers(): void {
    for (const kind of ["quote", "ticker", "markPrice", "fundingRate", "status"] as const) {
      this.#newest[kind].sequence = 0;
      this.#newest[kind].eventNs = -Infinity;
    }
    for (const trades of this.trades.values()) trades.forgetTime();
  }

  /** @param asOfNs when it was so, by our clock */
  onQuote({ bidTicks, askTicks, lastTicks }: MarketEvent & { readonly kind: "quote" }, asOfNs: Nanos): void {
    this.reference.lastTicks = lastTicks;
    this.#price(bidTicks, askTicks, asOfNs);
  }

  /** The book has changed. Where best prices have a feed of their own, that is the one to go by. */
  onBook(levels: LevelBook, asOfNs: Nanos): void {
    if (!this.streams.includes("quotes"))
      this.#price(levels.ticksAt(Side.buy, 0), levels.ticksAt(Side.sell, 0), asOfNs);
  }

  onStatus({ status }: MarketEvent & { readonly kind: "status" }): void {
    this.status = status;
    this.reference.isHalted = status === "halted" || status === "closed";
  }

  /** Called when a trade is delivered to subscribers, which may act on it. */
  onTradeNotified(): void {
    this.#hasNotified = true;
  }

  /**
   * @param queue holds the undelivered trades
   * @returns the state to journal; undefined if no change is worth writing
   */
  takeMemory(queue: Pick<MarketEventQueue, "tradesOf">): IngestEntry | undefined {
    if (!this.#hasNotified) return undefined;
    this.#hasNotified = false;
    const undelivered = queue.tradesOf(this.number);
    const entry: IngestEntry = {
      kind: "marketIngested",
      market: this.number,
      ...this.#journaled.takeMemory(undelivered),
    };
    this.#keep(entry);
    return entry;
  }

  /** One entry that sums up all those written; undefined if there were none. */
  get remembered(): IngestEntry | undefined {
    return this.#written;
  }

  /** Applies an entry written in an earlier epoch or by the leader. */
  follow(entry: IngestEntry): void {
    this.#keep(entry);
    this.#journaled.restore(entry);
  }

  #keep(entry: IngestEntry): void {
    const tradeIds = [...(this.#written?.tradeIds ?? []), ...entry.tradeIds].slice(-TRADE_IDS_MAX);
    this.#written = { ...entry, tradeIds };
  }

  #price(bidTicks: number, askTicks: number, asOfNs: Nanos): void {
    const { reference } = this;
    reference.bidTicks = bidTicks;
    reference.askTicks = askTicks;
    if (bidTicks > 0 && askTicks > 0) reference.lastMidHalfTicks = bidTicks + askTicks;
    if (hasNarrowSpread(reference)) reference.narrowMidHalfTicks = bidTicks + askTicks;
    reference.updatedNs = asOfNs;
  }
}
