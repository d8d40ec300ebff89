import { printable } from "../../core/printable.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { plural } from "../../core/figure-text.ts";
import { historySections } from "../../results/report/history-section.ts";
import type { SummarySection } from "../../results/report/summary-section.ts";
import { countText, grouped } from "../../core/grouped.ts";
import type { Difference, Estimate } from "../../results/performance/statistics/estimate.ts";
import { CONFIDENCE, sideOf } from "../../results/performance/statistics/estimate.ts";
import type { ContestResult, RankedEntrant } from "./contest-result.ts";
import type { ContestRun } from "./run-contest.ts";

const VERDICTS = { above: "better", below: "worse", open: "unclear" } as const;

/** A contest's result in words, for the terminal and the page. */
export function contestSections(result: ContestResult): readonly SummarySection[] {
  const tables = result.seeds.length === 0 ? [] : [rankingSection(result), pairSection(result), modelSection(result)];
  const notes = { title: "Notes", tables: [{ head: [], rows: Array.from(notesOf(result), (note) => [note]) }] };
  return [...historySections(result.history), ...tables, notes].filter((each) => each.tables[0].rows.length > 0);
}

export function contestTitle({ scenario, ranking, seeds }: ContestResult): string {
  return `${scenario}: ${ranking.length} entrants, ${plural(seeds.length, "seed")}`;
}

export function entrantLabel({ name, models }: RankedEntrant): string {
  return models.some(({ isStandIn }) => isStandIn) ? `${name} (stand-in)` : name;
}

/** Cents, or three digits of a smaller amount: a desk may report in bitcoin. */
export function amountText(amount: number | null): string {
  if (amount === null || !Number.isFinite(amount)) return "-";
  const isSmall = Math.abs(amount) < 0.1 && Math.abs(amount) > 1e-10;
  return isSmall ? amount.toPrecision(3) : grouped(amount.toFixed(2));
}

function rankingSection({ ranking, asset, seeds }: ContestResult): SummarySection {
  const rows = ranking.map((entrant) => [
    `${entrant.rank}. ${entrantLabel(entrant)}`,
    ...estimateCells(entrant.profit),
    countText(Math.round(total(entrant, "turnoverLots") / seeds.length)),
  ]);
  const head = ["", `P&L, ${asset}`, `${100 * CONFIDENCE} % interval`, "lots traded"];
  return { title: "Ranking: mean of a run, after fees and model costs", tables: [{ head, rows }] };
}

function pairSection({ pairs, asset }: ContestResult): SummarySection {
  const rows = pairs.map(({ entrant, against, profit }) => [
    `${entrant} - ${against}`,
    ...estimateCells(profit),
    `${profit.higher}:${profit.lower}`,
    verdictOf(profit),
  ]);
  const head = ["", `gap, ${asset}`, `${100 * CONFIDENCE} % interval`, "won:lost", "verdict"];
  return { title: "Gaps, paired by seed", tables: [{ head, rows }] };
}

function modelSection({ ranking }: ContestResult): SummarySection {
  const rows = ranking
    .filter(({ models }) => models.length > 0)
    .map((entrant) => [
      entrant.name,
      entrant.models.map(({ model, isStandIn }) => (isStandIn ? "scripted stand-in" : printable(model))).join(", "),
      countText(total(entrant, "decisions")),
      `${total(entrant, "expectationsMet")} of ${total(entrant, "expectations")}`,
      entrant.runs.some((run) => run.isPriceUnknown) ? "unknown" : total(entrant, "modelCostUsd").toFixed(4),
    ]);
  return {
    title: "Models: all runs together",
    tables: [{ head: ["", "model", "decisions", "expectations met", "cost, USD"], rows }],
  };
}

function* notesOf({ ended, seeds, ranking, pairs, history }: ContestResult): Generator<string> {
  if (ended === "interrupted") yield "Interrupted: only seeds that every entrant completed count.";
  if (ranking.some(({ models }) => models.some(({ isStandIn }) => isStandIn)))
    yield "Stand-ins all run the same free script. Their results say nothing of models.";
  if (seeds.length === 1) yield "One seed gives no interval, and a gap may be chance: try --seeds 10.";
  if (seeds.length > 1 && pairs.length > 1)
    yield "Each interval stands alone: among equals, 1 gap in 20 looks real by chance.";
  if (seeds.length > 1 && history !== undefined)
    yield "All seeds play the same recording, so the intervals hold for that period only.";
  if (seeds.length > 1 && history?.disguise !== undefined)
    yield "Each seed has its own shift and scale. Those of the first are shown.";
  for (const entrant of ranking) {
    const { name, runs } = entrant;
    const [abstentions, denied] = [total(entrant, "abstentions"), total(entrant, "denied")];
    if (abstentions > 0)
      yield `${name}: the model failed or was over budget in ${abstentions} of ${total(entrant, "decisions")} decisions.`;
    if (denied > 0) yield `${name}: the desk denied ${denied} of ${total(entrant, "intents")} intents.`;
    for (const { folder, profit, hasFailed } of runs) {
      if (profit === null) yield `${folder} is left out: a position had no price at the end.`;
      if (hasFailed) yield `${folder}: an agent failed, or the scenario's expect was not met.`;
    }
  }
}

function verdictOf(gap: Difference): string {
  return gap.count > 0 && gap.higher + gap.lower === 0 ? "equal" : VERDICTS[sideOf(gap)];
}

function estimateCells({ count, mean, high }: Estimate): readonly string[] {
  return [amountText(mean), count < 2 ? "-" : `± ${amountText(high - mean)}`];
}

function total(
  { runs }: RankedEntrant,
  key: Exclude<keyof ContestRun, "folder" | "tape" | "profit" | "hasFailed" | "isPriceUnknown">,
): number {
  return sum(runs.map((run) => run[key]));
}
