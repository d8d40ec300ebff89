import type { Nanos } from "../../core/units.ts";
import type { Instrument } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import type { TapeListener } from "./book-tape.ts";
import type { LevelBook } from "./level-book.ts";
import { LoggedTape, type PriceFilter } from "./logged-tape.ts";
import type { RecordedBook } from "./recorded-book.ts";
import { logOf } from "./tape-log.ts";

/** The orders that rest in a book, and the feed that shows it. */
export interface BookTrader extends TapeListener {
  readonly wantedPrices: PriceFilter;
  beforeFrame(): void;
  /** @returns whether its agent has news */
  afterFrame(): boolean;
  /** A gap has begun or ended. */
  onGap(): void;
}

export interface BookFollower {
  readonly wantsEachChange: boolean;
  onChange(): void;
}

export interface Playing {
  readonly originMs: number;
  readonly startMs: number;
  /** Which lack of data stops all trading. With "gaps", the last book still stands after the end. */
  readonly stopsAt: "gaps" | "gaps and the end";
}

/** A recorded book in one run, on the agent's clock. */
export class PlayedBook {
  readonly tape: LoggedTape;
  readonly levels: LevelBook;
  /** Infinity after the last frame. */
  nextNs: Nanos;
  /** Whether it is whole, and has both sides. */
  isTrusted = false;
  /** How many frames it has played since the run's start. */
  frames = 0;
  /** Undefined if it is only watched. */
  trader: BookTrader | undefined;
  readonly #followers: BookFollower[] = [];
  #isEachChangeWanted = false;
  readonly #startNs: Nanos;
  readonly #stopsAt: Playing["stopsAt"];
  #hasBegun = false;

  /** @throws {UserError} if the instrument's grid cannot hold the book */
  constructor(book: RecordedBook, instrument: Instrument, { originMs, startMs, stopsAt }: Playing) {
    this.tape = new LoggedTape(logOf(book, instrument));
    this.levels = this.tape.book;
    this.#stopsAt = stopsAt;
    this.#startNs = Number(book.startUnixNs - BigInt(originMs) * 1_000_000n);
    this.nextNs = this.#startNs + this.tape.nextNs;
    while (this.nextNs < (startMs - originMs) * 1e6) this.playFrame();
    this.frames = 0;
  }

  get isInGap(): boolean {
    return this.levels.isHidden;
  }

  follow(follower: BookFollower): void {
    this.#followers.push(follower);
    this.#isEachChangeWanted ||= follower.wantsEachChange;
  }

  /** @returns whether an agent has news */
  playFrame(): boolean {
    const { tape, levels } = this;
    this.frames++;
    const trader = levels.isHidden ? undefined : this.trader;
    trader?.beforeFrame();
    tape.playFrame(trader, trader?.wantedPrices);
    this.nextNs = this.#startNs + tape.nextNs;
    let hasNews = trader?.afterFrame() === true;

    this.#hasBegun ||= tape.isWhole || levels.bestPriceTicks(Side.buy) > 0;
    if (this.#lacksData() !== levels.isHidden) {
      levels.isHidden = !levels.isHidden;
      this.trader?.onGap();
      hasNews = true;
    }
    const wasTrusted = this.isTrusted;
    this.isTrusted = tape.isWhole && levels.bestPriceTicks(Side.buy) > 0 && levels.bestPriceTicks(Side.sell) > 0;
    if (wasTrusted === this.isTrusted && !this.#isEachChangeWanted) return hasNews;
    for (const follower of this.#followers)
      if (wasTrusted !== this.isTrusted || follower.wantsEachChange) follower.onChange();
    return true;
  }

  #lacksData(): boolean {
    if (this.tape.isWhole) return this.nextNs === Infinity && this.#stopsAt === "gaps and the end";
    return this.#hasBegun;
  }
}
