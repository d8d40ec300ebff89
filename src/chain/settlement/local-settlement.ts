import { type Address, erc20Abi, keccak256, type LocalAccount, parseEther, toHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";

import { assert } from "../../core/assert.ts";
import type { Asset } from "../../model/listing.ts";
import type { Call } from "../call.ts";
import { SETTLEMENT } from "../compiled/settlement.ts";
import { TEST_TOKEN } from "../compiled/test-token.ts";
import { testTokenCall } from "../local/deploy-uniswap.ts";
import type { LocalChain } from "../local/local-chain.ts";
import { collectNets, type MatchedTrade, netTrades } from "./netting.ts";
import { SettlementContract } from "./settlement-contract.ts";

const SIGNATURES_LAST_SECONDS = 3600;
/** Keeps a block's transactions within its gas limit. */
const PENDING_MAX = 150;

/** The settlement contract on a local chain, with a test token for each asset and the keys of all traders. */
export class LocalSettlement {
  readonly contract: SettlementContract;
  readonly tokens: readonly Address[];
  private readonly chain: LocalChain;
  private readonly keys = new Map<Address, LocalAccount>();
  private readonly traders: LocalAccount[] = [];
  private pending = 0;

  /** The chain's deployer becomes owner and solver. */
  static async deploy(chain: LocalChain, assets: readonly Asset[]): Promise<LocalSettlement> {
    const address = await chain.deploy(SETTLEMENT, [chain.deployer.address, chain.deployer.address]);
    const tokens: Address[] = [];
    for (const { code, decimals } of assets) tokens.push(await chain.deploy(TEST_TOKEN, [code, code, decimals]));
    return new LocalSettlement(chain, new SettlementContract(chain, address), tokens);
  }

  private constructor(chain: LocalChain, contract: SettlementContract, tokens: readonly Address[]) {
    this.chain = chain;
    this.contract = contract;
    this.tokens = tokens;
  }

  /** Its key follows from its number, so it is no secret. */
  trader(number: number): LocalAccount {
    const trader = (this.traders[number] ??= privateKeyToAccount(keccak256(toHex(`trader ${number}`))));
    this.keys.set(trader.address, trader);
    return trader;
  }

  /** Mints the amounts, which the traders then deposit. */
  async deposit(holdings: readonly Holding[]): Promise<void> {
    for (const { trader, token, amount } of holdings) {
      await this.send(trader, [
        testTokenCall(token, "mint", [trader, amount]),
        ...this.contract.depositCalls(token, amount),
      ]);
    }
    await this.chain.mine();
  }

  /** Settles a batch by signed nets. @returns the gas used */
  async settle(trades: readonly MatchedTrade[]): Promise<number> {
    const { chain, contract } = this;
    const { call, dropped } = await collectNets(contract, trades, {
      deadline: Number((await chain.client.getBlock()).timestamp) + SIGNATURES_LAST_SECONDS,
      sign: (trader, net) => contract.signNet(this.keyOf(trader), net),
    });
    assert(dropped.size === 0, "every trader has deposited enough");
    return Number((await chain.execute(call)).gasUsed);
  }

  /** Empties the contract. @returns what each trader withdrew */
  async withdrawAll(): Promise<Holding[]> {
    const { chain, contract } = this;
    const withdrawn = [];
    for (const token of this.tokens) {
      for (const trader of this.keys.keys()) {
        const amount = await contract.balanceOf({ token, trader });
        if (amount > 0n) await this.send(trader, [contract.withdrawCall(token, amount)]);
        withdrawn.push({ trader, token, amount });
      }
      await chain.mine();
      const left = await chain.client.readContract({
        address: token,
        abi: erc20Abi,
        functionName: "balanceOf",
        args: [contract.address],
      });
      assert(left === 0n, "the traders' balances add up to what the contract held");
    }
    return withdrawn;
  }

  private async send(trader: Address, calls: readonly Call[]): Promise<void> {
    await this.chain.control.setBalance({ address: trader, value: parseEther("100") });
    for (const call of calls) {
      await this.chain.send(call, this.keyOf(trader));
      if (++this.pending % PENDING_MAX === 0) await this.chain.mine();
    }
  }

  private keyOf(trader: Address): LocalAccount {
    const key = this.keys.get(trader);
    assert(key !== undefined, "the address is that of a trader");
    return key;
  }
}

export interface Holding {
  readonly trader: Address;
  readonly token: Address;
  readonly amount: bigint;
}

/** The smallest deposits with which no balance is negative after any of the batches. */
export function depositsNeeded(batches: readonly (readonly MatchedTrade[])[]): Holding[] {
  const owed = new Map<string, bigint>();
  const needed = new Map<string, Holding>();
  for (const { tokens, nets } of batches.map(netTrades)) {
    for (const [trader, changes] of nets) {
      for (const [index, token] of tokens.entries()) {
        const key = trader + token;
        const amount = (owed.get(key) ?? 0n) - changes[index];
        owed.set(key, amount);
        if (amount > (needed.get(key)?.amount ?? 0n)) needed.set(key, { trader, token, amount });
      }
    }
  }
  return [...needed.values()];
}
