import { FINDING_UNITS } from "../../agents/ai/tools/proposal.ts";
import type { DeniedReason } from "../../desk/model/denied-reason.ts";
import { DENIED_REASONS } from "../../desk/model/denied-reason.ts";
import type { Finding } from "../../desk/model/intent-outcome.ts";
import { scopeTitle } from "../../desk/monitor/scope-text.ts";
import type { RiskDesk } from "../../desk/risk/risk-desk.ts";
import { qtyText } from "../../desk/monitor/market-text.ts";
import { decimalsToShow, grouped } from "../../core/grouped.ts";

const MEANINGS = new Map(DENIED_REASONS.map(({ name, meaning }) => [name, meaning]));

/**
 * Why the risk stage cut or denied an order, with the limit and the value that broke it.
 * @param market the order's; a backtest's risk stage has only one
 */
export function explanation(
  risk: RiskDesk,
  rule: DeniedReason,
  finding: Readonly<Finding> | undefined,
  market = 0,
): string {
  const meaning = `${MEANINGS.get(rule)}${finding?.scope ? ` Scope: ${scopeTitle(finding.scope)}.` : ""}`;
  const unit = FINDING_UNITS[rule];
  if (unit === undefined || finding === undefined || !Number.isSafeInteger(Math.round(finding.found + finding.limit)))
    return meaning;
  const { code, decimals } = risk.listing.assets.assets[risk.valuation.reportingAsset];
  const text = (value: number): string => {
    if (unit === "lots") return qtyText(risk, market, Math.round(value));
    if (unit === "millionths") return `${Number((value / 10_000).toPrecision(3))}%`;
    if (unit !== "money") return String(Math.round(value));
    const amount = value / 10 ** decimals;
    return `${grouped(amount.toFixed(decimalsToShow(amount)))} ${code}`;
  };
  return `${meaning} Found ${text(finding.found)}, allowed ${text(finding.limit)}.`;
}
