import type { FeatureDeclaration } from "../../desk/signal/features/feature-spec.ts";
import type { FeatureFields } from "../scenario/desk-signal-schema.ts";

/** Converts a scenario's feature to the desk's declaration; omitted fields stay omitted. */
export function featureOf({ name, kind, every, length, fast, signal, deviations }: FeatureFields): FeatureDeclaration {
  return {
    name,
    kind,
    ...(every === undefined ? {} : { everyNs: every }),
    ...(length === undefined ? {} : { length }),
    ...(fast === undefined ? {} : { fast }),
    ...(signal === undefined ? {} : { signal }),
    ...(deviations === undefined ? {} : { deviations }),
  };
}
