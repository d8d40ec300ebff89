import { FAILURES } from "../../agents/ai/model-protocol.ts";
import type { Rung } from "../../agents/decision-event.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { Metrics } from "./create-metrics.ts";

const RUNGS: readonly Rung[] = ["normal", "abstain", "noEntries", "close"];

export function countModels({ name, decisions }: Desk, metrics: Metrics): void {
  decisions.listeners.add((step) => {
    const labels = { desk: name, agent: step.agent };
    // A count that first shows as 1 has not grown, as Prometheus sees it.
    if (step.kind === "begun")
      for (const outcome of Object.keys(FAILURES)) metrics.modelRequests.inc({ ...labels, outcome }, 0);
    if (step.kind === "ended" && step.adviser !== undefined) {
      const ofAdviser = { ...labels, adviser: step.adviser };
      metrics.adviserAnswers.inc({ ...ofAdviser, outcome: "answered" }, step.failure === null ? 1 : 0);
      metrics.adviserAnswers.inc({ ...ofAdviser, outcome: "otherwise" }, step.failure === null ? 0 : 1);
    }
    if (step.kind !== "request") return;
    metrics.modelRequests.inc({ ...labels, outcome: step.failure ?? "answered" });
    metrics.modelLatency.observe(labels, step.latencyNs / NS_PER_SECOND);
    metrics.modelTokens.inc(labels, step.tokens);
    if (step.isPriceUnknown !== true) metrics.modelCost.inc(labels, step.costMicroUsd / 1e6);
  });
}

export function readModels({ name: desk, models }: Desk, metrics: Metrics): void {
  for (const [agent, { rung, budgetShare }] of models.standings) {
    metrics.modelRung.set({ desk, agent }, RUNGS.indexOf(rung));
    metrics.modelBudget.set({ desk, agent }, budgetShare);
  }
  for (const standing of models.forecasts.standings) {
    const { agent, model, skill, meanForecast, meanOutcome, retrainings } = standing;
    const labels = { desk, agent, model };
    for (const outcome of ["right", "wrong", "flat"] as const)
      metrics.forecasts.inc({ ...labels, outcome }, standing[outcome]);
    metrics.retrainings.inc(labels, retrainings);
    if (skill !== null) metrics.forecastSkill.set(labels, skill);
    if (meanForecast !== null) metrics.forecastMean.set({ ...labels, of: "forecast" }, meanForecast);
    if (meanOutcome !== null) metrics.forecastMean.set({ ...labels, of: "outcome" }, meanOutcome);
  }
}
