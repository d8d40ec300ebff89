import { hash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { Instrumenter } from "@stryker-mutator/instrumenter";

import { assert } from "../../src/core/assert.ts";
import type { Area } from "./money-code.ts";

export interface Mutant {
  readonly area: Area;
  readonly path: string;
  /** Its place and its change, in one line. */
  readonly name: string;
  /** The whole file, changed. */
  readonly text: string;
}

type Logger = ConstructorParameters<typeof Instrumenter>[0];

const SILENT = new Proxy({}, { get: () => () => false }) as Logger;
const EXCERPT_CHARS_MAX = 100;

/** All of Stryker's mutants of the areas, in an order that only the seed and the sources decide. */
export async function shuffledMutants(root: string, areas: readonly Area[], seed: number): Promise<Mutant[]> {
  const mutants: Mutant[] = [];
  for (const area of areas) {
    for (const pattern of area.sources) {
      const paths = globSync(`src/${pattern}.ts`, { cwd: root });
      assert(paths.length > 0, `src/${pattern}.ts names a file`);
      for (const path of paths) mutants.push(...(await mutantsOf(area, path, readFileSync(join(root, path), "utf8"))));
    }
  }
  return mutants
    .map((mutant) => ({ mutant, rank: hash("sha256", `${seed} ${mutant.name}`) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : Number(a.rank > b.rank)))
    .map(({ mutant }) => mutant);
}

async function mutantsOf(area: Area, path: string, content: string): Promise<Mutant[]> {
  const { mutants } = await new Instrumenter(SILENT).instrument([{ name: path, content, mutate: true }], {
    plugins: null,
    excludedMutations: [],
    ignorers: [],
    legacyDecorators: false,
  });
  const lineStarts = [0, ...[...content.matchAll(/\n/g)].map(({ index }) => index + 1)];
  return mutants.map(({ location: { start, end }, mutatorName, replacement }) => {
    const from = lineStarts[start.line] + start.column;
    const to = lineStarts[end.line] + end.column;
    // The new operator may bind more loosely than its neighbours.
    const put = mutatorName === "LogicalOperator" ? `(${replacement})` : replacement;
    const place = `${path}:${start.line + 1}:${start.column + 1}`;
    const name = `${place}  ${excerpt(content.slice(from, to))}  ->  ${excerpt(replacement)}`;
    return { area, path, name, text: content.slice(0, from) + put + content.slice(to) };
  });
}

function excerpt(code: string): string {
  return code.replaceAll(/\s+/g, " ").slice(0, EXCERPT_CHARS_MAX);
}
