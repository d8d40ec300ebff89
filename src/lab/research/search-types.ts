import type { Period } from "../../core/bar-interval.ts";
import type { BacktestData } from "../../backtest/inputs/backtest-data.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import type { HoldOut } from "./hold-out.ts";
import type { TrialAnswer, TrialJob } from "./run-trial.ts";
import type { SearchState } from "./search-files.ts";
import type { TrialRunner } from "./trial-runner.ts";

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
  /** How many copies of the hold-out the luck test runs. */
  readonly luckHistories?: number;
  readonly onLuckProgress?: (done: number, histories: number) => void;
  /** Stops before the hold-out, even if a trial has earned it. */
  readonly keepsSealed?: boolean;
}

/** The part of `Search` that choosing and judging a candidate needs. */
export interface JudgedSearch {
  readonly plan: SearchPlan;
  readonly folder: string;
  readonly state: SearchState;
  readonly holdOut: HoldOut;
  readonly counted: number;
  readonly sealedPeriod: Period;
  shortageFor(barMs?: number): string | undefined;
  run(job: Pick<TrialJob, "code" | "part"> & Partial<TrialJob>): Promise<TrialAnswer>;
  save(): void;
}
