import { hash } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { numberText, percentText, plural } from "../../runs/performance/figure-text.ts";
import { countTrials, trialOf, type Trial } from "../../runs/performance/trials.ts";
import { writeResults } from "../../runs/report/results/write-results.ts";
import type { BacktestData } from "../backtest/backtest-data.ts";
import { openBacktest } from "../backtest/run-backtest.ts";
import type { BacktestSettings } from "../backtest/settings.ts";
import type { Bars } from "../data/bar-types.ts";
import { HoldOut } from "./hold-out.ts";
import { barsBefore, type TrialJob } from "./run-trial.ts";
import {
  lockFolder,
  readWhole,
  SEARCH_STATE,
  writeWhole,
  type Proposal,
  type ResearchTrial,
  type SearchState,
  type Verdict,
} from "./search-files.ts";
import type { TrialRunner } from "./trial-runner.ts";
import { bestOf, deflated, DEFLATED_MIN, figuresOf, FILLS_MIN, judgeHoldOut } from "./verdict.ts";
import { columnsHash, extraNames } from "../data/own/market-columns.ts";
import { type ResearchColumns, researchColumns } from "./research-columns.ts";

export interface SearchPlan {
  readonly idea: string;
  /** A model's name, "stand-in" or "MCP client". */
  readonly researcher: string;
  readonly data: BacktestData;
  readonly settings: BacktestSettings;
  readonly trialsMax: number;
  readonly holdOutShare: number;
  readonly isChecked: boolean;
  readonly runs: string;
  readonly runner: Pick<TrialRunner, "run">;
}

/** The steps of a search, whoever proposes. Each is on disk before the next, and the same plan resumes it. */
export class Search implements Disposable {
  readonly plan: SearchPlan;
  readonly folder: string;
  readonly state: SearchState;
  /** The traded instruments, without their hold-out. */
  readonly training: readonly Bars[];
  /** Of the user's own data. */
  readonly columns: ResearchColumns;
  readonly barMs: number;
  readonly holdOut: HoldOut;
  /** Binds the search to its data and settings. */
  readonly #id: string;
  #unlock: (() => void) | undefined;

  /** Writes nothing. @throws {UserError} if the data has no unused hold-out, or does not fit the settings */
  constructor(plan: SearchPlan) {
    const { idea, researcher, data, settings, holdOutShare, runs } = plan;
    const traded = [data.bars, ...data.others].filter(({ role }) => role === undefined);
    if (traded.some(({ kind }) => kind !== "candles"))
      throw new UserError("--data: expected candles, found trades: make candles with tradeswarm data resample");
    const extents = traded.map(({ symbol, firstMs, lastMs }) => [symbol, firstMs, lastMs]);
    // No search sets these, and those that were stored before them must keep their names.
    const chosen = { ...settings, legacySeries: undefined, rules: undefined };
    const identity = [idea, researcher, data.sha256, extents, data.funding?.rate, chosen, holdOutShare];
    const sources = traded.map(({ source }) => source);
    if (extraNames(sources).length > 0) identity.push(columnsHash(sources));
    this.plan = plan;
    this.#id = hash("sha256", JSON.stringify(identity)).slice(0, 12);
    this.folder = join(runs, "research", this.#id);
    this.holdOut = new HoldOut(traded, { runs, search: this.#id });
    const path = join(this.folder, "search.json");
    this.state = existsSync(path)
      ? readWhole(path, SEARCH_STATE)
      : { format: 1, cutMs: this.holdOut.chooseCut(holdOutShare), trials: [], spentMicroUsd: 0 };
    if (this.trialsLeft > 0) this.holdOut.checkSealed(this.state.cutMs);
    this.training = traded.flatMap(({ source }) => barsBefore(source, this.state.cutMs));
    this.barMs = settings.intervalMs ?? Math.max(...this.training.map(({ intervalMs }) => intervalMs));
    this.columns = researchColumns(sources);
    // Wrong settings must fail here, and not in each paid trial.
    openBacktest({ ...settings, ...data, agent: () => ({ onStart: (): void => undefined }) });
  }

  get trialsLeft(): number {
    return this.state.opened === undefined ? Math.max(0, this.plan.trialsMax - this.state.trials.length) : 0;
  }

  /** All trials on this data, with those of other searches, backtests and sweeps. */
  get counted(): number {
    return this.state.opened?.counted ?? Math.max(this.state.trials.length, this.#count([]));
  }

  /** Seals the hold-out, and finishes a trial that was cut off. */
  async start(): Promise<void> {
    this.#unlock = lockFolder(this.folder);
    if (this.state.opened === undefined) this.holdOut.markSeen(this.state.cutMs);
    this.save();
    if (this.state.pending !== undefined) await this.#finish(this.state.pending);
  }

  /** @param proposal with an `error` if it cannot be run; it counts all the same */
  runTrial(proposal: Proposal & { readonly error?: string }): Promise<ResearchTrial> {
    assert(this.trialsLeft > 0, "a search has a fixed number of trials");
    this.state.verdict = undefined;
    this.state.pending = { ...proposal, number: this.state.trials.length + 1 };
    this.save();
    return this.#finish(this.state.pending);
  }

  /** Opens the hold-out for the best trial, if that has earned it. @throws {UserError} if it has been used meanwhile */
  async conclude(): Promise<Verdict> {
    this.state.verdict ??= await this.#judge();
    this.save();
    return this.state.verdict;
  }

  save(): void {
    writeWhole(join(this.folder, "search.json"), this.state);
  }

  [Symbol.dispose](): void {
    this.#unlock?.();
  }

  async #finish(pending: ResearchTrial): Promise<ResearchTrial> {
    const run = pending.error === undefined ? await this.#run(pending.code, "training") : { error: pending.error };
    const trial = { ...pending, ...("error" in run ? run : { figures: figuresOf(run) }) };
    const entry = "error" in run ? { period: "", sharpe: null, blocks: null } : trialOf(run.record);
    this.#count([{ ...entry, id: `${this.#id}/${trial.number}/${hash("sha256", trial.code).slice(0, 8)}` }]);
    this.state.trials.push(trial);
    this.state.pending = undefined;
    this.save();
    return trial;
  }

  async #judge(): Promise<Verdict> {
    const { state, counted, holdOut } = this;
    if (state.trials.every(({ figures }) => figures === undefined)) {
      const reason = state.trials.length === 0 ? "no trial was run" : "every trial failed";
      return { isFound: false, sentence: `Not tested: ${reason}. The hold-out stays sealed.` };
    }
    const best = bestOf(state.trials);
    const probability = deflated(best?.figures, counted);
    if (best === undefined || probability < DEFLATED_MIN) {
      const reason =
        best === undefined
          ? `no trial made a profit with ${FILLS_MIN} fills or more`
          : `the best edge, ${numberText(best.figures?.edge ?? null)} in trial ${best.number}, is less than luck gives in ${plural(counted, "trial")} (deflated Sharpe ${percentText(probability)})`;
      return { isFound: false, sentence: `Nothing found: ${reason}. The hold-out stays sealed.` };
    }
    holdOut.checkSealed(state.cutMs);
    state.opened = { trial: best.number, counted };
    this.save();
    holdOut.markSeen(holdOut.endMs);
    const run = await this.#run(best.code, "holdOut");
    if ("error" in run)
      return { isFound: false, sentence: `Nothing found: on the hold-out, trial ${best.number} failed: ${run.error}` };
    const folder = join(this.folder, "hold-out");
    mkdirSync(folder, { recursive: true });
    const findings = [...this.plan.data.dataFindings, ...(run.record.findings ?? [])];
    writeResults(folder, { ...run.record, name: `trial ${best.number} on the hold-out`, findings });
    return judgeHoldOut(best.number, figuresOf(run));
  }

  #run(code: string, part: TrialJob["part"]): ReturnType<TrialRunner["run"]> {
    const { data, settings, isChecked, runner } = this.plan;
    const series = [data.bars, ...data.others].map(({ source }) => source);
    return runner.run({ code, part, series, funding: data.funding, settings, isChecked, cutMs: this.state.cutMs });
  }

  /** Only the number is taken from the ledger: its ratios may come from backtests that include the hold-out. */
  #count(added: readonly Trial[]): number {
    return countTrials({ runs: this.plan.runs, data: this.plan.data.sha256 }, added).sharpes.length;
  }
}
