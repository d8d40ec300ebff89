import type { InstrumentFilters } from "../connector.ts";

/** Replaces an instrument's assumed rates, if the real ones are known. */
export function withFeeRates(
  filters: InstrumentFilters,
  rates: Pick<InstrumentFilters, "makerFee" | "takerFee"> | undefined,
): InstrumentFilters {
  return rates === undefined ? filters : { ...filters, ...rates, feesAssumedFrom: undefined };
}

/** A line for each pair of rates that is only assumed. */
export function assumedFeeLines(instruments: readonly InstrumentFilters[]): string[] {
  const assumed = instruments.filter(({ feesAssumedFrom }) => feesAssumedFrom !== undefined);
  const lines = assumed.map(({ makerFee, takerFee, feesAssumedFrom }) =>
    takerFee === undefined
      ? `no fees are assumed, because ${feesAssumedFrom} knows none`
      : `fees are assumed to be ${percentText(makerFee)} for makers and ${percentText(takerFee)} for takers, from ${feesAssumedFrom}`,
  );
  return [...new Set(lines)];
}

function percentText(fraction = "0"): string {
  return `${Number(`${fraction}e2`)}%`;
}
