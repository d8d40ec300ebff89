import { existsSync, realpathSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import { keepCode, KeptCode, viewOf } from "../code/kept-code.ts";
import { contentOf, holdsKeys, isOwnCode, type SourceFile } from "../code/source-files.ts";
import type { ManifestFile } from "../manifest.ts";

/** Where to look for the files of a run, besides where they were. */
export interface Whereabouts {
  /** The run's folder. */
  readonly run?: string | undefined;
  /** A folder that holds the agents' files now. */
  readonly agents?: string | undefined;
  /** Is told if the run's own copy of the code is used. By default that goes to stderr. */
  readonly onKept?: ((sentence: string) => void) | undefined;
}

/** Copies the user's code into a run's folder, and adds each file's path from there, so that both can be moved together. */
export function withPathsFrom(run: string, files: readonly ManifestFile[]): ManifestFile[] {
  const folder = realpathSync(run);
  const { copied, withKeys } = sourcesOf(files);
  const places = keepCode(folder, copied);
  return files.map(({ role, name, sha256, path: read }) => {
    const path = viewOf(read).original;
    const fromRun = relative(folder, path).replaceAll(sep, "/");
    const kept = places.has(path) && { kept: places.get(path) };
    return { role, name, path, sha256, fromRun, ...kept, ...(withKeys.includes(path) && { holdsKey: true }) };
  });
}

/** Copies the user's code, as it was when it was hashed, into a run's folder. @returns the copies' places by original */
export function keepFiles(run: string, files: readonly ManifestFile[]): Map<string, string> {
  return keepCode(run, sourcesOf(files).copied);
}

function sourcesOf(files: readonly ManifestFile[]): { copied: SourceFile[]; withKeys: string[] } {
  const agents = files.filter(({ role }) => role === "agent").map(({ path }) => viewOf(path).original);
  const own = files
    .filter(({ role }) => role !== "recording")
    .flatMap((file) => {
      const content = contentOf(file);
      return content === undefined ? [] : [{ path: viewOf(file.path).original, content }];
    })
    .filter((file) => isOwnCode(file, agents));
  const withKeys = own.filter(holdsKeys).map(({ path }) => path);
  // An agent that runs from its original imports the originals too, so their copies would never be read.
  const hasAllAgents = !agents.some((agent) => withKeys.includes(agent));
  return { copied: hasAllAgents ? own.filter(({ path }) => !withKeys.includes(path)) : [], withKeys };
}

/** The places where the files may be, the likeliest first. They import one another, so they move as a whole. */
export function layoutsOf(files: readonly ManifestFile[], { run, agents }: Whereabouts): (readonly ManifestFile[])[] {
  if (agents !== undefined && files.length > 0) {
    // The folder may stand for any of those above the first file.
    const layouts: ManifestFile[][] = [];
    for (let inner = files[0].path; dirname(inner) !== inner; inner = dirname(inner)) {
      const old = dirname(inner);
      layouts.push(files.map((file) => ({ ...file, path: resolve(agents, relative(old, file.path)) })));
    }
    return layouts;
  }
  if (run === undefined) return [files];
  return [files, files.map((file) => ({ ...file, path: resolve(run, file.fromRun ?? file.path) }))];
}

/**
 * Opens a run's own copy of its code, in the place of the originals as far as one of their folders is left.
 * @returns the files to read, or undefined if the run has no copy
 */
export function keptLayoutOf(files: readonly ManifestFile[], run: string): ManifestFile[] | undefined {
  if (files.every(({ kept }) => kept === undefined)) return undefined;
  const layouts = layoutsOf(files, { run });
  const originals =
    layouts.find(([{ path }]) => existsSync(path)) ?? layouts.find(([{ path }]) => existsSync(dirname(path))) ?? files;
  const copies = new Map<string, string>();
  for (const { path, kept } of originals) if (kept !== undefined) copies.set(path, resolve(run, kept));
  const code = new KeptCode(copies);
  return originals.map((file) => ({ ...file, path: code.copyOf(file.path) ?? file.path }));
}
