import { LUCK, type Luck } from "../../backtest/luck/luck.ts";
import { numberText, percentText } from "../../core/figure-text.ts";
import type { Results } from "../../results/performance/results.ts";
import type { Finding } from "../../model/finding.ts";
import { quantile } from "../../core/statistics/descriptive.ts";
import { wrap } from "../../results/report/results/results-text.ts";

/**
 * The verdict was asked for, so it gets a paragraph of its own, also if it is good.
 * @param told the doubts that stand above it, and are not repeated
 */
export function luckLines(luck: Luck | undefined, { findings }: Results, told: readonly Finding[] = []): string {
  if (luck === undefined) return "";
  const { sentence, scoreName, real, outcomes } = luck;
  const scores = outcomes.flatMap((outcome) => ("score" in outcome ? (outcome.score ?? []) : []));
  const text = real.score === real.totalReturn ? percentText : numberText;
  const median = `the median of those ${outcomes.length} histories`;
  const figures = `Its ${scoreName} is ${text(real.score)}, and ${median} is ${text(quantile(scores, 0.5))}.`;
  const caveats = findings.filter((each) => each.check === LUCK && each.sentence !== sentence);
  const isTold = (said: string): boolean => told.some((doubt) => doubt.sentence === said);
  const sentences = [
    `Luck: ${isTold(sentence) ? "its finding is among the doubts above." : sentence}`,
    ...(scores.length > 0 ? [figures] : []),
    ...caveats.map((each) => each.sentence).filter((each) => !isTold(each)),
  ];
  return `\n${sentences.flatMap((each) => wrap(each, 80)).join("\n")}\n\n`;
}

export function withoutLuck(results: Results): Results {
  return { ...results, findings: results.findings.filter(({ check }) => check !== LUCK) };
}
