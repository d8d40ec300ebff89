import type { InstrumentDescription } from "../../model/instrument-description.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { StoredSettings } from "../settings.ts";
import { rulesOfInstrument } from "../../core/stored-rules.ts";

export type VenueTerms = Pick<StoredSettings, "fee" | "makerFee" | "instruments" | "rulesOff">;
type Venue = Scenario["venues"][number];

/** The fees, multipliers, margins and hours under which a desk has traded at a venue, for a backtest. */
export function venueTermsOf({ exchange, fees, instruments }: Venue): VenueTerms {
  const fee = fees.takerBps / 1e4;
  const keepsBarsOfUtc = instruments.some(({ described }) => described?.dayEnds !== undefined && !described.opens);
  const rules = keepsBarsOfUtc && { rulesOff: ["session-bars"] as const };
  const isOfCoins = exchange !== undefined && instruments.every(({ multiplier }) => multiplier === undefined);
  if (isOfCoins || instruments.every(({ described }) => described === undefined)) {
    const hours = instruments.map((typed) => [typed.symbol, hoursOf(typed)] as const);
    const hasHours = hours.some(([, own]) => Object.keys(own).length > 0);
    return {
      fee,
      makerFee: fees.makerBps / 1e4,
      ...(hasHours && { instruments: [Object.fromEntries(hours)] }),
      ...rules,
    };
  }
  const rates = { rate: `${fees.takerBps}bp`, makerRate: `${fees.makerBps}bp` } as const;
  const all = instruments.map((typed): [string, InstrumentDescription] => {
    const { symbol, quote, multiplier = "1", described: { kind = "coin", margin, fees: own = rates } = {} } = typed;
    return [
      symbol,
      {
        kind,
        currency: quote,
        calendar: "always",
        multiplier,
        fees: own,
        ...hoursOf(typed),
        ...(margin && { margin }),
      },
    ];
  });
  return { fee, instruments: [Object.fromEntries(all)], ...rules };
}

function hoursOf(typed: Venue["instruments"][number]): InstrumentDescription {
  if (!rulesOfInstrument(typed)["market-hours"]) return {};
  const { timeZone, dayEnds, opens, reopens, breakFrom, calendar } = typed.described ?? {};
  return {
    ...(timeZone !== undefined && { timeZone }),
    ...(dayEnds !== undefined && { dayEnds }),
    ...(opens !== undefined && { opens }),
    ...(reopens !== undefined && { reopens }),
    // A week of such a market ends on Friday, for its strategy's indicators too.
    ...(opens !== undefined && calendar !== undefined && { calendar }),
    ...(breakFrom !== undefined && { breakFrom }),
  };
}
