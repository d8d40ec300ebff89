import type { Units } from "../../core/units.ts";
import { LOSS_KINDS, LOSS_LIMITS, type LossKind } from "../model/limits.ts";
import { HOUSE } from "../model/roster.ts";
import type { Scope } from "../model/scope.ts";
import { ownBudgetIn } from "./budget.ts";
import type { RiskDesk } from "./risk-desk.ts";

/** A loss, and the loss at which its scope may only reduce. */
export interface LossUse {
  readonly found: Units;
  readonly limit: Units;
}

/** How a scope stands to the nearer of its limits in money and as a share. Undefined without either. */
export function lossUse(desk: RiskDesk, scope: Scope, kind: LossKind): LossUse | undefined {
  const moneyUnits = scope.limits[LOSS_LIMITS[kind].money];
  const millionths = scope.limits[LOSS_LIMITS[kind].share];
  const inMoney = moneyUnits === undefined ? undefined : { found: desk.equity[kind](scope.number), limit: moneyUnits };
  if (millionths === undefined) return inMoney;
  // At least one unit, because the base is 0 until the accounts are known, and nothing is lost then.
  const limit = Math.max(1, Math.floor((lossBase(desk, scope, kind) * millionths) / 1e6));
  const found = desk.equity.shareLoss(scope.number, kind);
  return inMoney !== undefined && inMoney.limit - inMoney.found < limit - found ? inMoney : { found, limit };
}

/** Written so that a NaN equity counts as lost. */
export function isLossReached(desk: RiskDesk, scope: Scope, kind: LossKind): boolean {
  const use = lossUse(desk, scope, kind);
  return use !== undefined && !(use.found < use.limit);
}

/** The whole loss in money at which a scope may only reduce. Undefined without a limit. */
export function lossLimit(desk: RiskDesk, scope: Scope, kind: LossKind): Units | undefined {
  const use = lossUse(desk, scope, kind);
  return use && use.limit + (desk.equity[kind](scope.number) - use.found);
}

export function isAtLossLimit(desk: RiskDesk, scope: Scope): boolean {
  return LOSS_KINDS.some((kind) => isLossReached(desk, scope, kind));
}

export function hasLossLimit({ limits }: Scope): boolean {
  return Object.values(LOSS_LIMITS).some(({ money, share }) => (limits[money] ?? limits[share]) !== undefined);
}

/** What a share is taken of: the scope's capital at the day's start, or at its peak. */
export function lossBase(desk: RiskDesk, scope: Scope, kind: LossKind): Units {
  return desk.equity.shareStart(scope.number, kind) + capitalOffset(desk, scope, profitAtDayStart(desk));
}

/** By scope: see `capitalOffset`. */
export function capitalOffsets(desk: RiskDesk): Units[] {
  const profitUnits = profitAtDayStart(desk);
  return desk.scopes.all.map((scope) => capitalOffset(desk, scope, profitUnits));
}

/** Scopes are valued at different moments during the day, so they are compared at its start. */
function profitAtDayStart({ equity, roster }: RiskDesk): Units {
  let profitUnits = 0;
  for (const agent of roster.agents.keys()) if (agent !== HOUSE) profitUnits += equity.dayStart(agent);
  return profitUnits;
}

/**
 * What turns a scope's equity into the capital that it trades with. An equity that is only a profit lacks the desk's
 * opening capital, and an account's equity may include money beyond the budget.
 */
function capitalOffset(desk: RiskDesk, scope: Scope, profitUnits: Units): Units {
  const { equity, budget, scopes } = desk;
  const { number } = scope;
  const own = ownBudgetIn(desk, scope);
  if (own !== undefined) return own.units - equity.lacking(number);
  if (isOfAccounts(scope))
    return budget === undefined ? 0 : Math.min(0, budget.units + profitUnits - equity.dayStart(number));
  if (budget === undefined) return equity.dayStart(scopes.portfolio.number) - profitUnits;
  return budget.units - equity.lacking(number);
}

/** Whether a scope's equity is what accounts hold. That of any other is a profit. */
export function isOfAccounts({ kind }: Scope): boolean {
  return kind === "portfolio" || kind === "venue";
}
