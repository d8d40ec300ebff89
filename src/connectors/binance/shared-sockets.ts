import type { StreamSocketOptions } from "./stream-socket.ts";
import { StreamSocket } from "./stream-socket.ts";

/** Binance allows 1,024 streams on a connection, but they must also fit into its address. */
const SYMBOLS_PER_SOCKET = 25;
const CONNECT_MS = 10_000;
const STREAM_SYMBOL = /"stream"\s*:\s*"([^"@]+)@/;
/** A frame without news. */
const SIGN_OF_LIFE = "{}";

export type SocketUse = Pick<StreamSocket, "isOpen" | "add" | "tick" | "close">;

interface Shared {
  readonly socket: StreamSocket;
  /** By symbol, in small letters. */
  readonly users: Map<string, Set<StreamSocketOptions>>;
  frames: number;
}

/** Lets the symbols of a desk share connections, of which Binance allows only 300 in five minutes. */
export class SharedSockets {
  readonly #symbols: readonly string[];
  /** By address. */
  readonly #open = new Map<string, Shared>();

  constructor(symbols: readonly string[]) {
    this.#symbols = symbols;
  }

  /** The symbols that travel with this one, itself included. */
  groupOf(symbol: string): readonly string[] {
    const place = this.#symbols.indexOf(symbol);
    const first = place - (place % SYMBOLS_PER_SOCKET);
    return place < 0 ? [symbol] : this.#symbols.slice(first, first + SYMBOLS_PER_SOCKET);
  }

  /** Acts like a socket that carries only this symbol. The connection ends with its last user. */
  join(symbol: string, options: StreamSocketOptions): SocketUse {
    if (this.groupOf(symbol).length === 1) return new StreamSocket(options);
    const shared = this.#open.get(options.url) ?? this.#connect(options);
    const { socket, users } = shared;
    const key = symbol.toLowerCase();
    const peers = users.get(key) ?? new Set();
    users.set(key, peers.add(options));
    if (socket.isOpen) queueMicrotask(() => peers.has(options) && options.onOpen());
    let seen = shared.frames;
    return {
      get isOpen() {
        return socket.isOpen;
      },
      add: (stream) => socket.add(stream),
      tick: () => {
        // A quiet symbol would otherwise reconnect each minute, and pay for a new book.
        if (shared.frames > seen && peers.has(options)) options.onText(SIGN_OF_LIFE);
        seen = shared.frames;
        socket.tick();
      },
      close: () => {
        if (peers.delete(options) && peers.size === 0) users.delete(key);
        if (users.size === 0) this.#close(options.url, shared);
      },
    };
  }

  #connect(first: StreamSocketOptions): Shared {
    const users: Shared["users"] = new Map();
    const all = (): StreamSocketOptions[] => [...users.values()].flatMap((peers) => Array.from(peers));
    // Its users give up at different times, so it may never be without one.
    const deadline = setTimeout(() => socket.isOpen || onLost(), CONNECT_MS).unref();
    const onLost = (): void => {
      clearTimeout(deadline);
      this.#close(first.url, shared);
      for (const user of all()) user.onLost();
    };
    const socket: StreamSocket = new StreamSocket({
      ...first,
      onLost,
      onOpen: () => {
        for (const user of all()) user.onOpen();
      },
      onText: (text) => {
        shared.frames++;
        const key = STREAM_SYMBOL.exec(text)?.[1];
        // Each user's reader skips other symbols, so a name with escapes can go to all.
        for (const user of key === undefined || key.includes("\\") ? all() : (users.get(key) ?? [])) user.onText(text);
      },
    });
    const shared = { socket, users, frames: 0 };
    this.#open.set(first.url, shared);
    return shared;
  }

  #close(url: string, shared: Shared): void {
    shared.socket.close();
    if (this.#open.get(url) === shared) this.#open.delete(url);
  }
}
