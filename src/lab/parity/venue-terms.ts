import { Rules } from "../../core/rules.ts";
import type { InstrumentDescription } from "../../model/instrument-description.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { BacktestSettings } from "../backtest/settings.ts";

export type VenueTerms = Pick<BacktestSettings, "fee" | "makerFee" | "instruments" | "rules">;

/** The fees, multipliers and margins under which a desk has traded at a venue, for a backtest. */
export function venueTermsOf({ exchange, fees, instruments }: Scenario["venues"][number]): VenueTerms {
  const fee = fees.takerBps / 1e4;
  const isOfCoins = exchange !== undefined && instruments.every(({ multiplier }) => multiplier === undefined);
  if (isOfCoins || instruments.every(({ described }) => described === undefined))
    return { fee, makerFee: fees.makerBps / 1e4 };
  const rates = { rate: `${fees.takerBps}bp`, makerRate: `${fees.makerBps}bp` } as const;
  const all = instruments.map(
    ({ symbol, quote, multiplier = "1", described = {}, keepsHours }): [string, InstrumentDescription] => {
      const { kind = "coin", margin, fees: own = rates, timeZone, dayEnds, opens, breakFrom } = described;
      const days = keepsHours && {
        ...(timeZone !== undefined && { timeZone }),
        ...(dayEnds !== undefined && { dayEnds }),
        ...(opens !== undefined && { opens }),
        ...(breakFrom !== undefined && { breakFrom }),
      };
      return [
        symbol,
        { kind, currency: quote, calendar: "always", multiplier, fees: own, ...days, ...(margin && { margin }) },
      ];
    },
  );
  const keepsBarsOfUtc = instruments.some(({ described = {} }) => described.dayEnds !== undefined && !described.opens);
  return { fee, instruments: [Object.fromEntries(all)], ...(keepsBarsOfUtc && { rules: Rules.first }) };
}
