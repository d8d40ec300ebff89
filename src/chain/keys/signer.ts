import type { DatabaseSync } from "node:sqlite";
import { type Address, type Hex, type LocalAccount, parseTransaction, type TransactionSerializableEIP1559 } from "viem";

import { atomically, openDatabase } from "../database.ts";
import { amountText } from "../erc20.ts";
import { checkPolicy, type Policy, refuse, type Spending } from "./policy.ts";

export interface Signer {
  readonly address: Address;
  /** Takes and returns a serialised EIP-1559 transaction. @throws {TransactionRefused} if the policy forbids it */
  sign(unsigned: Hex): Promise<Hex>;
  close(): void;
}

export interface PolicySignerOptions {
  readonly account: LocalAccount;
  readonly policy: Policy;
  /** Where the day's spending is kept, so that a restart does not reset it. */
  readonly path: string;
  readonly nowMs?: () => number;
}

const DAY_MS = 86_400_000;

// Amounts are text because they exceed 64 bits. `totals` is the sum of `spent`.
const TABLES = `
  CREATE TABLE IF NOT EXISTS spent (nonce INTEGER, asset TEXT, amount TEXT NOT NULL, at_ms INTEGER NOT NULL, PRIMARY KEY (nonce, asset)) STRICT;
  CREATE INDEX IF NOT EXISTS by_time ON spent (at_ms);
  CREATE TABLE IF NOT EXISTS totals (asset TEXT PRIMARY KEY, amount TEXT NOT NULL) STRICT`;

/** Holds a key, and signs only the transactions that its policy allows: never messages or permits. */
export class PolicySigner implements Signer {
  readonly address: Address;
  readonly #options: PolicySignerOptions;
  readonly #database: DatabaseSync;

  constructor(options: PolicySignerOptions) {
    this.address = options.account.address;
    this.#options = options;
    this.#database = openDatabase(options.path, TABLES);
  }

  async sign(unsigned: Hex): Promise<Hex> {
    const { account, policy, nowMs = Date.now } = this.#options;
    const transaction = parse(unsigned);
    const spendings = checkPolicy(policy, this.address, transaction);
    atomically(this.#database, () => {
      const expired = this.#database.prepare("DELETE FROM spent WHERE at_ms <= ? RETURNING *").all(nowMs() - DAY_MS);
      for (const { asset, amount } of expired) this.#addToTotal(asset as string, -BigInt(amount as string));
      for (const spending of spendings) this.#spend(transaction.nonce ?? 0, spending, nowMs());
    });
    return account.signTransaction(transaction);
  }

  close(): void {
    if (this.#database.isOpen) this.#database.close();
  }

  /** Only one transaction per nonce can be mined, so a replacement counts only for what it adds. */
  #spend(nonce: number, { asset, amount }: Spending, nowMs: number): void {
    const earlier = this.#amount("FROM spent WHERE nonce = ? AND asset = ?", nonce, asset.symbol);
    if (amount <= earlier) return;
    const total = this.#addToTotal(asset.symbol, amount - earlier);
    const limit = this.#options.policy.perDay.get(asset.symbol) ?? 0n;
    if (total > limit)
      refuse(`it would make ${amountText(asset, total)} in 24 hours, and perDay is ${amountText(asset, limit)}`);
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
