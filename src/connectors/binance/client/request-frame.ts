import { Buffer } from "node:buffer";
import { randomFillSync } from "node:crypto";

// RFC 6455, 5.2: a whole text frame, and a masked payload whose length follows in two bytes.
const TEXT = 0x81;
const MASKED_LONG = 0xfe;
const LONG_BYTES_MIN = 126;
const LONG_BYTES_MAX = 0xffff;
const MASK_AT = 4;
const PAYLOAD_AT = 8;

/** Random bytes for the masks of a thousand frames. */
const masks = new Uint8Array(4_096);
let masksUsed = masks.length;

/**
 * A client's WebSocket frame in one buffer. Once its code has left the processor's cache, `ws` takes three times as long
 * to reach the socket.
 * @returns undefined for a text that is shorter or longer than any signed request
 */
export function requestFrame(text: string): Buffer | undefined {
  const bytes = Buffer.byteLength(text);
  if (bytes < LONG_BYTES_MIN || bytes > LONG_BYTES_MAX) return undefined;
  if (masksUsed === masks.length) {
    randomFillSync(masks);
    masksUsed = 0;
  }
  const frame = Buffer.allocUnsafe(PAYLOAD_AT + bytes);
  frame[0] = TEXT;
  frame[1] = MASKED_LONG;
  frame[2] = bytes >> 8;
  frame[3] = bytes & 0xff;
  for (let at = MASK_AT; at < PAYLOAD_AT; at++) frame[at] = masks[masksUsed++];
  frame.write(text, PAYLOAD_AT);
  for (let at = PAYLOAD_AT; at < PAYLOAD_AT + bytes; at++) frame[at] ^= frame[MASK_AT + (at & 3)];
  return frame;
}
