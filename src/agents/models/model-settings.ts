import { parseFixedInterval } from "../../core/bar-interval.ts";
import { DEFAULT_PENALTY } from "../../learning/linear/fit-linear.ts";
import { LINEAR_KINDS } from "../../learning/linear/linear-model.ts";
import type { LinearKind } from "../../learning/linear/linear-model.ts";
import type { LoadedModel } from "../../learning/model-file.ts";
import { fields, numberThat, oneOf, optional, valueThat } from "../guard/shape.ts";
import type { Shape } from "../guard/shape.ts";
import { checkedFeatures, fittingFeatures } from "./model-features.ts";
import type { ModelPlan } from "./with-models.ts";

/** A member of an agent's `export const models`. A string stands for `{ file }`. */
export interface ModelSettings {
  /** Such as "./up.json" or "./up.onnx", from the agent's file. */
  readonly file?: string;
  /** Fits it anew to the last `window`, such as "90d", at whole multiples of `every`. */
  readonly retrain?: { readonly window: string; readonly every: string };
  /** The rest are for a model without a file, which reads the strategy's `features`. */
  readonly ahead?: string;
  readonly kind?: LinearKind;
  readonly penalty?: number;
}

const LENGTH: Shape = valueThat(
  'a length such as "15m", "4h" or "1d"',
  (value) => typeof value === "string" && parseFixedInterval(value) !== undefined,
);

export const MODEL_SETTINGS = fields<ModelSettings>(
  {
    file: optional(
      valueThat(
        'a path such as "./up.json" or "./up.onnx"',
        (path) => typeof path === "string" && /^\.\.?\/.+\.(?:json|onnx)$/.test(path),
      ),
    ),
    retrain: optional(fields({ window: LENGTH, every: LENGTH })),
    ahead: optional(LENGTH),
    kind: optional(oneOf(LINEAR_KINDS)),
    penalty: optional(numberThat("a number from 0 to 1000", (penalty) => penalty >= 0 && penalty <= 1_000)),
  },
  ({ file, retrain, ahead, kind, penalty }) => {
    if (file === undefined)
      return retrain === undefined || ahead === undefined ? ": expected a file, or both ahead and retrain" : undefined;
    return (ahead ?? kind ?? penalty) === undefined
      ? undefined
      : ": its file sets ahead, kind and penalty, so leave them out";
  },
);

interface Parts {
  readonly loaded: LoadedModel | undefined;
  /** What the agent's file exports under this name. */
  readonly features: unknown;
  readonly key: string;
}

/** @throws {TypeError} if the settings, the model and the features do not fit together */
export function planOfModel(settings: ModelSettings, { loaded, features, key }: Parts): ModelPlan {
  const { retrain, ahead } = settings;
  const { kind = "logistic", penalty = DEFAULT_PENALTY } = loaded?.linear ?? settings;
  const retraining = retrain && { kind, penalty, windowMs: msOf(retrain.window), everyMs: msOf(retrain.every) };
  if (loaded === undefined) return { key, retraining, features: checkedFeatures(features), aheadMs: msOf(ahead) };
  if (retrain !== undefined && loaded.linear === undefined)
    throw new TypeError("only the ridge and logistic models of tradeswarm train can be retrained");
  if (loaded.card === undefined) return { loaded };
  const { aheadMs, intervalMs } = loaded.card;
  const declared = features === undefined ? undefined : checkedFeatures(features);
  return { key, loaded, retraining, aheadMs, intervalMs, features: fittingFeatures(loaded.card.features, declared) };
}

function msOf(length = ""): number {
  return parseFixedInterval(length) ?? NaN;
}
