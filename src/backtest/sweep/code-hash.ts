import { createHash } from "node:crypto";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";

/** The file of dist/ in which the build notes the hash of its sources. */
export const CODE_HASH_FILE = "sources.sha256";
/** `src` or `dist`. */
const RUNNING = join(import.meta.dirname, "..", "..");

let known: string | undefined;

/** Identifies the program's code. A checkout is the same version whether it runs its sources or their bundle. */
export function ownCodeHash(): string {
  known ??= import.meta.url.endsWith(".ts")
    ? hashOfSources(RUNNING)
    : boundedFile(join(RUNNING, CODE_HASH_FILE), BytesMax.state).toString();
  return known;
}

export function hashOfSources(src: string): string {
  const paths = readdirSync(src, { recursive: true, encoding: "utf8" });
  const sources = paths.filter((path) => path.endsWith(".ts") && !path.endsWith(".test.ts"));
  const hash = createHash("sha256");
  for (const path of sources.sort()) hash.update(boundedFile(join(src, path), BytesMax.state));
  return hash.digest("hex");
}
