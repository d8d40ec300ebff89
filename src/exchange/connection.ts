import { Buffer } from "node:buffer";
import { writeSync } from "node:fs";
import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";
import { DAY_MS } from "../core/bar-interval.ts";
import type { DelayLine } from "./delay-line.ts";
import type { TimeUnit } from "./time-unit.ts";

/** A client that is this far behind is disconnected. */
const BACKLOG_BYTES_MAX = 16 << 20;
const LIFETIME_MS = DAY_MS;
/** Milliseconds between pings, and until a silent client is disconnected. */
const KEEP_ALIVE = { spot: [20_000, 60_000], usdm: [180_000, 600_000] };

/** Holds output back until the journal has what it reports. One write to the journal serves a whole batch. */
export class Outbox {
  readonly #commit: (onWritten: () => void) => void;
  #waiting: (() => void)[] = [];

  constructor(commit: (onWritten: () => void) => void) {
    this.#commit = commit;
  }

  afterCommit(send: () => void): void {
    this.#waiting.push(send);
  }

  readonly flush = (): void => {
    if (this.#waiting.length > 0) this.#commit(this.#send);
  };

  readonly #send = (): void => {
    for (let at = 0; at < this.#waiting.length; at++) this.#waiting[at]();
    this.#waiting = [];
  };
}

/**
 * A WebSocket text frame, one byte per character. `ws` would frame and write each message for each client; this way a
 * message is framed once, and a client's batch takes one write.
 */
export function frameOf(text: string): string {
  const bytes = Buffer.byteLength(text);
  const payload = bytes === text.length ? text : Buffer.from(text).toString("latin1");
  if (bytes < 126) return String.fromCharCode(0x81, bytes) + payload;
  if (bytes < 0x10000) return String.fromCharCode(0x81, 126, bytes >> 8, bytes & 255) + payload;
  return (
    String.fromCharCode(0x81, 127, 0, 0, 0, 0, bytes >>> 24, (bytes >> 16) & 255, (bytes >> 8) & 255, bytes & 255) +
    payload
  );
}

/** A client's WebSocket. */
export class Connection {
  readonly webSocket: WebSocket;
  readonly url: URL;
  readonly timeUnit: TimeUnit;
  readonly openedMs = Date.now();
  readonly #socket: Duplex;
  readonly #outbox: Outbox;
  readonly #delay: DelayLine;
  #frames = "";
  #isClosing = false;

  constructor(parts: {
    readonly webSocket: WebSocket;
    readonly socket: Duplex;
    readonly url: URL;
    readonly timeUnit: TimeUnit;
    readonly outbox: Outbox;
    readonly delay: DelayLine;
    readonly product: "spot" | "usdm";
  }) {
    const { webSocket } = parts;
    this.webSocket = webSocket;
    this.url = parts.url;
    this.timeUnit = parts.timeUnit;
    this.#socket = parts.socket;
    this.#outbox = parts.outbox;
    this.#delay = parts.delay;
    const [pingMs, patienceMs] = KEEP_ALIVE[parts.product];
    let pongMs = this.openedMs;
    const timer = setInterval(() => {
      if (Date.now() - pongMs > pingMs + patienceMs) this.close(1008, "Pong timeout");
      else if (Date.now() - this.openedMs > LIFETIME_MS) this.expire();
      else webSocket.ping(String(Date.now()));
    }, pingMs);
    webSocket.on("pong", () => (pongMs = Date.now()));
    webSocket.on("ping", () => this.#checkBacklog());
    webSocket.on("close", () => clearInterval(timer));
    // `ws` has already begun to close with the code that fits the error.
    webSocket.on("error", () => (this.#isClosing = true));
  }

  get isOpen(): boolean {
    return !this.#isClosing && this.webSocket.readyState === this.webSocket.OPEN;
  }

  send(frame: string): void {
    if (this.#frames === "") this.#outbox.afterCommit(this.#write);
    this.#frames += frame;
  }

  /** Ends it as Binance does after 24 hours. */
  expire(): void {
    this.close(1000, "");
  }

  /** Closes after what has been sent. */
  close(code: number, reason: string): void {
    this.#isClosing = true;
    this.#outbox.afterCommit(() => this.#delay.pass(() => this.webSocket.close(code, reason)));
  }

  readonly #write = (): void => {
    const frames = this.#frames;
    this.#frames = "";
    if (this.#delay.isOff) this.#deliver(frames);
    else this.#delay.pass(() => this.#deliver(frames));
  };

  #deliver(frames: string): void {
    if (this.webSocket.readyState !== this.webSocket.OPEN) return;
    const taken = writeDirectly(this.#socket, frames);
    if (taken === frames.length) return;
    this.#socket.write(frames.slice(taken), "latin1");
    this.#checkBacklog();
  }

  #checkBacklog(): void {
    if (this.#socket.writableLength > BACKLOG_BYTES_MAX) this.webSocket.terminate();
  }
}

/**
 * Hands bytes straight to the operating system, which saves the stream's write request. That needs a plain socket with
 * nothing queued, and a file descriptor, which Node does not document and Windows does not have.
 * @returns how many bytes it took
 */
function writeDirectly(socket: Duplex, bytes: string): number {
  const { encrypted, _handle: handle } = socket as { encrypted?: true; _handle?: { fd?: number } | null };
  const fd = encrypted || socket.writableLength > 0 ? -1 : (handle?.fd ?? -1);
  try {
    return fd < 0 ? 0 : writeSync(fd, bytes, null, "latin1");
  } catch {
    // The socket is full or broken, and the stream deals with both.
    return 0;
  }
}
