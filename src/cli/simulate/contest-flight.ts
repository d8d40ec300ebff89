import { join, relative, resolve } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";

import { ExitCode } from "../../core/errors.ts";
import { renderContestReport } from "../../lab/contest/contest-report.ts";
import type { ContestResult } from "../../lab/contest/contest-result.ts";
import { contestResult } from "../../lab/contest/contest-result.ts";
import { contestSections, contestTitle } from "../../lab/contest/contest-sections.ts";
import type { Contest } from "../../lab/contest/contest.ts";
import { costCeiling } from "../../lab/contest/contest.ts";
import { runContest } from "../../lab/contest/run-contest.ts";
import { stateKind } from "../../results/kinds/run-files.ts";
import { plural } from "../../core/figure-text.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { ProgressBar } from "../shell/progress.ts";
import type { FlightParts } from "./recorded-flight.ts";
import { flyRecorded } from "./recorded-flight.ts";
import { shellWord } from "../shell/shell-word.ts";
import { sectionText } from "./summary-text.ts";
import { seconds, styled } from "../shell/terminal.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { isUnpriced, modelUsersOf } from "../../loading/inputs/scenario-models.ts";
import { neverAnswered } from "../../desk-host/decision-log.ts";

/** Records every run of a contest below one folder, and reports the comparison. @returns the exit code */
export async function flyContest(
  contest: Contest,
  { onDirectory, ...parts }: FlightParts,
  { json }: { readonly json?: boolean | undefined },
): Promise<number> {
  const { terminal, manifest } = parts;
  const startMs = performance.now();
  const runs = contest.seeds.length * contest.entrants.length;
  const bar = new ProgressBar(terminal);
  // Made with the first run, so that a scenario that cannot start leaves nothing behind.
  let created: RunDirectory | undefined;
  const directory = (): RunDirectory => {
    if (created !== undefined) return created;
    created = RunDirectory.create(resolve(parts.runs), parts.name, new Date());
    stateKind(created.path, "contest");
    onDirectory?.(created);
    return created;
  };
  const deadModels: string[] = [];
  let done = -1;
  const rounds = await runContest(contest, async (scenario, folder) => {
    done++;
    const show = (share: number): void => bar.update((done + share) / runs, `run ${done + 1} of ${runs}: ${folder}`);
    show(0);
    // A short run may never yield, and Ctrl-C would go unnoticed.
    await nextTurn();
    const flown = await flyRecorded({
      ...parts,
      manifest: { ...manifest, scenario, startedAt: new Date().toISOString() },
      createDirectory: () => directory().child(folder),
      onProgress: ({ timeNs }) => show(timeNs / scenario.duration),
    });
    if (flown.world.desks.some(({ decisions }) => decisions.totals.some(neverAnswered))) deadModels.push(folder);
    return flown;
  }).finally(() => bar.clear());
  const result = contestResult(contest, rounds, manifest.command);
  directory().writeJson("result.json", result);
  directory().writeReport(renderContestReport(result));
  const run = relative(process.cwd(), directory().path);
  const wallMs = performance.now() - startMs;
  if (json === true) terminal.outJson({ ...result, wallMs, run });
  else terminal.out(contestText(result, run, wallMs));
  if (result.ended === "interrupted") return ExitCode.interrupted;
  if (deadModels.length > 0) {
    process.stderr.write(`error: the model gave no usable answer in ${deadModels.join(", ")}\n`);
    return ExitCode.failed;
  }
  return result.ranking.some((each) => each.runs.some(({ hasFailed }) => hasFailed)) ? ExitCode.failed : ExitCode.ok;
}

/** The number of runs, and the most that their models can cost. */
export function costText(scenarios: readonly Scenario[], seeds: number): string {
  const { realUsd, standInUsd } = costCeiling(scenarios, seeds);
  const runs = plural(seeds * scenarios.length, "run");
  const unpriced = scenarios.flatMap((scenario) => modelUsersOf(scenario)).find(isUnpriced);
  if (unpriced !== undefined)
    return `${runs} at an unknown cost: state model.usdPerMillionTokens for ${unpriced.model.name}`;
  const real = realUsd > 0 ? `, in which models can cost at most ${realUsd.toFixed(2)} USD` : " at no cost";
  const all = `; with real models for the stand-ins, at most ${(realUsd + standInUsd).toFixed(2)} USD`;
  return runs + real + (standInUsd > 0 ? all : "");
}

function contestText(result: ContestResult, run: string, wallMs: number): string {
  const shown = result.ranking.findLast(({ models }) => models.length > 0)?.runs[0];
  return [
    `${styled("bold", `${contestTitle(result)}, in ${seconds(wallMs)}`)}\n`,
    ...contestSections(result).map((section) => `${sectionText(section)}\n`),
    `report     ${join(run, "report.html")}`,
    `replay     tradeswarm replay ${shellWord(run)}`,
    ...(shown === undefined ? [] : [`decisions  tradeswarm decisions ${shellWord(join(run, shown.folder))}`]),
  ].join("\n");
}
