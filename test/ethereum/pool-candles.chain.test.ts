// Candles from a chain's logs, against the prices that the pools' contracts show after each block.
import { parseEther } from "viem";
import { expect, test } from "vitest";
import { testTokenCall } from "../../src/chain/local/deploy-uniswap.ts";
import { quoteOnChain, swapCall } from "../../src/chain/uniswap/swaps.ts";
import { openExchange } from "../../src/connectors/exchanges.ts";
import type { Tamper } from "../../src/testing/chain/rpc-proxy.ts";
import { startPoolChain } from "./pool-desk.ts";

const MINUTE_MS = 60_000;
const GRID = { quote: "USDC", tick: "0.01", lot: "0.0001" };
const INSTRUMENTS = [
  { ...GRID, symbol: "ETH", base: "WETH" },
  { ...GRID, symbol: "BTC", base: "WBTC", via: [{ token: "WETH", fee: 3000 }] },
];
const SHARES = { ...GRID, symbol: "LP", base: "WETH_USDC", sharesOf: "WETH" };
/** By minute and block: the WETH of each swap, negative for a sale. The last block of the first minute has a spike. */
const SWAPS = [[[-20], [30], [400, -400]], [], [[-50], [], [10]]];

/** Mines `SWAPS`, and a block in the minute after them. */
async function traded(version: 2 | 3) {
  const exchange = version === 2 ? "uniswap-v2" : "uniswap-v3-500";
  const { chain, market, proxy } = await startPoolChain(exchange);
  const [weth, usdc] = [market.tokens.WETH.address, market.tokens.USDC.address];
  const router = version === 2 ? market.uniswap.v2Router : market.uniswap.v3Router;
  for (const token of [weth, usdc]) {
    await chain.execute(testTokenCall(token, "mint", [chain.deployer.address, parseEther("10000")]));
    await chain.execute(testTokenCall(token, "approve", [router, parseEther("10000")]));
  }
  const routeOf = (tokens: (typeof weth)[]) => (version === 2 ? { version, tokens } : { version, tokens, fees: [500] });
  const price = async (): Promise<number> => {
    const asked = { route: routeOf([weth, usdc]), exact: "in", amount: parseEther("0.001") } as const;
    const { amountOut } = await quoteOnChain(chain.client, market.uniswap, asked);
    return Number(amountOut) / 1e3 / (version === 2 ? 0.997 : 0.9995);
  };

  const fromMs = MINUTE_MS * (Math.floor(Date.now() / MINUTE_MS) + 5);
  const mineAt = async (ms: number): Promise<void> => {
    await chain.control.setNextBlockTimestamp({ timestamp: BigInt(ms / 1000) });
    await chain.mine();
  };
  const expected = [];
  for (const [minute, blocks] of SWAPS.entries()) {
    const openMs = fromMs + minute * MINUTE_MS;
    const prices = [await price()];
    for (const [block, swaps] of blocks.entries()) {
      for (const qty of swaps) {
        const terms =
          qty < 0
            ? ({ route: routeOf([weth, usdc]), exact: "in", limit: 1n } as const)
            : ({ route: routeOf([usdc, weth]), exact: "out", limit: 10n ** 18n } as const);
        const amount = parseEther(String(Math.abs(qty)));
        await chain.send(
          swapCall(market.uniswap, { ...terms, amount, recipient: chain.deployer.address, deadline: 1n << 40n }),
        );
      }
      await mineAt(openMs + 20_000 * block);
      prices.push(await price());
    }
    const volume = blocks.flat().reduce((sum, qty) => sum + Math.abs(qty), 0);
    const [open, high, low, close] = [
      prices[0],
      Math.max(...prices),
      Math.min(...prices),
      prices[prices.length - 1],
    ].map(near);
    expected.push({ openMs, open, high, low, close, volume: near(volume) });
  }
  const toMs = fromMs + SWAPS.length * MINUTE_MS;
  await mineAt(toMs);

  const instruments = version === 2 ? [...INSTRUMENTS, SHARES] : INSTRUMENTS;
  const opened = await openExchange({ name: "POOL", exchange, wallet: "local", instruments });
  // The span reaches into a minute that has not ended.
  const span = { fromMs, toMs: toMs + MINUTE_MS, intervalMs: MINUTE_MS };
  return { expected, proxy, candles: async (symbol: string) => (await opened.candles?.(symbol, span)) ?? [] };
}

function near(value: number): unknown {
  return expect.closeTo(value, 1);
}

test.each([2, 3] as const)("a V%i pool's candles have its price at the end of each block", async (version) => {
  const { expected, candles } = await traded(version);
  const ether = await candles("ETH");
  expect(ether).toEqual(expected);
  // Bitcoin costs 40 ether all the time, and nobody has swapped it.
  expect((await candles("BTC")).map(({ close, volume }) => [close / 40, volume])).toEqual(
    ether.map(({ close }) => [near(close), 0]),
  );
  if (version === 3) return;
  // The fees that the pool has kept add a little.
  expect((await candles("LP")).map(({ close }) => close)).toEqual(
    ether.map(({ close }) => near(2.0006 * Math.sqrt(close))),
  );
});

test("candles come from a provider that limits its logs and keeps no past state", async () => {
  const { expected, candles, proxy } = await traded(2);
  const stingy: Tamper = async (request, forward) => {
    const [first, block] = (request.params ?? []) as [{ fromBlock: string; toBlock: string }, string];
    if (request.method === "eth_getLogs" && Number(first.toBlock) - Number(first.fromBlock) >= 2)
      return { error: { code: -32005, message: "query returned more than 10000 results" } };
    const head = request.method === "eth_call" && (await forward({ method: "eth_blockNumber" }));
    if (head && Number(head.result) - Number(block) > 2)
      return { error: { code: -32000, message: "missing trie node" } };
    return forward(request);
  };
  proxy.tamper = stingy;
  const [first, ...later] = await candles("ETH");
  expect(later).toEqual(expected.slice(1));
  // Its first price is that of the first swap.
  expect(first).toMatchObject({ open: expected[0].low, close: expected[0].close });

  proxy.tamper = (request, forward) =>
    request.method === "eth_getLogs" ? { error: { code: -32601, message: "method not found" } } : forward(request);
  await expect(candles("ETH")).rejects.toThrow("has this method");
});
