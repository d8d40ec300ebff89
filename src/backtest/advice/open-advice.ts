import type { AdviceJob, AdviceSession } from "./advice-session.ts";
import { advisersOf, refuseAdviceOptions } from "./advised.ts";

/** @returns undefined for a strategy without advisers, which then need not load the clients of models @throws {UserError} */
export async function openAdvice(job: AdviceJob): Promise<AdviceSession | undefined> {
  if (advisersOf(job.inputs.agent).length > 0) return new (await import("./advice-session.ts")).AdviceSession(job);
  refuseAdviceOptions(job.inputs.name, job.request);
  return undefined;
}
