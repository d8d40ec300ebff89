import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseScenario } from "./parse.ts";

const TEXT = readFileSync(new URL("../../../scenarios/ethereum/cex-dex.yaml", import.meta.url), "utf8");

test.for([
  ["blockTime: 12s", "blockTime: 500ms", "expected whole seconds"],
  ["blockTime: 12s", "deadline: 5s", "expected at least the block time, 12s, found 5s"],
  ["{ USDC: 2500 }", "{ USD: 2500 }", "expected the price of one ether in USDC"],
  ["ETH-V2: {", "ETH-V4: {", "expected a pool for ETH-V2"],
  ["uniswap: v2", "uniswap: v2, feeBps: 5", "expected 30, the only fee of V2, found 5"],
  ["uniswap: v2", "uniswap: v3, feeBps: 5", "ETH-V3 is the same pool"],
  ["liquidity: 2000", "liquidity: 1", "expected at least 1000 whole lots of 0.01, found 1"],
  ["liquidity: 2000", "liquidity: 1000000000000", "more than can be counted exactly"],
  ["symbol: ETH-V2, base", "symbol: ETH-V2, minQty: 1, base", "does not apply to a pool"],
  ["name: DEX", "name: DEX\n    fees: { takerBps: 1 }", "does not apply to a pool"],
  ["symbol: ETH, base", "symbol: ETH, via: [], base", "applies only to a Uniswap exchange"],
  ["ETH-V2, base", "ETH-V2, via: [{ token: DAI }], base", "that is the V2 pool of DAI and WETH at 30 bp"],
  ["ETH-V2, base: WETH", "ETH-V2, base: LP, sharesOf: WETH", "that is the V2 pool of USDC and WETH"],
  ["ETH-V3, base: WETH", "ETH-V3, base: LP, sharesOf: WETH", "applies only to V2"],
  ["seed: 1", "recorded: { symbol: ETH-V2 }", "expected order books, found the pools of DEX"],
])("a chain with %j changed to %j is refused", ([from, to, message]) => {
  const problem: unknown = expect.objectContaining({ message: expect.stringContaining(message) as unknown });
  expect(() => parseScenario(TEXT.replace(from, to), "chain.yaml")).toThrow(
    expect.objectContaining({ problems: expect.arrayContaining([problem]) as unknown }),
  );
});
