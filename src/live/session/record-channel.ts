import type { Socket } from "node:net";
import { FrameReader, FrameWriter } from "./frames.ts";
import { errorMessage } from "../../core/errors.ts";

/** The heartbeat interval, and the silence after which a peer is disconnected. */
const BEAT_MS = 500;
export const SILENCE_MS = 3_000;
/** What may wait for a reader that is slower than the market: some 120,000 messages. */
export const UNSENT_BYTES_MAX = 8 * 1024 * 1024;

const NOTHING = new Int32Array(0);

export interface ChannelEvents {
  readonly onRecords: (records: Int32Array) => void;
  readonly beforeSending?: (() => void) | undefined;
  /** Called once, with the reason for people. */
  readonly onClosed: (reason: string) => void;
}

/** Messages of records over a socket, after the handshake. Either side ends it when the other one is silent or too slow. */
export class RecordChannel {
  readonly #socket: Socket;
  readonly #events: ChannelEvents;
  readonly #writer: FrameWriter;
  readonly #beat: NodeJS.Timeout;
  #receivedMs = performance.now();
  #beatMs = performance.now();
  #isFlushing = false;
  #isOpen = true;

  constructor(socket: Socket, events: ChannelEvents) {
    this.#socket = socket;
    this.#events = events;
    this.#writer = new FrameWriter((bytes) => {
      events.beforeSending?.();
      socket.write(bytes);
    });
    const reader = new FrameReader((records) => {
      if (this.#isOpen) events.onRecords(records);
    });
    socket.setNoDelay(true);
    socket.on("data", (chunk: Buffer) => {
      this.#receivedMs = performance.now();
      const problem = this.#isOpen ? reader.read(chunk) : undefined;
      if (problem !== undefined) this.close(`it does not speak the protocol: ${problem}`);
    });
    socket.on("error", (error) => this.close(errorMessage(error)));
    socket.on("close", () => this.close("the other side ended it"));
    this.#beat = setInterval(() => this.#onBeat(), BEAT_MS);
    this.#beat.unref();
    socket.resume();
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Whether messages that may be lost should still be sent: they must leave room for those that may not. */
  get hasRoom(): boolean {
    return this.#isOpen && this.#socket.writableLength < UNSENT_BYTES_MAX / 8;
  }

  /** Sends a message with the others of this turn of the event loop. */
  send(words: Int32Array, records: number): void {
    if (!this.#isOpen) return;
    this.#writer.add(words, records);
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    setImmediate(() => this.#flush());
  }

  /** Sends what waits, and ends the session when all of it has left. */
  end(reason: string): void {
    if (!this.#isOpen) return;
    this.#writer.flush();
    this.#socket.end();
    this.#shut(reason);
  }

  /** Ends the session at once, whatever waits. */
  close(reason: string): void {
    if (!this.#isOpen) return;
    this.#socket.destroy();
    this.#shut(reason);
  }

  #shut(reason: string): void {
    this.#isOpen = false;
    clearInterval(this.#beat);
    this.#events.onClosed(reason);
  }

  #flush(): void {
    this.#isFlushing = false;
    if (!this.#isOpen) return;
    this.#writer.flush();
    if (this.#socket.writableLength > UNSENT_BYTES_MAX) this.close("it reads too slowly");
  }

  #onBeat(): void {
    const nowMs = performance.now();
    // This process may have been suspended itself: read pending data before blaming the peer.
    if (nowMs - this.#beatMs > 2 * BEAT_MS) this.#receivedMs = nowMs;
    this.#beatMs = nowMs;
    if (nowMs - this.#receivedMs > SILENCE_MS) this.close(`nothing was received for ${SILENCE_MS / 1000} s`);
    else this.send(NOTHING, 0);
  }
}
