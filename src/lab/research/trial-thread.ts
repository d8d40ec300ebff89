export { runTrial, type TrialAnswer, type TrialJob } from "./run-trial.ts";

/** Answers once the thread has loaded its modules. */
export function ready(): void {}
