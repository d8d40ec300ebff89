import { isDeepStrictEqual } from "node:util";
import { formatEther, formatUnits, type Hash, parseUnits } from "viem";
import { ETHER } from "../../chain/erc20.ts";
import type { RequestStatus } from "../../chain/transactions/sender.ts";
import type { Wallet } from "../../chain/wallet/wallet.ts";
import type { AccountListener, ExchangeHoldings } from "../connector.ts";
import { decimalSum, FINEST_DECIMALS, nearestUnits } from "../remote/exchange-amounts.ts";
import type { PoolMarket } from "./pool-market.ts";
import { orderOf, type Swap, type SwapBook } from "./swap-book.ts";

/**
 * Turns transactions into fills and reversals, block by block.
 *
 * A swap that a reorganisation removes is usually mined again. Reversing its fill at once would free room under the limits
 * that the swap can still take, so the fill stands until the nonce has gone to something else.
 */
export class SwapFollower {
  /** They always match the fills that have been reported. */
  holdings: ExchangeHoldings = { balances: [] };
  readonly #wallet: Wallet;
  readonly #book: SwapBook;
  readonly #markets: Readonly<Record<string, PoolMarket>>;
  /** The sum of `Swap.excess`, by symbol. */
  readonly #excess = new Map<string, string>();
  #seen: Hash | undefined;

  constructor(wallet: Wallet, book: SwapBook, markets: Readonly<Record<string, PoolMarket>>) {
    this.#wallet = wallet;
    this.#book = book;
    this.#markets = markets;
    for (const { order, excess } of book.filledSince(0)) add(this.#excess, order.symbol, excess);
  }

  async step(listener: AccountListener): Promise<void> {
    const { sender } = this.#wallet;
    const { head } = await sender.poll();
    if (head.hash === this.#seen) return this.#reportFinality(listener);
    // Taken before the next await, during which an order may move the sender to another block.
    const swaps = this.#book
      .unsettled()
      .filter(({ order }) => order.symbol in this.#markets)
      .map((swap) => ({ swap, status: sender.status(swap.order.clientOrderId) }));
    const balances = await readBalances(this.#wallet, head.hash);

    for (const { swap, status } of swaps) {
      if (status === undefined) continue;
      if (status.state === "pending") this.#countUnmined(swap, balances);
      else this.#onMined(swap, status, listener);
    }
    this.holdings = {
      balances: Array.from(balances, ([asset, total]) => ({ asset, total })),
      charges: Array.from(this.#excess, ([symbol, amount]) => ({ symbol, amount })),
    };
    this.#seen = head.hash;
    this.#reportFinality(listener);
  }

  #onMined(swap: Swap, status: MinedStatus, listener: AccountListener): void {
    const { symbol, clientOrderId } = swap.order;
    const next = afterMining(swap, status, this.#markets[symbol]);
    if (isDeepStrictEqual(next, swap)) return;
    this.#book.save(next);
    add(this.#excess, symbol, decimalSum(next.excess, product("-1", swap.excess)));
    if (swap.fill === undefined && next.fill !== undefined) listener.onFill(next.fill);
    if (swap.status !== next.status) listener.onOrder(orderOf(next));
    if (next.isFinal && next.fill === undefined)
      listener.onNotice?.(
        `swap ${clientOrderId} was ${status.result}, at a cost of ${formatEther(status.feeWei)} ETH: ${status.hash}`,
      );
  }

  /** Adds a fill whose swap is waiting to be mined again. */
  #countUnmined({ fill, excess }: Swap, balances: Map<string, string>): void {
    if (fill === undefined) return;
    const { base, quote } = this.#markets[fill.symbol];
    const qty = fill.side === "buy" ? fill.qty : `-${fill.qty}`;
    add(balances, base.symbol, qty);
    add(balances, quote.symbol, product("-1", decimalSum(product(qty, fill.price), excess)));
  }

  #reportFinality(listener: AccountListener): void {
    listener.onFinality?.((clientOrderId, fillId) => {
      const swap = this.#book.find(clientOrderId);
      if (swap === undefined) return undefined;
      return swap.fill?.fillId !== fillId ? "fillReverted" : swap.isFinal ? "fillFinalized" : undefined;
    });
  }
}

/** The balances of the wallet's tokens, by symbol. */
export async function readBalances(wallet: Wallet, blockHash: Hash): Promise<Map<string, string>> {
  const reads = wallet.settings.policy.tokens.map(
    async (token) => [token.symbol, formatUnits(await wallet.balanceOf(token, blockHash), token.decimals)] as const,
  );
  return new Map(await Promise.all(reads));
}

type MinedStatus = Exclude<RequestStatus, { state: "pending" }>;

function afterMining(swap: Swap, { state, result, hash, received, feeWei }: MinedStatus, market: PoolMarket): Swap {
  const { order } = swap;
  const isFinal = state === "final";
  if (result !== "succeeded") {
    const end = result === "canceled" ? "canceled" : "expired";
    // Until the failure is final, a reorganisation can still turn it into a fill.
    return { order, isFinal, status: isFinal || swap.status !== "open" ? end : "open", excess: "0" };
  }
  const { symbol, clientOrderId, side, qty } = order;
  const sign = side === "buy" ? 1n : -1n;
  const paid = -(received[market.quote.address] ?? 0n);
  const timeMs = Date.now();
  const fill = swap.fill ?? {
    symbol,
    clientOrderId,
    side,
    qty,
    timeMs,
    orderId: clientOrderId,
    // A reversed fill that a second reorganisation brings back must not pass for a duplicate.
    fillId: swap.status === "open" ? hash : `${hash}-${timeMs}`,
    price: market.priceOf({ amount: parseUnits(qty, market.base.decimals), value: sign * paid }),
    fee: formatEther(feeWei),
    feeAsset: ETHER.symbol,
    isMaker: false,
    isProvisional: true,
  };
  const excess = decimalSum(formatUnits(paid, market.quote.decimals), product(String(-sign), fill.price, qty));
  return { order, isFinal, status: "filled", fill, excess };
}

function product(...factors: readonly string[]): string {
  return formatUnits(nearestUnits(FINEST_DECIMALS, ...factors), FINEST_DECIMALS);
}

function add(totals: Map<string, string>, key: string, amount: string): void {
  totals.set(key, decimalSum(totals.get(key) ?? "0", amount));
}
