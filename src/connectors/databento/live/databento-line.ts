import { matchingNotes } from "../../../model/matching-notes.ts";
import { SIDE_NAMES } from "../../../model/side.ts";
import type { FeedText, TextLevel } from "../../feeds/feed-text.ts";
import type { FeedLine, FeedLineOptions } from "../../feeds/live-source.ts";
import { termsOf } from "../dbn/definition.ts";
import { isCrossed, LevelWindow } from "../dbn/level-window.ts";
import { type DbnRecord, priceText, RecordFlag } from "../dbn/record.ts";
import type { SessionUser, SharedSession } from "./shared-session.ts";

/** One contract's share of a session. Every record has the best levels, so the first one is a snapshot. */
export class DatabentoLine implements FeedLine, SessionUser {
  readonly symbol: string;
  readonly #session: SharedSession;
  readonly #options: FeedLineOptions;
  readonly #window = new LevelWindow();
  #state: "down" | "up" | "quoted" = "down";
  #owesSnapshot = true;
  #owesHeartbeat = false;
  #sequence = 0;
  #lastNotice = "";

  constructor(session: SharedSession, options: FeedLineOptions) {
    this.symbol = options.symbol;
    this.#session = session;
    this.#options = options;
  }

  open(): void {
    this.#state = "down";
    this.#owesSnapshot = true;
    this.#window.clear();
    this.#session.join(this);
  }

  close(): void {
    this.#session.leave(this);
  }

  end(): void {
    this.close();
  }

  tick(): void {
    this.#owesHeartbeat = true;
  }

  /** Answered with the next record, which shows that the connection lives. */
  requestSnapshot(): Promise<void> {
    this.#owesSnapshot = true;
    return Promise.resolve();
  }

  /** The gateway sends no heartbeat while any contract has data. */
  onOther(): void {
    if (this.#state === "down") {
      this.#state = "up";
      this.#options.onUp();
    }
    if (this.#owesSnapshot && this.#state === "quoted") this.#sendSnapshot();
    else if (this.#owesHeartbeat) this.#send({ kind: "heartbeat" });
  }

  onPrices(record: DbnRecord): void {
    const { action, price, side, timeMs } = record;
    if (this.#state === "down") this.onOther();
    if (price <= 0) this.onNotice("prices of 0 or less are left out, because a desk cannot trade at them");
    if (action !== "T") this.#update(record);
    else if (price > 0)
      this.#send({
        kind: "trade",
        // The trades of one sweep share their time and their sequence number.
        tradeId: `${timeMs}-${record.sequence}-${record.number}`,
        sequence: 0,
        firstSequence: 0,
        timeMs,
        price: priceText(price),
        qty: String(record.size),
        taker: side === undefined ? undefined : SIDE_NAMES[side],
      });
  }

  onNotice(text: string): void {
    if (text !== this.#lastNotice) this.#options.log(text);
    this.#lastNotice = text;
  }

  onLost({ message }: Error): void {
    this.onNotice(message);
    this.#options.onDown();
  }

  #update(record: DbnRecord): void {
    const window = this.#window;
    let changes: TextLevel[][] = [[], []];
    if (!isCrossed(record))
      window.update(record, (side, price, size) => void changes[side].push([priceText(price), String(size)]));
    else if ((record.flags & RecordFlag.lastOfEvent) !== 0) {
      changes = window.prices.map((prices) => prices.map((price) => [priceText(price), "0"]));
      window.clear();
    }
    if (this.#state !== "quoted") {
      const definition = this.#session.definitions.get(this.symbol);
      for (const note of matchingNotes(this.symbol, definition && termsOf(definition))) this.onNotice(note);
      this.#state = "quoted";
    }
    const [bids, asks] = changes;
    if (this.#owesSnapshot || bids.length + asks.length === 0) this.onOther();
    else this.#send({ kind: "bookDelta", sequence: ++this.#sequence, timeMs: record.timeMs, bids, asks });
  }

  #sendSnapshot(): void {
    const { prices, sizes } = this.#window;
    const [bids, asks] = prices.map((each, side) =>
      each.map((price, i): TextLevel => [priceText(price), String(sizes[side][i])]).reverse(),
    );
    this.#owesSnapshot = false;
    this.#send({ kind: "bookSnapshot", sequence: ++this.#sequence, bids, asks });
  }

  #send(message: FeedText): void {
    this.#owesHeartbeat = false;
    this.#options.onText(JSON.stringify(message));
  }
}
