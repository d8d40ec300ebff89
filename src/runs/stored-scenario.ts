import { withoutRemovedFields } from "../world/scenario/removed-fields.ts";
import { withoutSecretFields } from "../store/keys/find-secrets.ts";

/** A text that is the same for a scenario of today and for that scenario as an earlier release has stored it. */
export function scenarioKey(scenario: unknown): string {
  return JSON.stringify(withoutSecretFields(withoutRemovedFields(scenario)), (key, value: unknown) =>
    key === "keepsHours" ? undefined : value,
  );
}
