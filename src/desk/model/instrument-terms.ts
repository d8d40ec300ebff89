import type { Nanos, Units } from "../../core/units.ts";
import type { FixedFees } from "../../model/order-fee.ts";
import type { DayEnd, LocalDays } from "../../model/trading-day.ts";
import type { TradingDays } from "../../core/trading-days.ts";

/** Of one lot: a share of its value, plus an amount of the quote asset. */
export interface LotMargin {
  readonly rate: number;
  readonly lotUnits: Units;
}

/** The share of a position's value that its equity must cover, where nothing else is stated. */
export const MAINTENANCE_RATE = 0.005;

/** What an instrument's description means for a desk. */
export interface InstrumentTerms {
  readonly initial?: LotMargin | undefined;
  readonly maintenance?: LotMargin | undefined;
  readonly fees: { readonly makerMillionths: number; readonly takerMillionths: number; readonly fixed?: FixedFees };
  readonly dayEnd?: DayEnd | undefined;
  /** Where its days or bars are not those of UTC. */
  readonly days?: TradingDays | undefined;
  /** The same for reports. */
  readonly localDays?: LocalDays | undefined;
  /** `endsNs` for a reader. */
  readonly ends?: string | undefined;
  /** When its first day begins and its last one ends, in time of the run, whose origin a desk may learn late. */
  readonly opensNs: () => Nanos;
  readonly endsNs: () => Nanos;
  /** From then on, not even a closing order is sent. */
  readonly expiresNs: () => Nanos;
  /** The next ex-date, and when the last session before it ends. Undefined for an instrument without splits. */
  readonly nextSplit?: ((nowNs: Nanos) => { readonly day: string; readonly eveEndsNs: Nanos } | undefined) | undefined;
  /** New shares for one old one, in the latest split whose eve has ended. */
  readonly lastSplit?: ((nowNs: Nanos) => number | undefined) | undefined;
  /** Whether it has breaks, weekends or holidays. */
  readonly hasPauses: boolean;
  /** When the present session began, or the next one begins. -Infinity if the market never pauses. */
  readonly sessionStartNs: (nowNs: Nanos) => Nanos;
}

/** The whole value, without a margin. */
export function marginOfLot(margin: LotMargin | undefined, valueUnits: Units): Units {
  return margin === undefined ? valueUnits : (margin.rate && margin.rate * valueUnits) + margin.lotUnits;
}

/** What a lot ties up, with a taker's fees by value and quantity. */
export function openingUnits({ initial, fees }: InstrumentTerms, valueUnits: Units): Units {
  const fee = { rate: fees.takerMillionths / 1e6, lotUnits: fees.fixed?.lotUnits ?? 0 };
  return marginOfLot(initial, valueUnits) + marginOfLot(fee, valueUnits);
}
