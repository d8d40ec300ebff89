import type { DatabaseSync } from "node:sqlite";
import { type Address, type Hex, type LocalAccount, parseTransaction, type TransactionSerializableEIP1559 } from "viem";

import { DAY_MS } from "../../core/bar-interval.ts";
import { atomically, openDatabase } from "../database.ts";
import { amountText } from "../erc20.ts";
import { type SettlementOrder, typedOrder } from "../settlement/settlement-contract.ts";
import { type Amounts, checkOrder, checkPolicy, type Policy, refuse, type Spending } from "./policy.ts";

export interface Signer {
  readonly address: Address;
  /**
   * Takes and returns a serialised EIP-1559 transaction.
   * @throws {TransactionRefused} if the policy forbids it, or if it would leave less daily room than `kept`
   */
  sign(unsigned: Hex, kept?: Amounts): Promise<Hex>;
  /** Signs an order for a `Settlement` contract. What it sells counts as spent. */
  signOrder(contract: Address, order: SettlementOrder, kept?: Amounts): Promise<Hex>;
  /** What `perDay` still allows. */
  room(): Promise<Amounts>;
  /** Frees the tokens' room of a transaction that has failed for good. A signer in its own process takes nobody's word for that. */
  onFailed?(nonce: number): void;
  close(): void;
}

export interface PolicySignerOptions {
  readonly account: LocalAccount;
  readonly policy: Policy;
  /** Where the day's spending is kept, so that a restart does not reset it. */
  readonly path: string;
  readonly nowMs?: () => number;
}

// Amounts are text because they exceed 64 bits. `totals` is the sum of `spent`.
const TABLES = `
  CREATE TABLE IF NOT EXISTS spent (nonce INTEGER, asset TEXT, amount TEXT NOT NULL, at_ms INTEGER NOT NULL, PRIMARY KEY (nonce, asset)) STRICT;
  CREATE INDEX IF NOT EXISTS by_time ON spent (at_ms);
  CREATE TABLE IF NOT EXISTS totals (asset TEXT PRIMARY KEY, amount TEXT NOT NULL) STRICT`;

/** Holds a key, and signs only the transactions and orders that its policy allows: never other messages or permits. */
export class PolicySigner implements Signer {
  readonly address: Address;
  readonly #options: PolicySignerOptions;
  readonly #database: DatabaseSync;

  constructor(options: PolicySignerOptions) {
    this.address = options.account.address;
    this.#options = options;
    this.#database = openDatabase(options.path, TABLES);
  }

  async sign(unsigned: Hex, kept: Amounts = {}): Promise<Hex> {
    const { account, policy } = this.#options;
    const transaction = parse(unsigned);
    this.#book(() => transaction.nonce ?? 0, checkPolicy(policy, this.address, transaction), kept);
    return account.signTransaction(transaction);
  }

  async signOrder(contract: Address, order: SettlementOrder, kept: Amounts = {}): Promise<Hex> {
    const { account, policy } = this.#options;
    const spending = checkOrder(policy, contract, order);
    const typed = typedOrder(policy.chainId, contract, order);
    // Each order is booked under a negative number of its own, which no transaction's nonce can be.
    const lowest = this.#database.prepare("SELECT min(0, min(nonce)) AS nonce FROM spent");
    const signature = await account.signTypedData(typed);
    this.#book(() => Number(lowest.get()?.["nonce"] ?? 0) - 1, [spending], kept);
    return signature;
  }

  room(): Promise<Amounts> {
    const { policy, nowMs = Date.now } = this.#options;
    atomically(this.#database, () => this.#expire(nowMs()));
    const left = Array.from(
      policy.perDay,
      ([symbol, limit]) => [symbol, limit - this.#amount("FROM totals WHERE asset = ?", symbol)] as const,
    );
    return Promise.resolve(Object.fromEntries(left));
  }

  onFailed(nonce: number): void {
    const remove = this.#database.prepare("DELETE FROM spent WHERE nonce = ? AND asset = ? RETURNING amount");
    atomically(this.#database, () => {
      for (const { symbol } of this.#options.policy.tokens)
        for (const { amount } of remove.all(nonce, symbol)) this.#addToTotal(symbol, -BigInt(amount as string));
    });
  }

  #book(nonceOf: () => number, spendings: readonly Spending[], kept: Amounts): void {
    const { nowMs = Date.now } = this.#options;
    atomically(this.#database, () => {
      this.#expire(nowMs());
      for (const spending of spendings) this.#spend(nonceOf(), spending, nowMs(), kept[spending.asset.symbol]);
    });
  }

  #expire(nowMs: number): void {
    const expired = this.#database.prepare("DELETE FROM spent WHERE at_ms <= ? RETURNING *").all(nowMs - DAY_MS);
    for (const { asset, amount } of expired) this.#addToTotal(asset as string, -BigInt(amount as string));
  }

  close(): void {
    if (this.#database.isOpen) this.#database.close();
  }

  /** Only one transaction per nonce can be mined, so a replacement counts only for what it adds. */
  #spend(nonce: number, { asset, amount }: Spending, nowMs: number, kept = 0n): void {
    const earlier = this.#amount("FROM spent WHERE nonce = ? AND asset = ?", nonce, asset.symbol);
    if (amount <= earlier) return;
    const total = this.#addToTotal(asset.symbol, amount - earlier);
    const limit = this.#options.policy.perDay.get(asset.symbol) ?? 0n;
    if (total > limit)
      refuse(`it would make ${amountText(asset, total)} in 24 hours, and perDay is ${amountText(asset, limit)}`);
    if (total + kept > limit)
      refuse(
        `it would leave ${amountText(asset, limit - total)} of perDay, and ${amountText(asset, kept)} is reserved`,
      );
    this.#database.prepare("REPLACE INTO spent VALUES (?, ?, ?, ?)").run(nonce, asset.symbol, String(amount), nowMs);
  }

  #addToTotal(symbol: string, amount: bigint): bigint {
    const total = this.#amount("FROM totals WHERE asset = ?", symbol) + amount;
    this.#database.prepare("REPLACE INTO totals VALUES (?, ?)").run(symbol, String(total));
    return total;
  }

  #amount(clause: string, ...values: (string | number)[]): bigint {
    return BigInt((this.#database.prepare(`SELECT amount ${clause}`).get(...values)?.["amount"] ?? "0") as string);
  }
}

function parse(unsigned: Hex): TransactionSerializableEIP1559 {
  try {
    const transaction = parseTransaction(unsigned);
    if (transaction.type === "eip1559" && transaction.r === undefined) return transaction;
  } catch {
    // Refused below.
  }
  return refuse("expected an unsigned EIP-1559 transaction");
}
