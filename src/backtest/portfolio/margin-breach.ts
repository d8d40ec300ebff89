import { timeText } from "../../data/time/bar-time.ts";
import { moneyText, plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import type { BacktestVenue } from "../venues/backtest-venues.ts";

export const WORST_PRICES = "worst prices";

/** The first candle in which a venue's account would be liquidated with all of its positions at their worst prices. */
export interface MarginBreach {
  readonly venue: BacktestVenue;
  readonly openMs: number;
  /** At those prices, in the account's currency. */
  readonly equity: number;
  readonly maintenance: number;
  /** How many such candles the run has, with the first. */
  readonly candles: number;
}

export function breachFinding(
  { venue, openMs, equity, maintenance, candles }: MarginBreach,
  { currency, venues }: { readonly currency: string; readonly venues: number },
): Finding {
  const account = venues > 1 ? `The account at ${venue.name}` : "The account";
  const fate = venue.hasMarginCalls ? "had a margin call" : "been liquidated";
  const more = candles > 1 ? ` (and in ${plural(candles - 1, "later candle")})` : "";
  const sentence = `${account} may have ${fate} in the candle of ${timeText(openMs)}${more}. With all positions at their worst prices together, its equity was ${moneyText(equity)} ${currency} against a maintenance margin of ${moneyText(maintenance)}: test on finer candles, or hold less.`;
  return { check: WORST_PRICES, severity: "critical", sentence };
}
