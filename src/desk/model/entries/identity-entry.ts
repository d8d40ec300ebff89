import type { EarlierRoster } from "../roster.ts";

/** Whose entries a journal holds from here on: they name agents and markets by number, which mean something here only. */
export interface IdentityEntry extends EarlierRoster {
  readonly kind: "deskOpened";
  readonly markets: readonly string[];
  /** At exchanges: the markets' assets and the desk's reporting asset, with which the journal outlives its scenario. */
  readonly pairs?: readonly (readonly [base: string, quote: string])[];
  readonly reports?: string;
  /** By market: whether its bars shorter than a day count from its opening. Left out if none's do. */
  readonly barsFromOpening?: readonly boolean[] | undefined;
}
