import { numberText, percentText, plural } from "../../core/figure-text.ts";
import type { ResearchTrial } from "./search-files.ts";
import type { JudgedSearch } from "./search-types.ts";
import { BETS_MIN, byEdge, deflated, DEFLATED_MIN, lackOf } from "./verdict.ts";

/** The trials that have earned the hold-out, the highest edge first. */
export function eligibleTrials(search: JudgedSearch): ResearchTrial[] {
  return byEdge(search.state.trials).filter((trial) => obstacleOf(search, trial) === undefined);
}

/** Why a trial cannot go to the hold-out, as words that follow "trial 3". */
export function obstacleOf(search: JudgedSearch, { figures }: ResearchTrial): string | undefined {
  if (figures === undefined) return "did not run to its end";
  const lack = lackOf(figures, BETS_MIN);
  if (lack !== undefined) return lack;

  const { counted } = search;
  const probability = deflated(figures, counted);
  if (probability < DEFLATED_MIN)
    return `has an edge of ${numberText(figures.edge)}, which is less than luck gives in ${plural(counted, "trial")} (deflated Sharpe ${percentText(probability)})`;
  const shortage = search.shortageFor(figures.barMs);
  return shortage && `cannot be judged, because ${shortage}`;
}

/** Stores the researcher's choice of a candidate. @returns why that is not possible */
export function chooseCandidate(search: JudgedSearch, number: number): string | undefined {
  const { state } = search;
  if (state.opened?.trial === number) return undefined;
  if (state.opened !== undefined) return `the hold-out was opened for trial ${state.opened.trial}`;
  const trial = state.trials.find((each) => each.number === number);
  if (trial === undefined) return `there is no trial ${number}`;
  const obstacle = obstacleOf(search, trial);
  if (obstacle !== undefined) return `trial ${number} ${obstacle}`;
  state.chosen = number;
  search.save();
  return undefined;
}
