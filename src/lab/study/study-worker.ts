import { Console } from "node:console";
import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import type { Value } from "../../results/performance/statistics/estimate.ts";
import { findStudy } from "../studies/registry.ts";
import type { ArmTask } from "./run-study.ts";
import { runHere } from "./run-study.ts";

/** Functions do not travel between threads, so a study goes by its name. */
export interface StudyTask {
  readonly study: string;
  readonly task: ArmTask;
}

/** A `UserError` would lose its class and its problems on the way out of the thread, so it is sent as a refusal. */
export type WorkerAnswer =
  | { readonly values: Readonly<Record<string, Value>> }
  | { readonly refusal: string; readonly problems: readonly Problem[] };

// stdout is for the result, and users' agents may print.
globalThis.console = new Console(process.stderr);

/** Runs one arm of a study in a thread of the pool. */
export async function runArm({ study, task }: StudyTask): Promise<WorkerAnswer> {
  try {
    return { values: await runHere(findStudy(study))(task) };
  } catch (error) {
    if (error instanceof UserError) return { refusal: error.message, problems: error.problems };
    throw error;
  }
}
