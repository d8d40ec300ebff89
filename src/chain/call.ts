import type { Address, Hex } from "viem";

/** What a transaction does, without sender, nonce or fees. */
export interface Call {
  readonly to: Address;
  readonly data?: Hex;
  /** In wei. */
  readonly value?: bigint;
}

/** The most gas that one transaction may use (EIP-7825). */
export const TRANSACTION_GAS_MAX = 16_777_216n;
