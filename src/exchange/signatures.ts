import type { KeyObject } from "node:crypto";
import { hash, verify } from "node:crypto";

export interface Verifier {
  readonly algorithm: string | undefined;
  accepts(signed: Record<"payload" | "signature", string>): boolean;
}

const BLOCK_BYTES = 64;

/** RSA with SHA-256, or Ed25519; signatures are base64. */
export function publicKeyVerifier(key: KeyObject): Verifier {
  const algorithm = key.asymmetricKeyType;
  return {
    algorithm,
    accepts: ({ payload, signature }) =>
      verify(algorithm === "rsa" ? "sha256" : null, Buffer.from(payload), key, Buffer.from(signature, "base64")),
  };
}

/**
 * HMAC-SHA256 (RFC 2104) as two one-shot hashes, since setting up `createHmac` costs more than the hashing.
 * @param secret up to 64 ASCII characters, so that the inner pad is ASCII too
 */
export function hmacVerifier(secret: string): Verifier {
  const padded = (pad: number): Uint8Array => Buffer.from(secret.padEnd(BLOCK_BYTES, "\0")).map((byte) => byte ^ pad);
  const inner = String.fromCharCode(...padded(0x36));
  const outer = Buffer.concat([padded(0x5c)], BLOCK_BYTES + 32);
  return {
    algorithm: "hmac",
    accepts: ({ payload, signature }) => {
      const digest = hash("sha256", inner + payload, "binary");
      for (let at = 0; at < digest.length; at++) outer[BLOCK_BYTES + at] = digest.charCodeAt(at);
      const expected = hash("sha256", outer);
      return isSame(signature, expected) || isSame(signature.toLowerCase(), expected);
    },
  };
}

/** Takes the same time wherever the texts differ. */
export function isSame(sent: string, expected: string): boolean {
  let difference = sent.length ^ expected.length;
  for (let at = 0; at < expected.length; at++) difference |= sent.charCodeAt(at) ^ expected.charCodeAt(at);
  return difference === 0;
}
