/** A line that only one of two texts has. */
export interface LineChange {
  readonly side: "a" | "b";
  /** Its number in that text, from 1. */
  readonly line: number;
  readonly text: string;
}

/** Beyond this, all lines between the first and the last change count as changed. */
const CELLS_MAX = 4_000_000;

/** The fewest lines that must leave `a` and enter it to give `b`, in their order. Line endings make no difference. */
export function lineChanges(texts: Readonly<Record<"a" | "b", string>>): LineChange[] {
  const [a, b] = [linesOf(texts.a), linesOf(texts.b)];
  let first = 0;
  while (first < a.length && a[first] === b[first]) first++;
  while (Math.min(a.length, b.length) > first && a.at(-1) === b.at(-1)) {
    a.pop();
    b.pop();
  }

  const common = commonLengths(a.slice(first), b.slice(first));
  const changes: LineChange[] = [];
  let inA = first;
  let inB = first;
  while (inA < a.length || inB < b.length) {
    if (common !== undefined && a[inA] === b[inB]) {
      inA++;
      inB++;
      continue;
    }
    const keepsMoreByLeaving =
      common === undefined || common(inA + 1 - first, inB - first) >= common(inA - first, inB + 1 - first);
    if (inA < a.length && (inB === b.length || keepsMoreByLeaving))
      changes.push({ side: "a", text: a[inA], line: ++inA });
    else changes.push({ side: "b", text: b[inB], line: ++inB });
  }
  return changes;
}

function linesOf(text: string): string[] {
  return text === "" ? [] : text.replace(/\r?\n$/, "").split(/\r?\n/);
}

/** For each pair of places: how many lines from there on both lists can keep. Undefined if they are too long. */
function commonLengths(a: readonly string[], b: readonly string[]): ((inA: number, inB: number) => number) | undefined {
  const width = b.length + 2;
  if ((a.length + 2) * width > CELLS_MAX) return undefined;
  const lengths = new Int32Array((a.length + 2) * width);
  for (let inA = a.length - 1; inA >= 0; inA--)
    for (let inB = b.length - 1; inB >= 0; inB--) {
      const at = inA * width + inB;
      lengths[at] = a[inA] === b[inB] ? lengths[at + width + 1] + 1 : Math.max(lengths[at + width], lengths[at + 1]);
    }
  return (inA, inB) => lengths[inA * width + inB];
}
