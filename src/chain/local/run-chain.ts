import type { Address, Hash, Hex, LocalAccount } from "viem";
import { concat, keccak256, pad, toHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { assert } from "../../core/assert.ts";
import type { BlockPlan, MinedBlock, PlannedChange, PlannedPool, PlannedSwap, Receipt } from "../block-plan.ts";
import { RUN_TOKEN_DECIMALS } from "../block-plan.ts";
import type { Call } from "../call.ts";
import { SHARE_ROUTER } from "../compiled/share-router.ts";
import { TEST_TOKEN } from "../compiled/test-token.ts";
import { netTransfers } from "../erc20.ts";
import type { UniswapContracts } from "../uniswap/abi.ts";
import { addV3LiquidityCall, positionsOf, removeV3LiquidityCall, withdrawalOf } from "../uniswap/liquidity.ts";
import type { Pool } from "../uniswap/pool.ts";
import { isToken0 } from "../uniswap/pool.ts";
import { readPool } from "../uniswap/read-pool.ts";
import { swapCall } from "../uniswap/swaps.ts";
import { createPool, deployUniswap } from "./deploy-uniswap.ts";
import { LocalChain } from "./local-chain.ts";

/** Every run starts at 2026-01-01 on the chain's clock, a day after the genesis block. */
const START_SECONDS = 1_767_225_600;
const SWAP_GAS_MAX = 5_000_000n;
/** The run's ledger decides what an account can afford, so a wallet never runs dry. */
const WALLET_FUNDS = 1n << 160n;
/** Where OpenZeppelin's ERC20 keeps its two mappings. */
const BALANCES_SLOT = "0x00";
const ALLOWANCES_SLOT = "0x01";
/** The same in a V2 pool. */
const SHARES_SLOT = "0x01";
const SHARE_ALLOWANCES_SLOT = "0x02";

interface Wallet {
  readonly account: LocalAccount;
  nonce: number;
}

/** The chain of a run. Times, nonces, fees and order are all set, so the same plans give the same state roots. */
export class RunChain {
  /** By number. */
  readonly blocks: MinedBlock[] = [];
  readonly #node: LocalChain;
  readonly #contracts: UniswapContracts;
  readonly #tokens = new Map<string, Address>();
  readonly #pools: Pool[] = [];
  /** By the pools whose shares are traded. */
  readonly #shareRouters = new Map<Address, Address>();
  readonly #wallets = new Map<string, Wallet>();
  /** By `positionKey`. */
  readonly #tokenIds = new Map<string, bigint>();

  static async start(pools: readonly PlannedPool[]): Promise<RunChain> {
    // Without these flags anvil keeps every block's state and transactions, and spills them into the home directory.
    const flags = ["--prune-history", "--transaction-block-keeper=64"];
    const node = await LocalChain.start({ genesisSeconds: START_SECONDS - 86_400, flags });
    try {
      await node.control.setBlockTimestampInterval({ interval: 1 });
      const chain = new RunChain(node, await deployUniswap(node));
      await chain.#createPools(pools);
      return chain;
    } catch (error) {
      await node.stop();
      throw error;
    }
  }

  private constructor(node: LocalChain, contracts: UniswapContracts) {
    this.#node = node;
    this.#contracts = contracts;
  }

  stop(): Promise<void> {
    return this.#node.stop();
  }

  async mine({ seconds, baseFeeWei, transactions }: BlockPlan): Promise<void> {
    const { client, control, chainId } = this.#node;
    await control.setNextBlockBaseFeePerGas({ baseFeePerGas: baseFeeWei });
    await control.setNextBlockTimestamp({ timestamp: BigInt(START_SECONDS + seconds) });
    const hashes: Hash[] = [];
    for (const { sender, priorityFeeWei, swap, change } of transactions) {
      const wallet = this.#wallets.get(sender) ?? (await this.#openWallet(sender));
      const { address } = wallet.account;
      if (change?.offered !== undefined) await this.#fund([allowanceSlot(address, this.#contracts.v3Positions)]);
      const serializedTransaction = await wallet.account.signTransaction({
        to: address,
        ...(swap && this.#callOf(swap, address)),
        ...(change && this.#changeCall(change, address, seconds)),
        chainId,
        nonce: wallet.nonce++,
        gas: SWAP_GAS_MAX,
        maxFeePerGas: baseFeeWei + priorityFeeWei,
        maxPriorityFeePerGas: priorityFeeWei,
      });
      hashes.push(await client.sendRawTransaction({ serializedTransaction }));
    }
    await this.#node.mine();
    const receipts: Receipt[] = [];
    for (const [place, hash] of hashes.entries()) {
      const { from, gasUsed, logs } = await client.getTransactionReceipt({ hash });
      const minted = positionsOf(logs).at(0);
      const { swap, change } = transactions[place];
      const received = netTransfers(logs, from);
      const changes = swap?.route.tokens.map((token) => received[token]) ?? [];
      const [paid, amountOut = 0n] = [changes.at(0), changes.at(-1)];
      if (minted && change) this.#tokenIds.set(positionKey(from, change), minted.tokenId);
      receipts.push({
        gas: Number(gasUsed),
        ...(paid !== undefined && { swapped: { amountIn: -paid, amountOut } }),
        ...(minted && { moved: { amount0: minted.amount0, amount1: minted.amount1 } }),
        ...withdrawalOf(logs),
      });
    }
    this.blocks.push({ number: this.blocks.length, stateRoot: (await client.getBlock()).stateRoot, receipts });
  }

  #callOf(swap: PlannedSwap, recipient: Address): Call {
    const [v2Router = this.#contracts.v2Router] = swap.route.tokens.flatMap(
      (token) => this.#shareRouters.get(token) ?? [],
    );
    const deadline = BigInt(START_SECONDS + swap.deadlineSeconds);
    return swapCall({ ...this.#contracts, v2Router }, { ...swap, recipient, deadline });
  }

  #changeCall(change: PlannedChange, recipient: Address, blockSeconds: number): Call {
    const { position, offered, least } = change;
    const pool = this.#pools[change.pool];
    assert(pool.version === 3, "only V3 has positions");
    const deadline = BigInt(START_SECONDS + blockSeconds);
    const terms = { ...position, amount0Min: least.amount0, amount1Min: least.amount1, recipient, deadline };
    if (offered !== undefined) return addV3LiquidityCall(this.#contracts, { ...pool, ...terms, ...offered });
    const tokenId = this.#tokenIds.get(positionKey(recipient, change));
    assert(tokenId !== undefined, "a position is opened before it is closed");
    return removeV3LiquidityCall(this.#contracts, { ...terms, tokenId });
  }

  async #createPools(planned: readonly PlannedPool[]): Promise<void> {
    const { client } = this.#node;
    const pools: NonNullable<MinedBlock["pools"]>[number][] = [];
    for (const pool of planned) {
      const tokens = [await this.#tokenOf(pool.base), await this.#tokenOf(pool.quote)] as const;
      const key = await createPool(this.#node, this.#contracts, { ...pool, tokens });
      if (pool.tradesShares) this.#shareRouters.set(key.address, await this.#node.deploy(SHARE_ROUTER));
      const shareRouter = this.#shareRouters.get(key.address);
      // The position's edges are rounded outwards, by less than the widest tick spacing.
      const state = await readPool(client, key, { tickRadius: pool.tickRadius + 200, shareRouter });
      this.#pools.push(state);
      pools.push({ state, isBaseToken0: isToken0(...tokens) });
    }
    this.blocks.push({ number: 0, stateRoot: (await client.getBlock()).stateRoot, receipts: [], pools });
  }

  async #tokenOf(symbol: string): Promise<Address> {
    const token =
      this.#tokens.get(symbol) ?? (await this.#node.deploy(TEST_TOKEN, [symbol, symbol, RUN_TOKEN_DECIMALS]));
    this.#tokens.set(symbol, token);
    return token;
  }

  /** Writes balances and allowances into the state, so that blocks hold nothing but the agents' transactions. */
  async #openWallet(name: string): Promise<Wallet> {
    const { control } = this.#node;
    const wallet = { account: privateKeyToAccount(keccak256(toHex(name))), nonce: 0 };
    const owner = wallet.account.address;
    await control.setBalance({ address: owner, value: WALLET_FUNDS });
    const routers = [this.#contracts.v2Router, this.#contracts.v3Router, ...this.#shareRouters.values()];
    await this.#fund([entryOf(BALANCES_SLOT, owner), ...routers.map((router) => allowanceSlot(owner, router))]);
    for (const [pool, router] of this.#shareRouters)
      await this.#fund([entryOf(SHARES_SLOT, owner), entryOf(entryOf(SHARE_ALLOWANCES_SLOT, owner), router)], [pool]);
    this.#wallets.set(name, wallet);
    return wallet;
  }

  /** Fills these storage slots of tokens. */
  async #fund(slots: readonly Hash[], tokens = [...this.#tokens.values()]): Promise<void> {
    for (const address of tokens)
      for (const index of slots)
        await this.#node.control.setStorageAt({ address, index, value: toHex(WALLET_FUNDS, { size: 32 }) });
  }
}

function positionKey(owner: Address, { pool, order }: PlannedChange): string {
  return `${owner.toLowerCase()} ${pool} ${order}`;
}

function allowanceSlot(owner: Address, spender: Address): Hash {
  return entryOf(entryOf(ALLOWANCES_SLOT, owner), spender);
}

/** The storage slot of an entry in a Solidity mapping. */
function entryOf(mapping: Hex, key: Address): Hash {
  return keccak256(concat([pad(key), pad(mapping)]));
}
