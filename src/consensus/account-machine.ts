import type { Units } from "../core/units.ts";
import type { ReplicatedMachine } from "./replica.ts";

/** The next nonce of an unknown account; no transaction has it. */
export const NO_NONCE = -1;

/**
 * A machine's result for a transaction. An account's next transaction uses its nonce and pays its fee whatever the
 * outcome, so it cannot be replayed; only `wrongNonce` changes nothing.
 */
export const LedgerAnswer = {
  applied: 0,
  /** The money that it moves is not there. */
  noFunds: 1,
  malformed: 2,
  tooManyAccounts: 3,
  /** It cannot pay its fee. */
  noFee: 4,
  /** It moves what is others', and its account may not. */
  notAllowed: 5,
  /** It states balances, and they are others here. */
  mismatch: 6,
  /** It is not the next of its account. */
  wrongNonce: 7,
} as const;

/** A machine with accounts, which sign its transactions and number them by nonces. It answers with a `LedgerAnswer`. */
export interface AccountMachine extends ReplicatedMachine {
  /** The nonce that the account's next transaction must have, or `NO_NONCE`. */
  nextNonce(account: number): number;
  /** The balance available for fees. */
  feeBudget(account: number): Units;
  /** Ends a block: its proposer gets the fees of its transactions, and the block reward. */
  endBlock(proposer: number, reward: Units): void;
}
