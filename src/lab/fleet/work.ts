import type { Finding } from "../../model/finding.ts";
import type { BacktestSources } from "../../backtest/inputs/backtest-inputs.ts";
import type { CheckedBacktest, Checks } from "../../backtest/checked-backtest.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import type { BarFacts, Funding } from "../../data/bar-types.ts";
import type { ArmRunner, ArmTask } from "../study/run-study.ts";
import type { RunFigures, VariantTask } from "../scenario-sweep/run-figures.ts";
import type { Packages } from "../../backtest/sweep/imported-packages.ts";
import type { RunAnswer, RunTask } from "../../backtest/sweep/run-variant.ts";
import type { WarmUpAnswer, WarmUpTask } from "../../backtest/sweep/warm-up-tasks.ts";

/** What all jobs of one command share, as JSON. Paths are relative to a worker's scratch folder, or `s3://` URLs. */
export type Work = (AgentWork | StudyWork | ScenarioWork) & {
  /** The hashes of each file's chunks, by its path. */
  readonly files: Readonly<Record<string, readonly string[]>>;
  /** What the code imports. They do not travel, so a worker must have the same. */
  readonly packages?: Packages;
};

export interface AgentWork {
  readonly kind: "agent";
  readonly name: string;
  readonly dataFindings?: readonly Finding[];
  readonly sources: BacktestSources;
  /** Of the data files. */
  readonly sha256: string;
  readonly extraSha256s?: readonly string[];
  /** Of each instrument. They depend on the files' names and times, which differ on a worker. */
  readonly facts: readonly BarFacts[];
  readonly funding:
    | { readonly timeMs: number[]; readonly rate: number[]; readonly defects: Funding["defects"] }
    | undefined;
  readonly settings: BacktestSettings;
}

export interface StudyWork {
  readonly kind: "study";
  readonly name: string;
  readonly file: string | undefined;
  readonly data: string | undefined;
  readonly sha256: string | undefined;
}

export interface ScenarioWork extends Omit<StudyWork, "kind" | "name"> {
  readonly kind: "scenario";
  readonly file: string;
}

/** Work and its files, each under its hash. */
export interface Parcel {
  readonly id: string;
  readonly blobs: ReadonlyMap<string, Buffer>;
}

export type Task =
  | ({ readonly kind: "sweep" } & RunTask)
  | ({ readonly kind: "warm-up" } & WarmUpTask)
  | ({ readonly kind: "study" } & Omit<ArmTask, "input">)
  | ({ readonly kind: "scenario" } & VariantTask)
  | ({ readonly kind: "backtest" } & Checks);

export interface Results {
  readonly sweep: RunAnswer;
  readonly "warm-up": WarmUpAnswer;
  readonly study: Awaited<ReturnType<ArmRunner>>;
  readonly scenario: RunFigures;
  readonly backtest: CheckedBacktest;
}

export interface JobData {
  /** The id of a parcel. */
  readonly work: string;
  readonly task: Task;
}

/** A refusal is an error that a local run would have ended with, too. */
export type Outcome = { readonly result: Results[Task["kind"]] } | { readonly refusal: string };
