import { erc20Abi, parseEther } from "viem";
import { describe, expect, test } from "vitest";
import type { NewOrder } from "../../src/agents/port.ts";
import { testTokenCall } from "../../src/chain/local/deploy-uniswap.ts";
import { addV3LiquidityCall } from "../../src/chain/uniswap/liquidity.ts";
import { swapCall } from "../../src/chain/uniswap/swaps.ts";
import { removeLiquidityCommand } from "../../src/cli/ethereum/wallet-command.ts";
import { cancelAtExchange } from "../../src/live/exchange-link/cancel-at-exchange.ts";
import { exchangeContactOf } from "../../src/live/desk/venue-contact.ts";
import { HONEST } from "../../src/testing/chain/rpc-proxy.ts";
import { OWNER } from "../../src/testing/chain/wallet-bench.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { BUY, editWallet, setUp, WITHHOLDING } from "./pool-desk.ts";

test("a desk buys and sells over two hops with different fees", async () => {
  const base = "symbol: BTCUSD, base: WBTC, via: [{ token: WETH, fee: 3000 }], referencePrice: 100000";
  const { rig, chain, pooled, holds, balances, gas } = await setUp("uniswap-v3-500", { base });
  expect(rig.desk.path.risk.desk.references[0].askTicks / 100).toBeCloseTo(100_000 / 0.997 / 0.9995, 0);
  for (const [side, heldLots] of [
    ["buy", 100],
    ["sell", 0],
  ] as const) {
    rig.wanted.push({ ...BUY, side, qtyLots: 100 });
    await pooled(2);
    await chain.mine(4);
    await holds(heldLots, 0);
    await balances();
  }
  await gas(2501);
});

test("a desk buys in a V3 pool within its limits, flattens, and leaves no allowance", async () => {
  const { rig, chain, market, pooled, holds, balances } = await setUp("uniswap-v3-500");
  expect(rig.desk.path.risk.desk.references[0].askTicks / 100).toBeCloseTo(2500 / 0.9995, 1);
  const limit = { side: "buy", qtyLots: 100, priceTicks: 250_000 } as const;
  rig.wanted.push(limit, { ...limit, timeInForce: "IOC" });
  await eventually(() => expect(rig.statuses).toHaveLength(2));
  expect(rig.statuses).toEqual(["rejected invalidFlags", "rejected fokNotFillable"]);
  rig.wanted.push({ ...BUY, qtyLots: 30_000 });
  await pooled(2);
  await chain.mine();
  // The exposure limit of 6,000 USDC has cut the order.
  await eventually(() => expect(rig.fillLots[0]).toBeGreaterThan(20_000));
  expect(rig.fillLots[0]).toBeLessThanOrEqual(24_000);
  expect(rig.feeUnits[0]).toBeGreaterThan(0);
  await balances();
  rig.flatten();
  await pooled(2);
  await chain.mine(4);
  await holds(0, 0);
  await balances();
  await rig.stop();
  await chain.mine();
  const args = [OWNER.address, market.uniswap.v3Router] as const;
  expect(
    await chain.client.readContract({ ...market.tokens.USDC, abi: erc20Abi, functionName: "allowance", args }),
  ).toBe(0n);
});

test("a fill stands if its swap is mined again after a reorganisation, at another price", async () => {
  const { rig, chain, buy, overtake, pooled, holds, balances, gas } = await setUp("uniswap-v2");
  await buy();
  await overtake("5000");
  await pooled(2);
  await rig.ready();
  await chain.mine(4);
  await holds(10_000, 0);
  await balances();
  expect(rig.fillLots).toEqual([10_000]);
  await gas(2508);
  // 5,000 USDC move the pool by 0.1 %.
  expect(Number(rig.desk.path.portfolio.charged[0].fee) / 1e6).toBeCloseTo(2.5, 1);
});

test.each(["running", "down"])(
  "a fill is taken back once if its swap fails after a reorganisation, with the desk %s",
  async (state) => {
    const { rig, chain, proxy, buy, overtake, pooled, holds, balances, gas } = await setUp("uniswap-v2");
    await buy();
    if (state === "down") {
      proxy.tamper = () => undefined;
      await rig.stop();
    }
    await overtake("100000");
    if (state === "down") await rig.start();
    await pooled(2);
    await chain.mine();
    await holds(0, 0);
    await balances();
    const booked = await gas(2558);
    await rig.stop();
    await chain.mine(4);
    await rig.start();
    await holds(0, 0);
    await balances();
    expect(rig.fillLots).toHaveLength(2);
    const {
      charged,
      balances: [{ paidElsewhere }],
    } = rig.desk.path.portfolio;
    expect([charged[0].gas, ...Array.from(paidElsewhere, ([, units]) => units)].map(Number)).toEqual([booked, booked]);
  },
);

test("a pending swap is canceled from outside the desk, and its order ends when that is final", async () => {
  const { rig, chain, pooled, balances, gas } = await setUp("uniswap-v2");
  rig.wanted.push(BUY);
  await pooled(2);
  const halt = cancelAtExchange(exchangeContactOf(parseScenario(rig.scenario, "desk.yaml"), "alpha").exchanges[0]);
  await eventually(async () =>
    expect(JSON.stringify(await chain.control.getTxpoolContent()).match(/"input":"0x"/g)).toHaveLength(2),
  );
  await chain.mine();
  expect(await halt).toMatchObject({ kind: "canceled", resting: 0 });
  await rig.ready();
  expect(rig.desk.path.execution.orders.working).toHaveLength(1);
  await chain.mine(3);
  await eventually(() => expect(rig.statuses.at(-1)).toMatch(/^canceled/));
  await balances();
  expect(rig.fillLots).toEqual([]);
  const booked = await gas(2508);
  const { equity, scopes } = rig.desk.path.risk.desk;
  await eventually(() => expect(equity.drawdown(scopes.portfolio.number)).toBeCloseTo(booked, 0));
});

test("gas alone trips the loss limit", async () => {
  const { rig, chain, pooled, gas } = await setUp("uniswap-v2", { limit: "drawdownMax, value: 0.05", hasWeth: false });
  // One lot loses less than 0.002 USDC to the pool. Held WETH would gain more than the gas from a single tick.
  rig.wanted.push({ ...BUY, qtyLots: 1 });
  await pooled(2);
  await chain.mine();
  await gas(2508);
  await rig.ready();
  rig.wanted.push({ ...BUY, qtyLots: 2 });
  await eventually(() => expect(rig.statuses.at(-1)).toBe("denied drawdown"));
});

test("a desk does not start without WETH to value its gas", async () => {
  const { rig } = await setUp("uniswap-v2");
  await rig.stop();
  editWallet((text) => text.replaceAll("WETH", "OTHER"));
  rig.scenario = rig.scenario.replace("WETH", "OTHER");
  await expect(rig.start()).rejects.toThrow("POOL: gas cannot be valued in USDC");
});

test("a desk provides V2 liquidity by buying the pool's shares within its limits, and withdraws when it flattens", async () => {
  const shares = "symbol: LP, base: WETH_USDC, sharesOf: WETH, referencePrice: 100";
  const { rig, chain, market, pooled, holds, balances } = await setUp("uniswap-v2", { base: shares });
  const supply = (): Promise<bigint> =>
    chain.client.readContract({ address: market.pools[0].address, abi: erc20Abi, functionName: "totalSupply" });
  const before = await supply();
  rig.wanted.push({ ...BUY, qtyLots: 1_000_000 });
  await pooled(2);
  await chain.mine();
  // 6,000 USDC buy up to 60 shares.
  await eventually(() => expect(rig.fillLots[0] / 600_000).toBeCloseTo(0.96, 1));
  expect(((await supply()) - before) / 10n ** 8n).toBe(BigInt(rig.fillLots[0]));
  await balances();
  rig.flatten();
  await pooled(2);
  await chain.mine(4);
  await holds(0, 0);
  await balances();
});

describe.each([
  ["sell", -1],
  ["buy", 1],
] as const)("a range order to %s", (side, sign) => {
  const RANGE = { side, qtyLots: 10_000, priceTicks: 250_000 - sign * 100, postOnly: "reject" } as const;

  async function deposited(...orders: NewOrder[]) {
    const bench = await setUp("uniswap-v3-500", { sellsHoldings: true });
    const { rig, chain, market, pooled } = bench;
    const { WETH, USDC } = market.tokens;
    for (const { address } of [WETH, USDC])
      for (const spender of [market.uniswap.v3Router, market.uniswap.v3Positions])
        await chain.execute(testTokenCall(address, "approve", [spender, parseEther("1000")]));
    rig.wanted.push(...orders);
    await pooled(2 * orders.length);
    await chain.mine();
    await rig.ready();
    const positions = (): Promise<bigint> =>
      chain.client.readContract({
        address: market.uniswap.v3Positions,
        abi: erc20Abi,
        functionName: "balanceOf",
        args: [OWNER.address],
      });
    expect(await positions()).toBe(BigInt(orders.length));
    return {
      ...bench,
      /** Somebody trades so many WETH against the order. 11 WETH move the price by one range. */
      trade: (weth: number): Promise<unknown> => {
        const isSale = side === "buy";
        const tokens = isSale ? [WETH.address, USDC.address] : [USDC.address, WETH.address];
        return chain.execute(
          swapCall(market.uniswap, {
            route: { version: 3, tokens, fees: [500] },
            exact: isSale ? "in" : "out",
            amount: parseEther(`${weth}`),
            limit: isSale ? 1n : parseEther("1"),
            recipient: chain.deployer.address,
            deadline: 1n << 40n,
          }),
        );
      },
      /** Mines until the desk's orders have ended. */
      ended: async (): Promise<void> => {
        await eventually(async () => {
          await chain.mine();
          expect(rig.desk.path.execution.orders.working).toHaveLength(0);
        });
        expect(await positions()).toBe(0n);
        await bench.balances();
      },
    };
  }

  test("goes on if a reorganisation undoes its crossing, then fills once and earns the pool's fee", async () => {
    const { rig, chain, trade, pooled, ended, holds } = await deposited(RANGE);
    await trade(50);
    await pooled(1);
    await chain.mine();
    await rig.ready();
    await chain.reorganise(2);
    await pooled(1);
    await chain.mine(5);
    await rig.ready();
    expect([rig.fillLots, rig.desk.path.execution.orders.working.length]).toEqual([[], 1]);
    await trade(50);
    await ended();
    await holds(sign * 10_000, 0);
    // 5 bp of 2,500 USDC, less the gas.
    const { charged } = rig.desk.path.portfolio;
    const gasWei = parseEther("10000") - (await chain.client.getBalance(OWNER));
    const cost = Number(charged[0].fee + charged[0].gas) + rig.feeUnits[0];
    expect((2500 * Number(gasWei)) / 1e18 - cost / 1e6).toBeCloseTo(1.25, 1);
    rig.wanted.push(RANGE);
    await eventually(() => expect(rig.statuses.at(-1)).toBe("rejected postOnlyWouldTrade"));
    rig.wanted.push({ ...RANGE, qtyLots: 100, postOnly: "slide" });
    await pooled(2);
  });

  test("fills in part if the desk ends with the price inside its range", async () => {
    const { rig, trade, pooled, ended } = await deposited(RANGE);
    await trade(16);
    await rig.stop();
    await pooled(1);
    await rig.start();
    await ended();
    expect(sign * rig.desk.path.portfolio.positions[0].lots).toBeGreaterThan(100);
    expect(sign * rig.desk.path.portfolio.positions[0].lots).toBeLessThan(9900);
  });

  test("is withdrawn from outside the desk, also after a reorganisation has given its number to an equal one", async () => {
    const { rig, chain, proxy, market, pooled, ended } = await deposited(RANGE, {
      ...RANGE,
      priceTicks: RANGE.priceTicks + 1,
    });
    await expect(removeLiquidityCommand("local", "3", {})).rejects.toThrow("position 3 is a desk's open order");
    const halt = cancelAtExchange(exchangeContactOf(parseScenario(rig.scenario, "desk.yaml"), "alpha").exchanges[0]);
    await pooled(2);
    await chain.mine();
    expect(await halt).toMatchObject({ kind: "canceled", resting: 0 });
    proxy.tamper = WITHHOLDING;
    await chain.reorganise(2);
    const terms = { fee: 500, tickLower: -887_270, tickUpper: 887_270, amount0: 10n ** 9n, amount1: 10n ** 9n };
    const bounds = { amount0Min: 1n, amount1Min: 1n, recipient: chain.deployer.address, deadline: 1n << 40n };
    await chain.execute(addV3LiquidityCall(market.uniswap, { ...market.pools[2], ...terms, ...bounds }));
    proxy.tamper = HONEST;
    await ended();
    expect(rig.fillLots).toEqual([]);
  });
});

test("a desk can sell all that it has bought, although a canceled range order has lost some dust", async () => {
  const { rig, chain, market, buy, pooled, holds, balances } = await setUp("uniswap-v3-500", { hasWeth: false });
  await buy();
  const range = { side: "sell", qtyLots: 10_000, priceTicks: 251_000, postOnly: "reject" } as const;
  for (const [action, transactions] of [
    [range, 2],
    ["cancelAll", 1],
  ] as const) {
    rig.wanted.push(action);
    await pooled(transactions);
    await chain.mine(4);
  }
  await eventually(() => expect(rig.statuses.at(-1)).toMatch(/^canceled/));
  expect(
    await chain.client.readContract({
      ...market.tokens.WETH,
      abi: erc20Abi,
      functionName: "balanceOf",
      args: [OWNER.address],
    }),
  ).toBeLessThan(parseEther("1"));
  rig.flatten();
  await pooled(2);
  await chain.mine(4);
  await holds(0, 0);
  await balances();
});

test("a range order is refused if the policy would forbid its withdrawal", async () => {
  const { rig, pooled } = await setUp("uniswap-v3-500");
  await rig.stop();
  editWallet((text) => text.replace("- burn", ""));
  await rig.start();
  rig.wanted.push({ side: "buy", qtyLots: 100, priceTicks: 249_000, postOnly: "reject" });
  await eventually(() => expect(rig.log.join()).toContain("burn is not among the methods"));
  await pooled(0);
});
