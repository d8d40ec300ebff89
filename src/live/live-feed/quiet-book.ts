import type { DecimalGrid } from "../../core/decimal.ts";
import { numberOnGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Ingest } from "../../desk/ingest/ingest.ts";
import { wholeBook } from "../../desk/ingest/whole-book.ts";
import { Side } from "../../model/side.ts";
import type { FeedLine } from "../../connectors/feeds/live-source.ts";

/** Shorter than the ingest's `refreshNs`, after which it would ask for a whole book at a far higher cost. */
const QUIET_NS = 7 * NS_PER_SECOND;
/** The same for a book on which quotes rest. No answer that symbols share is older. */
const WATCHED_QUIET_NS = 3 * NS_PER_SECOND;
/** Such a book counts as silent if it has neither changed nor been confirmed for so long. */
const WATCHED_SILENT_NS = 5 * NS_PER_SECOND;
/** From the request until the stream must have brought a change that the answer shows. */
const CATCH_UP_NS = 3 * NS_PER_SECOND;

interface QuietBookOptions {
  /** Of one market. */
  readonly ingest: Ingest;
  /** By provider. */
  readonly lines: readonly FeedLine[];
  readonly tick: DecimalGrid;
  readonly nowNs: () => Nanos;
  readonly log: (text: string) => void;
}

/**
 * Tells a quiet book from a dead stream by asking the exchange for its best prices. Tickers and trades cannot tell them
 * apart, because they come on other streams.
 */
export class QuietBook {
  readonly #options: QuietBookOptions;
  #changes = 0;
  #dueNs: Nanos = Infinity;
  /** The provider whose book differs from the exchange's answer. */
  #suspect: number | undefined;
  #quietNs: Nanos = QUIET_NS;
  #bookNs: Nanos = Infinity;
  #onSilent: (() => void) | undefined;

  constructor(options: QuietBookOptions) {
    this.#options = options;
  }

  /** Checks sooner from now on, and calls back at each tick while nothing shows that the book is current. */
  watch(onSilent: () => void): void {
    this.#onSilent = onSilent;
    this.#quietNs = WATCHED_QUIET_NS;
    this.#dueNs = Math.min(this.#dueNs, this.#bookNs + WATCHED_QUIET_NS);
  }

  /** The book has had a snapshot or a change. */
  onBook(): void {
    this.#changes++;
    this.#suspect = undefined;
    this.#bookNs = this.#options.nowNs();
    this.#dueNs = this.#bookNs + this.#quietNs;
  }

  /** To be called about once a second. */
  tick(): void {
    const { ingest, lines, nowNs, log } = this.#options;
    if (nowNs() - this.#bookNs >= WATCHED_SILENT_NS) this.#onSilent?.();
    if (nowNs() < this.#dueNs || ingest.bookOf(0)?.isWhole !== true) return;
    const suspect = this.#suspect;
    this.#suspect = undefined;
    this.#dueNs = nowNs() + this.#quietNs;
    if (suspect === undefined) {
      void this.#check();
      return;
    }
    log("the best prices have changed, and the book's stream has not said so; reconnecting");
    lines[suspect].close();
    ingest.onDown(suspect);
  }

  /** Discards an answer that is still to come. */
  end(): void {
    this.#changes++;
  }

  async #check(): Promise<void> {
    const { ingest, lines, tick, nowNs } = this.#options;
    const provider = ingest.reports().findIndex(({ isActive }) => isActive);
    const book = ingest.bookOf(0);
    const changes = this.#changes;
    const askedNs = nowNs();
    const line = lines[provider];
    // Such a line answers over its stream, which shows that it lives.
    if (line.bestPrices === undefined && this.#onSilent !== undefined) return line.requestSnapshot();
    const best = await line.bestPrices?.();
    if (best === undefined || changes !== this.#changes || book?.isWhole !== true) return;

    const bid = numberOnGrid(book.levels.ticksAt(Side.buy, 0), tick);
    const ask = numberOnGrid(book.levels.ticksAt(Side.sell, 0), tick);
    if (bid === best.bid && ask === best.ask) {
      const snapshot = wholeBook(0, book, nowNs());
      ingest.onMessage(provider, {
        ...snapshot,
        firstSequence: book.sequence,
        previousSequence: 0,
        checksum: undefined,
      });
    } else {
      this.#suspect = provider;
      this.#dueNs = Math.max(askedNs + CATCH_UP_NS, nowNs() + NS_PER_SECOND);
    }
  }
}
