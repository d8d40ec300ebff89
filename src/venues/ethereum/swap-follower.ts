import { isDeepStrictEqual } from "node:util";
import { formatEther, formatUnits, type Hash, parseEther, parseUnits } from "viem";
import { ETHER } from "../../chain/erc20.ts";
import type { Header } from "../../chain/rpc/endpoints.ts";
import type { RequestStatus } from "../../chain/transactions/sender.ts";
import type { Wallet } from "../../chain/wallet/wallet.ts";
import type { AccountListener, ExchangeHoldings } from "../connector.ts";
import { decimalSum, FINEST_DECIMALS, nearestUnits } from "../remote/exchange-amounts.ts";
import type { EtherPrices } from "./ether-prices.ts";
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
  readonly #etherPrices: EtherPrices;
  /** The sums of `Swap.excess` and of the value of `Swap.gas`, by symbol. */
  readonly #excess = new Map<string, string>();
  readonly #gas = new Map<string, string>();
  #seen: Hash | undefined;

  constructor(wallet: Wallet, book: SwapBook, markets: Readonly<Record<string, PoolMarket>>, etherPrices: EtherPrices) {
    this.#wallet = wallet;
    this.#book = book;
    this.#markets = markets;
    this.#etherPrices = etherPrices;
    for (const swap of book.all()) this.#count(swap, "1");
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
    const mined: { swap: Swap; status: MinedStatus; gas: Swap["gas"] }[] = [];
    for (const { swap, status } of swaps) {
      if (status === undefined) continue;
      if (status.state === "pending") this.#countUnmined(swap, balances);
      else mined.push({ swap, status, gas: await this.#gasOf(swap, status, head) });
    }

    // Nothing is awaited from here on, so that fills and holdings change together.
    for (const { swap, status, gas } of mined) this.#onMined(swap, status, gas, listener);
    this.holdings = {
      balances: Array.from(balances, ([asset, total]) => ({ asset, total })),
      charges: [
        ...Array.from(this.#excess, ([symbol, amount]) => ({ symbol, amount })),
        ...Array.from(this.#gas, ([symbol, amount]) => ({ symbol, amount, kind: "gas" as const })),
      ],
    };
    this.#seen = head.hash;
    this.#reportFinality(listener);
  }

  /** Gas is valued when it is first seen, and again only if a reorganisation changes the amount. */
  async #gasOf({ order, fill, gas }: Swap, { result, feeWei }: MinedStatus, head: Header): Promise<Swap["gas"]> {
    const shownWei = result !== "succeeded" ? 0n : fill === undefined ? feeWei : parseEther(fill.fee);
    if (shownWei === feeWei) return undefined;
    const ether = formatEther(feeWei - shownWei);
    if (ether === gas?.ether) return gas;
    const price = await this.#etherPrices.read(this.#markets[order.symbol].quote.symbol, this.#wallet.endpoints, head);
    return { ether, value: product(ether, price) };
  }

  #count({ order, excess, gas }: Swap, sign: "1" | "-1"): void {
    add(this.#excess, order.symbol, product(sign, excess));
    add(this.#gas, order.symbol, product(sign, gas?.value ?? "0"));
  }

  #onMined(swap: Swap, status: MinedStatus, gas: Swap["gas"], listener: AccountListener): void {
    const { symbol, clientOrderId } = swap.order;
    const next = { ...afterMining(swap, status, this.#markets[symbol]), ...(gas && { gas }) };
    if (isDeepStrictEqual(next, swap)) return;
    this.#book.save(next);
    this.#count(swap, "-1");
    this.#count(next, "1");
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
