import { z } from "zod";

/** What an account must have to trade a symbol on spot: one permission of each set. */
export const permissionSetsField = z.array(z.array(z.string())).catch([]);
/** The part of spot's answer about an account that says what it may trade. */
export const accountRights = { canTrade: z.boolean().default(true), permissions: z.array(z.string()).catch([]) };
export const CANNOT_TRADE = "the account cannot trade: Binance shows canTrade as false";

/** See `AccountFacts.forbidden`. An account that shows no permissions proves nothing. */
export function forbiddenOnSpot(
  { canTrade, permissions }: { readonly canTrade: boolean; readonly permissions: readonly string[] },
  symbols: readonly { readonly symbol: string; readonly permissionSets: readonly (readonly string[])[] }[],
): string[] {
  if (!canTrade) return [CANNOT_TRADE];
  if (permissions.length === 0) return [];
  const isLacking = (set: readonly string[]): boolean =>
    set.length > 0 && !set.some((each) => permissions.includes(each));
  return symbols
    .filter(({ permissionSets }) => permissionSets.some(isLacking))
    .map(
      ({ symbol }) => `${symbol} is not permitted for this account, whose permissions are ${permissions.join(", ")}`,
    );
}
