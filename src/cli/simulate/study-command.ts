import { availableParallelism } from "node:os";
import { relative, resolve } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { beginPhase } from "../../core/phase.ts";
import { stateKind } from "../../results/kinds/run-files.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { packStudy } from "../../lab/fleet/pack-work.ts";
import { STUDIES, findStudy } from "../../lab/studies/registry.ts";
import type { ArmRunner, StudySamples } from "../../lab/study/run-study.ts";
import { runHere, runStudy } from "../../lab/study/run-study.ts";
import { parametersOf } from "../../lab/study/study-parameters.ts";
import { renderStudyReport } from "../../lab/study/study-report.ts";
import { resultOf } from "../../lab/study/study-result.ts";
import { StudyWorkers } from "../../lab/study/study-workers.ts";
import type { Study, StudyInput } from "../../lab/study/study.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { openFleet } from "../backtest/open-fleet.ts";
import { ProgressBar } from "../shell/progress.ts";
import { shellWord } from "../shell/shell-word.ts";
import { studiesText, studyText } from "./study-text.ts";
import type { Terminal } from "../shell/terminal.ts";
import { createTerminal } from "../shell/terminal.ts";

export interface StudyCommandOptions extends StudyInput {
  readonly seeds?: number | undefined;
  readonly seed: number;
  readonly set: readonly string[];
  readonly workers?: number | undefined;
  readonly queue?: string | undefined;
  readonly cache?: boolean | undefined;
  readonly out: string;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** A study compares at least two seeds: one has no interval. */
const SEEDS_MIN = 2;
const SEEDS_MAX = 10_000;
/** More threads than this gain nothing: the runs of a study are not that many. */
const WORKERS_MAX = 64;

/** `tradeswarm study [name] [file]` @returns the exit code */
export async function studyCommand(name: string | undefined, options: StudyCommandOptions): Promise<number> {
  const terminal = createTerminal({ quiet: options.quiet });
  if (name === undefined) {
    if (options.json === true)
      terminal.outJson(STUDIES.map((study) => ({ name: study.name, question: study.question })));
    else terminal.out(studiesText(STUDIES));
    return ExitCode.ok;
  }
  const study = findStudy(name);
  const parameters = parametersOf(study, options.set);
  const input = inputOf(study, options);
  const seeds = isRecording(input) ? [options.seed] : seedsOf(study, options);
  const lanes = Math.min(lanesOf(options.workers), seeds.length * study.arms.length);
  const interrupt = onInterrupt();
  let samples: StudySamples;
  try {
    samples = await runShown(study, {
      ...options,
      terminal,
      seeds,
      parameters,
      input,
      lanes,
      signal: interrupt.signal,
    });
  } finally {
    interrupt.release();
  }
  if (samples.seeds.length < Math.min(SEEDS_MIN, seeds.length)) {
    throw new UserError(`interrupted before ${SEEDS_MIN} seeds were done: nothing was written`, {
      exitCode: ExitCode.interrupted,
    });
  }
  const run = { ...samples, parameters, command: commandText(study, { ...options, ...input }, samples.seeds) };
  const result = resultOf(study, run);
  const directory = RunDirectory.create(resolve(options.out), study.name, new Date());
  stateKind(directory.path, "study");
  directory.writeJson("result.json", result);
  directory.writeReport(renderStudyReport(study, result));
  if (options.json === true) terminal.outJson(result);
  else terminal.out(studyText(study, result, relative(process.cwd(), directory.report)));
  return samples.seeds.length < seeds.length ? ExitCode.interrupted : ExitCode.ok;
}

async function runShown(
  study: Study,
  options: Pick<StudyCommandOptions, "queue" | "cache" | "quiet"> & {
    readonly terminal: Terminal;
    readonly seeds: readonly number[];
    readonly parameters: Readonly<Record<string, number>>;
    readonly input: StudyInput;
    readonly lanes: number;
    readonly signal: AbortSignal;
  },
): Promise<StudySamples> {
  const { terminal, lanes, queue, input } = options;
  using _ = beginPhase("running the seeds");
  const bar = new ProgressBar(terminal);
  await using fleet =
    queue === undefined ? undefined : await openFleet(queue, await packStudy(study.name, input), { ...options, bar });
  const onProgress = (done: number, of: number): void =>
    bar.update(done / of, `${done} of ${of} runs${fleet?.status ?? ""}`);
  try {
    if (fleet !== undefined) {
      const run: ArmRunner = ({ arm, seed, parameters }) => fleet.run({ kind: "study", arm, seed, parameters });
      return await runStudy(study, { ...options, onProgress, run, lanes: fleet.lanes });
    }
    if (lanes === 1) return await runStudy(study, { ...options, onProgress, run: runHere(study) });
    await using workers = new StudyWorkers(study.name, lanes);
    return await runStudy(study, { ...options, onProgress, run: workers.run });
  } finally {
    bar.clear();
  }
}

/** A file that ends in .tsd is a recording. */
function inputOf({ name, takes }: Study, { file, data, seeds }: StudyCommandOptions): StudyInput {
  if (takes === undefined && (file ?? data) !== undefined)
    throw new UserError(`the study ${name} makes its own market: expected no file, found ${file ?? data}`);
  const input =
    data === undefined && file?.endsWith(".tsd") === true ? { file: undefined, data: file } : { file, data };
  if (/\.(?:zip|gz|zst|csv|parquet|tsd)$/i.test(input.file ?? ""))
    throw new UserError(`${file}: expected a scenario, or one .tsd recording as tradeswarm data import writes it`);
  if (isRecording(input) && takes === "a scenario")
    throw new UserError(`the study ${name} needs a scenario, found only the recording ${input.data}`);
  if (isRecording(input) && seeds !== undefined)
    throw new UserError("--seeds: a recording is one day and has no seeds");
  return input;
}

function isRecording({ file, data }: StudyInput): boolean {
  return file === undefined && data !== undefined;
}

function seedsOf(study: Study, { seed, seeds = study.seedCount }: StudyCommandOptions): number[] {
  if (seeds < SEEDS_MIN || seeds > SEEDS_MAX)
    throw new UserError(`--seeds: expected ${SEEDS_MIN} to ${SEEDS_MAX}, found ${seeds}`);
  if (!Number.isSafeInteger(seed + seeds)) throw new UserError(`--seed: ${seed} leaves no room for ${seeds} seeds`);
  return Array.from({ length: seeds }, (_, index) => seed + index);
}

function lanesOf(workers = Math.min(availableParallelism(), WORKERS_MAX)): number {
  if (workers < 1 || workers > WORKERS_MAX)
    throw new UserError(`--workers: expected 1 to ${WORKERS_MAX}, found ${workers}`);
  return workers;
}

/** What makes the study again; it does not say on how many threads, which changes nothing. */
function commandText(study: Study, { set, file, data }: StudyCommandOptions, seeds: readonly number[]): string {
  const settings = set.map((setting) => ` --set ${shellWord(setting)}`).join("");
  const input =
    (file === undefined ? "" : ` ${shellWord(file)}`) + (data === undefined ? "" : ` --data ${shellWord(data)}`);
  const range = isRecording({ file, data }) ? "" : ` --seed ${seeds[0]} --seeds ${seeds.length}`;
  return `tradeswarm study ${study.name}${input}${range}${settings}`;
}
