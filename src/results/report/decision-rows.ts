import { printable } from "../../core/printable.ts";
import type { DecisionTotals } from "../../desk-host/decision-log.ts";
import { countsText } from "./summary-section.ts";
import { countText } from "../../core/grouped.ts";
import { deskAdvisers } from "../performance/sources/desk-details.ts";
import type { DeskSummary } from "../summary/desk-summary.ts";
import { namesOfAgent } from "../../desk/model/agent-names.ts";

export function modelText({
  model,
  isStandIn,
  history,
}: Pick<DecisionTotals, "model" | "isStandIn" | "history">): string {
  return [
    isStandIn ? "scripted stand-in, not a language model" : model,
    ...(history?.isContaminated === true ? [isStandIn ? `contaminated for ${model}` : "contaminated"] : []),
    ...(history?.isAnonymised === true ? ["anonymised"] : []),
  ].join("; ");
}

export function modelCostText({
  tokens,
  costMicroUsd,
  isPriceUnknown,
}: Pick<DecisionTotals, "tokens" | "costMicroUsd" | "isPriceUnknown">): string {
  const usd = `${(costMicroUsd / 1e6).toFixed(4)} USD`;
  if (isPriceUnknown !== true) return `${usd} for ${countText(tokens)} tokens, included in the P&L`;
  return `unknown for ${countText(tokens)} tokens, ${costMicroUsd > 0 ? `only ${usd}` : "not"} in the P&L: state model.usdPerMillionTokens`;
}

/** What an AI trader's decisions came to. */
export function decisionRows(totals: DecisionTotals): readonly (readonly string[])[] {
  const { agent, decisions, abstentions, lastFailure, rung, refusedCalls, expectations, expectationsMet } = totals;
  return [
    [agent, modelText(totals)],
    ["  decisions", `${countText(decisions)}, with ${countText(refusedCalls)} tool calls refused`],
    ["  expectations met", `${countText(expectationsMet)} of ${countText(expectations)}`],
    ["  model cost", modelCostText(totals)],
    ...(lastFailure === null
      ? []
      : [
          ["  abstained", `${countsText(abstentions)}; rung at the end: ${rung}`],
          ["  last failure", printable(lastFailure)],
        ]),
  ];
}

/** A line for each AI trader and each adviser of a running desk. */
export function modelLines(desk: Pick<DeskSummary, "agents" | "aiTraders">): string[] {
  const traders = (desk.aiTraders ?? []).filter(({ adviser }) => adviser === undefined);
  const ofAdvisers = deskAdvisers([desk]).map(({ name, model, questions, answered, costUsd }) => {
    if (model === null) return `adviser ${name}: no model; ${countText(questions)} got otherwise`;
    const cost = costUsd === null ? "price unknown" : `${costUsd.toFixed(4)} USD`;
    return `adviser ${name}: ${model}; ${countText(answered)} answered, ${countText(questions - answered)} got otherwise; ${cost}`;
  });
  return [
    ...traders.map((each) => `${namesOfAgent(desk, each.agent).title}: ${modelText(each)}; rung: ${each.rung}`),
    ...ofAdvisers,
  ];
}
