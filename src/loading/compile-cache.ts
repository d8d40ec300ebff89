import { flushCompileCache, getCompileCacheDir } from "node:module";
import { dirname } from "node:path";

/**
 * The `NODE_COMPILE_CACHE` with which a thread or a child shares this one's cache. Empty if there is none. Node adds a folder
 * for its version, so passing on its own answer would start an empty cache inside of this one.
 */
export function sharedCompileCache(): string {
  const ofVersion = getCompileCacheDir();
  return ofVersion === undefined ? "" : dirname(ofVersion);
}

/** Writes the caches of compiled code now, and not only at the exit. The bundle's loader listens for this event. */
export function saveCompiledCode(): void {
  flushCompileCache();
  process.emit("saveCompiledCode");
}
