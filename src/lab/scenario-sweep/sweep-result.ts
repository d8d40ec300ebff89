import { currentCommit, currentVersions } from "../../loading/manifest.ts";
import { plural } from "../../core/figure-text.ts";
import { CONFIDENCE, estimate, type Value } from "../../results/performance/statistics/estimate.ts";
import { csvRow } from "../../results/report/results/csv-file.ts";
import { type Compared, compareMeasures } from "../compare/differences.ts";
import { groupOfPerAgent, type RunFigures, startsAtZero } from "./run-figures.ts";
import { settingsOf, type Variant } from "./variants.ts";

/** What `sweep SCENARIO --json` prints, and `result.json` holds. */
export interface ScenarioSweepResult {
  readonly format: 1;
  readonly scenario: string;
  readonly command: string;
  /** The paths, as they were typed. */
  readonly varied: readonly string[];
  /** The others are compared with the first. */
  readonly variants: readonly Variant[];
  /** Those on which every variant has run. */
  readonly seeds: readonly number[];
  readonly confidence: number;
  readonly measures: readonly SweptMeasure[];
  readonly notes: readonly string[];
  readonly versions: ReturnType<typeof currentVersions>;
  readonly commit: string;
}

export interface SweptMeasure {
  /** With its unit. */
  readonly name: string;
  /** Whether it is the profit of a group or a desk. */
  readonly isProfit: boolean;
  /** One for each variant. */
  readonly points: readonly SweptPoint[];
}

/** Null where too few seeds have the measure. */
export interface Interval {
  readonly mean: Value;
  readonly low: Value;
  readonly high: Value;
}

export interface SweptPoint extends Interval {
  /** This variant less the first, seed by seed. Null for the first. */
  readonly difference: (Interval & Pick<Compared, "verdict">) | null;
  /** By seed. */
  readonly values: readonly Value[];
}

/** The runs of all variants on one seed. */
export interface Round {
  readonly seed: number;
  readonly runs: readonly RunFigures[];
}

export interface SweepFacts extends Pick<ScenarioSweepResult, "scenario" | "command" | "variants" | "notes"> {
  /** The groups whose `count` differs between variants. */
  readonly resizedGroups: ReadonlySet<string>;
}

export function sweepResultOf(facts: SweepFacts, rounds: readonly Round[]): ScenarioSweepResult {
  const { scenario, command, variants, resizedGroups } = facts;
  const runs = rounds.flatMap((round) => round.runs);
  const profits = new Set(runs.flatMap((run) => run.profits));
  const names = new Set(runs.flatMap((run) => [...run.measures.keys()]));
  const measures = [...names].flatMap((name) => {
    const group = groupOfPerAgent(name);
    if (group !== undefined && !resizedGroups.has(group)) return [];
    const missing = startsAtZero(name) ? 0 : null;
    const samples = variants.map((_, variant) =>
      rounds.map((round) => round.runs[variant].measures.get(name) ?? missing),
    );
    return { name, isProfit: profits.has(name) || group !== undefined, points: pointsOf(samples) };
  });
  return {
    format: 1,
    scenario,
    command,
    varied: Object.keys(variants[0]),
    variants,
    seeds: rounds.map(({ seed }) => seed),
    confidence: CONFIDENCE,
    measures,
    notes: [...facts.notes, ...runNotes(variants, rounds), ...samenessNotes(rounds, measures)],
    versions: currentVersions(),
    commit: currentCommit(),
  };
}

/** A row for each run. */
export function sweepCsv({ varied, variants, seeds, measures }: ScenarioSweepResult): string {
  const head = [...varied, "seed", ...measures.map(({ name }) => name)];
  const rows = variants.flatMap((variant, index) =>
    seeds.map((seed, round) => [
      ...Object.values(variant).map((value) => (typeof value === "number" ? value : String(value))),
      seed,
      ...measures.map(({ points }) => points[index].values[round] ?? NaN),
    ]),
  );
  return `${[head, ...rows].map((row) => csvRow(row)).join("\n")}\n`;
}

/** @param samples by variant and seed */
function pointsOf(samples: readonly (readonly Value[])[]): SweptPoint[] {
  const asRuns = (values: readonly Value[]): Map<string, Value>[] => values.map((value) => new Map([["", value]]));
  const control = asRuns(samples[0]);
  return samples.map((values, variant) => {
    const { mean, low, high } = estimate(values);
    const [paired] = compareMeasures({ a: control, b: asRuns(values) });
    const difference = { mean: paired.difference, low: paired.low, high: paired.high, verdict: paired.verdict };
    return {
      mean: finite(mean),
      low: finite(low),
      high: finite(high),
      difference: variant === 0 ? null : difference,
      values,
    };
  });
}

/** Each note once, with the number of its runs and the first of them. */
function runNotes(variants: readonly Variant[], rounds: readonly Round[]): string[] {
  const noted = rounds.flatMap(({ seed, runs }) =>
    runs.flatMap(({ notes }, variant) => notes.map((note) => ({ note, seed, variant }))),
  );
  return Array.from(
    Map.groupBy(noted, ({ note }) => note),
    ([note, places]) => {
      if (places.length === variants.length * rounds.length) return `In every run, ${note}.`;
      const [{ seed, variant }] = places;
      return `In ${plural(places.length, "run")}, ${note}: first with ${settingsOf(variants[variant]).join(" ")} and seed ${seed}.`;
    },
  );
}

function samenessNotes(rounds: readonly Round[], measures: readonly SweptMeasure[]): string[] {
  const points = measures.flatMap((measure) => measure.points);
  const isIdle =
    rounds.every(({ runs }) => runs.every(({ tape }) => tape === runs[0].tape)) &&
    measures.every((measure) => isConstant(measure));
  const isSeedIdle = rounds.length > 1 && points.every(({ values }) => values.every((value) => value === values[0]));
  return [
    ...(isIdle ? ["All values gave the same run, message for message: nothing in this scenario depends on them."] : []),
    ...(isSeedIdle ? ["Every seed gave the same figures, so the intervals have no width."] : []),
  ];
}

/** Whether no variant differs from the first in any seed. */
export function isConstant({ points }: SweptMeasure): boolean {
  return points.every(({ values }) => values.every((value, seed) => value === points[0].values[seed]));
}

function finite(value: number): Value {
  return Number.isFinite(value) ? value : null;
}
