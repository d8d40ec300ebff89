import { storedFeatures } from "../../agents/models/model-features.ts";
import { UserError } from "../../core/errors.ts";
import { correlation, mean } from "../../core/statistics/descriptive.ts";
import { DEFAULT_PENALTY, fitLinear } from "../../learning/linear/fit-linear.ts";
import { LinearModel } from "../../learning/linear/linear-model.ts";
import type { LinearKind, LinearWeights } from "../../learning/linear/linear-model.ts";
import { MODEL_FORMAT } from "../../learning/model-file.ts";
import type { LoadedModel, ModelCard } from "../../learning/model-file.ts";
import type { Predictor } from "../../learning/predictor.ts";
import { fitSamples, forecastOf, labelled, labelOf, outputOf } from "../../learning/samples.ts";
import type { Sample } from "../../learning/samples.ts";
import type { SampleTable } from "./collect-samples.ts";
import { HORIZONS_MIN, horizonsIn, judgeForecasts } from "./judge-forecasts.ts";
import type { Judgement } from "./judge-forecasts.ts";
import { splitByTime } from "./split-by-time.ts";
import type { Split } from "./split-by-time.ts";

export interface TrainingOptions {
  readonly kind: LinearKind;
  readonly penalty?: number | undefined;
  /** With it, the model goes on learning from each outcome. */
  readonly rate?: number | undefined;
  /** A model from elsewhere, which is judged in place of ours. */
  readonly outside?: Predictor | undefined;
  readonly testShare: number;
  /** Fees and slippage of a round trip. */
  readonly fees: number;
  readonly sha256: string;
}

type Period = Readonly<Record<"rows" | "fromMs" | "toMs", number>>;

export interface TrainingReport extends Judgement, Pick<SampleTable, "aheadMs" | "intervalMs"> {
  readonly model: string;
  readonly scoreName: "AUC" | "correlation";
  readonly train: Period;
  readonly test: Period;
  /** A classifier neither learns from flat rows nor is scored on them. */
  readonly leftOut: Readonly<Record<"gap" | "incomplete" | "flat", number>>;
  /** Weights are for one standard deviation. */
  readonly features: readonly { readonly name: string; readonly missing: number; readonly weight: number | null }[];
  readonly baselines: readonly (Omit<Judgement, "calibration" | "blocks" | "verdict"> & { readonly model: string })[];
}

export interface Training {
  readonly split: Split;
  readonly card: ModelCard;
  /** It has seen the training rows only, so the period of the test is still fit for a backtest. */
  readonly file: NonNullable<LoadedModel["linear"]>;
  readonly report: TrainingReport;
}

/** Fits a model to the earlier rows, and judges it on the later ones beside simpler models. @throws {UserError} */
export function trainModel(table: SampleTable, options: TrainingOptions): Training {
  const { outside, rate, fees, sha256, penalty = DEFAULT_PENALTY } = options;
  const { intervalMs, aheadMs } = table;
  const output = outside?.output ?? outputOf(options.kind);
  const kind = output === "values" ? "ridge" : "logistic";
  const names = Object.keys(table.features);
  const split = splitByTime(table.samples, names, options.testShare);
  checkSize(split);
  const { train, test } = split;
  const rows = labelled(train, output);
  const { linear, baseline } = fitSamples(rows, { kind, penalty });
  if (![...linear.weights, ...linear.scales].every(Number.isFinite))
    throw new UserError(
      `the values of ${names.filter((_, at) => !Number.isFinite(linear.scales[at])).join(", ")} are too large to train on`,
    );

  const absoluteMove = mean(train.map(({ move }) => Math.abs(move)));
  const yardstick = { output, baseline, absoluteMove, fees, spread: mean(train.map(({ spread }) => spread)) };
  const baselineOf = (model: string, forecasts: readonly number[]): TrainingReport["baselines"][number] => {
    const {
      calibration: _calibration,
      blocks: _blocks,
      verdict: _verdict,
      ...figures
    } = judgeForecasts(test, forecasts, yardstick);
    return { model, ...figures };
  };
  const single = bestSingle(rows, kind, penalty);
  const forecasts =
    outside === undefined ? forecastsOf(linear, test, rate) : test.map(({ row }) => forecastOf(outside, row));
  if (!forecasts.every(Number.isFinite))
    throw new UserError("--onnx: expected a number for each row, found NaN or an infinity");
  const report: TrainingReport = {
    model: outside === undefined ? `${rate === undefined ? "" : "online "}${kind}` : "ONNX",
    scoreName: output === "values" ? "correlation" : "AUC",
    aheadMs,
    intervalMs,
    ...judgeForecasts(test, forecasts, yardstick),
    train: periodOf(train),
    test: periodOf(test),
    leftOut: {
      gap: split.gap.length,
      incomplete: split.incomplete.length,
      flat: train.length - rows.length + test.length - labelled(test, output).length,
    },
    features: names.map((name, at) => ({
      name,
      missing: split.missing.get(name) ?? 0,
      weight: outside === undefined ? linear.weights[at] : null,
    })),
    baselines: [
      ...((outside ?? rate) === undefined ? [] : [baselineOf(kind, forecastsOf(linear, test))]),
      ...(names.length > 1
        ? [
            baselineOf(
              `${names[single.at]} alone`,
              test.map(({ row }) => forecastOf(single.model, [row[single.at]])),
            ),
          ]
        : []),
      baselineOf(
        "constant",
        test.map(() => baseline),
      ),
    ],
  };
  const trained = { fromMs: report.train.fromMs, toMs: report.train.toMs, sha256 };
  const card = { ...MODEL_FORMAT, features: storedFeatures(table.features), intervalMs, aheadMs, baseline, trained };
  return { split, card, file: { ...card, ...linear, penalty, rate }, report };
}

function checkSize({ train, test, missing }: Split): void {
  for (const [purpose, rows] of Object.entries({ test, train })) {
    const found = horizonsIn(labelled(rows, "probabilities"));
    if (found >= HORIZONS_MIN) continue;
    const problems = Array.from(missing, ([name, count]) => ({
      path: `features.${name}`,
      message: `rows without a value: ${count}`,
    }));
    throw new UserError(
      `expected at least ${HORIZONS_MIN} separate moves of the price to ${purpose} on, found ${found}: use more data, or a shorter --ahead`,
      { problems },
    );
  }
}

/** With a rate, each row is forecast first, and learned from only once its outcome is known. */
function forecastsOf(linear: LinearWeights, test: readonly Sample[], rate?: number): number[] {
  const model = new LinearModel(linear);
  const lessons = rate === undefined ? [] : labelled(test, model.output).sort((a, b) => a.knownMs - b.knownMs);
  let next = 0;
  return test.map(({ row, timeMs }) => {
    for (; next < lessons.length && lessons[next].knownMs <= timeMs; next++)
      model.learn(lessons[next].row, labelOf(lessons[next], model.output), rate ?? 0);
    return forecastOf(model, row);
  });
}

/** A model of the one feature that correlates most with the training labels. */
function bestSingle(rows: readonly Sample[], kind: LinearKind, penalty: number): { at: number; model: Predictor } {
  const labels = rows.map((sample) => labelOf(sample, outputOf(kind)));
  const columnOf = (place: number): number[] => rows.map(({ row }) => row[place]);
  const strengths = rows[0].row.map((_, place) => Math.abs(correlation(columnOf(place), labels)) || 0);
  const at = strengths.indexOf(Math.max(...strengths));
  const column = rows.map(({ row }) => [row[at]]);
  return { at, model: new LinearModel(fitLinear(column, labels, { kind, penalty })) };
}

function periodOf(rows: readonly Sample[]): Period {
  return {
    rows: rows.length,
    fromMs: rows[0].timeMs,
    toMs: rows.reduce((last, { knownMs }) => Math.max(last, knownMs), -Infinity),
  };
}
