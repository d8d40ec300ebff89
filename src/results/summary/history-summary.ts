import type { Disguise, HistoryStamp } from "../../agents/ai/history.ts";
import { historyStamp } from "../../agents/ai/history.ts";
import { traderSettingsOf } from "../../world/scenario/ai-trader-schema.ts";
import { historyOf } from "../../world/scenario/history-of.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

/** What a run's models may remember of its recording. With a stand-in, it says what holds for the named model. */
export interface HistorySummary {
  readonly isContaminated: boolean;
  readonly models: readonly (HistoryStamp & {
    readonly group: string;
    readonly model: string;
    readonly isStandIn: boolean;
  })[];
  readonly disguise?: Disguise | undefined;
}

/** Undefined unless AI traders trade on a recording. */
export function summarizeHistory(scenario: Scenario): HistorySummary | undefined {
  const history = historyOf(scenario);
  if (history === undefined) return undefined;
  const models = scenario.population.flatMap((group) => {
    const model = traderSettingsOf(group)?.model;
    if (model === undefined) return [];
    const isStandIn = model.provider === "standIn";
    return { group: group.name, model: model.name, isStandIn, ...historyStamp(model, history) };
  });
  if (models.length === 0) return undefined;
  return { isContaminated: models.some((each) => each.isContaminated), models, disguise: history.disguise };
}
