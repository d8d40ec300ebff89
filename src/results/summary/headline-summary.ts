import { Headlines } from "../../agents/headlines.ts";
import type { Nanos } from "../../core/units.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

export interface HeadlineSummary {
  readonly symbol: string;
  readonly timeNs: Nanos;
  /** How far it moved the value; negative for bad news. */
  readonly percent: number;
}

/** For each instrument. */
const LISTED_MAX = 1_000;

export function summarizeHeadlines({ fundamentals, seed }: Scenario, untilNs: Nanos): HeadlineSummary[] {
  const all = fundamentals.flatMap(({ symbol, activity }) => {
    if (activity?.headlines === undefined) return [];
    const headlines = new Headlines({ ...activity.headlines, seed, name: symbol });
    const length = Math.min(LISTED_MAX, Math.ceil(untilNs / activity.headlines.every));
    return Array.from({ length }, (_, number) => {
      const { timeNs, percent } = headlines.numbered(number);
      return { symbol, timeNs: Math.round(timeNs), percent };
    });
  });
  return all.filter(({ timeNs }) => timeNs < untilNs).sort((a, b) => a.timeNs - b.timeNs);
}
