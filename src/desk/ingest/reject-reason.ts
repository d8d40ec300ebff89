/** Why a message of a feed was refused. Codes are stable: journals and metrics keep them. */
const table = {
  unreadable: [1, "The adapter could not make anything of it."],
  unknownInstrument: [2, "It names an instrument that the desk does not trade."],
  badTime: [3, "A time is missing or no number."],
  badSequence: [4, "A sequence number is not a whole number."],
  badPrice: [5, "A price is missing, not above 0, or between two ticks."],
  badQuantity: [6, "A quantity is missing, not above 0, or between two lots."],
  badField: [7, "Another field is missing, or none of the values that it may have."],
  tooLarge: [8, "It has more levels than a message may have."],
  crossed: [9, "The best bid is above the best ask while the instrument trades. Equal prices are fine."],
  badChecksum: [10, "The book does not have the checksum that the venue sent with it."],
} as const satisfies Readonly<Record<string, readonly [code: number, meaning: string]>>;

export type RejectReason = keyof typeof table;

export interface RejectReasonEntry {
  readonly code: number;
  readonly name: RejectReason;
  readonly meaning: string;
}

export const REJECT_REASONS: readonly RejectReasonEntry[] = Object.entries(table).map(([name, [code, meaning]]) => ({
  code,
  name: name as RejectReason,
  meaning,
}));
