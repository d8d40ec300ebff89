import { each, multiply, placeOfLargest, softmax } from "./math-operators.ts";
import type { Computation, Operands, Operator } from "./operator.ts";
import { demand, sizeOf, TensorType } from "./tensor.ts";
import { sumOfTrees } from "./tree-ensemble.ts";
import { sigmoid } from "../linear/linear-model.ts";
import { svmRegression, svmScores } from "./support-vectors.ts";

/** The operators of the domain ai.onnx.ml, to which scikit-learn and LightGBM export. */
export const ML_OPERATORS: Readonly<Record<string, Operator>> = {
  Scaler(node) {
    const [offset, scale] = ["offset", "scale"].map((name) => oneForEach(node, name, node.row().length));
    // A tree that follows compares the very float32 that it was trained on.
    return { ...each(node, (value, at) => Math.fround(value - offset[at]) * scale[at]), type: TensorType.float };
  },
  Imputer(node) {
    const imputed = oneForEach(node, "imputed_value_floats", node.row().length);
    const missing = node.number("replaced_value_float", 0);
    return each(node, (value, at) => (value === missing || Object.is(value, missing) ? imputed[at] : value));
  },
  Normalizer(node) {
    const row = node.row();
    demand(node.attributes.has("norm"), "norm is missing");
    const kind = node.choice("norm", ["L1", "L2", "MAX"]);
    const isSquared = kind === "L2";
    return {
      shape: node.input().shape,
      into(result) {
        let sum = 0;
        for (const value of row) sum += isSquared ? value * value : Math.abs(value);
        const length = isSquared ? Math.sqrt(sum) : sum;
        const norm = kind === "MAX" ? row[placeOfLargest(row)] : length;
        for (let at = 0; at < row.length; at++) result[at] = norm === 0 ? row[at] : row[at] / norm;
      },
    };
  },
  Binarizer(node) {
    const threshold = node.number("threshold", 0);
    return each(node, (value) => Number(value > threshold));
  },
  OneHotEncoder(node) {
    const { shape, data } = node.input();
    const categories = node.numbers("cats_int64s");
    const { length } = categories;
    demand(length > 0, "expected categories that are whole numbers");
    const unknown = node.number("zeros", 1) === 0 ? NaN : 0;
    return {
      shape: [...shape, length],
      type: TensorType.float,
      into(result) {
        for (let at = 0; at < data.length; at++) {
          const place = categories.indexOf(Math.trunc(data[at]));
          result.fill(place < 0 ? unknown : 0, at * length, (at + 1) * length);
          if (place >= 0) result[at * length + place] = 1;
        }
      },
    };
  },
  LabelEncoder(node) {
    const keys = [...node.numbers("keys_floats"), ...node.numbers("keys_int64s")];
    demand(keys.length > 0, "expected categories that are numbers");
    const isWhole = node.attributes.has("values_int64s");
    const values = node.list(isWhole ? "values_int64s" : "values_floats", keys.length);
    const unknown = isWhole ? node.number("default_int64", -1) : node.number("default_float", 0);
    const byKey = new Map(keys.map((key, at) => [key, values[at]]));
    return { ...each(node, (key) => byKey.get(key) ?? unknown), type: isWhole ? TensorType.int64 : TensorType.float };
  },
  LinearRegressor: (node) => linear(node, node.number("targets", 1)),
  LinearClassifier: (node) => classified(node, linear(node, classCountOf(node))),
  TreeEnsembleRegressor(node) {
    const count = node.number("n_targets", 1);
    return scores(node, oneForEach(node, "base_values", count), sumOfTrees(node, "target", count));
  },
  TreeEnsembleClassifier: (node) => classified(node, treeScores(node)),
  SVMRegressor: svmRegression,
  SVMClassifier: (node) => classified(node, svmScores(node, classCountOf(node))),
};

/** A classifier's first output is the label with the highest score, and its second holds the scores. */
function classified(node: Operands, scoring: Computation): Computation {
  if (node.output !== 0) return scoring;
  const labels = [...node.numbers("classlabels_ints"), ...node.numbers("classlabels_int64s")];
  demand(labels.length > 0, "its labels are text: fit it to whole numbers, such as 0 and 1");
  const values = new Float64Array(sizeOf(scoring.shape));
  return {
    shape: [1],
    type: TensorType.int64,
    into(result) {
      scoring.into(values);
      result[0] = labels[placeOfLargest(values)];
    },
  };
}

function treeScores(node: Operands): Computation {
  const count = classCountOf(node);
  const isOneScore = count === 2 && node.numbers("class_ids").every((id) => id === 0);
  if (!isOneScore) return scores(node, oneForEach(node, "base_values", count), sumOfTrees(node, "class", count));
  // Exporters give two classes one score, which is that of the second.
  const isLogit = node.choice("post_transform", ["NONE", "LOGISTIC"]) === "LOGISTIC";
  const isMargin = !isLogit && node.numbers("class_weights").some((weight) => weight < 0);
  const [[base], sum] = [oneForEach(node, "base_values", 1), sumOfTrees(node, "class", 1)];
  return {
    shape: [1, 2],
    type: TensorType.float,
    into(result) {
      sum(result);
      result[1] = isLogit ? sigmoid(base + result[0]) : base + result[0];
      result[0] = isMargin ? -result[1] : 1 - result[1];
    },
  };
}

function classCountOf(node: Operands): number {
  return (
    node.numbers("classlabels_ints").length +
    node.numbers("classlabels_int64s").length +
    node.texts("classlabels_strings").length
  );
}

function linear(node: Operands, count: number): Computation {
  const [row, weights] = [node.row(), Float64Array.from(node.numbers("coefficients"))];
  demand(weights.length === count * row.length, `expected ${count * row.length} coefficients, found ${weights.length}`);
  return scores(node, oneForEach(node, "intercepts", count), (result) => multiply(weights, row, result));
}

function scores(node: Operands, bases: Float64Array, score: Computation["into"]): Computation {
  const transform = node.choice("post_transform", ["NONE", "LOGISTIC", "SOFTMAX"]);
  return {
    shape: [1, bases.length],
    type: TensorType.float,
    into(result) {
      score(result);
      for (let at = 0; at < result.length; at++)
        result[at] = transform === "LOGISTIC" ? sigmoid(result[at] + bases[at]) : result[at] + bases[at];
      if (transform === "SOFTMAX") softmax(result, result);
    },
  };
}

/** One value stands for all, and none for 0. */
function oneForEach(node: Operands, name: string, count: number): Float64Array {
  const values = node.numbers(name);
  demand(values.length <= 1 || values.length === count, `${name}: expected ${count} values, found ${values.length}`);
  return new Float64Array(sizeOf([count])).map((_, at) => values[at] ?? values[0] ?? 0);
}
