// The exits of a live desk with a real wallet, judged by the chain's balances.
import { expect, test } from "vitest";
import { summarizeDesk } from "../../src/results/summary/desk-summary.ts";
import { OWNER } from "../../src/testing/chain/wallet-bench.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { AnvilStage } from "../positions/pools/anvil-stage.ts";
import { CONFIRMATIONS } from "../positions/pools/pool-stage.ts";
import { editWallet, startPoolChain } from "./pool-desk.ts";

/** Holds 4 WETH from about 2,500 USDC, with a stop at 2% and a take-profit at 4%. */
async function holding(side: "buy" | "sell") {
  const stage = await AnvilStage.open({ agents: 1 });
  const { puppet, bench } = stage;
  puppet.calls.push((agent, market) => agent[side](market, { qty: 4, exits: { stopLoss: "2%", takeProfit: "4%" } }));
  await stage.until(() => puppet.haveAllCalled(1));
  await stage.block();
  await stage.finalize();
  const sentAtFirst = await bench.chain.client.getTransactionCount(OWNER);
  return {
    stage,
    held: async (): Promise<number> => (await stage.look()).held,
    booked: (): number => stage.desk.path.portfolio.positions[0].lots / 1e4,
    /** The transactions that were mined since the entry. */
    sent: async (): Promise<number> => (await bench.chain.client.getTransactionCount(OWNER)) - sentAtFirst,
    pooled: (count: number) =>
      eventually(async () => expect((await bench.chain.control.getTxpoolStatus()).pending).toBe(count)),
    alerts: (): string[] =>
      Array.from(stage.desk.monitor.alerts.active, ({ kind, detail }) => `${kind.name}: ${detail}`),
  };
}

test("a stop sells as soon as gas is cheap again, and an alert says why it waits", async () => {
  const { stage, held, alerts, pooled } = await holding("buy");
  expect(stage.said.join("\n")).toContain("no stop rests at the pools of POOL");
  stage.setGas("dear");
  await stage.block(-3);
  await eventually(() => expect(alerts().join()).toMatch(/exitBlocked: .*gasTooDear/));
  expect(await held()).toBe(4);
  stage.setGas("usual");
  await stage.block();
  await pooled(2);
  await stage.block();
  expect(await held()).toBe(0);
});

test("a take-profit sends nothing until its whole size gets its price", async () => {
  const { stage, held, sent, pooled } = await holding("buy");
  const target = 1.04 * stage.puppet.fills[0].price;
  const moveBidTo = async (bid: number) => stage.block(100 * (bid / 0.997 / (await stage.look()).price - 1));
  // The sale's own impact is 0.1%.
  await moveBidTo(1.0005 * target);
  await stage.block();
  expect([await held(), await sent()]).toEqual([4, 0]);
  expect(summarizeDesk(stage.desk).agents).toMatchObject([{ intents: 1 }]);
  await moveBidTo(1.003 * target);
  await pooled(2);
  await stage.block();
  expect(await held()).toBe(0);
  await eventually(() => expect(stage.puppet.fills.at(-1)).toMatchObject({ side: "sell", exit: "takeProfit" }));
  expect(stage.puppet.fills.at(-1)?.price).toBeGreaterThanOrEqual(target);
});

test("a stop that has reverted is repeated at once, and sells once if a reorganisation revives it", async () => {
  const { stage, held, booked, sent, pooled } = await holding("buy");
  await stage.block(-3);
  await pooled(2);
  await stage.block(-2.5);
  expect([await held(), await sent()]).toEqual([4, 2]);
  // The repeat has no approval of its own.
  await pooled(1);
  await stage.block();
  expect([await held(), await sent()]).toEqual([0, 3]);

  // Without the other trader's sale, both swaps would get their price. The wallet has 400 WETH more to sell.
  await stage.reorganise(2);
  await pooled(3);
  await stage.block();
  await stage.finalize();
  expect([await held(), await sent()]).toEqual([0, 3]);
  await eventually(() => expect(stage.desk.path.portfolio.provisionalAt(0)).toEqual([]));
  expect([booked(), stage.desk.path.portfolio.quarantine.count]).toEqual([0, 0]);
  expect(stage.puppet.fills.at(-1)?.price).toBeGreaterThan(2_410);
});

test("a short's stop that has reverted waits until that is final, with an alert", async () => {
  const { stage, held, sent, pooled, alerts } = await holding("sell");
  await stage.block(3);
  await pooled(2);
  await stage.block(2.5);
  await eventually(() => expect(alerts().join()).toMatch(/exitBlocked: .*awaitsFinality/));
  await stage.block();
  expect([await held(), await sent()]).toEqual([-4, 2]);
  await stage.bench.chain.mine(CONFIRMATIONS);
  await pooled(2);
  await stage.block();
  expect(await held()).toBe(0);
});

test("a desk does not start with a wallet that allows it no purchase", async () => {
  const { rig } = await startPoolChain("uniswap-v2");
  editWallet((text) => text.replace("USDC: 1000000", "USDC: 0"));
  await expect(rig.launch()).rejects.toThrow("perDay allows no USDC");
});
