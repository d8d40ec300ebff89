import { randomUUID } from "node:crypto";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Address, encodeFunctionData, erc20Abi, type Hash, type Hex } from "viem";
import { privateKeyToAccount } from "viem/accounts";

import { UserError } from "../../core/errors.ts";
import type { Call } from "../call.ts";
import { approveCall, type Token, transferCall } from "../erc20.ts";
import { ChainError } from "../errors.ts";
import { readKeyFile } from "../keys/key-file.ts";
import type { Amounts } from "../keys/policy.ts";
import { connectSigner } from "../keys/signer-socket.ts";
import { PolicySigner, type Signer } from "../keys/signer.ts";
import { LOCAL_CHAIN_IDS } from "../local/anvil.ts";
import { devAccount } from "../local/dev-accounts.ts";
import type { Endpoints } from "../rpc/endpoints.ts";
import type { SettlementOrder } from "../settlement/settlement-contract.ts";
import { type Outcome, TransactionJournal } from "../transactions/journal.ts";
import { totalOf } from "../transactions/reserves.ts";
import { TransactionSender, type SenderOptions } from "../transactions/sender.ts";
import { endpointsOf, verifyChain } from "./connect.ts";
import type { WalletSettings } from "./settings.ts";

export const KEY_FILE = "key.json";
export const POLL_MS = 500;

export type OpenSettings = WalletSettings & Pick<SenderOptions, "maySend">;
type Log = (text: string) => void;

/** One account on one verified chain: its signer, tokens and transactions. */
export class Wallet {
  readonly address: Address;
  readonly settings: WalletSettings;
  readonly endpoints: Endpoints;
  readonly sender: TransactionSender;
  readonly #signer: Signer;
  readonly #log: Log;

  /** Verifies the chain before it touches the key. @throws {UserError} */
  static async open(settings: OpenSettings, log: Log): Promise<Wallet> {
    const endpoints = endpointsOf(settings, log);
    await verifyChain(settings, endpoints);
    const signer =
      settings.signer === undefined
        ? unlockSigner(settings)
        : await connectSigner(resolve(settings.folder, settings.signer));
    return new Wallet(settings, endpoints, signer, log);
  }

  private constructor(settings: OpenSettings, endpoints: Endpoints, signer: Signer, log: Log) {
    const { address } = signer;
    const { confirmations, tipWei, coin, policy, maySend } = settings;
    this.address = address;
    this.settings = settings;
    this.endpoints = endpoints;
    this.#signer = signer;
    this.#log = log;
    const journal = new TransactionJournal(databasePath(settings, address, "transactions"));
    this.sender = new TransactionSender({
      ...policy,
      coin,
      confirmations,
      tipWei,
      address,
      signer,
      endpoints,
      journal,
      maySend,
      log,
    });
  }

  balanceOf({ symbol, address }: Token, blockHash: Hash): Promise<bigint> {
    return this.endpoints.agreed(`the balance of ${symbol}`, (client) =>
      client.readContract({ address, abi: erc20Abi, functionName: "balanceOf", args: [this.address], blockHash }),
    );
  }

  /** As it will be after the pending transactions. */
  async allowance(token: Token, spender: Address): Promise<bigint> {
    const input = encodeFunctionData({ abi: erc20Abi, functionName: "allowance", args: [this.address, spender] });
    const [{ isSuccess, data }] = await this.sender.preview([{ to: token.address, data: input }]);
    if (!isSuccess || data === "0x") throw new ChainError(`${token.symbol} does not answer allowance`);
    return BigInt(data);
  }

  /** The calls that set an exact allowance. Tokens like USDT need a reset to zero first. */
  async approvalCalls(token: Token, spender: Address, amount: bigint): Promise<Call[]> {
    const call = approveCall(token, spender, amount);
    // Tried twice, because a pending swap that fails leaves its allowance behind.
    const results = await this.sender.preview([call, call]);
    return results.every(({ isSuccess }) => isSuccess) ? [call] : [approveCall(token, spender, 0n), call];
  }

  /** Revokes what the pending transactions will leave of these allowances. @returns the ids of the requests */
  async revoke(tokens: readonly Token[], spender: Address): Promise<string[]> {
    const ids = [];
    for (const token of tokens) {
      if ((await this.allowance(token, spender)) === 0n) continue;
      const id = randomUUID();
      await this.sender.submit({ id, calls: [approveCall(token, spender, 0n)] });
      ids.push(id);
    }
    return ids;
  }

  /** Goes by balances, not by what the token returns: the receiver must get the whole amount, at no further cost. */
  transfer({ id, token, to, amount }: { id: string; token: Token; to: Address; amount: bigint }): Promise<void> {
    const changes = [
      { token, holder: to, least: amount },
      { token, holder: this.address, least: -amount },
    ];
    return this.sender.submit({
      id,
      calls: [transferCall(token, to, amount)],
      changes: to === this.address ? [] : changes,
    });
  }

  /** What `perDay` still allows, reserves included. */
  room(): Promise<Amounts> {
    return this.#signer.room();
  }

  /** Signs an order for a `Settlement` contract that has `signOrder` among its methods. */
  signOrder(contract: Address, order: SettlementOrder): Promise<Hex> {
    return this.#signer.signOrder(contract, order, totalOf(this.sender.reservations));
  }

  /** Polls, through outages too, until a submitted request has got that far. */
  async waitFor(id: string, state: "mined" | "final"): Promise<Outcome> {
    for (let logged = ""; ; await sleep(POLL_MS)) {
      await this.sender.poll().catch((error: unknown) => {
        if (!(error instanceof ChainError)) throw error;
        if (error.message !== logged) this.#log((logged = error.message));
      });
      const status = this.sender.status(id);
      if (status === undefined) throw new UserError(`no request has the id ${id}`);
      if (status.state === "final" || status.state === state) return status;
    }
  }

  async close(): Promise<void> {
    await this.sender.close();
    this.#signer.close();
  }
}

/** The wallet's key in this process, behind its policy. @throws {UserError} */
export function unlockSigner(settings: WalletSettings): PolicySigner {
  const { folder, chainId, policy } = settings;
  const account =
    settings.devAccount === undefined
      ? privateKeyToAccount(readKeyFile(join(folder, KEY_FILE)))
      : devAccount(settings.devAccount);
  if (
    !LOCAL_CHAIN_IDS.includes(chainId) &&
    Array.from({ length: 10 }, (_, index) => devAccount(index).address).includes(account.address)
  )
    throw new UserError(
      `the key of ${account.address} is public: it is allowed on chain ${LOCAL_CHAIN_IDS.join(" or ")} only, found ${chainId}`,
    );
  return new PolicySigner({ account, policy, path: databasePath(settings, account.address, "spending") });
}

/** Named after chain and account, so that editing either never mixes two histories. */
export function databasePath({ folder, chainId }: WalletSettings, account: Address, subject: string): string {
  return join(folder, `${subject}-${chainId}-${account.slice(2, 10).toLowerCase()}.db`);
}
