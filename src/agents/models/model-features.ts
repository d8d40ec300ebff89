import { FEATURE_KIND_NAMES } from "../../desk/signal/features/feature-kinds.ts";
import { problemsOfFeature, type FeatureDeclaration } from "../../desk/signal/features/feature-spec.ts";
import type { Bar } from "../bar.ts";
import {
  check,
  fields,
  isObject,
  mismatch,
  numberThat,
  oneOf,
  optional,
  valueThat,
  type Shape,
} from "../guard/shape.ts";
import type { Market } from "../market.ts";
import type { IndicatorOptions, Indicators } from "../strategy/indicators/declare-indicators.ts";
import { INDICATORS, type IndicatorName } from "../strategy/indicators/indicator-table.ts";
import type { ColumnOptions } from "../strategy/indicators/series-types.ts";
import { INTERVAL } from "../strategy/bar-settings.ts";

const FEATURES_MAX = 200;

export interface IndicatorFeature extends Omit<IndicatorOptions, "market"> {
  readonly indicator: IndicatorName;
  readonly parameters?: readonly number[];
  /** Such as "upper"; `value` by default. */
  readonly line?: string;
}

/** A column of the user's own data. */
export interface ColumnFeature extends Omit<ColumnOptions, "market"> {
  readonly column: string;
  /** Another symbol than the one that is forecast. */
  readonly market?: string;
}

/** One of the desk's features, from quotes and trades. */
export type BookFeature = Omit<FeatureDeclaration, "name">;

/** Called once for each market, with indicators of that market. What it returns is called at each close. */
export type OwnFeature = (setup: { readonly market: Market; readonly indicators: Indicators }) => (bar: Bar) => number;

/** A strategy's `export const features`, in the order of a model's inputs. */
export type ModelFeatures = Readonly<Record<string, IndicatorFeature | ColumnFeature | BookFeature | OwnFeature>>;

type StoredFeatures = Record<string, Record<string, unknown>>;

const TEXT = optional(valueThat("a name", (value) => typeof value === "string"));
const INDICATOR = fields<IndicatorFeature>(
  {
    indicator: oneOf(Object.keys(INDICATORS)),
    parameters: optional(valueThat("a list of numbers", Array.isArray)),
    line: TEXT,
    interval: INTERVAL,
    sample: optional(valueThat("true or false", (sample) => typeof sample === "boolean")),
    source: TEXT,
  },
  ({ indicator }) =>
    INDICATORS[indicator].memory === "total"
      ? `: ${indicator} depends on where the data begins, so it would differ between training and trading`
      : undefined,
);
const COLUMN = fields<ColumnFeature>({
  column: valueThat("a column's name", (name) => typeof name === "string" && name !== ""),
  market: TEXT,
  interval: INTERVAL,
  staleAfter: INTERVAL,
});
const NUMBER = optional(numberThat("a number", Number.isFinite));
const BOOK = fields<BookFeature>(
  {
    kind: oneOf(FEATURE_KIND_NAMES),
    everyNs: NUMBER,
    length: NUMBER,
    fast: NUMBER,
    signal: NUMBER,
    deviations: NUMBER,
  },
  (feature) =>
    problemsOfFeature({ ...feature, name: "" })
      .map(([parameter, message]) => `.${parameter}: ${message}`)
      .at(0),
);
const FEATURE: Shape = (value) => {
  if (typeof value === "function") return undefined;
  if (!isObject(value))
    return mismatch('{ indicator: "rsi" }, { column: "mood" }, { kind: "imbalance" } or a function', value);
  if ("column" in value) return COLUMN(value);
  return "kind" in value ? BOOK(value) : INDICATOR(value);
};
/** An object would move a name of digits to its front. */
const NAME = valueThat("names of up to 60 letters, digits and _, a letter first", (name) =>
  /^[a-z]\w{0,59}$/i.test(name as string),
);

/** @throws {TypeError} that names the feature */
export function checkedFeatures(given: unknown): ModelFeatures {
  check("features", valueThat("an object of features by name", isObject), given);
  const entries = Object.entries(given as ModelFeatures);
  if (entries.length === 0 || entries.length > FEATURES_MAX)
    throw new TypeError(`features: expected from 1 to ${FEATURES_MAX}, found ${entries.length}`);
  for (const [name, feature] of entries) {
    check("features", NAME, name);
    check(`features.${name}`, FEATURE, feature);
  }
  return given as ModelFeatures;
}

export function isOfBook(feature: ModelFeatures[string]): feature is BookFeature {
  return "kind" in feature;
}

/** As a model's file has them. Code stays in the strategy. */
export function storedFeatures(features: ModelFeatures): StoredFeatures {
  return Object.fromEntries(
    Object.entries(features).map(([name, feature]) => [
      name,
      typeof feature === "function" ? { own: true } : { ...feature },
    ]),
  );
}

/** A model's features, with the code of a strategy's. @throws {TypeError} that names each one that does not fit */
export function fittingFeatures(stored: StoredFeatures, declared: ModelFeatures = {}): ModelFeatures {
  const found = new Map(Object.entries(storedFeatures(declared)));
  const misfits = Object.entries(stored).flatMap(([name, feature]) => {
    const other = found.get(name);
    if (other === undefined) return "own" in feature ? `${name} was a function, and is missing from \`features\`` : [];
    const [was, is] = [feature, other].map((each) => ("own" in each ? "a function" : definitionText(each)));
    return was === is ? [] : `${name} was ${was}, and is ${is} now`;
  });
  if (misfits.length > 0) throw new TypeError(`it was trained on other features: ${misfits.join("; ")}`);
  return checkedFeatures(
    Object.fromEntries(
      Object.entries(stored).map(([name, feature]) => [name, found.has(name) ? declared[name] : feature]),
    ),
  );
}

/** The same for any order of the keys. `staleAfter` changes no value. */
function definitionText(feature: object): string {
  return JSON.stringify(
    feature,
    Object.keys(feature)
      .filter((key) => key !== "staleAfter")
      .sort((a, b) => (a < b ? -1 : 1)),
  );
}
