import { Console } from "node:console";
import { parentPort, workerData } from "node:worker_threads";
import { assert } from "../../core/assert.ts";
import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import type { Value } from "../../runs/performance/statistics/estimate.ts";
import { findStudy } from "../studies/registry.ts";
import type { ArmTask } from "./run-study.ts";
import { runHere } from "./run-study.ts";

/** What a worker answers to a task. */
export type WorkerAnswer =
  | { readonly values: Readonly<Record<string, Value>> }
  | { readonly refusal: string; readonly problems: readonly Problem[] }
  | { readonly failure: string; readonly stack: string };

// A thread that runs arms of one study, as they come. Functions do not travel between threads, names do.
if (parentPort !== null) serve(parentPort, findStudy(workerData as string));

function serve(port: NonNullable<typeof parentPort>, study: ReturnType<typeof findStudy>): void {
  // stdout is for the result, and users' agents may print.
  globalThis.console = new Console(process.stderr);
  const run = runHere(study);
  port.on("message", (task: ArmTask) => {
    run(task).then(
      (values) => port.postMessage({ values } satisfies WorkerAnswer),
      (error: unknown) => {
        assert(error instanceof Error, "what is thrown is an error");
        if (error instanceof UserError)
          port.postMessage({ refusal: error.message, problems: error.problems } satisfies WorkerAnswer);
        else port.postMessage({ failure: error.message, stack: error.stack ?? "" } satisfies WorkerAnswer);
      },
    );
  });
}
