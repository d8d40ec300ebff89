// An exit that has failed is reported at once, so that the desk can try again. Until that is final, a reorganisation can
// revive it. Its repeat therefore gets no allowance of its own: both draw on the failed one's, which is enough for only one.
import { formatUnits, parseUnits } from "viem";
import { approveCall } from "../../chain/erc20.ts";
import type { Wallet } from "../../chain/wallet/wallet.ts";
import { ConnectorError, type ExchangeOrderRequest } from "../connector.ts";
import type { PoolMarket } from "./pool-market.ts";
import { type Repeat, type Swap, type SwapBook, sentQtyOf } from "./swap-book.ts";

/** An order that comes so soon after a revival may have been decided before the desk had heard of it. */
const STALE_MS = 10_000;
/** Of an `approve` call in hex: the selector and the spender, without the amount. */
const APPROVAL_CHARS = 2 + 8 + 64;

/** Whether a swap's failure is reported before it is final. */
export function endsEarly({ isExit, owner, timeInForce }: ExchangeOrderRequest): boolean {
  return isExit === true && owner !== undefined && timeInForce !== "postOnly";
}

/** Whether a later sale may need what is left of a swap's allowance. */
export function keepsAllowance({ order, fill, isFinal }: Swap): boolean {
  return endsEarly(order) && order.side === "sell" && fill === undefined && !isFinal;
}

/**
 * How an order can go beside its agent's failed exits.
 * @returns undefined if none of them concerns it
 * @throws {ConnectorError} if it must wait until they are final
 */
export async function repeatOf(
  order: ExchangeOrderRequest,
  { wallet, book, market }: { readonly wallet: Wallet; readonly book: SwapBook; readonly market: PoolMarket },
): Promise<Repeat | undefined> {
  const isAlike = ({ order: other }: Swap): boolean =>
    other.symbol === order.symbol && other.side === order.side && other.owner?.agent === order.owner?.agent;
  const wasJustRevived = (swap: Swap): boolean => swap.fill?.isRevived === true && isAlike(swap);
  if (book.filledSince(Date.now() - STALE_MS).some(wasJustRevived)) wait("a reorganisation has just revived an exit");
  const amountOf = (swap: Swap): bigint => parseUnits(sentQtyOf(swap), market.base.decimals);
  const failed = unanswered(book.unsettled().filter(isAlike), amountOf);
  if (failed.length === 0) return undefined;

  const ids = failed.map((swap) => swap.order.clientOrderId);
  const subject = `the failure of order ${ids[0]} is not final`;
  // A purchase's allowance is in the other token, and would cover both if the price fell.
  if (order.side === "buy" || order.timeInForce === "postOnly") wait(`${subject}, and only a sale can be repeated`);
  if (ids.some((id) => isApprovedAfter(wallet, market, id))) wait(`${subject}, and its allowance has been replaced`);
  const allowance = await wallet.allowance(market.base, market.router);
  const wanted = await market.amountOf(wallet, order);
  const isWhole = wanted <= allowance;
  const amount = isWhole ? wanted : allowance - (allowance % market.lotAmount);
  const excludesAll = failed.every((swap) => amountOf(swap) + amount > allowance);
  if (amount === 0n || !excludesAll || (!isWhole && order.timeInForce === "FOK"))
    wait(`${subject}, and its allowance does not fit this sale`);
  return { of: ids, qty: isWhole ? order.qty : formatUnits(amount, market.base.decimals) };
}

/** The failed exits whose lots no repeat has sold, or is selling. */
function unanswered(swaps: readonly Swap[], amountOf: (swap: Swap) => bigint): Swap[] {
  const standing = swaps.filter(({ status, fill }) => status === "open" || fill !== undefined);
  return swaps.filter((swap) => {
    if (!endsEarly(swap.order) || standing.includes(swap)) return false;
    const answers = standing.filter((other) => shareAllowance(swap, other));
    return answers.reduce((sum, answer) => sum + amountOf(answer), 0n) < amountOf(swap);
  });
}

function shareAllowance(one: Swap, other: Swap): boolean {
  const repeats = (later: Swap, earlier: Swap): boolean =>
    later.repeat?.of.includes(earlier.order.clientOrderId) === true;
  return repeats(one, other) || repeats(other, one);
}

function isApprovedAfter({ sender }: Wallet, { base, router }: PoolMarket, id: string): boolean {
  const approval = approveCall(base, router, 0n);
  const start = approval.data?.slice(0, APPROVAL_CHARS) ?? "";
  return sender.callsAfter(id).some(({ to, data }) => to === approval.to && data?.startsWith(start) === true);
}

function wait(message: string): never {
  throw new ConnectorError("refused", message, { reason: "awaitsFinality" });
}
