import { Buffer } from "node:buffer";
import { hash } from "node:crypto";

const BLOCK_BYTES = 64;
const DIGEST_BYTES = 32;
/** Room for any order. A longer payload gets a buffer of its own. */
const PAYLOAD_CHARS = 1_024;

/** HMAC-SHA256 in hex, by RFC 2104. Two calls of `hash` take half the time of `createHmac`, which builds a stream each time. */
export function hmacSigner(secret: string): (payload: string) => string {
  const bytes = Buffer.from(secret);
  const key = Buffer.alloc(BLOCK_BYTES);
  (bytes.length > BLOCK_BYTES ? hash("sha256", bytes, "buffer") : bytes).copy(key);
  const padded = (pad: number, room: number): Buffer =>
    Buffer.concat([key.map((byte) => byte ^ pad), Buffer.alloc(room)]);
  // No code unit takes more than three bytes.
  const usualInner = padded(0x36, 3 * PAYLOAD_CHARS);
  const outer = padded(0x5c, DIGEST_BYTES);
  return (payload) => {
    const inner = payload.length > PAYLOAD_CHARS ? padded(0x36, 3 * payload.length) : usualInner;
    const message = new Uint8Array(inner.buffer, inner.byteOffset, BLOCK_BYTES + inner.write(payload, BLOCK_BYTES));
    outer.write(hash("sha256", message, "binary"), BLOCK_BYTES, "binary");
    return hash("sha256", outer, "hex");
  };
}
