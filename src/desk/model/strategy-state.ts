/**
 * A strategy's mode. In shadow it decides as usual and sends nothing: its orders are filled by a virtual venue, and the
 * strategy is scored by them.
 */
export const STRATEGY_STATES = ["enabled", "shadow", "disabled"] as const;
export type StrategyState = (typeof STRATEGY_STATES)[number];
