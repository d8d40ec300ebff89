// A single run of a model gets a pointer to `--repeat`.
import type { Finding } from "../../model/finding.ts";
import type { CheckedBacktest } from "../checked-backtest.ts";
import { ofServices } from "../model-calls/answers.ts";

export const REPEAT = "repeat";

/** For a backtest in which a model or a service has answered, and that was not repeated. */
const ONE_RUN: Finding = {
  check: REPEAT,
  severity: "not checked",
  sentence: "A model may answer differently each time: --repeat 5 measures that.",
};

/** Whether a strategy has had any usable answer from an adviser's model or from a service. */
export function hasAnswers({ record, answers }: CheckedBacktest): boolean {
  const isAdvised = record.advisers?.some(({ answered }) => answered > 0) === true;
  return isAdvised || ofServices(answers).some(({ content }) => content.error === undefined);
}

/** Adds the pointer to `--repeat`. */
export function asOneRun<Checked extends CheckedBacktest>(checked: Checked): Checked {
  const { record } = checked;
  return { ...checked, record: { ...record, findings: [...(record.findings ?? []), ONE_RUN] } };
}
