// Candles of a pool's price at the end of each block. Prices within a block are left out, since nobody else could trade there.
import type { PoolEvent, PoolPrice } from "../../chain/uniswap/pool-events.ts";
import { periodInUtc } from "../../core/bar-interval.ts";
import { parseDecimal, powerOfTen } from "../../core/decimal.ts";
import type { CandleSpan, ExchangeCandle } from "../connector.ts";
import type { PoolMarket } from "./pool-market.ts";

type CandleMarket = Pick<PoolMarket, "base" | "quote" | "route" | "keys" | "tick" | "isShares">;

/** What is known of an instrument's pools. */
export interface PoolsState {
  /** By hop. */
  readonly prices: readonly (PoolPrice | undefined)[];
  /** Of the shares, if those are the instrument. */
  readonly supply: number | undefined;
}

export interface BlockEvents {
  /** Of the candle that the block falls into. */
  readonly openMs: number;
  readonly events: readonly PoolEvent[];
}

/** From the first known price on, each interval has a candle. One without a swap is flat, and has no volume. */
export function candlesOf(
  market: CandleMarket,
  { start, blocks }: { readonly start: PoolsState; readonly blocks: readonly BlockEvents[] },
  { intervalMs, fromMs, toMs }: CandleSpan,
): ExchangeCandle[] {
  const byOpening = Map.groupBy(blocks, ({ openMs }) => openMs);
  const earlier = blocks.filter(({ openMs }) => openMs < fromMs);
  let state = earlier.reduce((before, { events }) => stateAfter(market, before, events), start);
  const candles: ExchangeCandle[] = [];
  for (let openMs = fromMs; openMs < toMs; openMs = periodInUtc(openMs, intervalMs).endMs) {
    const prices = [priceOf(market, state)];
    let volume = 0;
    for (const { events } of byOpening.get(openMs) ?? []) {
      state = stateAfter(market, state, events);
      prices.push(priceOf(market, state));
      volume += volumeOf(market, events);
    }
    const known = prices.filter((price) => price > 0 && price < Infinity);
    if (known.length === 0) continue;
    const high = known.reduce((most, price) => Math.max(most, price));
    const low = known.reduce((least, price) => Math.min(least, price));
    candles.push({ openMs, open: known[0], high, low, close: known[known.length - 1], volume });
  }
  return candles;
}

function stateAfter({ keys }: CandleMarket, before: PoolsState, events: readonly PoolEvent[]): PoolsState {
  const prices = keys.map(({ address }, hop) => {
    const last = events.findLast(({ pool, price }) => pool === address && price !== undefined);
    return last?.price ?? before.prices[hop];
  });
  const minted = events.reduce((sum, { mintedShares = 0 }) => sum + mintedShares, 0);
  return { prices, supply: before.supply === undefined ? undefined : before.supply + minted };
}

/** Without the pools' fees, at the nearest tick. NaN while a part of it is unknown. */
function priceOf(market: CandleMarket, { prices, supply = NaN }: PoolsState): number {
  const { base, quote, route, keys, tick, isShares } = market;
  let price = powerOfTen(base.decimals) / powerOfTen(quote.decimals);
  for (const [hop, { token1 }] of keys.entries()) {
    const [amount0, amount1] = prices[hop] ?? [NaN, NaN];
    const [paid, received] = route.tokens[hop + 1] === token1 ? [amount0, amount1] : [amount1, amount0];
    // Each token is half of a V2 pool's value.
    price *= received / (isShares ? supply / 2 : paid);
  }
  const ticks = Math.round(price / Number(tick));
  return Number((ticks * Number(tick)).toFixed(parseDecimal(tick).scale));
}

/** In the base token, at the first pool of a route. Shares are not swapped, so they have none. */
function volumeOf({ base, keys: [first], isShares }: CandleMarket, events: readonly PoolEvent[]): number {
  if (isShares) return 0;
  const place = base.address === first.token0 ? 0 : 1;
  const amount = events.reduce(
    (sum, { pool, traded }) => sum + (pool === first.address ? (traded?.[place] ?? 0) : 0),
    0,
  );
  return amount / powerOfTen(base.decimals);
}
