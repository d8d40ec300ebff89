import type { Duplex } from "node:stream";
import type { WebSocket } from "ws";
import { assert } from "../core/assert.ts";
import { REQUEST_BYTES_MAX } from "./gateway.ts";

// The first byte of an unfragmented frame (RFC 6455, 5.2).
const TEXT = 0x81;
const PING = 0x89;
const PONG = 0x8a;
const MASKED = 0x80;
/** In place of a length: it follows in two bytes. */
const LONG = 126;

const unmasked = Buffer.alloc(REQUEST_BYTES_MAX);

export interface MessageReader {
  onMessage(text: string): void;
  /** All messages that arrived together have been delivered. */
  onBatchEnd(): void;
}

/**
 * Delivers a client's messages. Requests are nearly always single frames of ASCII, which are decoded here without the
 * streams and buffers of `ws`. It still gets pings and pongs, and takes over for good at any other frame, valid or not.
 */
export function readMessages(socket: Duplex, webSocket: WebSocket, reader: MessageReader): void {
  const listeners = socket.listeners("data") as ((bytes: Buffer) => void)[];
  assert(listeners.length === 1, "only ws reads a socket that it has just upgraded");
  const [toLibrary] = listeners;
  let partial: Buffer | undefined;

  const onData = (chunk: Buffer): void => {
    const bytes = partial === undefined ? chunk : Buffer.concat([partial, chunk]);
    let at = 0;
    while (at + 2 <= bytes.length) {
      const kind = bytes[at];
      const code = bytes[at + 1] ^ MASKED;
      const length = code === LONG ? (bytes[at + 2] << 8) | bytes[at + 3] : code;
      const isUsual = kind === TEXT ? code <= LONG : (kind === PING || kind === PONG) && code < LONG;
      if (!isUsual || length > unmasked.length) return handOver(bytes.subarray(at));
      const start = at + (code === LONG ? 8 : 6);
      if (start + length > bytes.length) break;
      if (kind !== TEXT) toLibrary.call(socket, bytes.subarray(at, start + length));
      else if (unmask(bytes, start, length)) reader.onMessage(unmasked.toString("latin1", 0, length));
      else return handOver(bytes.subarray(at));
      at = start + length;
    }
    partial = at < bytes.length ? bytes.subarray(at) : undefined;
    reader.onBatchEnd();
  };
  const handOver = (rest: Buffer): void => {
    socket
      .on("data", toLibrary)
      .on("data", () => reader.onBatchEnd())
      .off("data", onData)
      .emit("data", rest);
  };

  webSocket.on("message", (data: Buffer) => reader.onMessage(data.toString()));
  socket.on("data", onData).off("data", toLibrary);
}

/** The mask is the four bytes before the payload. @returns whether the payload is ASCII */
function unmask(bytes: Buffer, start: number, length: number): boolean {
  let bits = 0;
  for (let at = 0; at < length; at++) bits |= unmasked[at] = bytes[start + at] ^ bytes[start - 4 + (at & 3)];
  return bits < 0x80;
}
