import { z } from "zod";

import type { LeaseSettings, TraderSettings } from "../../agents/ai/settings.ts";
import { populationKind } from "../population-kinds.ts";
import { traderSettingsOf } from "./ai-trader-schema.ts";
import { reportsOf } from "./check-desks.ts";
import type { Finding } from "./finding.ts";
import { venueNameOf } from "./groups.ts";
import { hint } from "./name-checks.ts";
import type { GroupSpec, Scenario } from "./schema.ts";

/** An AI trader needs a desk, and what its parameters name must exist. */
export function checkAiTraders(scenario: Scenario): Finding[] {
  return scenario.population.flatMap((group, index): Finding[] => {
    const settings = traderSettingsOf(group);
    if (settings === undefined) return [];
    if (group.desk === undefined)
      return [
        { path: ["population", index], message: "expected a desk: an AI trader trades only behind a desk's limits" },
      ];
    return Array.from(checkSettings(scenario, group, settings), ({ path, message }) => ({
      path: ["population", index, "parameters", ...path],
      message,
    }));
  });
}

function* checkSettings(
  scenario: Scenario,
  group: GroupSpec,
  { symbols, model, wake, budget, leases }: TraderSettings,
): Generator<Finding> {
  const venue = scenario.venues.find(({ name }) => name === venueNameOf(scenario, group));
  const listed = venue?.instruments.map(({ symbol }) => symbol) ?? symbols;
  for (const [index, symbol] of symbols.entries())
    if (!listed.includes(symbol))
      yield { path: ["symbols", index], message: `${venue?.name} does not list ${symbol}${hint(symbol, listed)}` };
  if (model.provider === "anthropic" && model.temperature !== undefined)
    yield { path: ["model", "temperature"], message: "Claude takes no temperature" };
  if (wake.intervalMax < wake.intervalMin)
    yield { path: ["wake"], message: "expected an intervalMax of at least intervalMin, which is 1m unless set" };
  const desk = scenario.desks.find(({ name }) => name === group.desk);
  const currency = desk === undefined ? "USD" : reportsOf(scenario, desk);
  if (!currency.includes("USD") && budget.usdRate === undefined)
    yield {
      path: ["budget", "usdRate"],
      message: `expected the price of a dollar in ${currency}, to charge the model's cost to the P&L`,
    };
  for (const [index, lease] of leases.entries()) {
    const message = leaseProblem(scenario, group, lease);
    if (message !== undefined) yield { path: ["leases", index], message };
  }
}

function leaseProblem(
  { population, agents }: Scenario,
  trader: GroupSpec,
  { group, parameter, min, max, whole }: LeaseSettings,
): string | undefined {
  // A model that could lease an AI trader's parameters could loosen its own brakes.
  const fast = [...population.filter((each) => traderSettingsOf(each) === undefined), ...agents].filter(
    ({ desk }) => desk === trader.desk,
  );
  const target = fast.find(({ name }) => name === group);
  if (target === undefined)
    return `the desk ${trader.desk} has no fast strategy ${group}${hint(
      group,
      fast.map(({ name }) => name),
    )}`;
  const kind = "kind" in target ? populationKind(target.kind) : undefined;
  const fields: Readonly<Record<string, z.ZodType | undefined>> = kind?.parameters.shape ?? {};
  const takes = (key: string, value: unknown): boolean => (fields[key] ?? z.number()).safeParse(value).success;
  const leasable = Object.keys(target.parameters).filter(
    (key) =>
      typeof target.parameters[key] === "number" &&
      takes(key, target.parameters[key]) &&
      kind?.readOnce.includes(key) !== true,
  );
  if (!leasable.includes(parameter))
    return `${group} has no numeric parameter ${parameter} that can change${hint(parameter, leasable)}`;
  const value = Number(target.parameters[parameter]);
  if (value < min || value > max)
    return `expected min and max around the present value ${value}, found ${min} and ${max}`;
  if (!takes(parameter, min) || !takes(parameter, max))
    return `${parameter} cannot take all values from ${min} to ${max}`;
  if (!whole && !takes(parameter, min + (max - min) / Math.PI))
    return `expected whole: true, since ${parameter} is a whole number`;
  return undefined;
}
