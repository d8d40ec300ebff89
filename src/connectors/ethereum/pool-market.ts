import { type Address, formatUnits, type Hash, parseUnits } from "viem";
import type { Call } from "../../chain/call.ts";
import { amountText, approveCall, type Asset, balanceCall, parseAmount, type Token } from "../../chain/erc20.ts";
import type { Endpoints, Header } from "../../chain/rpc/endpoints.ts";
import type { ExpectedChange } from "../../chain/transactions/simulation.ts";
import { type Pool, reversed, type Route } from "../../chain/uniswap/pool.ts";
import { type PoolKey, readPool } from "../../chain/uniswap/read-pool.ts";
import { swapCall, type SwapOrder } from "../../chain/uniswap/swaps.ts";
import { tradeInTwins } from "../../chain/uniswap/twin.ts";
import type { Wallet } from "../../chain/wallet/wallet.ts";
import { ConnectorError, type ExchangeOrderRequest } from "../connector.ts";
import { FINEST_DECIMALS, nearestUnits } from "../remote/exchange-amounts.ts";
import type { Swap } from "./swap-book.ts";

type Side = ExchangeOrderRequest["side"];

const NO_DEADLINE = 1n << 40n;

/** A route through pools, or a V2 pool's shares, as an instrument. The base amount is always the exact one, so that fills are whole lots. */
export class PoolMarket {
  readonly base: Token;
  readonly quote: Token;
  /** From the base token to the quote token, like `keys`. */
  readonly route: Route;
  readonly keys: readonly PoolKey[];
  readonly router: Address;
  /** What pays for gas. */
  readonly coin: Asset;
  readonly isRouter02: boolean;
  readonly tick: string;
  /** In the base token's smallest unit. */
  readonly lotAmount: bigint;
  #last: { readonly hash: Hash; readonly pools: readonly Pool[] } | undefined;

  constructor({
    base,
    quote,
    route,
    keys,
    router,
    coin,
    isRouter02,
    tick,
    lot,
  }: Pick<PoolMarket, "base" | "quote" | "route" | "keys" | "router" | "coin" | "isRouter02" | "tick"> & {
    readonly lot: string;
  }) {
    this.base = base;
    this.quote = quote;
    this.route = route;
    this.keys = keys;
    this.router = router;
    this.coin = coin;
    this.isRouter02 = isRouter02;
    this.tick = tick;
    this.lotAmount = parseUnits(lot, base.decimals);
  }

  get isShares(): boolean {
    return this.base.address === this.keys[0].address;
  }

  /** Up to this much of the base token counts as rounding, of which each range order loses a few units. */
  get dust(): bigint {
    return this.lotAmount / 100n;
  }

  /** An order's amount of the base token. A sale of everything must not fail for lack of dust. */
  async amountOf(wallet: Wallet, { side, qty }: ExchangeOrderRequest): Promise<bigint> {
    const amount = parseAmount(this.base, qty);
    if (side === "buy") return amount;
    const [{ isSuccess, data }] = await wallet.sender.preview([balanceCall(this.base, wallet.address)]);
    const held = isSuccess ? BigInt(data) : 0n;
    return held < amount && amount - held <= this.dust ? held : amount;
  }

  async stateAt(endpoints: Endpoints, { hash }: Header): Promise<readonly Pool[]> {
    if (this.#last?.hash === hash) return this.#last.pools;
    const shareRouter = this.isShares ? this.router : undefined;
    const pools = await Promise.all(
      this.keys.map((key) =>
        endpoints.agreed(`the pool ${key.address}`, (client) =>
          readPool(client, key, { blockHash: hash, shareRouter }),
        ),
      ),
    );
    this.#last = { hash, pools };
    return pools;
  }

  /** What buying an amount of the base token costs, or selling it yields. Undefined if the pool is too small. */
  quoteFor(pools: readonly Pool[], side: Side, amount: bigint): bigint | undefined {
    const traded = tradeInTwins(pools, this.route.tokens, { exact: side === "buy" ? "out" : "in", amount });
    return side === "buy" ? traded?.amountIn : traded?.amountOut;
  }

  /** The price of a trade in ticks, as a fraction. */
  ticksOf(
    { amount, value }: { amount: bigint; value: bigint },
    tick = this.tick,
  ): [numerator: bigint, denominator: bigint] {
    return [
      value * 10n ** BigInt(this.base.decimals + FINEST_DECIMALS),
      amount * parseUnits(tick, this.quote.decimals + FINEST_DECIMALS),
    ];
  }

  /** The tick nearest to a trade's average price. */
  priceOf(trade: { amount: bigint; value: bigint }): string {
    const [numerator, denominator] = this.ticksOf(trade);
    return formatUnits(
      ((2n * numerator + denominator) / (2n * denominator)) * parseUnits(this.tick, FINEST_DECIMALS),
      FINEST_DECIMALS,
    );
  }

  swapCall(side: Side, terms: Omit<SwapOrder, "route" | "exact">): Call {
    const { router, route, isRouter02 } = this;
    return swapCall(
      { v2Router: router, v3Router: router, isRouter02 },
      side === "buy" ? { ...terms, route: reversed(route), exact: "out" } : { ...terms, route, exact: "in" },
    );
  }

  /** An allowance and a swap for checks only: their limit is a placeholder. */
  sampleCalls(side: Side, amount: bigint, recipient: Address): Call[] {
    const [paid, most] = side === "sell" ? [this.base, amount] : [this.quote, 1n];
    return [
      ...[0n, most].map((allowed) => approveCall(paid, this.router, allowed)),
      this.swapCall(side, { amount, limit: 1n, recipient, deadline: NO_DEADLINE }),
    ];
  }

  /**
   * The allowance and the swap for an order, bounded by the tighter of its limit and the quote plus slippage. A repeat
   * gets no allowance.
   * @throws {ConnectorError} if the pool cannot fill it within its limit
   */
  async plan(wallet: Wallet, { order: whole, repeat }: Swap): Promise<{ calls: Call[]; changes: ExpectedChange[] }> {
    const order = { ...whole, qty: repeat?.qty ?? whole.qty };
    const { side, price, qty } = order;
    const { base, quote, router } = this;
    const { address: holder, settings } = wallet;
    const { head } = await wallet.sender.refresh();
    const pools = await this.stateAt(wallet.endpoints, head);
    const amount = await this.amountOf(wallet, order);
    const quoted = this.quoteFor(pools, side, amount);
    if (quoted === undefined)
      throw new ConnectorError("refused", `the pool is too small for ${qty} ${base.symbol}`, { reason: "noLiquidity" });
    const isBuy = side === "buy";
    const sign = isBuy ? 1n : -1n;
    const worst = nearestUnits(quote.decimals, price, qty);
    const room = sign * (worst - quoted);
    if (room < 0n)
      throw new ConnectorError(
        "refused",
        `the pool quotes ${amountText(quote, quoted)} to ${side} ${qty} ${base.symbol}, and the limit is ${amountText(quote, worst)}`,
        { reason: "fokNotFillable" },
      );
    const exitMillionths = order.isExit === true ? order.owner?.exitSlippageMillionths : undefined;
    const slippage = (quoted * BigInt(exitMillionths ?? 100 * settings.slippageBps)) / 1_000_000n;
    const limit = quoted + sign * (slippage < room ? slippage : room);
    const [paid, got, mostIn, leastOut] = isBuy ? [quote, base, limit, amount] : [base, quote, amount, limit];
    const deadline = head.timestamp + BigInt(settings.deadlineSeconds);
    const swap = this.swapCall(side, { amount, limit, recipient: holder, deadline });
    const approvals = repeat === undefined ? await wallet.approvalCalls(paid, router, mostIn) : [];
    return {
      calls: [...approvals, swap],
      changes: [
        { token: got, holder, least: leastOut },
        { token: paid, holder, least: -mostIn },
      ],
    };
  }
}
