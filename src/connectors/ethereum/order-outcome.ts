import { formatEther, formatUnits, parseUnits } from "viem";
import type { Token } from "../../chain/erc20.ts";
import type { TokenAmounts } from "../../chain/uniswap/position.ts";
import { covers, type RangePosition } from "../../chain/uniswap/range-order.ts";
import { divideUp } from "../../chain/uniswap/tick-math.ts";
import type { ExchangeFill, ExchangeOrderRequest } from "../connector.ts";
import { decimalSum, FINEST_DECIMALS, nearestUnits } from "../remote/exchange-amounts.ts";
import { endsEarly } from "./failed-exits.ts";
import type { PoolMarket } from "./pool-market.ts";
import { hasSucceeded, type MinedStatus } from "./range-keeper.ts";
import { sentQtyOf, type Swap } from "./swap-book.ts";

/** An order after its swap was mined, or its deposit has failed. */
export function afterMining(swap: Swap, mined: MinedStatus, market: PoolMarket): Swap {
  const { order, repeat } = swap;
  const { state, result, hash, received } = mined;
  const isFinal = state === "final";
  if (result !== "succeeded") {
    const end = result === "canceled" ? "canceled" : "expired";
    // Until the failure is final, a reorganisation can still turn it into a fill.
    const hasEnded = isFinal || swap.status !== "open" || endsEarly(order);
    return { order, repeat, isFinal, status: hasEnded ? end : "open", excess: "0" };
  }
  const qty = sentQtyOf(swap);
  const value = magnitude(received[market.quote.address] ?? 0n);
  const fill = swap.fill ?? {
    ...fillOf({ ...order, qty }, mined, market),
    // A reversed fill that a second reorganisation brings back must not pass for a duplicate.
    fillId: swap.status === "open" ? hash : `${hash}-${Date.now()}`,
    price: market.priceOf({ amount: parseUnits(qty, market.base.decimals), value }),
    isProvisional: true,
    ...(swap.status !== "open" && endsEarly(order) && { isRevived: true }),
  };
  const status = qty === order.qty ? "filled" : "expired";
  return withRemainders({ order, repeat, isFinal, status, fill, excess: "0" }, [mined], market);
}

/** A repeat whose swap a reorganisation has removed, after the exit that it stood for has taken their allowance. */
export function afterLosingAllowance({ order, repeat }: Swap): Swap {
  return { order, repeat, isFinal: false, status: "expired", excess: "0" };
}

/** A range order after its final withdrawal. The lots that it has converted are a fill at their average price. */
export function afterWithdrawal(
  { order, range, moved }: { order: ExchangeOrderRequest; range: RangePosition; moved: TokenAmounts },
  [deposit, withdrawal]: readonly MinedStatus[],
  market: PoolMarket,
): Swap {
  const { base, keys, lotAmount, dust } = market;
  const changes = [moved.amount0 - range.deposit.amount0, moved.amount1 - range.deposit.amount1].map(magnitude);
  const [amount, value] = base.address === keys[0].token0 ? changes : changes.toReversed();
  const ordered = parseUnits(order.qty, base.decimals);
  // Sales round up and purchases down, so that the wallet holds at least what the desk thinks.
  const lots =
    order.side === "buy" ? (amount + dust) / lotAmount : amount > dust ? divideUp(amount - dust, lotAmount) : 0n;
  const isFull = covers(moved, range.crossed) || lots * lotAmount >= ordered;
  const ended: Swap = { order, range, isFinal: true, status: isFull ? "filled" : "canceled", excess: "0" };
  if (!isFull && (lots === 0n || value === 0n)) return withRemainders(ended, [deposit, withdrawal], market);
  // Only the rounding of tiny amounts can put the average beyond the limit.
  const average = market.priceOf({ amount, value });
  const price = Number(average) > Number(order.price) === (order.side === "buy") ? order.price : average;
  const qty = isFull ? order.qty : formatUnits(lots * lotAmount, base.decimals);
  const fill = { ...fillOf(order, withdrawal, market), qty, price, isMaker: true };
  return withRemainders({ ...ended, fill }, [deposit, withdrawal], market);
}

/** What transactions have moved of the base and the quote asset, beyond what is booked for their order. */
export function unbooked(
  { fill, excess, surplus }: Swap,
  mined: readonly MinedStatus[],
  { base, quote }: PoolMarket,
): readonly [base: string, quote: string] {
  const received = ({ address, decimals }: Token): string[] =>
    mined.filter(hasSucceeded).map((each) => formatUnits(each.received[address] ?? 0n, decimals));
  const bought = product(fill?.side === "buy" ? "1" : "-1", fill?.qty ?? "0");
  return [
    decimalSum(...received(base), product("-1", bought), product("-1", surplus?.qty ?? "0")),
    decimalSum(...received(quote), product(bought, fill?.price ?? "0"), excess),
  ];
}

export function product(...factors: readonly string[]): string {
  return formatUnits(nearestUnits(FINEST_DECIMALS, ...factors), FINEST_DECIMALS);
}

function withRemainders(swap: Swap, mined: readonly MinedStatus[], market: PoolMarket): Swap {
  const [qty, gained] = unbooked(swap, mined, market);
  const surplus = { asset: market.base.symbol, qty, value: product(qty, (swap.fill ?? swap.order).price) };
  return { ...swap, excess: product("-1", gained), ...(Number(qty) !== 0 && { surplus }) };
}

function fillOf(
  { symbol, clientOrderId, side, qty, price }: ExchangeOrderRequest,
  { hash, feeWei }: MinedStatus,
  { coin }: PoolMarket,
): ExchangeFill {
  const gas = { fee: formatEther(feeWei), feeAsset: coin.symbol };
  const ids = { clientOrderId, orderId: clientOrderId, fillId: hash };
  return { symbol, ...ids, side, qty, price, ...gas, isMaker: false, timeMs: Date.now() };
}

function magnitude(amount: bigint): bigint {
  return amount < 0n ? -amount : amount;
}
