import { hash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../bounded-read.ts";
import { renameDurably } from "../durable-name.ts";
import type { ObjectStore, StoredObject } from "./object-store.ts";
import { openStore } from "./open-store.ts";
import { INCOMPLETE, mirrorPath, partsOf, stagingFolder, storeUrlOf, urlOf } from "./store-paths.ts";

/**
 * Brings the local copy of an object or a folder up to date.
 * @returns its path
 * @throws {UserError} if it is missing, or belongs to an unfinished upload
 */
export async function mirror(store: ObjectStore, given: string, depth: "flat" | "deep" = "flat"): Promise<string> {
  await store.check(given);
  const parts = await followLatest(store, partsOf(given));
  for (let length = 2; length <= parts.length; length++) {
    const folder = urlOf(parts.slice(0, length));
    if ((await store.find(`${folder}/${INCOMPLETE}`)) !== undefined)
      throw new UserError(
        `${folder} is incomplete: wait for its upload, or run tradeswarm upload on the machine that wrote it`,
        { exitCode: ExitCode.failed },
      );
  }
  const url = urlOf(parts);
  const object = await store.find(url);
  if (object !== undefined) return mirrorObject(store, object);
  if ((await mirrorFolder(store, url, depth)) === 0) throw new UserError(`${url}: no such file or folder in the store`);
  return mirrorPath(url);
}

/** Also removes the copies of deleted objects. @returns the number of files */
export async function mirrorFolder(store: ObjectStore, url: string, depth: "flat" | "deep"): Promise<number> {
  const folder = mirrorPath(url);
  const isFolder = statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true;
  const entries = isFolder ? readdirSync(folder, { withFileTypes: true, recursive: depth === "deep" }) : [];
  const stale = new Set(
    entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name)),
  );
  const objects = await store.list(url, depth);
  for (const object of objects) stale.delete(await mirrorObject(store, object));
  for (const path of stale) rmSync(path, { force: true });
  return objects.length;
}

/** Fetches those inputs of a recorded run that came from a store and are not on this machine. */
export async function withStoredFiles<File extends { readonly path: string }>(files: readonly File[]): Promise<File[]> {
  const found = [...files];
  for (const [index, file] of files.entries()) {
    const url = storeUrlOf(file.path);
    if (url === undefined || existsSync(file.path)) continue;
    using store = await openStore();
    found[index] = { ...file, path: await mirror(store, url) };
  }
  return found;
}

/** A store has no links, so `latest` is an object that holds the relative path of a run. */
async function followLatest(store: ObjectStore, parts: readonly string[]): Promise<readonly string[]> {
  const at = parts.lastIndexOf("latest");
  const link = at < 1 ? undefined : await store.find(urlOf(parts.slice(0, at + 1)));
  return link === undefined
    ? parts
    : partsOf(
        urlOf(
          parts.with(
            at,
            boundedFile(await mirrorObject(store, link), BytesMax.note)
              .toString()
              .slice(0, 1_024),
          ),
        ),
      );
}

async function mirrorObject(store: ObjectStore, { url, etag, modified }: StoredObject): Promise<string> {
  const path = mirrorPath(url);
  const note = join(stagingFolder(), "versions", hash("sha256", url));
  const versionOf = (file: string): string => {
    const stats = statSync(file, { throwIfNoEntry: false });
    return JSON.stringify([store.name, etag, stats?.ino, stats?.size, stats?.mtimeMs]);
  };
  const partial = `${note}-${randomUUID()}.partial`;
  try {
    if (etag !== "" && existsSync(note) && boundedFile(note, BytesMax.note).toString() === versionOf(path)) return path;
    for (const file of [path, note]) mkdirSync(dirname(file), { recursive: true });
    await store.download(url, partial);
    // Readers of candles tell from this time whether the last one was finished.
    utimesSync(partial, modified, modified);
    writeFileSync(note, versionOf(partial));
    renameDurably(partial, path);
    return path;
  } catch (error) {
    rmSync(partial, { force: true });
    if (error instanceof UserError) throw error;
    throw new UserError(`${url}: no copy can be kept in ${stagingFolder()}: ${(error as Error).message}`);
  }
}
