import { readFileSync } from "node:fs";
import {
  type Address,
  createPublicClient,
  decodeFunctionData,
  encodeFunctionData,
  type Hex,
  http,
  keccak256,
  parseAbi,
  parseEther,
  zeroAddress,
} from "viem";
import { expect, test } from "vitest";
import { checkPolicy } from "../../src/chain/keys/policy.ts";
import { contractPackageFile } from "../../src/chain/local/contract-packages.ts";
import { testTokenCall } from "../../src/chain/local/deploy-uniswap.ts";
import type { Artifact } from "../../src/chain/local/local-chain.ts";
import { V3_ABI } from "../../src/chain/uniswap/abi.ts";
import { addV3LiquidityCall } from "../../src/chain/uniswap/liquidity.ts";
import type { V3Pool } from "../../src/chain/uniswap/pool.ts";
import { readPool } from "../../src/chain/uniswap/read-pool.ts";
import { swapCall } from "../../src/chain/uniswap/swaps.ts";
import { readSettings, walletFolder } from "../../src/chain/wallet/settings.ts";
import { Wallet } from "../../src/chain/wallet/wallet.ts";
import { summarizeDesk } from "../../src/results/summary/desk-summary.ts";
import { arbitrum, BASE, rationed, without } from "../../src/testing/chain/providers.ts";
import { OWNER, RECEIVER } from "../../src/testing/chain/wallet-bench.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { BUY, editWallet, type PoolChain, setUp, startPoolChain } from "./pool-desk.ts";

const SELL = { ...BUY, side: "sell", reduceOnly: true } as const;
const ROUTER_02 = "@uniswap/swap-router-contracts/artifacts/contracts/SwapRouter02.sol/SwapRouter02.json";
const ROLLUPS = [
  ["Base without eth_simulateV1", without("eth_simulateV1", BASE)],
  ["Arbitrum", arbitrum()],
] as const;

async function listRouter({ chain }: PoolChain, address: Address): Promise<void> {
  const old = readSettings(walletFolder("local")).contracts["v3Router"];
  const codeHash = keccak256((await chain.client.getCode({ address }))!);
  editWallet((text) => text.replace(old.address, address).replace(old.codeHash!, codeHash));
}

async function useRouter02(bench: PoolChain, factory = bench.market.uniswap.v3Factory): Promise<void> {
  const artifact = JSON.parse(readFileSync(contractPackageFile(ROUTER_02), "utf8")) as Artifact;
  await listRouter(bench, await bench.chain.deploy(artifact, [zeroAddress, factory, zeroAddress, zeroAddress]));
}

test.each(ROLLUPS)("a desk trades through SwapRouter02 at a rationed provider of %s", async (_, rules) => {
  const { rig, chain, buy, pooled, holds, balances } = await setUp("uniswap-v3-500", {
    prepare: (bench) => {
      bench.proxy.tamper = rationed(rules);
      return useRouter02(bench);
    },
  });
  await buy();
  rig.wanted.push(SELL);
  await pooled(2);
  await chain.mine(4);
  await holds(0, 0);
  await balances();
});

test("a wrong router is named at the start, and the signer sees through SwapRouter02's multicall", async () => {
  const bench = await startPoolChain("uniswap-v3-500");
  const {
    rig,
    market: { uniswap, tokens },
  } = bench;
  const { policy, chainId } = readSettings(walletFolder("local"));
  const route = { version: 3, tokens: [tokens.WETH.address, tokens.USDC.address], fees: [500] } as const;
  const [own, stolen] = [OWNER.address, zeroAddress].map((recipient) =>
    swapCall({ ...uniswap, isRouter02: true }, { route, recipient, exact: "in", amount: 7n, limit: 1n, deadline: 1n }),
  );
  const abi = parseAbi(["function multicall(uint256, bytes[])"]);
  const calls = [own, stolen].flatMap(({ data }) => decodeFunctionData({ abi, data }).args[1]);
  const check = (data: Hex) => checkPolicy(policy, OWNER.address, { to: own.to, data, chainId });
  expect(check(own.data)[1]).toMatchObject({ asset: { symbol: "WETH" }, amount: 7n });
  expect(() => check(stolen.data)).toThrow("not among the receivers");
  expect(() => check(encodeFunctionData({ abi, args: [1n, calls] }))).toThrow("not among the methods");

  await listRouter(bench, uniswap.v3Quoter);
  await expect(rig.start()).rejects.toThrow("v3Router of wallet local: expected SwapRouter or SwapRouter02");
  await useRouter02(bench, RECEIVER);
  await expect(rig.start()).rejects.toThrow(`found one of ${RECEIVER}`);
});

test("a crowded pool is read in one call for every 400 ticks", async () => {
  const {
    chain,
    proxy,
    market: { uniswap, pools },
  } = await startPoolChain("uniswap-v3-500");
  const pool = (await readPool(chain.client, pools[2])) as V3Pool;
  const positions = 350;
  const amounts = { amount0: 10n ** 9n, amount1: 10n ** 9n, amount0Min: 1n, amount1Min: 1n };
  for (const token of [pool.token0, pool.token1])
    await chain.send(testTokenCall(token, "approve", [uniswap.v3Positions, 10n ** 30n]));
  for (let width = 10, middle = pool.tick - (pool.tick % 10); width <= 10 * positions; width += 10) {
    const range = { tickLower: middle - width, tickUpper: middle + width };
    await chain.send(
      addV3LiquidityCall(uniswap, { ...pool, ...range, ...amounts, recipient: RECEIVER, deadline: 1n << 40n }),
    );
  }
  await chain.mine();
  const { ticks } = (await readPool(createPublicClient({ transport: http(proxy.url) }), pool, {
    tickRadius: 4000,
  })) as V3Pool;
  expect(proxy.calls).toBe(2);
  expect(ticks.length).toBeGreaterThanOrEqual(2 * positions);
  for (const { tick, liquidityNet } of ticks) {
    const [, net] = await chain.client.readContract({
      address: pool.address,
      abi: V3_ABI,
      functionName: "ticks",
      args: [tick],
    });
    expect(liquidityNet).toBe(net);
  }
});

test("an entry needs gas, fee headroom and daily room for its exit, which nothing else may use", async () => {
  const { rig, chain, market, buy, pooled, holds } = await setUp("uniswap-v2", {
    prepare: () => editWallet((text) => text.replace("WETH: 400", "WETH: 1.5")),
  });
  let qtyLots = 9000;
  const refused = async (reason: RegExp): Promise<void> => {
    await chain.mine();
    rig.statuses.length = 0;
    rig.wanted.push({ ...BUY, qtyLots: qtyLots++ });
    await eventually(() => expect(rig.statuses.at(-1)).toMatch(/^rejected/));
    expect(rig.log.join("\n")).toMatch(reason);
  };
  await chain.control.setBalance({ ...OWNER, value: parseEther("0.002") });
  await refused(/the exit from ETHUSD needs a reserve of [\d.]+ ETH/);
  await chain.control.setBalance({ ...OWNER, value: parseEther("1") });
  await chain.mine();
  await buy();
  await refused(/a reserve of 1.9001 WETH .* perDay leaves 1.5 WETH/);
  const other = await Wallet.open(readSettings(walletFolder("local")), () => undefined);
  const gift = { id: "gift", token: { ...market.tokens.WETH, symbol: "WETH" }, to: RECEIVER, amount: parseEther("1") };
  await expect(other.transfer(gift)).rejects.toThrow("WETH is reserved");
  await chain.control.setNextBlockBaseFeePerGas({ baseFeePerGas: 60n * 10n ** 9n });
  await refused(/feeGweiMax leaves no room/);
  rig.wanted.push(SELL);
  await pooled(2);
  await chain.mine(4);
  await holds(0, 0);
  await eventually(() => expect(other.sender.reservations).toEqual([]));
  await other.close();
});

test("without reserves a close can be refused, which raises exitBlocked", async () => {
  const { rig, buy } = await setUp("uniswap-v2", {
    prepare: () => editWallet((text) => `${text.replace("WETH: 400", "WETH: 0.5")}reservesExits: false\n`),
  });
  await buy();
  rig.wanted.push(SELL);
  await eventually(() =>
    expect(JSON.stringify(summarizeDesk(rig.desk).alerts)).toMatch(/exitBlocked.*rejected as insufficientFunds/),
  );
  // The desk keeps the order, and goes on trying.
  expect(rig.statuses.at(-1)).toBe("accepted none");
});

test("a stranger's transfer is a deposit that a reorganisation may undo, and a loss still halts the desk", async () => {
  const { rig, chain, market } = await setUp("uniswap-v2", { hasWeth: false });
  const {
    portfolio,
    risk: { desk },
  } = rig.desk.path;
  const { WETH, USDC } = market.tokens;
  const cash = (): bigint => portfolio.balances[0].of(portfolio.listing.markets[0].listed.quoteAsset);
  const before = cash();
  await chain.send(testTokenCall(WETH.address, "mint", [OWNER.address, parseEther("1")]));
  await chain.execute(testTokenCall(USDC.address, "mint", [OWNER.address, 10_000n]));
  await eventually(() => expect(cash()).toBe(before + 10_000n));
  await chain.reorganise(1);
  await eventually(() => expect(cash()).toBe(before));
  expect([portfolio.positions[0].lots, !desk.health[0].isReconciled]).toEqual([0, false]);
  await chain.execute(testTokenCall(USDC.address, "transfer", [RECEIVER, 10_000n]), OWNER);
  await eventually(() => expect(!desk.health[0].isReconciled).toBe(true));
  expect(desk.equity.drawdown(desk.scopes.portfolio.number)).toBeCloseTo(0);
});
