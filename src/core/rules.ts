/**
 * The editions of the rules by which files are read and backtests are run. A run stores its number, so that a rule can
 * be corrected and the run still replays.
 */
export const Rules = {
  /** Of every run that was stored without a number. */
  first: 1,
  /** Bars follow the market's sessions, results count from the end of the warm-up, and adjustment columns are used. */
  tradingDays: 2,
} as const;

export const CURRENT_RULES: number = Rules.tradingDays;

/** Whether a run follows what an edition has brought. @param rules the run's; today's if left out */
export function followsRules(rules: number | undefined, edition: number): boolean {
  return (rules ?? CURRENT_RULES) >= edition;
}
