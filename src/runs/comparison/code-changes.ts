import { hash } from "node:crypto";
import { statSync } from "node:fs";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { holdsKeys, isFile } from "../../loading/code/source-files.ts";
import { type LineChange, lineChanges } from "./line-changes.ts";
import type { CodeFile } from "./run-setup.ts";

/** A file that differs between two runs. */
export interface CodeChange {
  /** Its name in each; null in a run that did not have it. */
  readonly a: string | null;
  readonly b: string | null;
  readonly lines: readonly LineChange[];
  /** Why lines are missing from that list. */
  readonly remark?: string;
}

const LINES_MAX = 2_000;
const CHARACTERS_MAX = 400;

/** Files go together by their names. If just one is left over in each run, it has been renamed. */
export function codeChanges(code: Readonly<Record<"a" | "b", readonly CodeFile[]>>): CodeChange[] {
  const pairs: [CodeFile | undefined, CodeFile | undefined][] = [];
  const onlyInB = new Set(withoutEqual(code.b, code.a));
  const onlyInA: CodeFile[] = [];
  for (const file of withoutEqual(code.a, code.b)) {
    const other = [...onlyInB].find(({ name }) => name === file.name);
    if (other === undefined) onlyInA.push(file);
    else if (onlyInB.delete(other)) pairs.push([file, other]);
  }
  if (onlyInA.length === 1 && onlyInB.size === 1) pairs.push([onlyInA[0], [...onlyInB][0]]);
  else {
    for (const file of onlyInA) pairs.push([file, undefined]);
    for (const file of onlyInB) pairs.push([undefined, file]);
  }
  return pairs.map(([a, b]) => changeOf(a, b));
}

/** The files whose content is that of none of the others. */
export function withoutEqual(files: readonly CodeFile[], others: readonly CodeFile[]): CodeFile[] {
  return files.filter(({ sha256 }) => others.every((other) => other.sha256 !== sha256));
}

function changeOf(inA: CodeFile | undefined, inB: CodeFile | undefined): CodeChange {
  const names = { a: inA?.name ?? null, b: inB?.name ?? null };
  const [a, b] = [textOf(inA), textOf(inB)];
  if (a === undefined || b === undefined)
    return { ...names, lines: [], remark: `${a === undefined ? "A" : "B"} has no copy of it that can be shown.` };
  const all = lineChanges({ a, b });
  if (all.length === 0) return { ...names, lines: [], remark: "Only its line endings differ." };
  const lines = all.slice(0, LINES_MAX).map((change) => {
    const { text } = change;
    return text.length > CHARACTERS_MAX ? { ...change, text: `${text.slice(0, CHARACTERS_MAX)}…` } : change;
  });
  return { ...names, lines, ...(all.length > LINES_MAX && { remark: `${all.length - LINES_MAX} more lines differ.` }) };
}

/** Undefined if it is lost, too large or binary, or holds keys. */
function textOf(file: CodeFile | undefined): string | undefined {
  if (file === undefined) return "";
  for (const path of file.places) {
    if (!isFile(path) || statSync(path).size > BytesMax.text) continue;
    const content = boundedFile(path, BytesMax.text);
    if (hash("sha256", content) !== file.sha256) continue;
    return content.includes(0) || holdsKeys({ path, content }) ? undefined : content.toString();
  }
  return undefined;
}
