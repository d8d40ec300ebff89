import { assert } from "../../core/assert.ts";
import type { RecordRing } from "../../core/record-ring.ts";
import type { ActorContext } from "../../kernel/actor.ts";
import { DeltaWord } from "../../model/book-delta.ts";
import { Depth, FeedMode, RequestQuoteWord } from "../../model/market-data.ts";
import { Reason } from "../../model/reason.ts";
import { RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import type { OrderBook } from "../order-book.ts";
import type { ChannelKey, Cohort } from "./channel.ts";
import { Channel, SUBSCRIBERS_MAX, Notifying } from "./channel.ts";
import {
  bestLots,
  composeChange,
  composeChangedLevel,
  composeLevel,
  composeQuote,
  composeRefusal,
  composeTrade,
  levelKey,
} from "./feed-writer.ts";
import { composeIndication, composePhase, noteIndication, noteJoined } from "./auction-feed.ts";
import { composeBest, sendEveryLevel, sendEveryOrder } from "./snapshot-writer.ts";
import { InstrumentFeed } from "./instrument-feed.ts";
import { readSubscription } from "./subscription.ts";

// Plain constants of this module: V8 folds them into the code, but reads imported ones at each use.
const {
  instrument: INSTRUMENT,
  side: SIDE,
  priceTicks: PRICE_TICKS,
  changeLots: CHANGE_LOTS,
  sequence: SEQUENCE,
} = DeltaWord;
/** Kinds from `HIDDEN_EXECUTED` on do not concern a level. */
const { orderExecuted: EXECUTED, hiddenExecuted: HIDDEN_EXECUTED, phaseEntered: PHASE_ENTERED } = RecordKind;
const {
  levels: TELLS_LEVELS,
  orders: TELLS_ORDERS,
  trades: TELLS_TRADES,
  changedLevels: TELLS_CHANGED_LEVELS,
  phases: TELLS_PHASES,
} = Notifying;
const composeLevelOf = composeChangedLevel;
const By = { ...Depth };
const How = { ...FeedMode };

/** Most channels of one instrument; each costs time at every change. */
export const CHANNELS_MAX = 1024;

/**
 * Publishes the changes of a venue's books to subscribers: quotes, levels, orders or trades; every change, conflated
 * at an interval, or snapshots. Every message states which of the book's changes it covers (SequenceWord). Without
 * subscribers, a change only costs the counting of sequence and volume.
 */
export class MarketData {
  declare private readonly feeds: readonly InstrumentFeed[];
  declare private readonly deltas: RecordRing;
  /** Channels with an interval, indexed by timer tag minus the first tag. */
  readonly #timed: (Channel | undefined)[] = [];
  readonly #tagBase: number;
  readonly #subscribersMax: number;
  /** The range and the level of the current message; reused to avoid allocation. */
  readonly #covered = { firstSequence: 0, lastSequence: 0 };
  readonly #level = { key: 0, following: 0, mode: How.conflated };

  /** @param options `tagBase`: timers of this feed have tags from this number on */
  constructor(options: {
    books: readonly OrderBook[];
    deltas: RecordRing;
    tagBase: number;
    /** Per channel; SUBSCRIBERS_MAX by default. */
    subscribersMax?: number;
  }) {
    this.feeds = options.books.map((book) => new InstrumentFeed(book));
    this.deltas = options.deltas;
    this.#tagBase = options.tagBase;
    this.#subscribersMax = options.subscribersMax ?? SUBSCRIBERS_MAX;
  }

  /** Handles a `subscribe`, `unsubscribe` or `requestQuote` of the sender; refuses invalid ones. */
  handle(context: ActorContext, words: Int32Array, at: number): void {
    assert(this.deltas.isEmpty, "changes are published before a new subscription");
    // Input from outside the kernel has no sender to answer.
    if (context.sender < 0) return;
    const kind = words[at];
    const instrument = words[at + RequestQuoteWord.instrument];
    const reason = this.#answer(context, words, at);
    if (reason !== Reason.none) context.send(context.sender, composeRefusal(context, { kind, instrument, reason }));
  }

  /** Publishes the new deltas and removes them from the ring. */
  publish(context: ActorContext): void {
    const ring = this.deltas;
    const { words, doubles, written } = ring;
    for (let number = ring.taken; number !== written;) {
      const at = ring.offsetOf(number);
      const feed = this.feeds[words[at | INSTRUMENT]];
      if (feed.isCrowded) {
        number = this.publishRun(context, feed, number);
        continue;
      }
      number = (number + 1) | 0;
      const kind = words[at];
      const sequence = doubles[(at | SEQUENCE) >> 1];
      feed.sequence = sequence;
      if (kind >= EXECUTED) feed.volumeLots += words[at | CHANGE_LOTS];
      const cohort = feed.onlyCohort;
      if (cohort === undefined || kind >= HIDDEN_EXECUTED) continue;
      const message = composeLevelOf(context, words, doubles, at, cohort);
      cohort.lastSequence = sequence;
      send(context, cohort, message);
    }
    ring.clear();
  }

  /** Resumes after a crash of the venue, which lost the timers. Overdue messages are sent at once. */
  restart(context: ActorContext): void {
    for (const channel of this.#timed) if (channel !== undefined) channel.awaitDue(context);
  }

  /** Handles a due timer of this feed. */
  onTimer(context: ActorContext, tag: number): void {
    const channel = this.#timed[tag - this.#tagBase];
    // A timer that was already due could not be canceled, and may now find another channel or none.
    if (channel === undefined) return;
    // The timer may also be early, because the venue's clock was set back since it was set.
    if (channel.dueNs > context.nowNs) return channel.awaitDue(context);
    const feed = this.feeds[channel.key.instrument];
    const { depth, mode, intervalNs } = channel.key;
    if (mode === How.snapshots) this.#publishState(context, feed, channel);
    else if (depth === By.quotes) this.publishQuote(context, feed, channel);
    else if (depth === By.auctions) this.#publishIndication(context, feed, channel);
    else this.#publishLevels(context, feed, channel);
    // Intervals that a busy venue missed are skipped.
    const missed = Math.floor((context.nowNs - channel.dueNs) / intervalNs);
    channel.dueNs += (missed + 1) * intervalNs;
    channel.awaitDue(context);
  }

  /** @returns the reason for refusing the request, if any */
  #answer(context: ActorContext, words: Int32Array, at: number): number {
    const feed = this.feeds[words[at + RequestQuoteWord.instrument]];
    if (feed === undefined) return Reason.unknownInstrument;
    if (words[at] === RecordKind.requestQuote) {
      this.#sendQuote(context, feed, 0);
      return Reason.none;
    }
    const key = readSubscription(words, context.doubles, at);
    if (key === undefined) return Reason.invalidSubscription;
    const channel = feed.channels.find((candidate) => candidate.is(key));
    return words[at] === RecordKind.subscribe
      ? this.#subscribe(context, feed, channel, key)
      : this.#unsubscribe(context, feed, channel);
  }

  #subscribe(context: ActorContext, feed: InstrumentFeed, found: Channel | undefined, key: ChannelKey): number {
    const isFull =
      found === undefined
        ? feed.channels.length >= CHANNELS_MAX
        : found.subscriberCount >= this.#subscribersMax && !found.has(context.sender);
    if (isFull) return Reason.tooManySubscriptions;
    const channel = found ?? this.#open(context, feed, key);
    const cohort = channel.join(context.sender, feed.sequence);
    feed.sortOut();
    const { depth, mode, levels } = key;
    if (depth === By.auctions) {
      const covered = { firstSequence: 1, lastSequence: feed.sequence };
      const compose = mode === How.everyChange ? composePhase : composeIndication;
      context.send(context.sender, compose(context, feed.book, covered));
      noteJoined(cohort, feed.book);
    } else if (depth === By.quotes || depth === By.trades) {
      this.#quoteMoved(feed, cohort);
      this.#sendQuote(context, feed, 1);
    } else if (mode === How.snapshots) {
      const covered = { firstSequence: 1, lastSequence: feed.sequence };
      context.send(context.sender, composeBest(context, feed.book, levels, covered));
    } else if (depth === By.levels) {
      sendEveryLevel(context, feed.book, mode, feed.sequence);
    } else {
      sendEveryOrder(context, feed.book, feed.sequence);
    }
    return Reason.none;
  }

  #unsubscribe(context: ActorContext, feed: InstrumentFeed, channel: Channel | undefined): number {
    if (channel?.leave(context.sender) !== true) return Reason.unknownSubscription;
    if (channel.subscriberCount === 0) {
      feed.channels.splice(feed.channels.indexOf(channel), 1);
      if (channel.tag >= 0) {
        context.cancelTimer(channel.timer);
        this.#timed[channel.tag - this.#tagBase] = undefined;
      }
    }
    feed.sortOut();
    return Reason.none;
  }

  #open(context: ActorContext, feed: InstrumentFeed, key: ChannelKey): Channel {
    const channel = new Channel(key);
    feed.channels.push(channel);
    if (key.intervalNs > 0) {
      const free = this.#timed.indexOf(undefined);
      const place = free < 0 ? this.#timed.length : free;
      this.#timed[place] = channel;
      channel.tag = this.#tagBase + place;
      // Intervals count from the run's start, so that a feed does not depend on when its first subscriber joined.
      channel.dueNs = (Math.floor(context.nowNs / key.intervalNs) + 1) * key.intervalNs;
      channel.awaitDue(context);
    }
    return channel;
  }

  /** Publishes a run of consecutive changes of one instrument. @returns the index of the first delta after it */
  private publishRun(context: ActorContext, feed: InstrumentFeed, from: number): number {
    const { words, doubles, written } = this.deltas;
    const instrument = words[this.deltas.offsetOf(from) | INSTRUMENT];
    let number = from;
    for (; number !== written; number = (number + 1) | 0) {
      const at = this.deltas.offsetOf(number);
      if (words[at | INSTRUMENT] !== instrument) break;
      feed.sequence = doubles[(at | SEQUENCE) >> 1];
      if (words[at] >= EXECUTED) feed.volumeLots += words[at | CHANGE_LOTS];
      for (let i = 0; i < feed.changes.length; i++) this.publishChange(context, feed, feed.changes[i], at);
    }
    for (let i = 0; i < feed.quotes.length; i++) this.publishQuote(context, feed, feed.quotes[i]);
    return number;
  }

  /** Publishes one delta to one channel. */
  private publishChange(context: ActorContext, feed: InstrumentFeed, channel: Channel, at: number): void {
    const { notifying, cohorts } = channel;
    const { deltas } = this;
    const kind = deltas.words[at];
    if (!tells(notifying, kind)) return;
    for (let i = 0; i < cohorts.length; i++) {
      const cohort = cohorts[i];
      if (notifying === TELLS_CHANGED_LEVELS) {
        cohort.changed.add(levelKey(deltas.words[at | SIDE], deltas.words[at | PRICE_TICKS]));
        continue;
      }
      const sequence = deltas.doubles[(at | SEQUENCE) >> 1];
      if (notifying === TELLS_PHASES) this.#cover(cohort, sequence);
      const message =
        notifying === TELLS_PHASES
          ? composePhase(context, feed.book, this.#covered)
          : notifying === TELLS_LEVELS
            ? composeChangedLevel(context, deltas.words, deltas.doubles, at, cohort)
            : notifying === TELLS_TRADES
              ? composeTrade(context, deltas, at, cohort)
              : composeChange(context, deltas, at);
      send(context, cohort, message);
      cohort.lastSequence = sequence;
    }
    if (cohorts.length === 1) return;
    channel.unite();
    feed.sortOut();
  }

  /** Sends the auction's indication to subscribers whose last one differs from it. */
  #publishIndication(context: ActorContext, feed: InstrumentFeed, channel: Channel): void {
    for (const cohort of channel.cohorts) {
      if (!noteIndication(cohort, feed.book)) continue;
      this.#cover(cohort, feed.sequence);
      send(context, cohort, composeIndication(context, feed.book, this.#covered));
      cohort.lastSequence = feed.sequence;
    }
    if (channel.cohorts.length > 1) channel.unite();
  }

  /** Sends the quote to subscribers whose last one differs from it. */
  private publishQuote(context: ActorContext, feed: InstrumentFeed, channel: Channel): void {
    for (let i = 0; i < channel.cohorts.length; i++) {
      const cohort = channel.cohorts[i];
      if (!this.#quoteMoved(feed, cohort)) continue;
      this.#cover(cohort, feed.sequence);
      send(context, cohort, composeQuote(context, feed.book, feed.volumeLots, this.#covered));
      cohort.lastSequence = feed.sequence;
    }
    if (channel.cohorts.length > 1) channel.unite();
  }

  /**
   * Sends the levels that changed within an interval. Each level stems from at least one change, so the range of
   * changes is divided among the messages, and a subscriber that loses one of them sees a gap.
   */
  #publishLevels(context: ActorContext, feed: InstrumentFeed, channel: Channel): void {
    for (let i = 0; i < channel.cohorts.length; i++) {
      const cohort = channel.cohorts[i];
      this.#level.following = cohort.changed.size;
      for (const key of cohort.changed) {
        this.#level.key = key;
        this.#level.following--;
        this.#cover(cohort, this.#level.following === 0 ? feed.sequence : cohort.lastSequence + 1);
        send(context, cohort, composeLevel(context, feed.book, this.#level, this.#covered));
        cohort.lastSequence = this.#covered.lastSequence;
      }
      cohort.changed.clear();
    }
    if (channel.cohorts.length > 1) channel.unite();
  }

  /** Sends the book's current state, changed or not. */
  #publishState(context: ActorContext, feed: InstrumentFeed, channel: Channel): void {
    const { depth, levels } = channel.key;
    for (let i = 0; i < channel.cohorts.length; i++) {
      const cohort = channel.cohorts[i];
      this.#cover(cohort, feed.sequence);
      const message =
        depth === By.quotes
          ? composeQuote(context, feed.book, feed.volumeLots, this.#covered)
          : composeBest(context, feed.book, levels, this.#covered);
      send(context, cohort, message);
      cohort.lastSequence = feed.sequence;
    }
    if (channel.cohorts.length > 1) channel.unite();
  }

  #sendQuote(context: ActorContext, feed: InstrumentFeed, firstSequence: number): void {
    const covered = { firstSequence, lastSequence: feed.sequence };
    context.send(context.sender, composeQuote(context, feed.book, feed.volumeLots, covered));
  }

  #cover(cohort: Cohort, lastSequence: number): void {
    this.#covered.firstSequence = cohort.lastSequence + 1;
    this.#covered.lastSequence = lastSequence;
  }

  /** Whether the quote differs from the last one sent to the cohort; remembers the new one. */
  #quoteMoved(feed: InstrumentFeed, cohort: Cohort): boolean {
    const { book } = feed;
    const bid = book.bestPriceTicks(Side.buy);
    const ask = book.bestPriceTicks(Side.sell);
    const bidLots = bestLots(book, Side.buy, bid);
    return cohort.noteNumbers(bid, ask, bidLots, bestLots(book, Side.sell, ask), feed.volumeLots);
  }
}

/** Whether a channel publishes changes of this kind. */
function tells(notifying: number, kind: number): boolean {
  if (notifying === TELLS_ORDERS) return true;
  if (notifying === TELLS_PHASES) return kind === PHASE_ENTERED;
  if (notifying === TELLS_TRADES) return kind >= EXECUTED && kind !== PHASE_ENTERED;
  return kind < HIDDEN_EXECUTED;
}

function send(context: ActorContext, cohort: Cohort, message: number): void {
  const { subscribers } = cohort;
  for (let i = 0; i < subscribers.length; i++) context.send(subscribers[i], message);
}
