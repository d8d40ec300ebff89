import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../core/assert.ts";
import { performanceOf } from "../../results/performance/performance.ts";
import { writeResults } from "../../results/report/results/write-results.ts";
import { type Achieved, type Luck, luckFinding, testLuck } from "../../backtest/luck/luck.ts";
import { eligibleTrials, obstacleOf } from "./candidate.ts";
import { type TrialRun, yearlyEdge } from "./edge.ts";
import { dependenciesIn, isHindsightCheck, uncheckedHindsight } from "./hindsight.ts";
import { withPremises } from "../../backtest/luck/premises.ts";
import { LUCK_HISTORIES } from "./luck-histories.ts";
import type { ResearchTrial, Verdict } from "./search-files.ts";
import type { JudgedSearch } from "./search-types.ts";
import {
  bestOf,
  BETS_MIN,
  byEdge,
  deflated,
  DEFLATED_MIN,
  figuresOf,
  hindsightText,
  judgeHoldOut,
  passesHoldOut,
} from "./verdict.ts";

const SEALED = "The hold-out stays sealed.";

/** Judges a search, on the hold-out if a trial has earned that. @throws {UserError} if it has been used meanwhile */
export async function judgeSearch(search: JudgedSearch): Promise<Verdict> {
  const { trials, opened } = search.state;
  if (opened === undefined)
    for (const trial of trials) if (trial.figures?.bets === undefined) await completeFigures(search, trial);
  const candidate = candidateOf(search);
  const leader = candidate ?? bestOf(trials) ?? byEdge(trials).at(0);
  if (leader === undefined) {
    const reason = trials.length === 0 ? "no trial was run" : "every trial failed";
    return { isFound: false, sentence: `Not tested: ${reason}. ${SEALED}` };
  }

  await completeFigures(search, leader);
  const verdict = candidate === undefined ? withoutCandidate(search, leader) : await testCandidate(search, candidate);
  const dependsOn = dependenciesIn([...(leader.figures?.findings ?? []), ...(verdict.holdOut?.findings ?? [])]);
  return { ...verdict, sentence: verdict.sentence + hindsightText(dependsOn), dependsOn };
}

/** Opens the hold-out for a trial, or goes on where that was cut off. */
export async function testCandidate(search: JudgedSearch, { number, code }: ResearchTrial): Promise<Verdict> {
  const { state, plan, holdOut } = search;
  if (plan.keepsSealed === true && state.opened === undefined) {
    const sentence = `Not tested: trial ${number} has earned the hold-out, which can be used only once. It stays sealed, so that a model can research the same data. To spend it on the stand-in, add --open-hold-out.`;
    return { isFound: false, isDeferred: true, sentence };
  }

  holdOut.checkSealed(state.cutMs);
  state.opened ??= { trial: number, counted: search.counted };
  state.opened.luck ??= { histories: plan.luckHistories ?? LUCK_HISTORIES.usual, outcomes: [] };
  search.save();
  holdOut.markSeen(holdOut.endMs);
  const run = await search.run({ code, part: "holdOut", checksHindsight: true });
  if ("error" in run)
    return { isFound: false, sentence: `Nothing found: on the hold-out, trial ${number} failed: ${run.error}` };

  const figures = figuresOf(run);
  const luck = passesHoldOut(figures) ? await luckOf(search, code, run) : undefined;
  const findings = [...plan.data.dataFindings, ...(run.record.findings ?? []), ...(luck ? [luckFinding(luck)] : [])];
  const folder = join(search.folder, "hold-out");
  mkdirSync(folder, { recursive: true });
  writeResults(folder, { ...run.record, name: `trial ${number} on the hold-out`, findings });
  return judgeHoldOut(number, figures, luck);
}

function candidateOf(search: JudgedSearch): ResearchTrial | undefined {
  const { trials, opened, chosen } = search.state;
  if (opened !== undefined) return trials.find(({ number }) => number === opened.trial);
  const eligible = eligibleTrials(search);
  return eligible.find(({ number }) => number === chosen) ?? eligible.at(0);
}

function withoutCandidate(search: JudgedSearch, leader: ResearchTrial): Verdict {
  const reason = `trial ${leader.number}, ${obstacleOf(search, leader)}. ${SEALED}`;
  if (bestOf([leader]) === undefined)
    return {
      isFound: false,
      sentence: `Nothing found: no trial made a profit with ${BETS_MIN} bets or more. The one with the highest edge, ${reason}`,
    };
  const lacksOnlyHistory = deflated(leader.figures, search.counted) >= DEFLATED_MIN;
  return { isFound: false, sentence: `${lacksOnlyHistory ? "Cannot tell" : "Nothing found"}: the best, ${reason}` };
}

/** Adds what `--no-check` has skipped or an earlier version did not measure. The stored figures stay. */
async function completeFigures(search: JudgedSearch, trial: ResearchTrial): Promise<void> {
  const { code, figures } = trial;
  if (figures === undefined || figures.fills === 0 || figures.findings.some(isHindsightCheck)) return;
  const run = await search.run({ code, part: "training", isChecked: false, checksHindsight: true });
  if ("error" in run) {
    trial.figures = { ...figures, findings: [...uncheckedHindsight(run.error), ...figures.findings] };
  } else {
    const fresh = figuresOf(run);
    trial.figures = {
      ...fresh,
      ...figures,
      findings: [...fresh.findings.filter(isHindsightCheck), ...figures.findings],
    };
  }
  search.save();
}

/** Runs the candidate on copies of the hold-out that have no edge. Each outcome is on disk before the next run. */
async function luckOf(search: JudgedSearch, code: string, real: TrialRun): Promise<Luck> {
  const { state, plan } = search;
  assert(state.opened?.luck !== undefined, "the number of copies is fixed before the hold-out is read");
  const { histories, outcomes } = state.opened.luck;
  const counted = await testLuck({
    subject: "strategy",
    scoreName: "edge",
    comparesReturns: true,
    real: achievedIn(real),
    period: search.sealedPeriod,
    barMs: real.record.barMs,
    histories,
    seed: plan.settings.seed,
    async runAll(recipes) {
      for (const history of recipes.slice(outcomes.length)) {
        const run = await search.run({ code, part: "holdOut", isChecked: false, history });
        outcomes.push("error" in run ? { failure: run.error } : achievedIn(run));
        search.save();
        plan.onLuckProgress?.(outcomes.length, histories);
      }
      return outcomes;
    },
  });
  return withPremises(counted, { record: real.record, real: { ...plan.settings, ...plan.data } });
}

function achievedIn(run: TrialRun): Achieved {
  return { score: yearlyEdge(run), totalReturn: performanceOf(run.record).totalReturn };
}
