import { BREAKER_MEASURES } from "../../desk/monitor/breaker-measures.ts";
import { expectedValue, limitValue } from "../desk/limit-value.ts";
import { checkScope, decimalsOf, reportsOf } from "./check-desks.ts";
import type { DeskSpec } from "./desk-schema.ts";
import type { Finding } from "./finding.ts";
import type { Scenario } from "./schema.ts";

/** What a desk's monitor names must be there, and its limits must be in the units of what they limit. */
export function checkDeskMonitors(scenario: Scenario): Finding[] {
  return scenario.desks.flatMap((desk, place) => {
    const path = ["desks", place, "monitor"];
    return [...checkBreakers(scenario, desk, path), ...checkHalts(scenario, desk, path)];
  });
}

function checkBreakers(scenario: Scenario, desk: DeskSpec, path: Finding["path"]): Finding[] {
  const decimals = decimalsOf(scenario, reportsOf(scenario, desk));
  return desk.monitor.breakers.flatMap((breaker, place) => {
    const there = [...path, "breakers", place];
    const found = checkScope(scenario, desk, breaker).map((message) => ({ path: [...there, "of"], message }));
    const message = thresholdProblem(breaker, decimals);
    if (message !== undefined) found.push({ path: [...there, "above"], message });
    return found;
  });
}

/** Why a breaker's `above` is not in the unit of its measure. @param decimals of the reporting asset */
export function thresholdProblem(
  { measure, above }: { readonly measure: string; readonly above: number | string },
  decimals: number,
): string | undefined {
  const unit = BREAKER_MEASURES.find(({ name }) => name === measure)?.unit ?? "count";
  return limitValue(unit, above, decimals) === undefined ? `${expectedValue(unit)}, found ${above}` : undefined;
}

function checkHalts(scenario: Scenario, desk: DeskSpec, path: Finding["path"]): Finding[] {
  return desk.monitor.volatilityHalts.flatMap(({ instrument: of }, place) =>
    checkScope(scenario, desk, { scope: "instrument", of }).map((message) => ({
      path: [...path, "volatilityHalts", place, "instrument"],
      message,
    })),
  );
}
