// Keeps what V8 has compiled of a script by the end of a run. Node's own cache has only what precedes a run.
// Whatever is wrong with a cache costs only the time to compile again.
import { isOwn, privateFolder } from "../../bin/private-folder.js";

const fs = process.getBuiltinModule("node:fs");
// The check for look-ahead replaces these two, and would take a cache for a strategy's data.
const { openSync, readFileSync } = fs;
const { getCompileCacheDir } = process.getBuiltinModule("node:module");
const { dirname, join } = process.getBuiltinModule("node:path");
const { cachedDataVersionTag } = process.getBuiltinModule("node:v8");
const { crc32 } = process.getBuiltinModule("node:zlib");

/** For all installations. A command uses about five, which have up to 3 MB together. */
export const CACHES_MAX = 256;
const CHECKSUM_BYTES = 4;
/** The run that has written a cache may have called few functions. So later ones add theirs, this often. */
const RENEWAL_MS = 3_600_000;

export interface CachedCode {
  readonly code: Buffer;
  readonly isDueForRenewal: boolean;
}

/** Each file has a checksum, its key and V8's code. V8 itself checks only the length of the script. */
export class CodeCache {
  /** Stands for V8's version and flags. Code that was taken under other flags is refused. */
  readonly #tag = cachedDataVersionTag();
  readonly #folder: string | undefined;

  /** @param folder without one, nothing is kept */
  constructor(folder: string | undefined) {
    this.#folder = folder;
  }

  /** False while V8's flags are changed, since no process starts with those. */
  isUsable(): boolean {
    return this.#folder !== undefined && cachedDataVersionTag() === this.#tag;
  }

  /** @param key a line of text that identifies the script */
  read(key: string): CachedCode | undefined {
    const file = this.isUsable() ? readOwnFile(this.#pathOf(key)) : undefined;
    if (file === undefined || file.bytes.length < CHECKSUM_BYTES) return undefined;
    const { bytes, writtenMs } = file;
    const content = bytes.subarray(CHECKSUM_BYTES);
    const end = content.indexOf("\n");
    const isSound = bytes.readUint32LE() === crc32(content) && content.toString("utf8", 0, end) === key;
    return isSound
      ? { code: content.subarray(end + 1), isDueForRenewal: Date.now() - writtenMs >= RENEWAL_MS }
      : undefined;
  }

  /** @param isEarly whether the run has yet to call most of its functions, so that the next one should renew the cache */
  write(key: string, takeCode: () => Buffer, { isEarly = false } = {}): void {
    if (!this.isUsable()) return;
    const path = this.#pathOf(key);
    const partial = `${path}.${process.pid}.${process.hrtime.bigint()}`;
    try {
      // It is made first, so that a folder which cannot be written does not cost the time to take the code.
      fs.writeFileSync(partial, "", { flag: "wx", mode: 0o600 });
      const bytes = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), Buffer.from(`${key}\n`), takeCode()]);
      bytes.writeUint32LE(crc32(bytes.subarray(CHECKSUM_BYTES)));
      fs.writeFileSync(partial, bytes, { flag: "r+" });
      if (isEarly) fs.utimesSync(partial, new Date(), new Date(Date.now() - RENEWAL_MS - 1_000));
      fs.renameSync(partial, path);
      removeOldest(dirname(path));
    } catch {
      if (fs.existsSync(partial)) fs.rmSync(partial, { force: true });
    }
  }

  #pathOf(key: string): string {
    return `${this.#folder}/${crc32(key).toString(16)}-${this.#tag.toString(16)}`;
  }
}

/** It lies beside Node's own cache, which the launcher passes on to threads and children. */
export function cacheFolder(): string | undefined {
  if (process.env["NODE_DISABLE_COMPILE_CACHE"] !== undefined) return undefined;
  const ofNode = getCompileCacheDir();
  const parent = ofNode === undefined ? privateFolder("tradeswarm-cache") : dirname(ofNode);
  return parent && privateFolder("tradeswarm-code", parent);
}

function readOwnFile(path: string): { bytes: Buffer; writtenMs: number } | undefined {
  const { O_RDONLY, O_NOFOLLOW, O_NONBLOCK } = fs.constants;
  let file: number | undefined;
  try {
    file = openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const stats = fs.fstatSync(file);
    return stats.isFile() && isOwn(stats) ? { bytes: readFileSync(file), writtenMs: stats.mtimeMs } : undefined;
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) fs.closeSync(file);
  }
}

function removeOldest(folder: string): void {
  const names = fs.readdirSync(folder);
  if (names.length <= CACHES_MAX) return;
  const files = names.map((name) => {
    const path = join(folder, name);
    return { path, writtenMs: fs.lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 };
  });
  const newestFirst = files.toSorted((a, b) => b.writtenMs - a.writtenMs);
  for (const { path } of newestFirst.slice(CACHES_MAX)) fs.rmSync(path, { force: true });
}
