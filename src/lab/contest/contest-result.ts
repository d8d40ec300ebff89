import type { HistorySummary } from "../../results/summary/history-summary.ts";
import { summarizeHistory } from "../../results/summary/history-summary.ts";
import { reportsOf } from "../../world/scenario/check-desks.ts";
import { historyOf } from "../../world/scenario/history-of.ts";
import type { Difference, Estimate, Value } from "../../results/performance/statistics/estimate.ts";
import { estimate, pairedDifference } from "../../results/performance/statistics/estimate.ts";
import type { Contest } from "./contest.ts";
import { tradersOf } from "./contest.ts";
import type { ContestRun, Round } from "./run-contest.ts";

/** A contest's `result.json`. With one seed the intervals are unbounded, which JSON writes as null. */
export interface ContestResult {
  readonly scenario: string;
  readonly description: string;
  readonly command: string;
  readonly ended: "time" | "interrupted";
  /** Those that every entrant completed. */
  readonly seeds: readonly number[];
  readonly asset: string;
  /** Its disguise is that of the first seed. */
  readonly history?: HistorySummary | undefined;
  /** The highest mean profit first. */
  readonly ranking: readonly RankedEntrant[];
  readonly pairs: readonly { readonly entrant: string; readonly against: string; readonly profit: Difference }[];
}

export interface RankedEntrant {
  /** Equal means share a rank. */
  readonly rank: number;
  readonly name: string;
  readonly models: readonly { readonly model: string; readonly isStandIn: boolean }[];
  readonly profit: Estimate;
  readonly runs: readonly ContestRun[];
}

export function contestResult(contest: Contest, rounds: readonly Round[], command: string): ContestResult {
  const { scenario, seeds, entrants } = contest;
  const runsOf = (name: string): ContestRun[] => rounds.flatMap((round) => round.get(name) ?? []);
  const profitsOf = (name: string): Value[] => runsOf(name).map(({ profit }) => profit);
  const scored = entrants.map(({ name, scenario: own }) => ({
    name,
    models: tradersOf(own).map(({ settings: { model } }) => ({
      model: model.name,
      isStandIn: model.provider === "standIn",
    })),
    profit: estimate(profitsOf(name)),
    runs: runsOf(name),
  }));
  const rankOf = ({ count, mean }: Estimate): number =>
    count === 0 ? scored.length : 1 + scored.filter(({ profit }) => profit.mean > mean).length;
  const history = summarizeHistory(scenario);
  const [disguise] = entrants.flatMap((entrant) => historyOf(entrant.scenario)?.disguise ?? []);
  const desk = scenario.desks.findIndex(({ name }) => name === contest.desk);
  return {
    scenario: scenario.name,
    description: scenario.description,
    command,
    ended: rounds.length < seeds.length ? "interrupted" : "time",
    seeds: seeds.slice(0, rounds.length),
    asset: reportsOf(scenario, scenario.desks[desk]),
    history: history && { ...history, disguise },
    ranking: scored.map((each) => ({ rank: rankOf(each.profit), ...each })).sort((a, b) => a.rank - b.rank),
    pairs: entrants.flatMap(({ name, against }) =>
      against.map((other) => ({
        entrant: name,
        against: other,
        profit: pairedDifference(profitsOf(name), profitsOf(other)),
      })),
    ),
  };
}
