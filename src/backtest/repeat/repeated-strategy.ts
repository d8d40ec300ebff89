// `--repeat` for a strategy or a swarm that has advisers or services.
import { resolve } from "node:path";

import { UserError } from "../../core/errors.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { loadFreshModule } from "../../loading/inputs/agent-modules.ts";
import { advisersOf, servicesOf } from "../advice/advised.ts";
import type { CheckedBacktest } from "../checked-backtest.ts";
import { Interrupted, type Interruption } from "../engine/interruption.ts";
import { withConsole } from "../host/agent-console.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import { ModelStop } from "../model-calls/model-stop.ts";
import { runWithServices } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import { ChoiceLog } from "./choice-log.ts";
import { type Roll, rollOf, withDice } from "./with-dice.ts";
import { hasAnswers } from "./one-run.ts";
import { withWholeRuns } from "./repeat-count.ts";

const PROGRESS_MS = 100;

export interface RepeatJob {
  /** Undefined for a program's function. */
  readonly file: string | undefined;
  /** With the way to the command's one cache and cap. */
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
  readonly runs: number;
  readonly show?: (share: number, text: string) => void;
}

export class RepeatedStrategy {
  /** To be given to the first run, which the caller makes. */
  readonly choices: ChoiceLog;
  /** Set if the cap or the model's provider has ended the runs early. */
  stop: ModelStop | undefined;
  readonly #job: RepeatJob;

  /** @throws {UserError} if the strategy has nobody to ask */
  constructor(job: RepeatJob) {
    const { inputs } = job;
    const advisers = advisersOf(inputs.agent);
    if (advisers.length === 0 && servicesOf(inputs.agent).length === 0)
      throw new UserError(
        `--repeat measures how a model's answers vary, and ${inputs.name} has no advisers and no services: ask a model through one of those, or try --seed for a strategy's own random numbers`,
      );
    this.#job = job;
    this.choices = new ChoiceLog(advisers);
  }

  /** Makes the further runs. @returns the first one with what the whole runs have shown, also after a stop */
  async completed(first: CheckedBacktest, interruption?: Interruption): Promise<CheckedBacktest> {
    const { runs } = this.#job;
    const rolls = [rollOf(first, this.choices)];
    try {
      while (rolls.length < runs) rolls.push(await this.#roll(rolls.length + 1, interruption));
    } catch (error) {
      if (!(error instanceof UserError || error instanceof Interrupted)) throw error;
      // The watchdog hears Ctrl-C too, and the failure that it causes is not the strategy's.
      const isInterrupted = error instanceof Interrupted || interruption?.signal.aborted === true;
      if (error instanceof ModelStop) this.stop = withWholeRuns(error, rolls.length, runs);
      else if (!isInterrupted) throw inRun(error, `run ${rolls.length + 1} of ${runs}`);
    }
    const noDice = hasAnswers(first) ? undefined : "No model and no service has answered";
    return withDice(first, { runs, rolls, noDice });
  }

  async #roll(repeat: number, interruption: Interruption | undefined): Promise<Roll> {
    const { file, inputs, settings, runs, show } = this.#job;
    let shownMs = -Infinity;
    const onProgress = (share: number, timeMs: number): void => {
      if (performance.now() - shownMs < PROGRESS_MS) return;
      shownMs = performance.now();
      show?.((repeat - 1 + share) / runs, `${timeText(timeMs).slice(0, 10)}  run ${repeat} of ${runs}`);
    };
    const choices = new ChoiceLog(advisersOf(inputs.agent));
    const run = await withConsole("nowhere", async () => {
      // The services are loaded anew too, so that they remember nothing of an earlier run's future.
      const { create: agent, services } =
        file === undefined ? { create: inputs.agent, services: inputs.services } : await loadFreshModule(resolve(file));
      const own = { agent, repeat, choices, onProgress, plots: "none", isCompared: false } as const;
      return runWithServices({ ...settings, ...inputs, ...own }, services, [], interruption);
    });
    return rollOf(run, choices);
  }
}

function inRun(error: Error, run: string): Error {
  error.message = `--repeat, ${run}: ${error.message}`;
  return error;
}
