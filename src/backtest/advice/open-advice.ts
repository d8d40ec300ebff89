import type { AdviceJob, AdviceSession } from "./advice-session.ts";
import { advisersOf, hasAnswerers, pricedServicesOf, refuseModelOptions } from "./advised.ts";

/** @returns undefined for a strategy that asks nobody, which then need not load the clients of models @throws {UserError} */
export async function openAdvice(job: AdviceJob): Promise<AdviceSession | undefined> {
  const { agent, name } = job.inputs;
  if (advisersOf(agent).length === 0) refuseModelOptions(name, job.request, pricedServicesOf(agent).length > 0);
  return hasAnswerers(agent) ? new (await import("./advice-session.ts")).AdviceSession(job) : undefined;
}
