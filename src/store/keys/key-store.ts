import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from "node:crypto";
import { mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { boundedFile } from "../bounded-read.ts";
import { renameDurably } from "../durable-name.ts";

/** 128 MiB and a few tenths of a second for each guess at the passphrase. */
const SCRYPT = { N: 1 << 17, r: 8, p: 1, maxmem: 1 << 28 };
const PASSPHRASE_CHARS_MIN = 12;
const FILE_BYTES_MAX = 1 << 20;

const bytes = z.hex().transform((text) => Buffer.from(text, "hex"));
const sealed = z.object({ format: z.literal(1), salt: bytes, nonce: bytes, tag: bytes, data: bytes });

/** The secrets of an encrypted store by name; none if the file is missing. @throws {UserError} if it cannot be opened */
export function readKeyStore(path: string): Record<string, string> {
  const text = readOwnerOnly(path);
  if (text === undefined) return {};
  const passphrase = passphraseOf(path);
  try {
    const { salt, nonce, tag, data } = sealed.parse(JSON.parse(text));
    const cipher = createDecipheriv("aes-256-gcm", scryptSync(passphrase, salt, 32, SCRYPT), nonce, {
      authTagLength: 16,
    }).setAuthTag(tag);
    return JSON.parse(Buffer.concat([cipher.update(data), cipher.final()]).toString()) as Record<string, string>;
  } catch {
    throw new UserError(`${path} cannot be opened: TRADESWARM_PASSPHRASE is wrong, or the file is damaged`);
  }
}

/** Changes an encrypted store atomically, or creates it. @throws {UserError} and leaves it as it was */
export function changeKeyStore(
  path: string,
  change: (secrets: Record<string, string>) => Record<string, string>,
): void {
  const next = `${path}.new`;
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    // Also a lock, so that two changes cannot overwrite each other.
    writeFileSync(next, "", { flag: "wx", mode: 0o600 });
  } catch (error) {
    throw new UserError(`${path} cannot be changed: ${(error as Error).message}`);
  }
  try {
    const plain = JSON.stringify(change(readKeyStore(path)));
    const [salt, nonce] = [randomBytes(16), randomBytes(12)];
    const cipher = createCipheriv("aes-256-gcm", scryptSync(passphraseOf(path), salt, 32, SCRYPT), nonce);
    const data = Buffer.concat([cipher.update(plain), cipher.final()]);
    const fields = Object.entries({ salt, nonce, tag: cipher.getAuthTag(), data }).map(([name, value]) => [
      name,
      value.toString("hex"),
    ]);
    const text = `${JSON.stringify({ format: 1, ...Object.fromEntries(fields) })}\n`;
    if (text.length > FILE_BYTES_MAX) throw new Error(`it would exceed ${FILE_BYTES_MAX} bytes`);
    writeFileSync(next, text);
    renameDurably(next, path);
  } catch (error) {
    rmSync(next, { force: true });
    throw error instanceof UserError ? error : new UserError(`${path} cannot be changed: ${(error as Error).message}`);
  }
}

/** A file's text; undefined if it is missing. @throws {UserError} if others have access to it */
export function readOwnerOnly(path: string): string | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return undefined;
    if (!stats.isFile() || stats.size > FILE_BYTES_MAX)
      throw new Error(`expected a regular file of at most ${FILE_BYTES_MAX} bytes`);
    // Windows has no such mode bits.
    if (process.platform !== "win32" && (stats.mode & 0o077) !== 0)
      throw new Error(`expected access for its owner only (chmod 600), found mode ${(stats.mode & 0o777).toString(8)}`);
    return boundedFile(path, FILE_BYTES_MAX).toString();
  } catch (error) {
    throw new UserError(`${path} cannot be used: ${(error as Error).message}`);
  }
}

/** The passphrase for an encrypted file. @throws {UserError} if it is missing or short */
export function passphraseOf(path: string): string {
  const passphrase = process.env["TRADESWARM_PASSPHRASE"] ?? "";
  if (passphrase.length < PASSPHRASE_CHARS_MIN)
    throw new UserError(
      `${path} needs a passphrase of at least ${PASSPHRASE_CHARS_MIN} characters in TRADESWARM_PASSPHRASE`,
    );
  return passphrase.normalize();
}
