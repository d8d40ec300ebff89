// A run or a desk keeps a copy of the user's code. The copy runs as if it lay where the originals do, so that it finds
// the same packages and data files. Whoever is given the path of a file in an open copy gets the whole copy.
import { hash } from "node:crypto";
import { mkdirSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { isFile, realPathOf, type SourceFile } from "./source-files.ts";

/** In the folder of a run or a desk. It has a folder for each version of the code. */
const CODE_FOLDER = "code";
const COPY_PLACE = /^.*[\\/](code[\\/][0-9a-f]{8}[\\/].+)$/;

/** The open copies, by the path of each of their files. */
const opened = new Map<string, KeptCode>();
let pinned: KeptCode | undefined;

/** One version of the user's code. */
export class KeptCode {
  /** By the original's path, with and without symbolic links. */
  readonly #copies = new Map<string, string>();
  readonly #originals = new Map<string, string>();

  /** @param copies each file's copy, by the path of its original */
  constructor(copies: ReadonlyMap<string, string>) {
    for (const [original, copy] of copies) {
      this.#copies.set(original, copy).set(realPathOf(original), copy);
      this.#originals.set(copy, original);
      opened.set(copy, this);
    }
  }

  /** The innermost folder that holds all copies. */
  get folder(): string {
    return commonFolder([...this.#originals.keys()]);
  }

  /** Each copy, by the path of its original. */
  get copies(): Record<string, string> {
    return Object.fromEntries(Array.from(this.#originals, ([copy, original]) => [original, copy]));
  }

  copyOf(original: string): string | undefined {
    return this.#copies.get(original);
  }

  originalOf(copy: string): string | undefined {
    return this.#originals.get(copy);
  }
}

/** The code that a path leads to, and how to read it. */
export interface CodeView {
  /** Undefined if the user's present files count. */
  readonly kept: KeptCode | undefined;
  /** Where the user has the file. */
  readonly original: string;
  /** The file to read for one of the user's paths. */
  readonly sourceOf: (original: string) => string;
}

/** @param path of a file of the user, or of its copy */
export function viewOf(path: string): CodeView {
  const kept = opened.get(path) ?? (pinned?.copyOf(path) === undefined ? undefined : pinned);
  return { kept, original: kept?.originalOf(path) ?? path, sourceOf: (file) => kept?.copyOf(file) ?? file };
}

/** The file that is read when this one is asked for. */
export function sourceOf(path: string): string {
  const view = viewOf(path);
  return view.sourceOf(view.original);
}

/** From now on this process takes the copy even where the originals are named. */
export function pinCode(code: KeptCode | undefined): void {
  pinned = code;
}

/**
 * Copies files into a folder below `parent`, whose name follows from them. A copy that is whole already is left alone.
 * @returns each copy's path from `parent`, with `/`, by the path of its original
 */
export function keepCode(parent: string, files: readonly SourceFile[]): Map<string, string> {
  if (files.length === 0) return new Map();
  const paths = files.map(({ path }) => path);
  const places = placesInCode(paths, "");
  const listing = files.map(({ path, content }) => `${places.get(path)} ${hash("sha256", content)}`);
  const version = `${CODE_FOLDER}/${hash("sha256", listing.join("\n")).slice(0, 8)}`;
  const kept = new Map<string, string>();
  for (const file of files) {
    const place = `${version}${places.get(file.path)}`;
    writeCopy(resolve(parent, place), file);
    kept.set(file.path, place);
  }
  return kept;
}

/** Where a copy lies now that the folder which keeps it has this path. */
export function movedCopy(copy: string, parent: string): string {
  const [, place = copy] = COPY_PLACE.exec(copy) ?? [];
  return resolve(parent, place);
}

/** Each file's path in a folder, where they lie to each other as they do now. */
export function placesInCode(paths: readonly string[], folder = CODE_FOLDER): Map<string, string> {
  const root = commonFolder(paths);
  return new Map(paths.map((path) => [path, `${folder}/${relative(root, path).replaceAll(sep, "/")}`]));
}

function commonFolder(paths: readonly string[]): string {
  let root = dirname(paths[0]);
  for (const path of paths) while (relative(root, path).startsWith(`..${sep}`)) root = dirname(root);
  return root;
}

function writeCopy(copy: string, { path, content }: SourceFile): void {
  if (isFile(copy) && boundedFile(copy, BytesMax.state).equals(content)) return;
  mkdirSync(dirname(copy), { recursive: true });
  // A private file stays private.
  const mode = isFile(path) ? (statSync(path).mode & 0o666) | 0o600 : 0o600;
  // A desk and its standby may write the same copy at once.
  const draft = `${copy}.${process.pid}.new`;
  writeFileSync(draft, content, { mode });
  renameSync(draft, copy);
}
