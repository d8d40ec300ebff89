// What every report of a run with advisers says about them, in any mode.
import { OWN_FUNCTION } from "../../../agents/advice/own-service.ts";
import { HALTED, NO_MODEL } from "../../../agents/advice/question.ts";
import type { HistoryStamp } from "../../../agents/ai/history.ts";
import { namesText } from "../../../core/names-text.ts";
import { printable } from "../../../core/printable.ts";
import type { DecisionTotals } from "../../../desk-host/decision-log.ts";
import { moneyText, numberText, plural } from "../../../core/figure-text.ts";
import type { Finding } from "../../../model/finding.ts";
import { modelCaveats } from "./models.ts";
import type { ReportTable } from "../../report/table.ts";

const CAUSES: Readonly<Record<string, string>> = {
  brokenAnswer: "unreadable or out of bounds",
  promptCut: "with a cut prompt",
  tooSlow: "late",
  refused: "refused",
  serviceFailed: "failed",
  overBudget: "over the budget",
  halted: "during a halt",
};

/** One adviser's questions, over all symbols. Those of the warm-up do not count. */
export interface AdviserSummary {
  /** With its member, in a swarm. */
  readonly name: string;
  readonly model: string | null;
  readonly questions: number;
  readonly answered: number;
  /** How often `otherwise` held, by cause. */
  readonly otherwise: Readonly<Record<string, number>>;
  readonly lastFailure: string | null;
  readonly tokens: number;
  /** Null if the model's price is unknown. */
  readonly costUsd: number | null;
  /** Requests that were cut off, or whose server reported no usage. They count at the most that they could take. */
  readonly worstCases: number;
  readonly history?: HistoryStamp;
}

export function adviserSummaries(
  all: readonly DecisionTotals[],
  memberOf: (agent: string) => string | undefined = () => undefined,
): AdviserSummary[] {
  const nameOf = ({ agent, adviser }: DecisionTotals): string => [memberOf(agent) ?? [], adviser].flat().join(".");
  const ofAdvisers = all.filter(({ adviser }) => adviser !== undefined);
  const groups = Map.groupBy(ofAdvisers, (totals) => `${nameOf(totals)} ${totals.model}`);
  return Array.from(groups.values(), (group) => summaryOf(nameOf(group[0]), group));
}

function summaryOf(name: string, group: readonly DecisionTotals[]): AdviserSummary {
  const [{ model, isStandIn, history }] = group;
  const sum = (field: "decisions" | "tokens" | "costMicroUsd" | "worstCases"): number =>
    group.reduce((total, each) => total + (each[field] ?? 0), 0);
  const otherwise: Record<string, number> = {};
  let answered = sum("decisions");
  for (const [kind, count] of group.flatMap(({ abstentions }) => Object.entries(abstentions))) {
    otherwise[kind] = (otherwise[kind] ?? 0) + count;
    answered -= count;
  }
  return {
    name,
    model: isStandIn ? null : model,
    questions: sum("decisions"),
    answered,
    otherwise,
    lastFailure: group.findLast(({ lastFailure }) => lastFailure !== null)?.lastFailure ?? null,
    tokens: sum("tokens"),
    worstCases: sum("worstCases"),
    costUsd: group.some(({ isPriceUnknown }) => isPriceUnknown) ? null : sum("costMicroUsd") / 1e6,
    ...(history && { history }),
  };
}

export function adviserCaveats(advisers: readonly AdviserSummary[]): ReturnType<typeof modelCaveats> {
  const { stamps, findings } = modelCaveats(
    advisers.flatMap(({ model, history, costUsd }) =>
      model === null || model === OWN_FUNCTION
        ? []
        : { model, isStandIn: false, ...(history && { history }), ...(costUsd === null && { isPriceUnknown: true }) },
    ),
  );
  const without = advisers.filter(({ model }) => model === null).map(({ name }) => name);
  if (without.length > 0) {
    stamps.push(`no model: ${namesText(without)} always answered with otherwise`);
    const sentence = `No model was asked, so each answer of ${namesText(without)} is its otherwise: name a model with --model.`;
    findings.push({ check: "advisers", severity: "warning", sentence });
  }
  return { stamps, findings: [...advisers.flatMap((adviser) => failureFindings(adviser)), ...findings] };
}

function failureFindings({ name, questions, answered, otherwise, lastFailure }: AdviserSummary): Finding[] {
  const failed = questions - answered;
  if (failed === 0 || NO_MODEL.kind in otherwise) return [];
  const causes = Object.entries(otherwise).map(([kind, count]) => `${numberText(count, 0)} ${CAUSES[kind] ?? kind}`);
  const remedy = "overBudget" in otherwise ? " --model-budget sets the day's budget." : "";
  return [
    {
      check: "advisers",
      severity: 2 * (failed - (otherwise[HALTED.kind] ?? 0)) > questions ? "critical" : "warning",
      sentence: `${numberText(failed, 0)} of ${plural(questions, "question")} to ${name} got otherwise (${causes.join(", ")}), the last with: ${printable(lastFailure ?? "")}.${remedy}`,
    },
  ];
}

export function advisersTable(advisers: readonly AdviserSummary[]): ReportTable {
  const worstCases = advisers.reduce((sum, each) => sum + each.worstCases, 0);
  const counting =
    worstCases === 0
      ? "equal questions count once"
      : `${plural(worstCases, "request")} without a bill at the worst case`;
  const services = advisers.filter(({ model }) => model === OWN_FUNCTION).length;
  const hasOnlyServices = services === advisers.length;
  return {
    title: hasOnlyServices ? "Services" : `Advisers${services > 0 ? " and services" : ""}`,
    remark: hasOnlyServices ? "a stated cost is in the profit" : `the cost is in the profit; ${counting}`,
    head: ["", "model", "questions", "otherwise", "tokens", "cost"],
    rows: advisers.map(({ name, model, questions, answered, tokens, costUsd }) => [
      name,
      model ?? "none",
      ...[questions, questions - answered].map((count) => numberText(count, 0)),
      model === OWN_FUNCTION ? "unknown" : numberText(tokens, 0),
      costUsd === null ? "unknown" : `${moneyText(costUsd)} USD`,
    ]),
  };
}
