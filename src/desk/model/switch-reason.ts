/** Why a strategy was switched. Codes never change, because journals have them. */
const table = {
  requested: [1, "Requested by a command or by the scenario."],
  loss: [2, "It has lost as much as its criteria allow since it was last enabled."],
  fillRate: [3, "Too small a part of what it ordered was filled."],
  slippage: [4, "It paid too much beyond the mid at which it decided."],
  errorRate: [5, "Venues have rejected too many of its orders."],
} as const satisfies Record<string, readonly [code: number, meaning: string]>;

export type SwitchReason = keyof typeof table;

export interface SwitchReasonEntry {
  readonly code: number;
  readonly name: SwitchReason;
  readonly meaning: string;
}

/** All reasons, by code, from which their table in the docs is made. */
export const SWITCH_REASONS: readonly SwitchReasonEntry[] = Object.entries(table).map(([name, [code, meaning]]) => ({
  code,
  name: name as SwitchReason,
  meaning,
}));
