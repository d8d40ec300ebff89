import { PbfWriter } from "pbf";
import { z } from "zod";
import { UserError } from "../core/errors.ts";
import { LINEAR_KINDS, LinearModel } from "./linear/linear-model.ts";
import { readOnnx } from "./onnx/read-onnx.ts";
import type { Predictor } from "./predictor.ts";

export const MODEL_FORMAT = { format: "tradeswarm-model", version: 1 } as const;
/** The key of an ONNX file's metadata under which its card stands, as JSON. */
const CARD_KEY = "tradeswarm.card";
/** For an ONNX file without a card: the data that it has seen, as JSON. */
export const TRAINED_KEY = "tradeswarm.trained";
const PROBLEMS_MAX = 10;

const numbers = z.array(z.number()).min(1).readonly();
const time = z.number().min(-8e15).max(8e15);
const trained = z.object({ fromMs: time, toMs: time, sha256: z.string() });
const head = z.object({ format: z.literal(MODEL_FORMAT.format), version: z.literal(MODEL_FORMAT.version) });
/** A function's values on made-up bars: for each stretch of them a weighted sum, and the same sum without signs. */
const featureTrial = z.object({
  bars: z.int().positive().max(1_000_000),
  missing: z.int().min(0),
  sums: numbers,
  sizes: numbers,
});
const card = head.extend({
  /** In the order of the inputs. The strategy layer knows what a definition means. */
  features: z.record(z.string(), z.record(z.string(), z.unknown())),
  intervalMs: z.int().positive(),
  aheadMs: z.int().positive(),
  baseline: z.number(),
  trained,
  /** Of the functions among the features. Earlier releases wrote none, and computed some indicators differently. */
  trials: z
    .object({ symbols: z.array(z.string()).max(100).readonly(), features: z.record(z.string(), featureTrial) })
    .optional(),
});
const linearFile = card
  .extend({
    kind: z.enum(LINEAR_KINDS),
    means: numbers,
    scales: z.array(z.number().positive()).readonly(),
    weights: numbers,
    intercept: z.number(),
    penalty: z.number().min(0),
    /** Set if it goes on learning from each outcome. */
    rate: z.number().positive().max(1).optional(),
  })
  .refine(({ means, scales, weights }) => means.length === weights.length && scales.length === weights.length, {
    path: ["weights"],
    message: "expected as many as there are means and scales",
  });
const policyFile = head
  .extend({
    kind: z.literal("policy"),
    weights: z.array(numbers).min(1),
    intercepts: numbers,
    metadata: z.record(z.string(), z.string()),
    trained: trained.optional(),
  })
  .refine(
    ({ weights, intercepts }) =>
      weights.length === intercepts.length && weights.every(({ length }) => length === weights[0].length),
    { path: ["weights"], message: "expected a row for each intercept, all of one length" },
  );
const modelFile = z.discriminatedUnion("kind", [linearFile, policyFile]);

/** What a model forecasts, from which features, and what it was trained on. */
export type ModelCard = z.infer<typeof card>;
export type FeatureTrial = z.infer<typeof featureTrial>;
export type ModelFile = z.infer<typeof modelFile>;

export interface LoadedModel {
  readonly predictor: Predictor;
  readonly metadata: Readonly<Record<string, string>>;
  /** `toMs` is when the last outcome became known. */
  readonly trained?: ModelCard["trained"] | undefined;
  readonly card?: ModelCard;
  /** Set if it can be retrained here. */
  readonly linear?: z.infer<typeof linearFile>;
}

/** The functions among a model's features in which a change would go unnoticed. */
export function uncheckedFeatures({ features, trials }: ModelCard): string[] {
  return Object.keys(features).filter(
    (name) => "own" in features[name] && !Object.hasOwn(trials?.features ?? {}, name),
  );
}

export function modelText(file: ModelFile): string {
  return `${JSON.stringify(file, undefined, 2)}\n`;
}

/** Adds a card to an ONNX file that has none. Protobuf merges what is appended, so other programs still read it. */
export function onnxWithCard(bytes: Uint8Array, added: ModelCard): Uint8Array {
  const [entry, model] = [new PbfWriter(), new PbfWriter()];
  entry.writeStringField(1, CARD_KEY);
  entry.writeStringField(2, JSON.stringify(added));
  // ModelProto.metadata_props
  model.writeBytesField(14, entry.finish());
  const tail = model.finish();
  const joined = new Uint8Array(bytes.length + tail.length);
  joined.set(bytes);
  joined.set(tail, bytes.length);
  return joined;
}

/** Reads an ONNX file if `origin` ends in .onnx, and otherwise our JSON. @throws {UserError} */
export function readModel(bytes: Uint8Array, origin: string): LoadedModel {
  if (origin.endsWith(".onnx")) {
    const predictor = readOnnx(bytes, origin);
    const { metadata } = predictor;
    const seen = TRAINED_KEY in metadata ? parse(trained, metadata[TRAINED_KEY], origin) : undefined;
    if (!(CARD_KEY in metadata)) return { predictor, metadata, trained: seen };
    // Earlier releases took some margins for probabilities, and gave those files a card too.
    const output = predictor.outputCount === 2 ? "probabilities" : predictor.output;
    return { ...described({ ...predictor, output }, parse(card, metadata[CARD_KEY], origin), origin), metadata };
  }
  const file = parse(modelFile, new TextDecoder().decode(bytes), origin);
  if (file.kind === "policy") return { predictor: policyOf(file), metadata: file.metadata, trained: file.trained };
  return { ...described(new LinearModel(file), file, origin), linear: file };
}

/** @throws {UserError} unless it turns these features into one forecast */
export function checkFit(
  { inputCount, inputNames, outputCount, output }: Predictor,
  names: readonly string[],
  origin: string,
): void {
  if (inputCount !== names.length)
    throw new UserError(
      `${origin} takes ${inputCount} inputs, but there are ${names.length} features: ${names.join(", ")}`,
    );
  if (inputNames?.some((name, at) => name !== names[at]) === true)
    throw new UserError(
      `${origin} takes the columns ${inputNames.join(", ")}, but the features are ${names.join(", ")}`,
    );
  if (outputCount !== (output === "values" ? 1 : 2))
    throw new UserError(
      `${origin}: expected one value, or the probabilities of down and up, found ${outputCount} ${output}` +
        (output === "values" ? ". Wrap a classifier that has no predict_proba in CalibratedClassifierCV" : ""),
    );
}

function described(predictor: Predictor, given: ModelCard, origin: string): LoadedModel {
  checkFit(predictor, Object.keys(given.features), origin);
  return { predictor, metadata: {}, card: given, trained: given.trained };
}

function parse<Result>(schema: z.ZodType<Result>, text: string, origin: string): Result {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new UserError(`${origin} is damaged: ${String(error)}`);
  }
  const { format, version } = Object(value) as Record<string, unknown>;
  if (format !== MODEL_FORMAT.format)
    throw new UserError(`${origin} is no model of tradeswarm: export the models of other programs as ONNX`);
  if (typeof version === "number" && version > MODEL_FORMAT.version)
    throw new UserError(`${origin}: expected version ${MODEL_FORMAT.version}, found ${version}; upgrade tradeswarm`);
  const { data, error } = schema.safeParse(value);
  if (error === undefined) return data;
  const problems = error.issues.slice(0, PROBLEMS_MAX).map(({ path, message }) => ({ path: path.join("."), message }));
  throw new UserError(`${origin} is damaged`, { problems });
}

function policyOf({ weights, intercepts }: z.infer<typeof policyFile>): Predictor {
  const result = new Float64Array(intercepts.length);
  const inputCount = weights[0].length;
  const predict = (row: ArrayLike<number>): Float64Array => {
    result.set(intercepts);
    for (let output = 0; output < result.length; output++)
      for (let at = 0; at < inputCount; at++) result[output] += weights[output][at] * row[at];
    return result;
  };
  return { inputCount, outputCount: result.length, output: "values", predict };
}
