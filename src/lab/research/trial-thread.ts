import { parentPort } from "node:worker_threads";
import { runTrial, type TrialJob } from "./run-trial.ts";

export type { TrialAnswer, TrialJob } from "./run-trial.ts";

parentPort?.on("message", (job: TrialJob) => {
  void runTrial(job).then((answer) => parentPort?.postMessage(answer, []));
});
parentPort?.postMessage("ready", []);
