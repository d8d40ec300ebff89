import { Depth, FeedMode } from "../../model/market-data.ts";
import type { OrderBook } from "../order-book.ts";
import type { Channel, Cohort } from "./channel.ts";
import { Notifying } from "./channel.ts";

/** The feed state of one instrument. */
export class InstrumentFeed {
  declare readonly book: OrderBook;
  readonly channels: Channel[] = [];
  /** Channels that process every change, and channels that compare quotes after each command. */
  changes: readonly Channel[] = [];
  quotes: readonly Channel[] = [];
  /**
   * Whether the instrument has any subscribers besides `onlyCohort`, a single cohort of level changes that is served
   * on a fast path.
   */
  isCrowded = false;
  onlyCohort: Cohort | undefined = undefined;
  /** Sequence number of the book's last change. */
  sequence = 0;
  /** Lots traded so far. */
  volumeLots = 0;

  constructor(book: OrderBook) {
    this.book = book;
  }

  /** Rebuilds the lists after channels or cohorts have changed. Snapshots depend on intervals only. */
  sortOut(): void {
    this.changes = this.channels.filter(({ notifying }) => notifying !== Notifying.nothing);
    this.quotes = this.channels.filter(({ key }) => key.depth === Depth.quotes && key.mode === FeedMode.everyChange);
    const [channel] = this.changes;
    const isAlone = this.changes.length === 1 && this.quotes.length === 0;
    const isNotified = isAlone && channel.notifying === Notifying.levels && channel.cohorts.length === 1;
    this.onlyCohort = isNotified ? channel.cohorts[0] : undefined;
    this.isCrowded = !isNotified && this.changes.length + this.quotes.length > 0;
  }
}
