import { type Address, isAddressEqual, type Log, parseUnits } from "viem";
import type { Call } from "../../chain/call.ts";
import { ChainError } from "../../chain/errors.ts";
import { checkPolicy } from "../../chain/keys/policy.ts";
import type { Header } from "../../chain/rpc/endpoints.ts";
import type { Outcome } from "../../chain/transactions/journal.ts";
import type { RequestStatus } from "../../chain/transactions/sender.ts";
import {
  addV3LiquidityCall,
  type LiquidityTerms,
  positionsOf,
  removeV3LiquidityCall,
  type V3Position,
  withdrawalOf,
} from "../../chain/uniswap/liquidity.ts";
import type { V3Pool } from "../../chain/uniswap/pool.ts";
import { positionAmounts, type TokenAmounts } from "../../chain/uniswap/position.ts";
import { covers, rangeBeyond, rangePosition } from "../../chain/uniswap/range-order.ts";
import { sqrtPriceOf } from "../../chain/uniswap/tick-math.ts";
import { contractOf, readPosition } from "../../chain/wallet/positions.ts";
import { databasePath, type Wallet } from "../../chain/wallet/wallet.ts";
import { ConnectorError, type ExchangeOrderRequest } from "../connector.ts";
import { FINEST_DECIMALS } from "../remote/exchange-amounts.ts";
import type { PoolMarket } from "./pool-market.ts";
import { type Swap, SwapBook } from "./swap-book.ts";

export type MinedStatus = Exclude<RequestStatus, { state: "pending" }>;

/**
 * Keeps post-only orders as V3 positions: deposits each, and withdraws it once it is crossed or canceled. All state is in
 * the book and the wallet's journal, so any process can carry on.
 */
export class RangeKeeper {
  readonly #wallet: Wallet;
  readonly #book: SwapBook;
  readonly #markets: Readonly<Record<string, PoolMarket>>;

  constructor(wallet: Wallet, book: SwapBook, markets: Readonly<Record<string, PoolMarket>>) {
    this.#wallet = wallet;
    this.#book = book;
    this.#markets = markets;
  }

  /** If it rejects, nothing was sent. */
  async deposit(swap: Swap): Promise<void> {
    const wallet = this.#wallet;
    const { order } = swap;
    const market = this.#markets[order.symbol];
    const { head } = await wallet.sender.refresh();
    const [pool, ...others] = await market.stateAt(wallet.endpoints, head);
    if (pool.version !== 3 || others.length > 0) refuse("notPermitted", "only a single V3 pool takes post-only orders");
    const [paid, exact] = order.side === "sell" ? [market.base, "in" as const] : [market.quote, "out" as const];
    const zeroForOne = paid.address === pool.token0;
    const ticks = rangeBeyond(pool, { zeroForOne, limit: sqrtLimitOf(market, order), slides: order.slides === true });
    if (typeof ticks === "string") refuse(ticks, `no range of the pool can ${order.side} at ${order.price}`);

    // A reorganisation can renumber positions. Each has its own liquidity, so a withdrawal can burn only the right one.
    const amount = await market.amountOf(wallet, order);
    const taken = new Set(this.#book.unsettled().map(({ range }) => range?.liquidity));
    let range = rangePosition(ticks, { zeroForOne, exact, amount });
    for (let less = 1n; taken.has(range.liquidity); less += less / 8n + 1n) {
      if (less > market.dust) refuse("tooManyOrders", "too many range orders have this price and size");
      range = rangePosition(ticks, { zeroForOne, exact, amount: amount - less });
    }
    this.#book.save({ ...swap, range });

    // Nothing goes in that the policy would not let out.
    const { policy, chainId } = wallet.settings;
    checkPolicy(policy, wallet.address, {
      ...this.#withdrawal({ ...range, tokenId: 0n }, range.crossed, head),
      chainId,
    });
    const v3Positions = contractOf(wallet, "v3Positions");
    const most = range.offered.amount0 + range.offered.amount1;
    const terms = { ...pool, ...ticks, ...range.offered, ...this.#terms(range.deposit, head) };
    await wallet.sender.submit({
      id: order.clientOrderId,
      calls: [...(await wallet.approvalCalls(paid, v3Positions, most)), addV3LiquidityCall({ v3Positions }, terms)],
      changes: [{ token: paid, holder: wallet.address, least: -most }],
    });
  }

  /** An order's swap or deposit, and then each attempt to withdraw it. Empty if it was never signed. */
  statusesOf({ order }: Swap): RequestStatus[] {
    const statuses = [];
    for (let id = order.clientOrderId; ; id = withdrawalId(order, statuses.length)) {
      const status = this.#wallet.sender.status(id);
      if (status === undefined) return statuses;
      statuses.push(status);
    }
  }

  /** Whether an order can still trade, unless a reorganisation changes that. */
  isWorking(swap: Swap): boolean {
    const statuses = this.statusesOf(swap);
    return (
      statuses.at(0)?.state === "pending" || (swap.range !== undefined && statuses.filter(hasSucceeded).length === 1)
    );
  }

  /** Withdraws a position if that is due, and no withdrawal is under way. */
  async tend(swap: Swap, head: Header): Promise<void> {
    const { order, range } = swap;
    const { sender, endpoints } = this.#wallet;
    const statuses = this.statusesOf(swap);
    const [deposit, ...withdrawals] = statuses;
    if (range === undefined || !hasSucceeded(deposit)) return;
    if (withdrawals.some((status) => status.state === "pending" || hasSucceeded(status))) return;
    const [{ sqrtPriceX96 }] = (await this.#markets[order.symbol].stateAt(endpoints, head)) as V3Pool[];
    const held = positionAmounts(sqrtPriceX96, range, "down");
    const isCanceling = this.#book.isCanceling(order.clientOrderId);
    if (!isCanceling && !covers(held, range.crossed)) return;
    // Every mix of the tokens is within the order's limit, so a cancel asks only for some of the one that prevails.
    const isMostly0 = 2n * held.amount0 > range.deposit.amount0 + range.crossed.amount0;
    const least = isCanceling ? { amount0: BigInt(isMostly0), amount1: BigInt(!isMostly0) } : range.crossed;
    const position = await this.#read(deposit, contractOf(this.#wallet, "v3Positions"), (logs) =>
      positionsOf(logs).at(0),
    );
    const id = withdrawalId(order, statuses.length);
    await sender
      .submit({ id, isWayOut: true, calls: [this.#withdrawal(position, least, head)] })
      .catch((error: unknown) => {
        // Another caller may have been first.
        if (sender.status(id) === undefined) throw error;
      });
  }

  /** What a withdrawal took out of its position, without fees. */
  withdrawn({ order }: Swap, withdrawal: Outcome): Promise<TokenAmounts> {
    return this.#read(withdrawal, this.#markets[order.symbol].keys[0].address, (logs) => withdrawalOf(logs)?.moved);
  }

  #withdrawal({ tokenId, liquidity }: V3Position, least: TokenAmounts, head: Header): Call {
    const v3Positions = contractOf(this.#wallet, "v3Positions");
    return removeV3LiquidityCall({ v3Positions }, { tokenId, liquidity, burns: true, ...this.#terms(least, head) });
  }

  #terms({ amount0, amount1 }: TokenAmounts, head: Header): LiquidityTerms {
    const { address: recipient, settings } = this.#wallet;
    return {
      amount0Min: amount0,
      amount1Min: amount1,
      recipient,
      deadline: head.timestamp + BigInt(settings.deadlineSeconds),
    };
  }

  #read<T>({ hash, blockHash }: Outcome, contract: Address, find: (logs: Log[]) => T | undefined): Promise<T> {
    return this.#wallet.endpoints.agreed(`the position in ${hash}`, async (client) => {
      const receipt = await client.getTransactionReceipt({ hash });
      const found = find(receipt.logs.filter(({ address }) => isAddressEqual(address, contract)));
      if (found === undefined || receipt.blockHash !== blockHash) throw new ChainError("its receipt has changed");
      return found;
    });
  }
}

/** Whether a position is a range order, which would never end if anything but a keeper withdrew it. */
export async function isOpenOrder(wallet: Wallet, tokenId: bigint): Promise<boolean> {
  const position = await readPosition(wallet, tokenId, (await wallet.endpoints.head()).hash);
  const book = new SwapBook(databasePath(wallet.settings, wallet.address, "swaps"));
  const open = book.unsettled();
  book.close();
  return position !== undefined && open.some(({ range }) => range?.liquidity === position.liquidity);
}

export function hasSucceeded(status: RequestStatus | undefined): status is MinedStatus {
  return status !== undefined && status.state !== "pending" && status.result === "succeeded";
}

function withdrawalId({ clientOrderId }: ExchangeOrderRequest, attempt: number): string {
  return `${clientOrderId} withdrawal ${attempt}`;
}

function sqrtLimitOf({ base, quote, keys }: PoolMarket, { price }: ExchangeOrderRequest): bigint {
  const amounts = [
    parseUnits("1", base.decimals + FINEST_DECIMALS),
    parseUnits(price, quote.decimals + FINEST_DECIMALS),
  ];
  const [amount0, amount1] = base.address === keys[0].token0 ? amounts : amounts.toReversed();
  return sqrtPriceOf({ amount0, amount1 });
}

function refuse(reason: string, message: string): never {
  throw new ConnectorError("refused", message, { reason });
}
