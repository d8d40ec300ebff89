import { statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, relative, resolve } from "node:path";
import { checkCostConfirmed } from "../../backtest/model-calls/paid-calls.ts";
import { RUNS_MAX } from "../../backtest/sweep/space.ts";
import { installLocalChain } from "../../chain/local/install.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { marketNaming } from "../../lab/compare/measures.ts";
import { figuresOf, runArgs, type RunFigures, type VariantTask } from "../../lab/scenario-sweep/run-figures.ts";
import { renderSweepReport } from "../../lab/scenario-sweep/sweep-report.ts";
import {
  type Round,
  type ScenarioSweepResult,
  sweepCsv,
  sweepResultOf,
} from "../../lab/scenario-sweep/sweep-result.ts";
import { chosenMeasures, HOW_TO_READ, measureTable, sweepTitle } from "../../lab/scenario-sweep/sweep-tables.ts";
import { variantsOf } from "../../lab/scenario-sweep/variants.ts";
import { keepFiles } from "../../loading/inputs/moved-files.ts";
import { mayPayAdvisers, modelUsersOf } from "../../loading/inputs/scenario-models.ts";
import { stateKind } from "../../results/kinds/run-files.ts";
import { plural } from "../../core/figure-text.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { CONFIRM_COST, unconfirmedOf } from "../backtest/luck-options.ts";
import { openFleet } from "../backtest/open-fleet.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { ProgressBar } from "../shell/progress.ts";
import { commandLine } from "../shell/shell-word.ts";
import { reportTableText } from "../shell/table-text.ts";
import { createTerminal, styled } from "../shell/terminal.ts";
import { type CheckedVariant, checkVariants } from "./check-variants.ts";
import { costText } from "./contest-flight.ts";
import { scenarioWarnings } from "./open-scenario.ts";
import { runSeparately } from "./separate-runs.ts";

const SEEDS_USUAL = 10;

export interface ScenarioSweepOptions {
  readonly vary: readonly string[];
  readonly where: readonly string[];
  readonly set: readonly string[];
  readonly seeds?: number | undefined;
  readonly seed?: number | undefined;
  readonly measure?: string | undefined;
  readonly data?: readonly string[] | undefined;
  readonly workers?: number | undefined;
  readonly queueUrl?: string | undefined;
  readonly cache: boolean;
  readonly confirmCost?: boolean | undefined;
  readonly runs: string;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

interface Job {
  readonly file: string;
  readonly data: string | undefined;
  readonly variants: readonly CheckedVariant[];
  /** Seed after seed, so that a sweep which is stopped has whole seeds. */
  readonly tasks: readonly VariantTask[];
  readonly onFigures: (figures: RunFigures, task: number) => void;
}

/** `tradeswarm sweep <scenario>` @returns the exit code */
export async function scenarioSweepCommand(
  file: string,
  options: ScenarioSweepOptions,
  args: readonly string[],
): Promise<number> {
  checkOptions(options);
  const terminal = createTerminal(options);
  const data = options.data?.[0];
  const variants = variantsOf(options.vary, options.where);
  const seedCount = options.seeds ?? SEEDS_USUAL;
  const runCount = seedCount * variants.length;
  if (runCount > RUNS_MAX) throw new UserError(`a sweep has at most ${RUNS_MAX} runs, found ${runCount}`);
  const checked = await checkVariants(file, variants, { ...options, data, bar: new ProgressBar(terminal) });
  const scenarios = checked.map(({ scenario }) => scenario);
  const [{ name, seed: firstSeed }] = scenarios;
  if (!Number.isSafeInteger(firstSeed + seedCount))
    throw new UserError(`--seed: ${firstSeed} leaves no room for ${seedCount} seeds`);
  if (options.confirmCost !== true) refusePaidRuns(checked, seedCount);
  for (const warning of new Set(scenarios.flatMap(scenarioWarnings))) terminal.log(`warning: ${warning}`);
  terminal.log(costText(scenarios, seedCount));

  const seeds = Array.from({ length: seedCount }, (_, index) => firstSeed + index);
  const naming = marketNaming(scenarios);
  const tasks = seeds.flatMap((seed) => checked.map(({ set }) => ({ set, seed, naming })));
  const finished: (RunFigures | undefined)[] = tasks.map(() => undefined);
  const onFigures = (figures: RunFigures, task: number): void => {
    if (options.measure !== undefined && task < variants.length)
      checkMeasure(options.measure, finished.slice(0, variants.length).with(task, figures));
    finished[task] = figures;
  };
  const job = { file, data, variants: checked, tasks, onFigures };
  const failure = await runAll(job, options).then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof UserError) return error;
      throw error;
    },
  );

  const rounds = wholeRounds(seeds, finished);
  if (failure !== undefined && rounds.length === 0) throw failure;
  const notes =
    failure === undefined ? [] : [`The sweep stopped after ${rounds.length} of ${plural(seedCount, "seed")}.`];
  const facts = {
    scenario: name,
    command: commandLine(args),
    variants,
    notes,
    resizedGroups: resizedGroups(scenarios),
  };
  const result = sweepResultOf(facts, rounds);
  const directory = store(result, checked, options);
  if (options.json === true) terminal.outJson({ ...result, run: relative(process.cwd(), directory.path) });
  else {
    const lastRun = commandLine(runArgs(job, { set: checked[checked.length - 1].set, seed: rounds[0].seed }));
    const report = relative(process.cwd(), directory.report);
    terminal.out(`${sweepText(result, options.measure)}\n\nRecord one run: ${printable(lastRun)}\nReport: ${report}`);
  }
  if (failure !== undefined) throw failure;
  return ExitCode.ok;
}

function checkOptions({ data = [], queueUrl, workers, cache }: ScenarioSweepOptions): void {
  if (data.length > 1) throw new UserError(`--data: a scenario plays one recording, found ${data.length}`);
  if (workers !== undefined && queueUrl !== undefined)
    throw new UserError("with --queue, give --workers to tradeswarm worker");
  if (!cache && queueUrl === undefined)
    throw new UserError("--no-cache needs --queue: only the queue keeps a scenario's runs");
}

/** Only a run tells which measures there are, so this waits for the first seed of all variants. */
function checkMeasure(text: string, firstRound: readonly (RunFigures | undefined)[]): void {
  if (!firstRound.every((run) => run !== undefined)) return;
  const names = [...new Set(firstRound.flatMap(({ measures }) => [...measures.keys()]))];
  if (!names.some((name) => name.toLowerCase().includes(text.toLowerCase())))
    throw new UserError(`--measure: found ${text}, expected a part of one of:\n  ${names.join("\n  ")}`);
}

function refusePaidRuns(variants: readonly CheckedVariant[], seeds: number): void {
  const scenarios = variants.map(({ scenario }) => scenario);
  if (scenarios.some((scenario) => modelUsersOf(scenario).length > 0 || mayPayAdvisers(scenario)))
    throw new UserError(
      `this takes ${costText(scenarios, seeds)}. Nothing has been run: add ${CONFIRM_COST} to go ahead`,
    );
  const agents = variants.flatMap(({ files }) => files.filter(({ role }) => role === "agent"));
  for (const file of new Set(agents.map(({ path }) => path)))
    checkCostConfirmed({ file, runs: seeds * variants.length, isConfirmed: false, option: CONFIRM_COST });
}

/** @throws {UserError} if a run does not finish, and at Ctrl-C */
async function runAll(job: Job, options: ScenarioSweepOptions): Promise<void> {
  if (options.queueUrl !== undefined) return runOnQueue(options.queueUrl, job, options);
  const commands = job.tasks.map((task) => runArgs(job, task));
  // The runs would otherwise all install it at once.
  if (job.variants.some(({ scenario }) => scenario.venues.some(({ localChain }) => localChain !== undefined)))
    installLocalChain((message) => createTerminal(options).log(message));
  const workers = Math.min(options.workers ?? Infinity, availableParallelism());
  const checkUnedited = watchFiles(job);
  const isComplete = await runSeparately(
    commands,
    { ...options, workers, unconfirmed: unconfirmedOf(options) },
    (summary, task) => {
      checkUnedited();
      job.onFigures(figuresOf(summary, job.tasks[task]), task);
    },
  );
  if (!isComplete) throw new UserError("interrupted", { exitCode: ExitCode.interrupted });
}

/** Each run reads the files anew, so an edit would pass for the effect of a value. @returns a check that throws after one */
function watchFiles({ file, variants }: Job): () => void {
  const paths = variants.flatMap(({ files, namedFiles }) => [
    ...files.map(({ path }) => path),
    ...namedFiles.map((name) => resolve(dirname(file), name)),
  ]);
  const stampOf = (path: string): number | undefined => statSync(path, { throwIfNoEntry: false })?.mtimeMs;
  const stamps = [...new Set([file, ...paths])].map((path) => ({ path, stamp: stampOf(path) }));
  return () => {
    const edited = stamps.find(({ path, stamp }) => stampOf(path) !== stamp);
    if (edited !== undefined)
      throw new UserError(`${edited.path} has changed during the sweep, so later runs would not be comparable`);
  };
}

async function runOnQueue(url: string, job: Job, options: ScenarioSweepOptions): Promise<void> {
  const { packScenario } = await import("../../lab/fleet/pack-work.ts");
  const parcel = await packScenario(job.file, job.variants, job.data);
  const bar = new ProgressBar(createTerminal(options));
  const { signal, release } = onInterrupt();
  const count = job.tasks.length;
  let done = 0;
  try {
    await using fleet = await openFleet(url, parcel, { ...options, bar, signal });
    const waiting = job.tasks.entries();
    const lane = async (): Promise<void> => {
      for (const [index, task] of waiting) {
        job.onFigures(await fleet.run({ kind: "scenario", ...task }), index);
        bar.update(++done / count, `${done} of ${count} runs${fleet.status}`);
      }
    };
    await Promise.all(Array.from({ length: Math.min(fleet.lanes, count) }, lane));
  } finally {
    bar.clear();
    release();
  }
}

/** The seeds on which every variant has run. */
function wholeRounds(seeds: readonly number[], finished: readonly (RunFigures | undefined)[]): Round[] {
  const perSeed = finished.length / seeds.length;
  return seeds.flatMap((seed, index) => {
    const runs = finished.slice(index * perSeed, (index + 1) * perSeed);
    return runs.every((run) => run !== undefined) ? { seed, runs } : [];
  });
}

function resizedGroups(scenarios: readonly Scenario[]): Set<string> {
  const specs = scenarios.flatMap((scenario) => groupsOf(scenario).map(({ spec }) => spec));
  const counts = new Map(specs.map(({ name, count }) => [name, count]));
  return new Set(specs.filter(({ name, count }) => counts.get(name) !== count).map(({ name }) => name));
}

function store(
  result: ScenarioSweepResult,
  variants: readonly CheckedVariant[],
  options: ScenarioSweepOptions,
): RunDirectory {
  const directory = RunDirectory.create(resolve(options.runs), `${result.scenario}-sweep`, new Date());
  stateKind(directory.path, "scenario-sweep");
  directory.writeJson("result.json", result);
  directory.writeText("sweep.csv", sweepCsv(result));
  directory.writeReport(renderSweepReport(result, options.measure));
  const files = new Map(variants.flatMap((variant) => variant.files).map((each) => [each.path, each]));
  if (files.size > 0) keepFiles(directory.path, [...files.values()]);
  return directory;
}

function sweepText(result: ScenarioSweepResult, measure: string | undefined): string {
  const chosen = chosenMeasures(result, measure);
  const tables = chosen.map((each) => reportTableText(measureTable(result, each)));
  const names = result.measures.map(({ name }) => `  ${name}`);
  return [
    styled("bold", printable(sweepTitle(result))),
    ...(chosen.length > 0 ? tables : [["No measure fits. The report has these:", ...names].join("\n")]),
    [...result.notes.map((note) => printable(note)), HOW_TO_READ].join("\n"),
  ].join("\n\n");
}
