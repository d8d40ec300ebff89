import { realpathSync } from "node:fs";
import { dirname, relative, resolve, sep } from "node:path";
import type { ManifestFile } from "../manifest.ts";

/** Where to look for the files of a run, besides where they were. */
export interface Whereabouts {
  /** The run's folder. */
  readonly run?: string | undefined;
  /** A folder that holds the agents' files now. */
  readonly agents?: string | undefined;
}

/** Adds each file's path from the run's folder, so that both can be moved together. */
export function withPathsFrom(run: string, files: readonly ManifestFile[]): ManifestFile[] {
  const folder = realpathSync(run);
  return files.map((file) => ({ ...file, fromRun: relative(folder, file.path).replaceAll(sep, "/") }));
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
