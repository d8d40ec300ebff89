import { problemsOfFeature } from "../../desk/signal/features/feature-spec.ts";
import { featureOf } from "../desk/feature-of.ts";
import type { FeatureFields, StrategyFields } from "./desk-signal-schema.ts";
import { hint } from "./name-checks.ts";
import type { Finding } from "./finding.ts";
import type { Scenario } from "./schema.ts";

/** Features have names of their own, and parameters that their kind takes. */
export function checkFeatures(features: readonly FeatureFields[]): Finding[] {
  return features.flatMap((feature, place) => {
    const path = ["features", place];
    const findings: Finding[] = problemsOfFeature(featureOf(feature)).map(([parameter, message]) => ({
      path: [...path, parameter === "everyNs" ? "every" : parameter],
      message,
    }));
    if (features.findIndex(({ name }) => name === feature.name) < place)
      findings.push({ path: [...path, "name"], message: `another feature is called ${feature.name}, too` });
    return findings;
  });
}

export function checkBus(desk: Scenario["desks"][number], desks: Scenario["desks"]): Finding[] {
  const others = desks.filter((other) => other !== desk).map(({ name }) => name);
  return (desk.bus?.needs ?? []).flatMap((name, place) =>
    others.includes(name)
      ? []
      : [{ path: ["bus", "needs", place], message: `there is no other desk ${name}${hint(name, others)}` }],
  );
}

/** @param known strategies of the desk's agents. @param durationNs of the run */
export function checkStrategies(
  strategies: readonly StrategyFields[],
  known: readonly string[],
  durationNs: number,
): Finding[] {
  return strategies.flatMap(({ name, switches }, place) => {
    const path = ["strategies", place];
    const findings: Finding[] = switches.flatMap(({ at }, index) =>
      at <= durationNs
        ? []
        : [{ path: [...path, "switches", index, "at"], message: "expected a time within the run's duration" }],
    );
    if (!known.includes(name))
      findings.push({ path: [...path, "name"], message: `there is no strategy ${name}${hint(name, known)}` });
    if (strategies.findIndex((other) => other.name === name) < place)
      findings.push({ path: [...path, "name"], message: `${name} is there twice` });
    return findings;
  });
}
