import assert from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { ROOT } from "./folders.ts";

export interface PublicModule {
  readonly name: string;
  readonly source: string;
  /** The comment that opens its source. */
  readonly summary: string;
  /** Whether its reference is in the repository as well as on the site. */
  readonly isCommitted: boolean;
}

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly exports: Readonly<Record<string, string | { readonly types: readonly string[] }>>;
}

export const MANIFEST = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as Manifest;
export const REFERENCE = "docs/reference/api";
const COMMITTED = ["agents", "lab"];

/** The package's exports, the committed ones first. */
export function publicModules(): PublicModule[] {
  const modules: PublicModule[] = [];
  for (const [path, target] of Object.entries(MANIFEST.exports)) {
    if (typeof target === "string") continue;
    const name = path.replace("./", "");
    const source = join(ROOT, target.types[0]);
    const summary = /^\/\*\* (.+) \*\//.exec(readFileSync(source, "utf8"))?.[1];
    assert(summary !== undefined, `${source} must open with a one-line doc comment`);
    modules.push({ name, source, summary, isCommitted: COMMITTED.includes(name) });
  }
  return modules.toSorted((a, b) => Number(b.isCommitted) - Number(a.isCommitted));
}
