import type { Units } from "../../core/units.ts";
import { LOSS_KINDS, LOSS_LIMITS, type LossKind } from "../model/limits.ts";
import { HOUSE } from "../model/roster.ts";
import type { Scope } from "../model/scope.ts";
import { ownBudgetIn } from "./budget.ts";
import type { RiskDesk } from "./risk-desk.ts";

/** The loss at which a scope may only reduce: the stricter of its limits in money and as a share. Undefined without either. */
export function lossLimit(desk: RiskDesk, scope: Scope, kind: LossKind): Units | undefined {
  const moneyUnits = scope.limits[LOSS_LIMITS[kind].money];
  const millionths = scope.limits[LOSS_LIMITS[kind].share];
  if (millionths === undefined) return moneyUnits;
  // At least one unit, because the base is 0 until the accounts are known, and nothing is lost then.
  const shareUnits = Math.max(1, Math.floor((lossBase(desk, scope, kind) * millionths) / 1e6));
  return Math.min(moneyUnits ?? Infinity, shareUnits);
}

/** Written so that a NaN equity counts as lost. */
export function isLossReached(desk: RiskDesk, scope: Scope, kind: LossKind): boolean {
  const limit = lossLimit(desk, scope, kind);
  return limit !== undefined && !(desk.equity[kind](scope.number) < limit);
}

export function isAtLossLimit(desk: RiskDesk, scope: Scope): boolean {
  return LOSS_KINDS.some((kind) => isLossReached(desk, scope, kind));
}

export function hasLossLimit({ limits }: Scope): boolean {
  return Object.values(LOSS_LIMITS).some(({ money, share }) => (limits[money] ?? limits[share]) !== undefined);
}

/** What a share is taken of: the scope's capital at the day's start, or at its peak. */
export function lossBase(desk: RiskDesk, scope: Scope, kind: LossKind): Units {
  const equityUnits = kind === "dailyLoss" ? desk.equity.dayStart(scope.number) : desk.equity.peak(scope.number);
  return equityUnits + capitalOffset(desk, scope);
}

/**
 * What turns a scope's equity into the capital that it trades with. An equity that is only a profit lacks the desk's
 * opening capital, and an account's equity may include money beyond the budget.
 */
function capitalOffset(desk: RiskDesk, scope: Scope): Units {
  const { equity, budget, roster, scopes } = desk;
  const { kind, number } = scope;
  const own = ownBudgetIn(desk, scope);
  if (own !== undefined) return own.units;

  // Scopes are valued at different moments during the day, so they are compared at its start.
  let profitUnits = 0;
  for (const agent of roster.agents.keys()) if (agent !== HOUSE) profitUnits += equity.dayStart(agent);

  const isAccount = kind === "portfolio" || kind === "venue";
  if (!isAccount) return budget?.units ?? equity.dayStart(scopes.portfolio.number) - profitUnits;
  return budget === undefined ? 0 : Math.min(0, budget.units + profitUnits - equity.dayStart(number));
}
