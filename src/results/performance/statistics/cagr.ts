/**
 * Compound annual growth rate: (1 + total return)^(365 / days) − 1, over calendar days, as in Freqtrade.
 * Undefined for less than a day.
 */
export function cagr({ totalReturn, days }: { readonly totalReturn: number; readonly days: number }): number | null {
  const rate = (1 + totalReturn) ** (365 / days) - 1;
  return days >= 1 && Number.isFinite(rate) ? rate : null;
}
