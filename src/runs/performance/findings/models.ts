import type { DecisionTotals } from "../../../trading/decision-log.ts";
import type { Finding } from "../track-record.ts";

/** What every report of a run with AI traders must say about their models. */
export function modelCaveats(traders: readonly Pick<DecisionTotals, "model" | "isStandIn" | "history">[]): {
  stamps: string[];
  findings: Finding[];
} {
  const byStamp = new Map<string, Finding>();
  for (const { model, isStandIn, history } of traders) {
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
