import { NS_PER_DAY, NS_PER_MILLISECOND } from "../../../core/units.ts";
import type { FeatureKindName, FeatureParameters } from "./feature-kinds.ts";
import { FEATURE_KINDS } from "./feature-kinds.ts";
import { QUIET_STEPS_MAX } from "./steps.ts";

/** A requested feature; omitted parameters take the defaults of its kind. */
export interface FeatureDeclaration extends Partial<FeatureParameters> {
  readonly name: string;
  readonly kind: FeatureKindName;
}

/** A feature with everything that its values depend on. */
export interface FeatureSpec {
  readonly name: string;
  readonly kind: FeatureKindName;
  readonly parameters: FeatureParameters;
}

/** Of parameters that a kind does not take. */
const UNUSED: FeatureParameters = { everyNs: 0, length: 0, fast: 0, signal: 0, deviations: 0 };

const PARAMETER_NAMES = Object.keys(UNUSED) as readonly (keyof FeatureParameters)[];

/** The fields allowed in a declaration. */
export const DECLARED: ReadonlySet<string> = new Set(["name", "kind", ...PARAMETER_NAMES]);

export function settleFeature({ name, kind, ...given }: FeatureDeclaration): FeatureSpec {
  return { name, kind, parameters: { ...UNUSED, ...FEATURE_KINDS[kind].takes, ...given } };
}

/** Everything that is wrong with a declaration, by parameter. */
export function problemsOfFeature(
  declaration: FeatureDeclaration,
): readonly (readonly [parameter: keyof FeatureParameters, message: string])[] {
  const { kind } = declaration;
  const { takes } = FEATURE_KINDS[kind];
  const { parameters } = settleFeature(declaration);
  const problems: (readonly [keyof FeatureParameters, string])[] = [];
  for (const name of PARAMETER_NAMES) {
    const value = parameters[name];
    if (!(name in takes)) {
      if (declaration[name] !== undefined) problems.push([name, `the feature ${kind} takes none`]);
    } else if (name === "everyNs") {
      if (!(value >= NS_PER_MILLISECOND && value <= NS_PER_DAY)) problems.push([name, "expected from 1ms to 24h"]);
    } else if (name === "deviations") {
      if (!(value > 0 && value <= 100)) problems.push([name, `expected a number above 0, at most 100, found ${value}`]);
    } else if (!(Number.isInteger(value) && value >= 1 && value <= QUIET_STEPS_MAX)) {
      problems.push([name, `expected a whole number from 1 to ${QUIET_STEPS_MAX}, found ${value}`]);
    }
  }
  if ("fast" in takes && parameters.fast >= parameters.length) {
    problems.push(["fast", `expected less than the length of ${parameters.length}, found ${parameters.fast}`]);
  }
  return problems;
}

export function isSameFeature(one: FeatureSpec, other: FeatureSpec): boolean {
  return one.kind === other.kind && PARAMETER_NAMES.every((name) => one.parameters[name] === other.parameters[name]);
}
