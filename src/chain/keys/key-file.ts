import { createCipheriv, pbkdf2Sync, randomBytes, randomUUID, scryptSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import { type Hex, hexToBytes, keccak256, toHex } from "viem";
import { privateKeyToAddress } from "viem/accounts";
import { z } from "zod";

import { UserError } from "../../core/errors.ts";
import { syncName } from "../../store/durable-name.ts";
import { passphraseOf, readOwnerOnly } from "../../store/keys/key-store.ts";

/** geth's cost: 256 MiB for each guess at the passphrase. */
const SCRYPT = { n: 1 << 18, r: 8, p: 1, dklen: 32 };
const CIPHER = "aes-128-ctr";

const derivation = z.discriminatedUnion("kdf", [
  z.object({
    kdf: z.literal("scrypt"),
    kdfparams: z.object({ salt: z.hex(), n: z.int(), r: z.int(), p: z.int().max(16) }),
  }),
  z.object({
    kdf: z.literal("pbkdf2"),
    kdfparams: z.object({ salt: z.hex(), c: z.int().max(10_000_000), prf: z.literal("hmac-sha256") }),
  }),
]);
const keyFile = z.object({
  version: z.literal(3),
  crypto: derivation.and(
    z.object({
      cipher: z.literal(CIPHER),
      cipherparams: z.object({ iv: z.hex().length(32) }),
      ciphertext: z.hex().length(64),
      mac: z.hex(),
    }),
  ),
});

/** Encrypts a key with TRADESWARM_PASSPHRASE, in the format of geth and Foundry (keystore v3). Never overwrites. */
export function writeKeyFile(path: string, privateKey: Hex): void {
  const kdf = { kdf: "scrypt", kdfparams: { ...SCRYPT, salt: randomBytes(32).toString("hex") } } as const;
  const secret = derive(passphraseOf(path), kdf);
  const iv = randomBytes(16).toString("hex");
  const ciphertext = crypt(secret, iv, hexToBytes(privateKey)).toString("hex");
  const file = {
    version: 3,
    id: randomUUID(),
    address: privateKeyToAddress(privateKey).slice(2).toLowerCase(),
    crypto: { cipher: CIPHER, cipherparams: { iv }, ciphertext, ...kdf, mac: macOf(secret, ciphertext) },
  };
  writeFileSync(path, `${JSON.stringify(file)}\n`, { flag: "wx", mode: 0o600, flush: true });
  syncName(path);
}

/** @throws {UserError} if the file is missing, readable by others, damaged, or has another passphrase */
export function readKeyFile(path: string): Hex {
  const text = readOwnerOnly(path);
  if (text === undefined) throw new UserError(`${path} is missing: expected an encrypted key`);
  const passphrase = passphraseOf(path);
  try {
    // ethers writes "Crypto".
    const { crypto } = keyFile.parse(JSON.parse(text.toLowerCase()));
    const secret = derive(passphrase, crypto);
    if (macOf(secret, crypto.ciphertext) === crypto.mac)
      return toHex(crypt(secret, crypto.cipherparams.iv, Buffer.from(crypto.ciphertext, "hex")));
  } catch {
    // The parser's message might quote a plain key.
    throw new UserError(`${path} cannot be read: expected a version 3 keystore, as geth and Foundry write it`);
  }
  throw new UserError(`${path} cannot be opened: TRADESWARM_PASSPHRASE is wrong, or the file is damaged`);
}

function derive(passphrase: string, { kdf, kdfparams }: z.output<typeof derivation>): Buffer {
  const salt = Buffer.from(kdfparams.salt, "hex");
  if (kdf === "pbkdf2") return pbkdf2Sync(passphrase, salt, kdfparams.c, 32, "sha256");
  return scryptSync(passphrase, salt, 32, { N: kdfparams.n, r: kdfparams.r, p: kdfparams.p, maxmem: 1 << 30 });
}

/** In counter mode, encrypting and decrypting are the same operation. */
function crypt(secret: Buffer, iv: string, bytes: Uint8Array): Buffer {
  return createCipheriv(CIPHER, secret.subarray(0, 16), Buffer.from(iv, "hex")).update(bytes);
}

function macOf(secret: Buffer, ciphertext: string): string {
  return keccak256(`${toHex(secret.subarray(16))}${ciphertext}`).slice(2);
}
