import { parseEther } from "viem";
import { expect, test } from "vitest";
import { ETHER } from "../../chain/erc20.ts";
import type { Pool } from "../../chain/uniswap/pool.ts";
import { sqrtPriceOf, tickAtSqrtPrice } from "../../chain/uniswap/tick-math.ts";
import type { WalletSettings } from "../../chain/wallet/settings.ts";
import { exactJson } from "../../core/exact-json.ts";
import type { Instrument } from "../../model/instrument.ts";
import { poolFeed } from "./pool-feed.ts";
import { PoolMarket } from "./pool-market.ts";

// A coin at 0.00001234 USDC, which is 12,340 ticks.
const [amount0, amount1] = [parseEther("200000000000"), 2_468_000_000_000n];
const pair = { address: "0x3", token0: "0x1", token1: "0x2" } as const;
const sqrtPriceX96 = sqrtPriceOf({ amount0, amount1 });
const price = { sqrtPriceX96, tick: tickAtSqrtPrice(sqrtPriceX96), liquidity: 7n * 10n ** 20n };

test.each<[Pool, number, number]>([
  [{ ...pair, version: 2, reserve0: amount0, reserve1: amount1 }, 12_302, 12_378],
  [{ ...pair, ...price, version: 3, fee: 500, tickSpacing: 10, ticks: [], knownTicks: [-1e6, 1e6] }, 12_333, 12_347],
])("the best prices are the pool's with its fee, whatever the lot: %#", (pool, bid, ask) => {
  const [base, quote] = [
    { symbol: "TINY", address: pair.token0, decimals: 18 },
    { symbol: "USDC", address: pair.token1, decimals: 6 },
  ];
  const route = { version: 2, tokens: [base.address, quote.address] } as const;
  const terms = { base, quote, route, keys: [pool], coin: ETHER, isRouter02: false, tick: "0.000000001" };
  for (const lot of ["0.001", "1", "100000"]) {
    const feed = poolFeed({ chainId: 1 } as WalletSettings, { TINY: new PoolMarket({ ...terms, router: "0x4", lot }) });
    const instrument = { symbol: "TINY", tick: { text: terms.tick }, lot: { text: lot } } as Instrument;
    const [book] = feed.read(exactJson([pool]), instrument as never, { receiveNs: 0 } as never);
    expect(book).toHaveProperty("bids.0.priceTicks", bid);
    expect(book).toHaveProperty("asks.0.priceTicks", ask);
  }
});
