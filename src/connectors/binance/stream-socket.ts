import { WebSocket } from "ws";
import { RateWindow } from "../../core/rate-window.ts";
import { proxyAgent } from "../../store/proxy.ts";
import { frameProblem, FRAMES_PER_SECOND_MAX } from "../feeds/frame-limits.ts";
import { AddedStreams } from "./added-streams.ts";

/** How long both sockets are read during a renewal, since either may be ahead. */
const OVERLAP_MS = 2_000;
/** The least time between two attempts to renew. */
const RENEWAL_PAUSE_MS = 10_000;
const SHUTDOWN = /"e"\s*:\s*"serverShutdown"/;

export interface StreamSocketOptions {
  readonly url: string;
  /** Sent first, where the address does not say what is wanted. */
  readonly subscription?: string;
  /** The age at which the connection is renewed. */
  readonly lifetimeMs: number;
  readonly silenceMsMax: number;
  readonly nowMs: () => number;
  readonly onOpen: () => void;
  /** The owner must close the socket. */
  readonly onLost: () => void;
  readonly onText: (text: string) => void;
  readonly log: (text: string) => void;
}

/** One WebSocket to Binance, with its own check for silence. It is replaced without a gap before Binance ends it. */
export class StreamSocket {
  readonly #options: StreamSocketOptions;
  readonly #rate = new RateWindow({ eventsMax: FRAMES_PER_SECOND_MAX });
  readonly #added: AddedStreams;
  #current: WebSocket | undefined;
  /** During a renewal: the new socket until it is open, then the old one. */
  #other: WebSocket | undefined;
  /** Frames that only one of two overlapping sockets has delivered. */
  readonly #delivered = new Set<string>();
  #overlapEndMs = Infinity;
  #receivedMs = Infinity;
  #renewalMs = Infinity;
  #attemptMs = -Infinity;

  constructor(options: StreamSocketOptions) {
    this.#options = options;
    this.#added = new AddedStreams(options.log);
    this.#current = this.#connect();
  }

  get isOpen(): boolean {
    return this.#current?.readyState === WebSocket.OPEN;
  }

  /** Subscribes to one more stream, without a new connection. */
  add(stream: string): void {
    this.#added.add(stream);
    this.#subscribe();
  }

  tick(): void {
    if (this.#current === undefined) return;
    this.#subscribe();
    const nowMs = this.#options.nowMs();
    const silentMs = nowMs - this.#receivedMs;
    if (nowMs >= this.#overlapEndMs) this.#closeOther();
    if (silentMs > this.#options.silenceMsMax) this.#fail(`silent for ${(silentMs / 1000).toFixed(0)} s`);
    else if (nowMs >= this.#renewalMs && nowMs - this.#attemptMs >= RENEWAL_PAUSE_MS) {
      this.#attemptMs = nowMs;
      this.#closeOther();
      this.#other = this.#connect();
    }
  }

  close(): void {
    const socket = this.#current;
    this.#current = undefined;
    socket?.terminate();
    this.#closeOther();
  }

  /** The package `ws` hands a frame over within the socket's own callback, and in half the time of Node's client. */
  #connect(): WebSocket {
    const { url } = this.#options;
    const socket = new WebSocket(url, { perMessageDeflate: false, agent: proxyAgent(url) });
    socket.on("open", () => this.#onOpen(socket));
    socket.on("message", (data: Buffer) => {
      if (socket === this.#current || socket === this.#other) this.#onFrame(socket, data.toString());
    });
    // A `close` follows each error.
    socket.on("error", () => undefined);
    socket.on("close", () => {
      if (socket === this.#current) this.#options.onLost();
    });
    return socket;
  }

  #onOpen(socket: WebSocket): void {
    const { nowMs, lifetimeMs, onOpen, subscription } = this.#options;
    if (subscription !== undefined) socket.send(subscription);
    this.#receivedMs = nowMs();
    this.#renewalMs = nowMs() + lifetimeMs;
    if (socket === this.#current) onOpen();
    else if (socket === this.#other) {
      this.#other = this.#current;
      this.#current = socket;
      this.#overlapEndMs = nowMs() + OVERLAP_MS;
    }
    this.#added.onOpen();
    this.#subscribe();
  }

  #subscribe(): void {
    const request = this.isOpen ? this.#added.takeRequest(this.#options.nowMs()) : undefined;
    if (request !== undefined) this.#current?.send(request);
  }

  #onFrame(socket: WebSocket, text: string): void {
    const { nowMs, log, onText } = this.#options;
    this.#receivedMs = nowMs();
    const problem = this.#rate.admits(this.#receivedMs)
      ? frameProblem(text)
      : `expected at most ${FRAMES_PER_SECOND_MAX} frames a second, found more`;
    if (problem !== undefined) return this.#fail(problem);
    if (this.#added.takeAnswer(text)) return;
    if (SHUTDOWN.test(text)) {
      if (socket !== this.#current) return;
      log("the server is about to shut down (serverShutdown); opening a new connection");
      this.#renewalMs = -Infinity;
      this.tick();
    } else if (this.#overlapEndMs === Infinity) onText(text);
    else if (!this.#delivered.delete(text)) {
      this.#delivered.add(text);
      onText(text);
    }
  }

  #closeOther(): void {
    this.#other?.terminate();
    this.#other = undefined;
    this.#overlapEndMs = Infinity;
    this.#delivered.clear();
  }

  #fail(problem: string): void {
    this.#options.log(`${problem}; reconnecting`);
    this.#options.onLost();
  }
}
