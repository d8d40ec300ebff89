import type { Forecaster } from "../../agents/models/forecaster.ts";
import { isOfBook } from "../../agents/models/model-features.ts";
import { UserError } from "../../core/errors.ts";
import { RETRAIN_ROWS_MIN } from "../../learning/learner.ts";
import { plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import type { BacktestAgent } from "./backtest-agents.ts";

const OF_SIZES = new Set(["imbalance", "microprice", "orderFlow"]);

/** Without quotes, or without their sizes, features would be computed from made-up ones. @throws {UserError} */
export function checkModelData({ models = [] }: BacktestAgent, has: Readonly<Record<"ticks" | "book", boolean>>): void {
  for (const { name, forecaster } of models) {
    const unfed = Object.entries(forecaster?.task.features ?? {})
      .filter(([, feature]) => isOfBook(feature) && (!has.ticks || (!has.book && OF_SIZES.has(feature.kind))))
      .map(([feature]) => feature)
      .join(", ");
    if (unfed === "") continue;
    throw new UserError(
      has.ticks
        ? `the model ${name} needs an order book for ${unfed}: use a recording of one, after tradeswarm data import`
        : `the model ${name} needs quotes and trades for ${unfed}: use an imported recording with --market ticks`,
    );
  }
}

/** What a backtest's report must say about its agents' models. */
export function modelFindings(agents: readonly BacktestAgent[]): Finding[] {
  const findings: Finding[] = [];
  const all = agents.flatMap(({ models = [] }) => models);
  for (const [name, uses] of Map.groupBy(all, (model) => model.name)) {
    const [{ trained, forecaster }] = uses;
    if ((trained ?? forecaster) === undefined) {
      const sentence = `The file of the model ${name} does not say what it was trained on: make sure that it has not seen this period.`;
      findings.push({ check: "contamination", severity: "warning", sentence });
    }
    if (forecaster !== undefined)
      findings.push(
        forecastFinding(
          name,
          uses.flatMap((use) => use.forecaster ?? []),
        ),
      );
  }
  return findings;
}

function forecastFinding(name: string, forecasters: readonly Forecaster[]): Finding {
  const sum = (count: (learner: Forecaster["learner"]) => number): number =>
    forecasters.reduce((total, { learner }) => total + count(learner), 0);
  const [right, scored] = [sum(({ skill }) => skill.right), sum(({ skill }) => skill.right + skill.wrong)];
  const retrainings = sum((learner) => learner.retrainings);
  const missing = [...new Set(forecasters.flatMap((each) => each.missing))];
  const doubts = [
    missing.length > 0 && `By the end there was no value for ${missing.join(", ")}, and so no forecast.`,
    retrainings === 0 &&
      forecasters[0].task.retraining !== undefined &&
      `It was never retrained: that takes data for a whole retrain.window, with at least ${RETRAIN_ROWS_MIN} rows in it.`,
    forecasters.some(({ learner }) => learner.skill.hasDecayed) &&
      "By the end it was clearly worse than a constant forecast.",
  ].filter((doubt) => doubt !== false);
  const score =
    scored === 0
      ? "made no forecast that could be scored"
      : `had the direction right in ${((100 * right) / scored).toFixed(1)}% of ${plural(scored, "forecast")}`;
  const sentence = [
    `The model ${name} ${score}${retrainings > 0 ? `, over ${plural(retrainings, "retraining")}` : ""}.`,
    ...doubts,
  ].join(" ");
  return { check: "forecasts", severity: doubts.length > 0 || scored === 0 ? "warning" : "note", sentence };
}
