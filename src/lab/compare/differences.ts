import type { Value } from "../../results/performance/statistics/estimate.ts";
import { CONFIDENCE, estimate, estimateAt, sideOf } from "../../results/performance/statistics/estimate.ts";
import { signTest } from "../../results/performance/statistics/sign-test.ts";
import type { Measures } from "./measures.ts";

/** One measure in both scenarios. Means are over the seeds in which both have it, if there are any. */
export interface Compared {
  readonly name: string;
  readonly a: Value;
  readonly b: Value;
  readonly pairs: number;
  /** B less A, and its interval; null where too few pairs give none. */
  readonly difference: Value;
  readonly low: Value;
  readonly high: Value;
  /** Of B against A. `same` is equal in every pair; `open` cannot be told from chance. */
  readonly verdict: "higher" | "lower" | "open" | "same" | "unpaired";
  /** By seed. */
  readonly values: { readonly a: readonly Value[]; readonly b: readonly Value[] };
}

/**
 * Paired Student intervals with Bonferroni's correction: all of them hold together with `CONFIDENCE`, however the
 * measures depend on each other. A measure that is equal in every pair is not tested.
 */
export function compareMeasures(runs: {
  readonly a: readonly Measures[];
  readonly b: readonly Measures[];
}): Compared[] {
  const names = new Set([...runs.a, ...runs.b].flatMap((measures) => [...measures.keys()]));
  const rows = [...names].map((name) => {
    const [a, b] = [runs.a, runs.b].map((side) => side.map((measures) => measures.get(name) ?? null));
    const differences = a.map((value, seed) => (value === null || b[seed] === null ? null : b[seed] - value));
    return { name, a, b, differences, paired: differences.filter((value) => value !== null) };
  });
  const tests = rows.filter(({ paired }) => paired.some((value) => value !== 0)).length;
  return rows.map(({ name, a, b, differences, paired }) => {
    const mean = (values: readonly Value[]): Value =>
      finite(estimate(values.filter((_, seed) => paired.length === 0 || differences[seed] !== null)).mean);
    const judged = judge(paired, (1 - CONFIDENCE) / Math.max(1, tests));
    return {
      name,
      a: mean(a),
      b: mean(b),
      pairs: paired.length,
      difference: mean(differences),
      ...judged,
      values: { a, b },
    };
  });
}

function judge(differences: readonly number[], risk: number): Pick<Compared, "low" | "high" | "verdict"> {
  if (differences.length === 0) return { low: null, high: null, verdict: "unpaired" };
  if (differences.every((value) => value === 0)) return { low: null, high: null, verdict: "same" };
  // A few counts can differ by the same amount by chance, and Student's interval would then have no width.
  const isConstant = differences.every((value) => Math.abs(value - differences[0]) <= 1e-9 * Math.abs(value));
  if (isConstant && signTest({ higher: differences.length, lower: 0 }) > risk)
    return { low: null, high: null, verdict: "open" };
  const found = estimateAt(1 - risk, differences);
  return {
    low: found.low,
    high: found.high,
    verdict: ({ above: "higher", below: "lower", open: "open" } as const)[sideOf(found)],
  };
}

function finite(value: number): Value {
  return Number.isFinite(value) ? value : null;
}
