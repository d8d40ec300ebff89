/** Levels a side of a snapshot: the most that Binance gives. */
const SNAPSHOT_LEVELS = 1000;
const REQUEST_MS_MAX = 10_000;

/** A part of Binance's streams that has an address of its own. */
export interface StreamPart {
  /** Behind the feed's address. */
  readonly path: string;
  /** The streams to subscribe to for an instrument. */
  readonly streams: readonly string[];
}

export interface BinanceLineOptions {
  /** As Binance writes it. */
  readonly symbol: string;
  readonly parts: readonly StreamPart[];
  /** The endpoints for streams and book snapshots. */
  readonly stream: string;
  readonly snapshots: string;
  /** Everything that was subscribed to comes from now on. */
  readonly onUp: () => void;
  /** Nothing comes any more. */
  readonly onDown: () => void;
  readonly onText: (text: string) => void;
}

/** A connection to Binance's public market data: streams of changes and trades, and snapshots of books when asked for. */
export class BinanceLine {
  readonly #options: BinanceLineOptions;
  readonly #requests = new AbortController();
  /** One for each part; they are up together or not at all. */
  #sockets: readonly WebSocket[] = [];

  constructor(options: BinanceLineOptions) {
    this.#options = options;
  }

  open(): void {
    const { stream, symbol, parts, onUp, onDown, onText } = this.#options;
    const name = symbol.toLowerCase();
    const sockets = parts.map(({ path, streams }) => {
      const names = streams.map((each) => `${name}@${each}`).join("/");
      return new WebSocket(`${stream}${path}?streams=${names}`);
    });
    this.#sockets = sockets;
    // Ignore sockets that were replaced or closed locally.
    const isCurrent = (): boolean => this.#sockets === sockets;
    for (const socket of sockets) {
      socket.addEventListener("open", () => {
        if (isCurrent() && sockets.every(({ readyState }) => readyState === WebSocket.OPEN)) onUp();
      });
      socket.addEventListener("message", ({ data }) => isCurrent() && onText(String(data)));
      socket.addEventListener("close", () => {
        if (!isCurrent()) return;
        this.close();
        onDown();
      });
    }
  }

  /** Closes the connection without calling `onDown`. */
  close(): void {
    const sockets = this.#sockets;
    this.#sockets = [];
    for (const socket of sockets) socket.close();
  }

  /** Ends everything that is under way. */
  end(): void {
    this.#requests.abort();
    this.close();
  }

  /** Requests a book snapshot, which arrives like any other message. The caller retries if it does not. */
  async requestSnapshot(): Promise<void> {
    const { snapshots, symbol, onText } = this.#options;
    const signal = AbortSignal.any([this.#requests.signal, AbortSignal.timeout(REQUEST_MS_MAX)]);
    try {
      const answer = await fetch(`${snapshots}/depth?symbol=${symbol}&limit=${SNAPSHOT_LEVELS}`, { signal });
      if (answer.ok) onText(await answer.text());
    } catch {
      // The ingest stage asks again when nothing has come for a while, with longer and longer pauses.
    }
  }
}
