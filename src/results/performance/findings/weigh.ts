import { plural } from "../../../core/figure-text.ts";
import type { Finding } from "../../../model/finding.ts";

/** How far a result can be trusted. */
export interface Verdict {
  /** The severity of the worst doubt, or "passed" where there is no warning. */
  readonly level: "critical" | "warning" | "not checked" | "passed";
  /** Such as "Not proven". */
  readonly text: string;
  /** Counts the doubts, without the notes among them. */
  readonly remark: string;
}

/** Findings, sorted by what they mean for the profit. */
export interface WeighedFindings {
  readonly verdict: Verdict;
  /** The heaviest first. A few notes weigh enough to be among them. */
  readonly doubts: readonly Finding[];
  /** On how the run went, such as rounding and the warm-up. */
  readonly notes: readonly Finding[];
  readonly passed: readonly Finding[];
}

const VERDICTS = [
  { level: "critical", text: "Do not rely on it" },
  { level: "warning", text: "Not proven" },
  { level: "not checked", text: "Not fully checked" },
] as const;
const NO_WARNINGS = { level: "passed", text: "No warnings" } as const;

/**
 * The doubts below critical ones, the heaviest first, each as its severity and its check.
 * A star stands for all checks that have no row of that severity. A note without a row is no doubt.
 */
const BY_WEIGHT = [
  // The figures may not be those of the strategy that its author has in mind.
  "warning funding",
  "warning rules",
  "warning breaker",
  "warning look-ahead",
  "not checked look-ahead",
  "warning series",
  "warning signals",
  "warning exits",
  "warning universe",
  "warning stand-in",
  "warning advisers",
  "warning contamination",
  // The profit may be chance.
  "warning repeat",
  "warning walk-forward",
  "warning luck",
  "warning against",
  "warning length",
  "warning sample size",
  "warning trials",
  "warning best trades",
  "warning best days",
  "warning timing",
  "warning significance",
  "warning overfitting",
  // It may not survive a real market.
  "warning fees",
  "warning delay",
  "warning latency",
  "warning queue",
  "warning ambiguous bars",
  "warning survivors",
  "warning data",
  "note best trades",
  "warning *",
  "not checked *",
  // These concern how it would run on a desk.
  "warning warm-up",
  "warning live limits",
  "warning order rate",
  "note borrowing",
  "note benchmark",
];
/** Rounding to whole lots is a note here, although its finding is a warning. */
const ROUNDING = "lots";

interface Subject {
  readonly hasHedgedPairs?: boolean;
}

export function weighFindings(findings: readonly Finding[], { hasHedgedPairs = false }: Subject = {}): WeighedFindings {
  // A hedged pair's smooth curve gives a fine Sharpe ratio, which must not be shown without its caveat.
  const order = hasHedgedPairs ? ["warning significance", ...BY_WEIGHT] : BY_WEIGHT;
  const placeOf = (finding: Finding): number | undefined => placeIn(order, finding);
  const problems = mergedByCause(findings.filter(({ severity }) => severity !== "passed"));
  const doubts = problems.filter((each) => placeOf(each) !== undefined);
  const notes = problems.filter((each) => placeOf(each) === undefined);
  const verdict = VERDICTS.find(({ level }) => doubts.some(({ severity }) => severity === level)) ?? NO_WARNINGS;
  const count = doubts.filter(({ severity }) => severity !== "note").length;
  return {
    verdict: { ...verdict, remark: count === 0 ? "no doubts" : plural(count, "doubt") },
    doubts: doubts.toSorted((a, b) => Number(placeOf(a)) - Number(placeOf(b))),
    notes: notes.map((note) => ({ ...note, severity: "note" })),
    passed: findings.filter(({ severity }) => severity === "passed"),
  };
}

/** @returns a doubt's place in the order of weight, or undefined for a note */
function placeIn(order: readonly string[], { severity, check }: Finding): number | undefined {
  if (severity === "critical") return -1;
  if (check === ROUNDING) return undefined;
  const places = [`${severity} ${check}`, `${severity} *`].map((row) => order.indexOf(row));
  return places.find((place) => place >= 0);
}

/** Findings of several members that end in the same advice become one: the first, with the names of the others. */
function mergedByCause(findings: readonly Finding[]): Finding[] {
  const causeOf = (finding: Finding): string | Finding => {
    if (finding.members === undefined) return finding;
    const advice = finding.sentence.split(": ").at(-1) ?? "";
    return `${finding.severity} ${finding.check} ${advice.replaceAll(/\d/g, "")}`;
  };
  return Array.from(Map.groupBy(findings, causeOf).values(), ([first, ...alike]) => {
    const others = new Set(alike.flatMap(({ members = [] }) => members)).difference(new Set(first.members));
    return others.size === 0 ? first : { ...first, likewise: [...others] };
  });
}
