import { UserError } from "../../core/errors.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { endpointOf } from "../../llm/endpoint.ts";
import { traderSettingsOf } from "../../world/scenario/ai-trader-schema.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { liveBooksOf } from "../../world/scenario/exchange-venues.ts";

/** About what a request to a hosted model takes. */
const STAND_IN_LATENCY_NS = 3 * NS_PER_SECOND;

/**
 * Puts the scripted stand-in in the place of each model whose key is missing. The manifest keeps the result, so that every
 * later view of the run knows what answered.
 * @throws {UserError} if the scenario follows a real exchange
 */
export function withStandIns(scenario: Scenario): Scenario {
  const population = scenario.population.map((group) => {
    const model = traderSettingsOf(group)?.model;
    if (model === undefined) return group;
    if (model.provider !== "standIn") {
      const { key, keyVariable } = endpointOf(model);
      if (key !== undefined || keyVariable === undefined) return group;
      if (liveBooksOf(scenario).length > 0)
        throw new UserError(
          `${group.name} would trade in a real market without its model: set ${keyVariable}, or ask for the script with model.provider: standIn`,
        );
    }
    return withStandIn(group);
  });
  return { ...scenario, population };
}

/** A group with the stand-in in the place of its model, if it has one. */
export function withStandIn(group: Scenario["population"][number]): Scenario["population"][number] {
  const model = traderSettingsOf(group)?.model;
  if (model === undefined) return group;
  const standIn = { ...model, provider: "standIn", latency: model.latency ?? STAND_IN_LATENCY_NS };
  return { ...group, parameters: { ...group.parameters, model: standIn } };
}

/** Says on a screen that a script answers for some groups, if it does. */
export function announceStandIns({ population }: Scenario, screen: { log(text: string): void }): void {
  const names = population
    .filter((group) => traderSettingsOf(group)?.model.provider === "standIn")
    .map(({ name }) => name);
  if (names.length > 0)
    screen.log(`a scripted stand-in, not a language model, decides for ${names.join(", ")} (docs/ai/ai-trader.md)`);
}
