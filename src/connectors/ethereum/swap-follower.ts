import { isDeepStrictEqual } from "node:util";
import { formatEther, formatUnits, type Hash, parseEther } from "viem";
import { LENS } from "../../chain/compiled/lens.ts";
import type { Header } from "../../chain/rpc/endpoints.ts";
import type { RequestStatus } from "../../chain/transactions/sender.ts";
import type { Wallet } from "../../chain/wallet/wallet.ts";
import type { AccountListener, ExchangeHoldings } from "../connector.ts";
import { decimalSum } from "../remote/exchange-amounts.ts";
import type { EtherPrices } from "./ether-prices.ts";
import { afterLosingAllowance, afterMining, afterWithdrawal, product, unbooked } from "./order-outcome.ts";
import type { PoolMarket } from "./pool-market.ts";
import { hasSucceeded, type MinedStatus, RangeKeeper } from "./range-keeper.ts";
import { orderOf, type Swap, type SwapBook } from "./swap-book.ts";

interface Change {
  readonly swap: Swap;
  readonly next: Swap;
  readonly mined: readonly MinedStatus[];
}

/**
 * Turns transactions into fills and reversals, block by block.
 *
 * A swap that a reorganisation removes is usually mined again. Reversing its fill at once would free room under the limits
 * that the swap can still take, so the fill stands until the nonce has gone to something else.
 *
 * A range order stays open until its withdrawal is final: a reversal could not reopen it, and its position would trade on.
 */
export class SwapFollower {
  /** They always match the fills that have been reported. */
  holdings: ExchangeHoldings = { balances: [] };
  /** Purchases less sales, by symbol. */
  readonly bought = new Map<string, string>();
  readonly #wallet: Wallet;
  readonly #book: SwapBook;
  readonly #markets: Readonly<Record<string, PoolMarket>>;
  readonly #etherPrices: EtherPrices;
  readonly #keeper: RangeKeeper;
  /** The sums of `Swap.excess`, and of the value of `Swap.gas` less that of `Swap.surplus`, by symbol. */
  readonly #excess = new Map<string, string>();
  readonly #gas = new Map<string, string>();
  /** By asset. A desk counts whole lots, so this stays out of its balances. */
  readonly #surplus = new Map<string, string>();
  #seen: Hash | undefined;

  constructor(wallet: Wallet, book: SwapBook, markets: Readonly<Record<string, PoolMarket>>, etherPrices: EtherPrices) {
    this.#wallet = wallet;
    this.#book = book;
    this.#markets = markets;
    this.#etherPrices = etherPrices;
    this.#keeper = new RangeKeeper(wallet, book, markets);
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
      .map((swap) => ({ swap, statuses: this.#keeper.statusesOf(swap), isOvertaken: this.#isOvertaken(swap) }));
    const balances = await readBalances(this.#wallet, this.#markets, head.hash);
    const changes: Change[] = [];
    for (const { swap, statuses, isOvertaken } of swaps) {
      const mined = statuses.filter((status) => status.state !== "pending");
      const unmined = isOvertaken && swap.fill !== undefined ? afterLosingAllowance(swap) : swap;
      changes.push({ swap, mined, next: mined.length === 0 ? unmined : await this.#next(swap, statuses, head) });
    }

    // Nothing is awaited until the holdings are set, so that they change together with the fills.
    this.#report(changes, listener);
    for (const { swap, next, mined } of changes) {
      // This adds a deposit that is in its pool, and a fill whose swap is waiting to be mined again.
      const market = this.#markets[swap.order.symbol];
      const [base, quote] = unbooked(next, mined, market);
      add(balances, market.base.symbol, product("-1", base));
      add(balances, market.quote.symbol, product("-1", quote));
    }
    for (const [asset, qty] of this.#surplus) add(balances, asset, product("-1", qty));
    this.holdings = {
      balances: Array.from(balances, ([asset, total]) => ({ asset, total })),
      charges: [
        ...Array.from(this.#excess, ([symbol, amount]) => ({ symbol, amount })),
        ...Array.from(this.#gas, ([symbol, amount]) => ({ symbol, amount, kind: "gas" as const })),
      ],
    };
    this.#seen = head.hash;
    this.#reportFinality(listener);
    for (const { next } of changes)
      await this.#keeper
        .tend(next, head)
        .catch((error: unknown) =>
          listener.onNotice?.(`order ${next.order.clientOrderId} cannot be withdrawn yet: ${(error as Error).message}`),
        );
  }

  /** Whether one of the exits that a swap repeats has succeeded after all. */
  #isOvertaken({ repeat }: Swap): boolean {
    const statuses = repeat?.of.flatMap((id) => this.#wallet.sender.status(id) ?? []) ?? [];
    return statuses.some((status) => status.state !== "pending" && hasSucceeded(status));
  }

  /** A repeat's fill is taken back before that of the revived exit is reported, so that the desk never counts both. */
  #report(changes: readonly Change[], listener: AccountListener): void {
    const changed = changes.filter(({ swap, next }) => !isDeepStrictEqual(next, swap));
    const revived = changed.filter(({ swap, next }) => swap.fill === undefined && next.fill?.isRevived === true);
    for (const change of changed) if (!revived.includes(change)) this.#onChanged(change, listener);
    if (revived.length > 0) this.#reportFinality(listener);
    for (const change of revived) this.#onChanged(change, listener);
  }

  /** An order whose first transaction is mined, as it stands now. */
  async #next({ gas: earlier, ...swap }: Swap, statuses: readonly RequestStatus[], head: Header): Promise<Swap> {
    const { order, range } = swap;
    const market = this.#markets[order.symbol];
    const mined = statuses.filter((status) => status.state !== "pending");
    const succeeded = mined.filter(hasSucceeded);
    const isFinal = statuses.every(({ state }) => state === "final");
    let next = swap;
    if (range === undefined || (isFinal && succeeded.length === 0)) next = afterMining(swap, mined[0], market);
    else if (isFinal && succeeded.length > 1) {
      const moved = await this.#keeper.withdrawn(swap, succeeded[1]);
      next = afterWithdrawal({ order, range, moved }, succeeded, market);
    }
    const gas = await this.#gasOf({ ...next, gas: earlier }, mined, head);
    return { ...next, ...(gas && { gas }) };
  }

  /** Gas is valued when it is first seen, and again only if a reorganisation changes the amount. */
  async #gasOf({ order, fill, gas }: Swap, mined: readonly MinedStatus[], head: Header): Promise<Swap["gas"]> {
    const unshownWei = mined.reduce((total, { feeWei }) => total + feeWei, -parseEther(fill?.fee ?? "0"));
    if (unshownWei === 0n) return undefined;
    const ether = formatEther(unshownWei);
    if (ether === gas?.ether) return gas;
    const price = await this.#etherPrices.read(this.#markets[order.symbol].quote.symbol, this.#wallet.endpoints, head);
    return { ether, value: product(ether, price) };
  }

  #count({ order, fill, excess, gas, surplus }: Swap, sign: "1" | "-1"): void {
    add(this.bought, order.symbol, product(sign, order.side === "buy" ? "1" : "-1", fill?.qty ?? "0"));
    add(this.#excess, order.symbol, product(sign, excess));
    add(this.#gas, order.symbol, product(sign, gas?.value ?? "0"));
    if (surplus === undefined) return;
    add(this.#gas, order.symbol, product("-1", sign, surplus.value));
    add(this.#surplus, surplus.asset, product(sign, surplus.qty));
  }

  #onChanged({ swap, next, mined: [first] }: Change, listener: AccountListener): void {
    this.#book.save(next);
    this.#count(swap, "-1");
    this.#count(next, "1");
    if (swap.fill === undefined && next.fill !== undefined) listener.onFill(next.fill);
    if (swap.status !== next.status) listener.onOrder(orderOf(next));
    if (next.isFinal && first.result !== "succeeded")
      listener.onNotice?.(
        `order ${swap.order.clientOrderId} was ${first.result}, at a cost of ${formatEther(first.feeWei)} ${this.#wallet.settings.coin.symbol}: ${first.hash}`,
      );
  }

  #reportFinality(listener: AccountListener): void {
    listener.onFinality?.((clientOrderId, fillId) => {
      const swap = this.#book.find(clientOrderId);
      if (swap === undefined) return undefined;
      return swap.fill?.fillId !== fillId ? "fillReverted" : swap.isFinal ? "fillFinalized" : undefined;
    });
  }
}

/** The balances of the wallet's tokens, by symbol. A pool's shares have the decimals of their market. */
export async function readBalances(
  wallet: Wallet,
  markets: Readonly<Record<string, PoolMarket>>,
  blockHash: Hash,
): Promise<Map<string, string>> {
  const { tokens } = wallet.settings.policy;
  const args = [tokens.map(({ address }) => address), wallet.address] as const;
  const amounts = await wallet.endpoints.agreed("the tokens' balances", (client) =>
    client.readContract({ code: LENS.bytecode, abi: LENS.abi, functionName: "readBalances", args, blockHash }),
  );
  const balances = tokens.map((token, index) => {
    const { decimals } = Object.values(markets).find(({ base }) => base.symbol === token.symbol)?.base ?? token;
    return [token.symbol, formatUnits(amounts[index], decimals)] as const;
  });
  return new Map(balances);
}

function add(totals: Map<string, string>, key: string, amount: string): void {
  totals.set(key, decimalSum(totals.get(key) ?? "0", amount));
}
