import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { BestPrices, FeedLine, FeedLineOptions } from "../feeds/live-source.ts";
import type { BookTickers } from "./book-tickers.ts";
import type { SnapshotEndpoint } from "./snapshot-endpoint.ts";
import type { SharedSockets, SocketUse } from "./shared-sockets.ts";

/** A part of Binance's streams that has an address of its own. */
export interface StreamPart {
  /** Behind the feed's address. */
  readonly path: string;
  /** The streams to subscribe to for an instrument. */
  readonly streams: readonly string[];
}

export interface BinanceLineOptions extends FeedLineOptions {
  /** The first one has the book. */
  readonly parts: readonly StreamPart[];
  readonly shared: SharedSockets;
  readonly endpoint: SnapshotEndpoint;
  readonly tickers: BookTickers;
  /** The age at which its connections are renewed. */
  readonly lifetimeMs: number;
}

/** A connection to Binance's public market data: streams of changes and trades, and snapshots of books when asked for. */
export class BinanceLine implements FeedLine {
  readonly #options: BinanceLineOptions;
  readonly #requests = new AbortController();
  /** One for each part; they are up together or not at all. */
  #sockets: readonly SocketUse[] = [];
  /** Why the last snapshot failed; a repeated failure is logged once. */
  #failure: string | undefined;
  #followsTop = false;

  constructor(options: BinanceLineOptions) {
    this.#options = options;
  }

  open(): void {
    const { stream, symbol, parts, shared, policy, lifetimeMs, nowMs, onUp, onDown, onText, log } = this.#options;
    // An earlier attempt may still be waiting for an answer.
    this.close();
    // With several sockets, the traffic of one hides the age of another's data from the ingest.
    const silenceNsMax = Math.min(policy.silenceNsMax, parts.length > 1 ? policy.ageNsMax : Infinity);
    const names = shared.groupOf(symbol).map((each) => each.toLowerCase());
    let isUp = false;
    this.#sockets = parts.map(({ path, streams }) =>
      shared.join(symbol, {
        url: `${stream}${path}?streams=${names.flatMap((name) => streams.map((each) => `${name}@${each}`)).join("/")}`,
        lifetimeMs,
        silenceMsMax: silenceNsMax / NS_PER_MILLISECOND,
        nowMs,
        onText,
        onOpen: () => {
          if (isUp || !this.#sockets.every(({ isOpen }) => isOpen)) return;
          isUp = true;
          onUp();
        },
        onLost: () => {
          this.close();
          onDown();
        },
        log: (text) => log(`${stream}${path}: ${text}`),
      }),
    );
    if (this.#followsTop) this.followTop();
  }

  /** The quotes share the book's connection, so that one cannot be lost without the other. */
  followTop(): void {
    this.#followsTop = true;
    this.#sockets.at(0)?.add(`${this.#options.symbol.toLowerCase()}@bookTicker`);
  }

  tick(): void {
    for (const socket of this.#sockets) socket.tick();
  }

  close(): void {
    for (const socket of this.#sockets) socket.close();
    this.#sockets = [];
  }

  end(): void {
    this.#requests.abort();
    this.close();
  }

  bestPrices(): Promise<BestPrices | undefined> {
    const { tickers, symbol, nowMs } = this.#options;
    return tickers.of(symbol, nowMs(), this.#requests.signal);
  }

  async requestSnapshot(): Promise<void> {
    const { endpoint, snapshots, symbol, onText, log } = this.#options;
    const { signal } = this.#requests;
    const sockets = this.#sockets;
    try {
      const text = await endpoint.request(symbol, signal);
      // A snapshot from before a reconnect does not fit the new stream.
      if (text === undefined || sockets !== this.#sockets) return;
      this.#failure = undefined;
      onText(text);
    } catch (error) {
      const { message } = error as Error;
      if (!signal.aborted && message !== this.#failure) log(`no snapshot from ${snapshots}: ${message}`);
      this.#failure = message;
    }
  }
}
