// Reads and writes test/costs.tsv, which says of each test file when it runs and what it costs.
import { readFileSync, writeFileSync } from "node:fs";
import { extname, join } from "node:path";

import type { Tier } from "./parts.ts";
import { PARTS } from "./parts.ts";

export const COSTS_FILE = "test/costs.tsv";
const HEADER = "file\ttier\tpart\tcpuSeconds";

/** A file with a quick size has two rows: one for `npm test`, and one for its full size. */
export interface Cost {
  /** The path from the root of the project. */
  readonly file: string;
  readonly tier: Tier;
  readonly part: string;
  readonly cpuSeconds: number;
}

/** @throws {Error} that names the first wrong line */
export function readCosts(root: string): Cost[] {
  const lines = readFileSync(join(root, COSTS_FILE), "utf8").split(/\r?\n/);
  return lines.flatMap((line, index) => (line === HEADER || line === "" ? [] : costOf(line, index + 1)));
}

export function writeCosts(root: string, costs: readonly Cost[]): void {
  const rows = costs.map(({ file, tier, part, cpuSeconds }) => [file, tier, part, cpuSeconds.toFixed(1)].join("\t"));
  writeFileSync(join(root, COSTS_FILE), `${[HEADER, ...rows.toSorted()].join("\n")}\n`);
}

export function secondsOf(costs: readonly Pick<Cost, "cpuSeconds">[]): number {
  return costs.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
}

function costOf(line: string, lineNumber: number): Cost {
  const wrong = (problem: string): Error => new Error(`${COSTS_FILE}:${lineNumber}: ${problem}`);
  const fields = line.split("\t");
  if (fields.length !== 4) throw wrong("expected a file, a tier, a part and CPU seconds, with tabs between them");
  const [file, tier, name, seconds] = fields;
  const part = PARTS.find((each) => each.name === name);
  if (part === undefined) throw wrong(`"${name}" is not one of the parts in scripts/ci/parts.ts`);
  if (part.tier !== tier) throw wrong(`expected the tier ${part.tier} for this part, and found "${tier}"`);
  if (!(part.runs ?? [".ts"]).includes(extname(file))) throw wrong(`the part ${name} cannot run ${file}`);
  if (!/^\d+(?:\.\d+)?$/.test(seconds)) throw wrong(`expected CPU seconds, such as 0.4, and found "${seconds}"`);
  return { file, tier: part.tier, part: name, cpuSeconds: Number(seconds) };
}
