import type { Nanos } from "../../core/units.ts";
import type { FeedRules } from "../../model/feed-rules.ts";
import { goesOnFrom, stepOf } from "../../model/feed-rules.ts";
import { Side } from "../../model/side.ts";
import type { WireNumbers } from "./book-checksum.ts";
import { bookChecksum } from "./book-checksum.ts";
import { copyMessage } from "./copy-message.ts";
import type { FeedMessage } from "./feed-message.ts";
import type { IngestPolicy } from "./ingest-policy.ts";
import { LevelBook } from "./level-book.ts";

/** Most changes that wait for the whole book; then the older half is forgotten. */
export const CHANGES_WAITING_MAX = 10_000;
/**
 * This many stale messages in a row mean that the local sequence number is corrupt. The importer uses the same rule.
 */
export const SEEN_IN_A_ROW_MAX = 500;
/** The same for whole books, which are asked for and therefore rarely old. */
export const OLD_STARTS_IN_A_ROW_MAX = 3;
/** Levels kept per side if the feed states no depth. */
export const BOOK_LEVELS_MAX = 65_536;
/** A line that is mended must not be noticed much later than that: eight times the first wait. */
const WAIT_DOUBLINGS_MAX = 3;

/** A message of a feed of levels, or of orders. */
export type BookMessage = FeedMessage & { readonly kind: "bookSnapshot" | "bookDelta" | "orderDelta" };

/** Why a book is none any more. */
export type BookLoss = "gap" | "crossed" | "badChecksum" | "numbers" | "frames" | "disconnected";

export interface BookSyncHost {
  /** The book has taken the message in, and is whole. */
  onApplied(message: BookMessage): void;
  onDuplicate(): void;
  /** The book may not be used until a whole one comes, which is asked for. `message` is the one that broke it. */
  onLost(reason: BookLoss, message: BookMessage | undefined): void;
  requestStart(): void;
  /** Whether bids may be above asks now, as in an auction. */
  mayCross(): boolean;
  after(delayNs: Nanos, run: () => void): number;
  cancelTimer(timer: number): void;
}

export interface BookSyncOptions {
  readonly rules: FeedRules;
  readonly policy: Pick<IngestPolicy, "reorderNs" | "reorderMax" | "startWaitNs">;
  readonly levelsMax?: number | undefined;
  /** How the venue writes numbers, where its checksums are to be checked. */
  readonly wire?: WireNumbers | undefined;
}

/**
 * Keeps one market's book in step with one provider's feed by the venue's sequence rules. At any time the book is
 * either the venue's as of `sequence`, or incomplete, in which case a snapshot is requested.
 */
export class BookSync {
  readonly levels = new LevelBook();
  readonly #options: BookSyncOptions;
  readonly #host: BookSyncHost;
  readonly #levelsMax: number;
  #isWhole = false;
  #sequence = 0;
  /** Copies of changes that cannot be taken in yet, in order: they wait for a whole book, or for one that is missing. */
  #waiting: BookMessage[] = [];
  #seenInARow = 0;
  #oldStarts = 0;
  #starts = 0;
  #startTimer: number | undefined;
  #gapTimer: number | undefined;

  constructor(options: BookSyncOptions, host: BookSyncHost) {
    this.#options = options;
    this.#host = host;
    this.#levelsMax = options.levelsMax ?? BOOK_LEVELS_MAX;
  }

  get isWhole(): boolean {
    return this.#isWhole;
  }

  /** The last change that the book has taken in. */
  get sequence(): number {
    return this.#sequence;
  }

  /** The feed has been subscribed to: a whole book must come, or is asked for. */
  begin(): void {
    this.#awaitStart(this.#options.rules.start === "asked");
  }

  /** The connection is gone, and with it all that it had promised. */
  reset(): void {
    const wasWhole = this.#isWhole;
    this.#isWhole = false;
    this.#sequence = 0;
    this.#waiting = [];
    this.#startTimer = this.#stop(this.#startTimer);
    this.#gapTimer = this.#stop(this.#gapTimer);
    if (wasWhole) this.#host.onLost("disconnected", undefined);
  }

  /** Resubscribes without a visible gap, since the loss of the last message leaves none. */
  refresh(): void {
    this.#awaitStart(true);
  }

  /** Something is missing, maybe without the numbers of this feed showing it. */
  lose(reason: BookLoss, message?: BookMessage): void {
    const wasWhole = this.#isWhole;
    this.#isWhole = false;
    this.#gapTimer = this.#stop(this.#gapTimer);
    if (wasWhole) this.#host.onLost(reason, message);
    this.#awaitStart(true);
  }

  take(message: BookMessage): void {
    const { rules } = this.#options;
    if (message.kind === "bookSnapshot" || (message.kind === "orderDelta" && message.isWhole)) {
      this.#onStart(message);
      return;
    }
    if (message.sequence === rules.book.restartsAt) {
      this.#restart();
      return;
    }
    if (!this.#isWhole) {
      this.#keep(message);
      return;
    }
    switch (stepOf(rules.book, goesOnFrom(rules.book, message), message.sequence, this.#sequence)) {
      case "follows":
        this.#seenInARow = 0;
        if (this.#apply(message) && this.#waiting.length > 0) this.#release();
        return;
      case "seen":
        this.#onSeen();
        return;
      case "ahead":
        this.#keep(message);
        this.#awaitMissing();
    }
  }

  #onStart(message: BookMessage): void {
    const { rules } = this.#options;
    const { sequence } = message;
    if (rules.isUnordered && sequence < this.#sequence) {
      // An unrequested snapshot is late or a duplicate.
      const isBelieved = this.#startTimer !== undefined && ++this.#oldStarts > OLD_STARTS_IN_A_ROW_MAX;
      if (!isBelieved) {
        this.#host.onDuplicate();
        return;
      }
    }
    this.#oldStarts = 0;
    // On an ordered stream a snapshot includes all earlier deltas, even after a sequence reset.
    this.#waiting = rules.isUnordered ? this.#waiting.filter((change) => change.sequence > sequence) : [];
    const isTooOld = this.#waiting.length > 0 && goesOnFrom(rules.book, this.#waiting[0]) > sequence;
    // A whole book that was asked for too early; the next one is asked for when the time for this one is over.
    if (rules.start === "asked" && isTooOld) return;
    this.levels.clear();
    this.#isWhole = true;
    if (!this.#apply(message)) return;
    this.#starts = 0;
    this.#startTimer = this.#stop(this.#startTimer);
    this.#release();
  }

  /** @returns whether the book is whole after it */
  #apply(message: BookMessage): boolean {
    const { levels } = this;
    if (message.kind === "bookSnapshot") {
      for (const { priceTicks, lots } of message.bids) levels.set(Side.buy, priceTicks, lots);
      for (const { priceTicks, lots } of message.asks) levels.set(Side.sell, priceTicks, lots);
    } else if (message.kind === "bookDelta") {
      const { updates } = message;
      for (let i = 0; i < updates.length; i++) levels.set(updates[i].side, updates[i].priceTicks, updates[i].lots);
    }
    levels.trim(this.#levelsMax);
    this.#sequence = message.sequence;
    if (levels.isCrossed && !this.#host.mayCross()) {
      this.lose("crossed", message);
      return false;
    }
    if (message.checksum !== undefined && !this.#isChecked(message.checksum)) {
      this.lose("badChecksum", message);
      return false;
    }
    this.#host.onApplied(message);
    return this.#isWhole;
  }

  #isChecked(checksum: number): boolean {
    const { rules, wire } = this.#options;
    if (rules.checksum === undefined || wire === undefined) return true;
    // OKX has sent 0 since June 2026, and relies on its sequence ids.
    if (rules.checksum === "okx" && checksum === 0) return true;
    return bookChecksum(rules.checksum, this.levels, wire) === (checksum | 0);
  }

  /** Takes in what waited for the last message. */
  #release(): void {
    const { book } = this.#options.rules;
    while (this.#isWhole && this.#waiting.length > 0) {
      const [next] = this.#waiting;
      const step = stepOf(book, goesOnFrom(book, next), next.sequence, this.#sequence);
      if (step === "ahead") {
        this.#awaitMissing();
        return;
      }
      this.#waiting.shift();
      if (step === "follows") this.#apply(next);
      else this.#host.onDuplicate();
    }
    if (this.#waiting.length === 0) this.#gapTimer = this.#stop(this.#gapTimer);
  }

  #onSeen(): void {
    this.#host.onDuplicate();
    if (++this.#seenInARow > SEEN_IN_A_ROW_MAX) this.#restart();
  }

  /** Discards the book after a sequence reset or a corrupt sequence number. */
  #restart(): void {
    this.#seenInARow = 0;
    this.#sequence = 0;
    this.#waiting = [];
    this.lose("numbers");
  }

  /** Keeps a copy, in order of the numbers. */
  #keep(message: BookMessage): void {
    const waiting = this.#waiting;
    let at = waiting.length;
    while (at > 0 && waiting[at - 1].sequence > message.sequence) at--;
    waiting.splice(at, 0, copyMessage(message));
    if (waiting.length > CHANGES_WAITING_MAX) this.#waiting = waiting.slice(CHANGES_WAITING_MAX >> 1);
  }

  #awaitMissing(): void {
    const { reorderMax, reorderNs } = this.#options.policy;
    if (this.#waiting.length > reorderMax) {
      this.lose("gap");
      return;
    }
    this.#gapTimer ??= this.#host.after(reorderNs, () => {
      this.#gapTimer = undefined;
      if (this.#isWhole && this.#waiting.length > 0) this.lose("gap");
    });
  }

  /** Until a whole book has come it is asked for again and again, ever more patiently. */
  #awaitStart(isRequested: boolean): void {
    if (this.#startTimer !== undefined) return;
    const waitNs = this.#options.policy.startWaitNs * (1 << Math.min(this.#starts, WAIT_DOUBLINGS_MAX));
    this.#starts++;
    this.#startTimer = this.#host.after(waitNs, () => {
      this.#startTimer = undefined;
      if (!this.#isWhole) this.#awaitStart(true);
    });
    if (isRequested) this.#host.requestStart();
  }

  #stop(timer: number | undefined): undefined {
    if (timer !== undefined) this.#host.cancelTimer(timer);
    return undefined;
  }
}
