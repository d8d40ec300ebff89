import { randomInt } from "node:crypto";
import { assert } from "../../core/assert.ts";
import { RandomStream } from "../../core/random.ts";
import { Ingest } from "../../desk/ingest/ingest.ts";
import type { IngestAlarm } from "../../desk/model/alarm.ts";
import type { IngestHost } from "../../desk/ingest/ingest-host.ts";
import type { IngestPolicy } from "../../desk/ingest/ingest-policy.ts";
import { DEFAULT_INGEST_POLICY } from "../../desk/ingest/ingest-policy.ts";
import type { RejectReason } from "../../desk/ingest/reject-reason.ts";
import { unknownReference } from "../../desk/model/reference.ts";
import type { WallDriver } from "../../kernel/wall-driver.ts";
import { summarizeFeed } from "../../runs/summary/feeds-summary.ts";
import { feedText } from "../../runs/report/feed-rows.ts";
import { wholeBook } from "../../desk/ingest/whole-book.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { LIVE_SOURCES } from "../../venues/live-sources.ts";
import type { FeedLine, LiveSource } from "../../venues/paper/live-source.ts";
import type { World } from "../../world/world.ts";
import { lostFeedRecord, marketRecords } from "./market-records.ts";
import { ReorderBuffer } from "./reorder-buffer.ts";

const TICK_MS = 1_000;
/** Of a message that was refused. */
const CHARS_SHOWN = 300;

export interface LiveFeedOptions {
  /** The run whose scenario says which market it follows, and what runs it. */
  readonly world: World;
  readonly driver: WallDriver;
  /** Receives connection status messages for the operator. */
  readonly log: (text: string) => void;
  readonly policy?: IngestPolicy;
}

/**
 * Brings a market elsewhere into a run that goes by the clock: its messages pass the same ingest stage as a desk's, and
 * what is clean enters the run from outside, where the journal writes it down.
 */
export class LiveFeed {
  readonly ingest: Ingest;
  readonly #driver: WallDriver;
  readonly #venueActor: number;
  readonly #instrument: number;
  /** By provider. */
  readonly #lines: readonly FeedLine[];
  readonly #ticks: NodeJS.Timeout;
  readonly #timers = new Map<number, NodeJS.Timeout>();
  readonly #buffer = new ReorderBuffer<readonly Int32Array[]>((messages) => {
    for (const records of messages) this.#hand(records);
  });
  #nextTimer = 0;
  readonly #log: (text: string) => void;
  readonly #reportedReasons = new Set<RejectReason>();
  /** Nothing more is handed over until everything begins anew. */
  #isFull = false;
  readonly #reference = unknownReference();
  /** Whether the run has received a snapshot since the feed was last lost. */
  #hasBook = false;

  constructor({ world, driver, log, policy = DEFAULT_INGEST_POLICY }: LiveFeedOptions) {
    const { live } = world.scenario;
    const market = world.markets.find(
      ({ symbol, venue }) => symbol === live?.symbol && venue === (live.venue ?? venue),
    );
    assert(live !== undefined && market !== undefined, "a live market drives one of the run's books");
    const feed = LIVE_SOURCES[live.feed];
    const providers = live.providers ?? feed.providers;
    const { tick, lot } = market.instrument;
    const instrument = { market: 0, symbol: live.as ?? live.symbol, tick, lot };
    // Keyed by subject, so that a repeated failure is logged once.
    const reported = new Map<number, string>();
    this.#log = (text) => log(`${live.feed}: ${text}`);
    this.#driver = driver;
    this.#venueActor = market.venueActor;
    this.#instrument = market.index;
    this.#lines = feed.createLines(
      providers.map((address, provider) => ({
        ...address,
        symbol: instrument.symbol,
        policy,
        nowMs: () => performance.now(),
        log: this.#log,
        onUp: () => this.ingest.onUp(provider),
        onDown: () => this.ingest.onDown(provider),
        onText: (text) => {
          const times = { receiveNs: driver.clockNs, epochNs: Date.now() * 1e6 - driver.clockNs };
          const messages = feed.read(text, instrument, times);
          if (messages === "unreadable") this.ingest.onUnreadable(provider, text);
          else if (messages.length === 0) this.ingest.onReceived(provider);
          else for (const message of messages) this.ingest.onMessage(provider, message);
        },
      })),
    );
    this.ingest = new Ingest({
      venues: [{ rules: feed.rules }],
      markets: [
        {
          venue: 0,
          streams: ["levels", "trades", "ticker", "bars", "marks", "funding", "liquidations"],
          reference: this.#reference,
        },
      ],
      providers: providers.map(({ stream }) => ({ name: stream, venue: 0 })),
      policy,
      host: this.#host(live.feed, (alarm) => {
        const about = "provider" in alarm ? alarm.provider : -1;
        const text = alarmText(alarm, (provider) => providers[provider].stream);
        if (text !== reported.get(about)) this.#log(text);
        reported.set(about, text);
      }),
    });
    this.#ticks = setInterval(() => {
      for (const line of this.#lines) line.tick();
      this.ingest.tick();
      this.#reportRefused(feed);
    }, TICK_MS);
    this.ingest.start();
  }

  /** Ends everything, and logs each provider's statistics. */
  end(): void {
    for (const report of this.ingest.reports()) this.#log(`${report.name}: ${feedText(summarizeFeed(report))}`);
    this.#buffer.flush();
    clearInterval(this.#ticks);
    for (const timer of this.#timers.values()) clearTimeout(timer);
    for (const line of this.#lines) line.end();
  }

  /** The first message that is refused for a reason is shown: it may be the venue's format that has changed. */
  #reportRefused(feed: LiveSource): void {
    for (const { reason, message } of this.ingest.quarantine.list()) {
      if (this.#reportedReasons.has(reason)) continue;
      this.#reportedReasons.add(reason);
      const text = typeof message === "string" ? message : JSON.stringify(message);
      this.#log(`a message was refused (${reason}), and more like it will be counted: ${text.slice(0, CHARS_SHOWN)}`);
      const problem = feed.explain?.(text) ?? "";
      if (problem !== "") this.#log(problem);
    }
  }

  #emit(event: MarketEvent): void {
    if (event.kind === "bookSnapshot") {
      // Nothing would clear this book if the degraded feed then failed altogether.
      if (this.#reference.isDegraded) return;
      this.#hasBook = true;
    }
    this.#buffer.add(event, marketRecords(this.#instrument, event));
  }

  /** A provider that recovers with its book intact sends no snapshot, but the run's book was cleared. */
  #restoreBook(): void {
    const book = this.ingest.bookOf(0);
    if (!this.#hasBook && book?.isWhole === true) this.#emit(wholeBook(0, book, this.#driver.clockNs));
  }

  #host(name: string, alarm: IngestHost["alarm"]): IngestHost {
    const driver = this.#driver;
    return {
      get nowNs() {
        return driver.clockNs;
      },
      get isBehind() {
        return driver.isFallingBehind;
      },
      random: RandomStream.named(randomInt(2 ** 32), name, "reconnect"),
      emit: (event) => this.#emit(event),
      connect: (provider) => this.#lines[provider].open(),
      disconnect: (provider) => this.#lines[provider].close(),
      // The address of the stream names what is subscribed to.
      subscribe: () => undefined,
      requestSnapshot: (provider) => void this.#lines[provider].requestSnapshot(),
      // Old trades must not fill orders that were placed since.
      requestTrades: () => undefined,
      after: (delayNs, run) => this.#after(delayNs, run),
      cancelTimer: (timer) => {
        clearTimeout(this.#timers.get(timer));
        this.#timers.delete(timer);
      },
      // A book is followed from now on, whatever was known of it before.
      write: () => undefined,
      alarm,
      onFeedState: (_market, isDegraded) => {
        this.#hasBook = false;
        this.#buffer.flush();
        if (isDegraded) this.#hand(lostFeedRecord(this.#instrument));
        // Deferred, because the cause may be a snapshot that is about to be emitted.
        else queueMicrotask(() => this.#restoreBook());
      },
    };
  }

  #after(delayNs: number, run: () => void): number {
    const number = this.#nextTimer++;
    const timer = setTimeout(() => {
      this.#timers.delete(number);
      run();
    }, delayNs / 1e6);
    this.#timers.set(number, timer);
    return number;
  }

  /** What does not fit would leave a book that is wrong: it is begun anew then, when there is room again. */
  #hand(records: Int32Array): void {
    if (this.#isFull || this.#driver.hand(this.#venueActor, records) !== undefined) return;
    this.#isFull = true;
    for (const line of this.#lines) line.close();
    this.#after(0, () => {
      this.#buffer.flush();
      this.#isFull = false;
      for (const provider of this.#lines.keys()) this.ingest.onDown(provider);
    });
  }
}

/** A description for the operator. */
function alarmText(alarm: IngestAlarm, nameOf: (provider: number) => string): string {
  switch (alarm.kind) {
    case "providerUp":
      return `connected to ${nameOf(alarm.provider)}`;
    case "providerDown":
      return `no connection to ${nameOf(alarm.provider)}; trying again, less and less often`;
    case "failedOver":
      return `the market is followed by ${nameOf(alarm.to)} from now on, ${alarm.isBack ? "which does well again" : `instead of ${nameOf(alarm.from)}`}`;
    case "providerDegraded":
      return `${nameOf(alarm.provider)} does badly: ${alarm.reason}`;
    case "providerRecovered":
      return `${nameOf(alarm.provider)} does well again`;
    case "bookLost":
      return `the book of ${nameOf(alarm.provider)} has missed something (${alarm.reason}) and begins anew`;
    case "tradesMissed":
      return `trades ${alarm.first} to ${alarm.last} have not come`;
  }
}
