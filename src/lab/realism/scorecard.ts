import type { ReportTable } from "../../results/report/table.ts";
import type { Estimate } from "../../results/performance/statistics/estimate.ts";
import type { Days } from "./days.ts";
import { estimateOver, estimateText } from "./days.ts";
import type { Band, Fact } from "./facts.ts";
import { FACTS } from "./facts.ts";

/** `n/a`: the days are too short, or lack the data. */
export type Verdict = "yes" | "no" | "n/a";

export interface Score {
  readonly fact: Fact;
  /** By band, of the means over the days. */
  readonly found: readonly Estimate[];
  readonly verdict: Verdict;
  /** Whether the fact holds on each day by itself. */
  readonly daily: readonly boolean[];
}

/** A single day counts as realistic with this many facts. */
const DAILY_FACTS = 9;

export function scoresOf(days: Days): Score[] {
  return FACTS.map((fact) => {
    const found = fact.bands.map(({ formula }) => estimateOver(days, formula));
    const daily = days["executions"].map((_, day) =>
      fact.bands.every((band) =>
        isInBand(
          band,
          band.formula((name) => days[name][day] ?? Number.NaN),
        ),
      ),
    );
    if (found.every(({ count }) => count === 0)) return { fact, found, daily, verdict: "n/a" };
    return { fact, found, daily, verdict: fact.bands.every((band, i) => isInBand(band, found[i].mean)) ? "yes" : "no" };
  });
}

export function isInBand({ low, high }: Band, value: number): boolean {
  return value >= low && value <= high;
}

export function bandText({ low, high }: Band): string {
  return high === Infinity ? `${low} or more` : `${low} to ${high}`;
}

export function scoreTable(scores: readonly Score[]): ReportTable {
  const days = scores[0].daily.length;
  const columns = days === 1 ? 5 : 6;
  const rows = scores.flatMap(({ fact, found, verdict, daily }) =>
    fact.bands.map((band, i) => {
      const cells = [band.label, estimateText(found[i]), bandText(band)];
      const single = verdict === "n/a" ? "" : `${daily.filter(Boolean).length} of ${days}`;
      return (i === 0 ? [fact.name, ...cells, verdict, single] : ["", ...cells, "", ""]).slice(0, columns);
    }),
  );
  return {
    title: days === 1 ? "One day" : `Means of ${days} seeds, with 95 % intervals`,
    head: ["fact", "statistic", "found", "band", "in band", "single days"].slice(0, columns),
    rows,
    align: "left",
  };
}

/** Sentences about the scores; the last is the total. */
export function scoreFindings(scores: readonly Score[]): string[] {
  const counts = scores[0].daily.map((_, day) => scores.filter(({ daily }) => daily[day]).length);
  const good = counts.filter((count) => count >= DAILY_FACTS).length;
  const range = `${Math.min(...counts)} to ${Math.max(...counts)}`;
  const [missed, unknown] = [namesWith(scores, "no"), namesWith(scores, "n/a")];
  return [
    ...(counts.length > 1
      ? [`Single days show ${range} facts; ${good} of ${counts.length} show ${DAILY_FACTS} or more.`]
      : []),
    ...(missed.length > 0 ? [`Out of band: ${missed.join(", ")}.`] : []),
    ...(unknown.length > 0 ? [`Too short, or without the data, to show: ${unknown.join(", ")}.`] : []),
    `${namesWith(scores, "yes").length} of ${scores.length - unknown.length} facts in band`,
  ];
}

export function namesWith(scores: readonly Score[], wanted: Verdict): string[] {
  return scores.filter(({ verdict }) => verdict === wanted).map(({ fact }) => fact.name);
}
