import type { DecisionTotals } from "../../../desk-host/decision-log.ts";
import type { Finding } from "../../../model/finding.ts";

/** What every report of a run with AI traders must say about their models. */
export function modelCaveats(
  traders: readonly Pick<DecisionTotals, "model" | "isStandIn" | "history" | "hasAnswered" | "isPriceUnknown">[],
): {
  stamps: string[];
  findings: Finding[];
} {
  const byStamp = new Map<string, Finding>();
  for (const { model, isStandIn, history, hasAnswered, isPriceUnknown } of traders) {
    if (hasAnswered === false) {
      const sentence = `Every decision of ${model} failed, so these results say nothing about it: see its last failure.`;
      byStamp.set(`${model} gave no usable answer`, { check: "model", severity: "critical", sentence });
    }
    if (isPriceUnknown) {
      const sentence = `The price of ${model} is unknown, so the profit lacks its cost: state model.usdPerMillionTokens.`;
      byStamp.set(`cost of ${model} unknown`, { check: "model cost", severity: "warning", sentence });
    }
    if (isStandIn) {
      const sentence =
        "A scripted stand-in made the AI trader's decisions, so these results say nothing about a model.";
      byStamp.set("scripted stand-in, not a language model", { check: "stand-in", severity: "warning", sentence });
    }
    if (history?.isContaminated !== true) continue;
    const { isAnonymised, knowledgeEnds } = history;
    byStamp.set(`contaminated${isAnonymised ? " (anonymised)" : ""}: ${model} may remember this period`, {
      check: "contamination",
      severity: isAnonymised || isStandIn ? "warning" : "critical",
      sentence: `This period may be in the training data of ${model}: test on data after ${knowledgeEnds ?? "its knowledge cut-off"}.`,
    });
  }
  return { stamps: [...byStamp.keys()], findings: [...byStamp.values()] };
}
