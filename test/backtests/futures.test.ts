import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { buy, days, fillsOf, profitOf, said, scripted, sell } from "./markets.ts";

const ES = { margin: { initial: 12_000, maintenance: 11_000 }, fees: { perContract: 2 } };
const account = { cash: 30_000, instruments: { ES } };

test("two ES earn 50 dollars a point, and the margin limits how many can be held", async () => {
  const result = await scripted({ ESH4: days([4800, 4800.25, 4810]) }, [[buy(3)], [sell(2)]], {
    ...account,
    borrow: "10%",
  });
  expect(result.trades).toMatchObject([{ qty: 2, profit: 975 - 8, fees: 8 }]);
  expect(profitOf(result)).toBe(967);
  expect(result.instruments).toMatchObject([{ kind: "future", multiplier: 50, tick: "0.25", lot: "1" }]);
});

test("they earn the same on ticks", async () => {
  const folder = mkdtempSync(join(tmpdir(), "ticks-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const rows = Array.from({ length: 40 }, (_, at) => {
    const price = (at < 16 ? 4800 : 4810) + (at % 2) / 4;
    return `${Date.UTC(2024, 0, 2, 15) + at * 6_000},${price},50,${at % 2 === 0 ? "sell" : "buy"}`;
  });
  writeFileSync(join(folder, "ESH4.csv"), ["time,price,qty,side", ...rows, ""].join("\n"));
  const result = await scripted(join(folder, "ESH4.csv"), [[buy(3)], [sell(2)]], {
    ...account,
    market: "ticks",
    interval: "1m",
  });
  expect(result.trades).toMatchObject([{ qty: 2, profit: 975 - 8, fees: 8 }]);
});

test("weights and limits count a contract's whole value", async () => {
  const data = { ESH4: days([4800, 4800]) };
  expect((await scripted(data, [[(agent) => agent.target({ ESH4: 9 })]], account)).fills[0].qty).toBe(1);
  expect((await scripted(data, [[buy(2)]], { ...account, limits: { grossExposureMax: 300_000 } })).fills[0].qty).toBe(
    1,
  );
  await expect(scripted(data, [])).rejects.toThrow("margin.initial");
});

test("a margin call closes the position, and the account keeps the rest and trades on", async () => {
  const result = await scripted(
    { ESH4: days([4800, 4800, [4800, 4800, 4600, 4700], 4700]) },
    [[buy(2)], [], [buy(1)]],
    account,
  );
  expect(fillsOf(result)).toEqual(["01-02 buy 2 at 4800", "01-03 sell 2 at 4720.25 marginCall", "01-04 buy 1 at 4700"]);
  expect([profitOf(result), result.isLiquidated]).toEqual([-7985, false]);
  expect(said(result, "margin calls")).toContain("ESH4 at 2024-01-03");
});

const contracts = {
  ESM4: days([4850, 4850, 4860, 4870, 4880, [4880, 4880, 4830, 4835]]),
  ESH4: days([4800, 4800, 4810, 4820]),
};

test("a roll is two trades with costs, its gap is no profit, and stops and history follow", async () => {
  let closes: number[] = [];
  const result = await scripted(
    contracts,
    [
      [buy(1, { exits: { stopPrice: 4790 } })],
      [],
      [(agent, market) => void (closes = agent.history(market).map(({ close }) => close))],
    ],
    { ...account, instruments: { ES: { ...ES, rollDays: 1 } } },
  );
  expect(fillsOf(result)).toEqual([
    "01-02 buy 1 at 4800",
    "01-03 sell 1 at 4810 roll",
    "01-03 buy 1 at 4860 roll",
    "01-08 sell 1 at 4840 stop",
  ]);
  expect([profitOf(result), closes]).toEqual([-10 * 50 - 8, [4850, 4850, 4860]]);
});

test("a joined file rolls by its stated gaps", async () => {
  const instruments = { ES: { ...ES, rollGaps: { "2024-01-03": 50 } } };
  expect(profitOf(await scripted({ ES: days([4800, 4800, 4851]) }, [[sell(1)]], { ...account, instruments }))).toBe(
    -56,
  );
});

test("a contract that does not roll expires", async () => {
  const result = await scripted(contracts, [[buy(1)]], account);
  expect(fillsOf(result).at(-1)).toBe("01-05 sell 1 at 4820 expiry");
  expect(said(result, "expiry")).toContain("rollDays");
});

const OIL = days([20, 20, 18, [18, 18, -40, -37], [-14, 14, -17, 10], 13, 30]);

test("prices below zero draw an account down, or ruin it", async () => {
  expect((await scripted({ OIL }, [[buy(100)]])).performance.maxDrawdown).toBeCloseTo(-0.57);
  const ruined = await scripted({ OIL }, [[buy(400)]]);
  expect([ruined.isLiquidated, profitOf(ruined), ruined.fills[1].price]).toEqual([true, -10_000, -4.97]);
});

test("orders work at and below zero, and pay their fees", async () => {
  const result = await scripted(
    { OIL },
    [
      [buy(10, { exits: { stopPrice: 0 } }), { side: "buy", qty: 10, price: -30 }],
      [],
      [],
      [buy(10), (agent, market) => void agent.setExits(market, { profitPrice: -1 })],
    ],
    { fee: "1%" },
  );
  expect(result.fills.map(({ price, fee }) => [price, fee])).toEqual([
    [20, 2],
    [0, 0],
    [-30, 3],
    [-14, 1.4],
    [-1, 0.2],
  ]);
  expect(profitOf(result)).toBe(213.4);
});

test.each([
  ["PEPEUSDT", [0.00000798, 0.00000798, 0.00001596], 1e10, 79_800],
  ["LUNAUSDT", [119, 80, 1, 0.00000112], 10, -800],
  ["BTCUSD", [0.000764, 0.000885, 13, 100_000], 1e6, 1e11 - 885],
])("%s trades at the file's prices, on a grid that the cash has no say in", async (symbol, prices, qty, profit) => {
  const run = (cash: number) => scripted({ [symbol]: days(prices) }, [[buy(qty)]], { cash, volumeShare: 0 });
  const [small, large] = [await run(1e5), await run(1e10)];
  expect([profitOf(small), profitOf(large), large.instruments]).toEqual([profit, profit, small.instruments]);
});

test("contracts are held in the order of their months, however few rows a far one has", async () => {
  const instruments = { ES: { ...ES, rollDays: 1 } };
  const far = { "ES-2024Z": days([4990, 4990]), CME_ESU2024: days([4900, 4900, 4900, 4900, 4900]) };
  const result = await scripted({ ...far, ...contracts }, [[buy(1)]], { ...account, instruments });
  expect(said(result, "contracts")).toContain("ES joins ESH4, ESM4 from 2024-01-03 00:00:");
  const apart = await scripted({ ESH4: contracts.ESH4, ESM4: days([4880, 4880], 4) }, [[buy(1)]], {
    ...account,
    instruments,
  });
  expect([profitOf(apart), said(apart, "late rolls")]).toEqual([994, expect.stringContaining("ESH4 at 2024-01-05")]);
});
