// The margin of a venue that is net short. What a long leg gains at another venue does not help it.
import type { SharedAccount } from "./shared-account.ts";

/** A venue at one close. Money is in the account's currency. */
export interface ShortMargin {
  readonly venue: string;
  readonly atMs: number;
  readonly equity: number;
  readonly maintenance: number;
  /** Its shorts less its longs. */
  readonly shortValue: number;
  /** Of all venues. */
  readonly totalEquity: number;
}

type Standing = Pick<ShortMargin, "equity" | "maintenance" | "shortValue">;

/** The rise of all its prices at which the equity meets the maintenance margin, which grows with them. */
export function liquidationRise({ equity, maintenance, shortValue }: Standing): number {
  return (equity - maintenance) / (shortValue + maintenance);
}

export function afterRise({ equity, maintenance, shortValue }: Standing, rise: number): Omit<Standing, "shortValue"> {
  return { equity: equity - rise * shortValue, maintenance: (1 + rise) * maintenance };
}

/** Whether a smaller rise would liquidate the account now than at that earlier close. */
export function isTighter(account: SharedAccount, earlier: ShortMargin | undefined): boolean {
  // Running sums leave crumbs of a closed position.
  if (account.shortValue <= 1e-9 * account.equity || account.isBelowMargin) return false;
  return earlier === undefined || liquidationRise(account) < liquidationRise(earlier);
}
