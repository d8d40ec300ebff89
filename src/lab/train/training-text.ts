import { intervalText } from "../../core/bar-interval.ts";
import { numberText, percentText, plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { timeText } from "../../data/time/bar-time.ts";
import type { Estimate } from "./judge-forecasts.ts";
import type { TrainingReport } from "./train-model.ts";

/** A feature that costs more of the rows than this is worth a warning. */
const MISSING_SHARE = 0.1;
/** Between the intervals of two scores. In markets, a leak is likelier than such a lead over a linear model. */
const SUSPECT_LEAD = 0.1;
/** No feature of candles predicts this well. */
const SUSPECT_SCORES = { AUC: 0.8, correlation: 0.5 };
/** An error twice that of a constant forecast. */
const OFF_SCALE_SKILL = -3;

export function taskText({ model, aheadMs, intervalMs, features }: TrainingReport): string {
  return `${model} model of ${plural(features.length, "feature")}, ${intervalText(aheadMs)} ahead, a row every ${intervalText(intervalMs)}`;
}

/** The reasons for the verdict, a sentence each. */
export function reasonsOf({ verdict, score, scoreName, grossBps, costBps, netBps, trades }: TrainingReport): string[] {
  const scored = `On unseen rows the ${scoreName} is ${estimateText(score, 3)}`;
  const chance = scoreName === "AUC" ? 0.5 : 0;
  if (verdict === "no skill")
    return [
      `${scored}, ${score.low > chance ? "but a constant forecast has the smaller error" : "which is no better than chance"}.`,
    ];
  return [
    `${scored}, where chance gives ${chance}.`,
    `The average forecast is worth ${numberText(grossBps.value)} bp, and a round trip costs ${numberText(costBps)} bp.`,
    netBps === null
      ? "No forecast was strong enough to cover that."
      : `After costs, the ${plural(trades, "forecast")} strong enough to trade made ${estimateText(netBps, 2)} bp each.`,
  ];
}

export function trainingFindings({
  model,
  features,
  train,
  test,
  leftOut,
  baselines,
  skill,
  score,
  scoreName,
  verdict,
}: TrainingReport): Finding[] {
  const rows = train.rows + test.rows + leftOut.gap + leftOut.incomplete;
  const simpler = verdict === "no skill" ? undefined : baselines.find((baseline) => baseline.skill > skill);
  const warnings = [
    ...features
      .filter(({ missing }) => missing > MISSING_SHARE * rows)
      .map(
        ({ name, missing }) =>
          `The feature ${name} is missing in ${percentText(missing / rows)} of the rows, which are left out.`,
      ),
    simpler !== undefined && `A simpler model has a smaller error: ${simpler.model}.`,
    model === "ONNX" &&
      score.low > baselines[0].score.high + SUSPECT_LEAD &&
      `Its lead over the ${baselines[0].model} model is so large that it may have been fitted to the test rows too.`,
    model === "ONNX" &&
      scoreName === "correlation" &&
      skill < OFF_SCALE_SKILL &&
      "Its forecasts are far too large for log returns: fit a regressor to label_move, unscaled, or a classifier to label_up.",
    model === "ONNX" && 'The verdict holds only if the model has seen nothing but the rows whose split is "train".',
    verdict === "pays after costs" &&
      "The verdict assumes fills at once and in full, and on bars no spread: confirm it with a backtest.",
  ];
  return warnings
    .filter((sentence) => sentence !== false)
    .map((sentence) => ({ check: "training", severity: "warning", sentence }));
}

/** Each table has its head first. */
export function trainingTables(
  report: TrainingReport,
): Record<"scores" | "rows" | "features" | "calibration", string[][]> {
  const { scoreName, baselines, train, test, leftOut, features, calibration } = report;
  const isClassifier = scoreName === "AUC";
  const periodRow = (name: string, { rows, fromMs, toMs }: typeof train): string[] => [
    name,
    numberText(rows, 0),
    `${timeText(fromMs)} to ${timeText(toMs)}`,
  ];
  return {
    scores: [
      [
        "Model",
        `${scoreName} (95% interval)`,
        "Direction right",
        ...(isClassifier ? ["Brier", "Log loss"] : ["RMSE, bp"]),
        "Worth, bp",
      ],
      ...[report, ...baselines].map(({ model, score, directionRight, squaredError, logLoss, grossBps }) => [
        model,
        estimateText(score, 3),
        percentText(directionRight),
        ...(isClassifier
          ? [numberText(squaredError, 4), numberText(logLoss, 4)]
          : [numberText(1e4 * Math.sqrt(squaredError), 3)]),
        numberText(grossBps.value),
      ]),
    ],
    rows: [
      ["Rows", "Count", ""],
      periodRow("training", train),
      ["gap", numberText(leftOut.gap, 0), "outcomes reach into the test"],
      periodRow("test", test),
      ["incomplete", numberText(leftOut.incomplete, 0), "a feature or a price is missing"],
      ...(isClassifier ? [["flat", numberText(leftOut.flat, 0), "neither up nor down, so not scored"]] : []),
    ],
    features: [
      ["Feature", isClassifier ? "Weight" : "Weight, bp", "Missing"],
      ...features.map(({ name, weight, missing }) => [
        name,
        numberText(weight && weight * (isClassifier ? 1 : 1e4), 3),
        numberText(missing, 0),
      ]),
    ],
    calibration: [
      [isClassifier ? "Calibration, % up" : "Calibration, bp", ...calibration.map((_, at) => String(at + 1))],
      ...(["forecast", "outcome"] as const).map((side) => [
        side,
        ...calibration.map((group) =>
          isClassifier ? numberText(100 * group[side], 1) : numberText(1e4 * group[side]),
        ),
      ]),
    ],
  };
}

function estimateText({ value, low, high }: Estimate, decimals: number): string {
  return `${numberText(value, decimals)} (${numberText(low, decimals)} to ${numberText(high, decimals)})`;
}

/** For a model that reads the user's columns. */
export function leakFindings({ score, scoreName }: TrainingReport): Finding[] {
  if (score.value < SUSPECT_SCORES[scoreName]) return [];
  const sentence = `So high a score mostly means that a column holds the outcome. If its rows bear the start of their period, add --extra-delay or known_at.`;
  return [{ check: "training", severity: "warning", sentence }];
}
