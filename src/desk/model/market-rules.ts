import type { Lots, Units } from "../../core/units.ts";

/** Which quotes an exchange moves: all, or only those without any fill. */
export type QuoteMoves = "always" | "unfilled";

/**
 * What a real exchange allows in a market at present, in the desk's numbers. A venue that states rules also says that
 * the account is an ordinary one: its owner and the exchange trade on it and move money, and the desk follows.
 */
export interface MarketRules {
  readonly market: number;
  /** On `spot` an order locks the coins that it sells. A `contract` has a position. */
  readonly kind: "spot" | "contract";
  /** The venue does not keep a contract's closing orders within the position, so two for the same lots can both fill. */
  readonly lacksReduceOnly?: boolean | undefined;
  /** Nothing keeps an order from taking effect long after it was sent, so "no such order" is never a proof. */
  readonly takesLateOrders?: boolean | undefined;
  /** It may be a share, whose broker changes the position at a split without any report. */
  readonly maySplit?: boolean | undefined;
  /** Its feed has quotes alone. */
  readonly lacksTrades?: boolean | undefined;
  /** Whether a stop can rest there, and whether it can share its coins with a target. */
  readonly stops: "none" | "alone" | "withTarget";
  /** How many of them the account may have in the market, if that is known. */
  readonly stopsMax?: number | undefined;
  /** Whether an order may have `supersedes`. */
  readonly replacesStops?: boolean | undefined;
  /** Whether a purchase may have `carries`. */
  readonly carriesStops?: boolean | undefined;
  /** Set if a quote can get another price and size in one request. */
  readonly moves?: QuoteMoves | undefined;
  /** The exchange's word for the market's state, if it does not trade. */
  readonly haltedAs?: string | undefined;
  /** Quantities are multiples of this. It is above 1 after the exchange has made its lot coarser. */
  readonly stepLots: Lots;
  readonly lotsMin: Lots;
  /** The most for one order of any type. */
  readonly lotsMax: Lots;
  /** In the quote asset. */
  readonly notionalUnitsMin: Units;
  /** Whether reduce-only orders may be worth less than that. */
  readonly exemptsReduceOnly: boolean;
  /** The account's fee rates, if the exchange tells them. */
  readonly makerMillionths?: number | undefined;
  readonly takerMillionths?: number | undefined;
}

/** The most of so many lots that an order may close, given the value of one; 0 if the exchange would refuse them. */
export function closableUnder(rules: MarketRules, lots: Lots, unitsOfLot: Units): Lots {
  const whole = onStep(rules, lots);
  return whole >= rules.lotsMin && (rules.exemptsReduceOnly || whole * unitsOfLot >= rules.notionalUnitsMin)
    ? whole
    : 0;
}

export function onStep({ stepLots, lotsMax }: MarketRules, lots: Lots): Lots {
  const most = Math.min(lots, lotsMax);
  return most - (most % stepLots);
}

/** Whether the venue keeps closing orders from opening a position. */
export function hasReduceOnly(rules: MarketRules | undefined): boolean {
  return rules?.kind === "contract" && rules.lacksReduceOnly !== true;
}
