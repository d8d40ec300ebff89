import type { RepeatedStrategy, RepeatJob } from "./repeated-strategy.ts";

/** @returns undefined without `--repeat`, whose code then need not be loaded @throws {UserError} if the strategy has nobody to ask */
export async function openRepeats(
  job: Omit<RepeatJob, "runs">,
  runs: number | undefined,
): Promise<RepeatedStrategy | undefined> {
  return runs === undefined
    ? undefined
    : new (await import("./repeated-strategy.ts")).RepeatedStrategy({ ...job, runs });
}
