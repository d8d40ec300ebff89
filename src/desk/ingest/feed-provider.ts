import type { Nanos } from "../../core/units.ts";
import type { FeedRules } from "../../model/feed-rules.ts";
import type { BookLoss, BookMessage } from "./book-sync.ts";
import { BookSync } from "./book-sync.ts";
import type { WireNumbers } from "./book-checksum.ts";
import { Connection } from "./connection.ts";
import type { FeedMarket } from "./feed-market.ts";
import type { FeedMessage, FeedStream } from "./feed-message.ts";
import type { IngestHost } from "./ingest-host.ts";
import type { IngestPolicy } from "./ingest-policy.ts";
import type { ProviderReport } from "./provider-quality.ts";
import { ProviderQuality } from "./provider-quality.ts";

/** One source of a venue's market data. */
export interface ProviderSpec {
  readonly name: string;
  readonly venue: number;
  /** Providers with the same number have the same numbers and ids for trades. The venue's first one has 0, the default. */
  readonly vendor?: number;
  /** Its vendor's rules, where they are not the venue's. */
  readonly rules?: FeedRules;
}

/** A provider's health, for operators and metrics. */
export interface FeedReport extends ProviderReport {
  readonly name: string;
  readonly isUp: boolean;
  /** Whether the venue's books are taken from it. */
  readonly isActive: boolean;
  /** Why it counts as degraded; undefined where it does well. */
  readonly degraded: string | undefined;
}

export interface FeedProviderSetup {
  readonly number: number;
  readonly spec: ProviderSpec;
  readonly rules: FeedRules;
  readonly levelsMax: number | undefined;
  /** The venue's markets. */
  readonly markets: readonly FeedMarket[];
  readonly wireOf: (market: number) => WireNumbers | undefined;
  readonly policy: IngestPolicy;
  readonly host: IngestHost;
  readonly onBook: (market: FeedMarket, book: BookSync, message: BookMessage) => void;
  readonly onBookLost: (market: FeedMarket, reason: BookLoss, message: BookMessage | undefined) => void;
}

/** A provider: its connection, the books that its feeds keep, and how well it does. */
export class FeedProvider {
  readonly number: number;
  readonly name: string;
  readonly venue: number;
  readonly vendor: number;
  readonly connection: Connection;
  readonly quality = new ProviderQuality();
  /** Why it counts as degraded; undefined where it does well. */
  degraded: string | undefined;
  /** Since when it has been up and well. */
  fitSinceNs: Nanos = Infinity;
  readonly #setup: FeedProviderSetup;
  /** By number of the market. */
  readonly #levels: (BookSync | undefined)[] = [];
  readonly #orders: (BookSync | undefined)[] = [];
  /** By market: the time of its data, and of its last resubscription. */
  readonly #asOfNs: Nanos[] = [];
  readonly #refreshedNs: Nanos[] = [];
  #frame = -1;

  constructor(setup: FeedProviderSetup) {
    const { host, number } = setup;
    this.#setup = setup;
    this.number = number;
    this.name = setup.spec.name;
    this.venue = setup.spec.venue;
    this.vendor = setup.spec.vendor ?? 0;
    this.connection = new Connection(setup.policy, {
      get nowNs() {
        return host.nowNs;
      },
      get random() {
        return host.random;
      },
      connect: () => host.connect(number),
      disconnect: () => host.disconnect(number),
      after: (delayNs, run) => host.after(delayNs, run),
    });
    for (const market of setup.markets) {
      for (const stream of market.streams) this.#open(market, stream);
    }
  }

  /** Opens the connection for the first time. */
  start(): void {
    const { nowNs } = this.#setup.host;
    this.quality.start(nowNs);
    for (const { number } of this.#setup.markets) {
      this.#asOfNs[number] = nowNs;
      this.#refreshedNs[number] = nowNs;
    }
    this.connection.open();
  }

  /** A stream that is wanted from now on. */
  add(market: FeedMarket, stream: FeedStream): void {
    this.#open(market, stream);
    if (this.connection.isUp) this.#subscribe(market, stream);
  }

  get isFit(): boolean {
    return this.connection.isUp && this.degraded === undefined;
  }

  levelsOf(market: number): BookSync | undefined {
    return this.#levels[market];
  }

  ordersOf(market: number): BookSync | undefined {
    return this.#orders[market];
  }

  /** The time of a market's data: the last message's arrival less its delay. */
  asOfNs(market: number): Nanos {
    return this.#asOfNs[market];
  }

  /** Whether a market's data are older than they may be. */
  isOld(market: number): boolean {
    const { host, policy } = this.#setup;
    return host.nowNs - this.#asOfNs[market] > policy.ageNsMax;
  }

  onMessage({ kind, market, eventNs, receiveNs }: FeedMessage): void {
    this.connection.onReceived(receiveNs);
    // Exchanges send these on other sockets, and liquidations seconds late, so they tell nothing of the book's age.
    if (kind === "markPrice" || kind === "fundingRate" || kind === "liquidation")
      this.quality.onMessage(receiveNs, receiveNs);
    else this.#asOfNs[market] = receiveNs - this.quality.onMessage(eventNs, receiveNs);
  }

  /** Whether all books that the market's followers want are whole. */
  hasWhole(market: number): boolean {
    return (this.#levels[market]?.isWhole ?? true) && (this.#orders[market]?.isWhole ?? true);
  }

  get hasAllBooks(): boolean {
    return this.#setup.markets.every(({ number }) => this.hasWhole(number));
  }

  /** The connection is open: everything is subscribed to, as it was before. */
  onUp(): void {
    const { host, markets } = this.#setup;
    this.#frame = -1;
    this.connection.onUp();
    this.quality.onUp(host.nowNs);
    for (const market of markets) {
      for (const stream of market.streams) this.#subscribe(market, stream);
    }
  }

  onDown(): void {
    this.quality.onDown(this.#setup.host.nowNs);
    this.connection.onDown();
    this.fitSinceNs = Infinity;
    for (const market of this.#setup.markets) {
      this.#levels[market.number]?.reset();
      this.#orders[market.number]?.reset();
    }
  }

  /** Resubscribes to silent markets, which is the only way to detect a lost last message. */
  refreshSilent(nowNs: Nanos): void {
    if (!this.connection.isUp) return;
    for (const market of this.#setup.markets) {
      const refreshedNs = this.#refreshedNs[market.number];
      // A lost message may have announced that trading resumed.
      const sinceNs = market.status === "trading" ? Math.max(this.#asOfNs[market.number], refreshedNs) : refreshedNs;
      if (nowNs - sinceNs >= this.#setup.policy.refreshNs) this.refresh(market);
    }
  }

  refresh(market: FeedMarket): void {
    const { host } = this.#setup;
    this.#refreshedNs[market.number] = host.nowNs;
    for (const stream of ["quotes", "status"] as const) {
      if (market.streams.includes(stream)) host.subscribe(this.number, market.number, stream);
    }
    this.#levels[market.number]?.refresh();
    this.#orders[market.number]?.refresh();
  }

  /**
   * A message of a connection that counts them all.
   * @returns whether it is the next one, or one behind a gap; false where it has come before
   */
  onFrame(sequence: number): boolean {
    const isFirst = this.#frame < 0;
    if (!isFirst && sequence <= this.#frame) {
      this.quality.count("duplicates");
      return false;
    }
    const isMissing = !isFirst && sequence > this.#frame + 1;
    this.#frame = sequence;
    if (isMissing) {
      for (const market of this.#setup.markets) {
        this.#levels[market.number]?.lose("frames");
        this.#orders[market.number]?.lose("frames");
      }
    }
    return true;
  }

  #subscribe({ number }: FeedMarket, stream: FeedStream): void {
    const { host, rules } = this.#setup;
    host.subscribe(this.number, number, stream);
    if (stream === "levels") this.#levels[number]?.begin();
    if (stream === "orders") this.#orders[number]?.begin();
    // Without numbers nothing shows later which trades were missed while the connection was down.
    if (stream === "trades" && rules.trades.goesOn === "unnumbered") host.requestTrades(this.number, number, 0, 0);
  }

  #open(market: FeedMarket, stream: FeedStream): void {
    if (stream === "levels") this.#levels[market.number] = this.#openBook(market, stream);
    if (stream === "orders") this.#orders[market.number] = this.#openBook(market, stream);
  }

  #openBook(market: FeedMarket, stream: FeedStream): BookSync {
    const { host, rules, policy, levelsMax, wireOf, number, onBook, onBookLost } = this.#setup;
    const book: BookSync = new BookSync(
      { rules, policy, levelsMax, wire: wireOf(market.number) },
      {
        onApplied: (message) => onBook(market, book, message),
        onDuplicate: () => this.quality.count("duplicates"),
        onLost: (reason, message) => {
          this.quality.count("gaps");
          onBookLost(market, reason, message);
        },
        requestStart: () => {
          if (!this.connection.isUp) return;
          if (rules.start === "asked") host.requestSnapshot(number, market.number);
          else host.subscribe(number, market.number, stream);
        },
        mayCross: () => market.status !== "trading",
        after: (delayNs, run) => host.after(delayNs, run),
        cancelTimer: (timer) => host.cancelTimer(timer),
      },
    );
    return book;
  }
}
