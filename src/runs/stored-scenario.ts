import { withoutRemovedFields } from "../world/scenario/removed-fields.ts";

/** A text that is the same for a scenario of today and for that scenario as an earlier release has stored it. */
export function scenarioKey(scenario: unknown): string {
  return JSON.stringify(withoutRemovedFields(scenario), (key, value: unknown) =>
    key === "keepsHours" ? undefined : value,
  );
}
