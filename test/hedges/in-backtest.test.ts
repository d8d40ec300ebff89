import { expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest } from "../../src/api/lab.ts";
import type { LabOptions } from "../../src/backtest/program/options.ts";
import { Workplace } from "../e2e/command-line.ts";
import type { Call } from "./pair-rig.ts";

const place = new Workplace();
let files = 0;

/** Each day opens at the last close. NaN is a day without a candle. */
function candles(closes: readonly number[], { symbol = "BTCUSDT", volume = 1e6 } = {}) {
  const rows = closes.flatMap((close, day) => {
    const open = closes[day - 1] || close;
    const time = new Date(Date.UTC(2024, 0, 1 + day)).toISOString();
    return Number.isNaN(close) ? [] : [time, open, Math.max(open, close), Math.min(open, close), close, volume].join();
  });
  const name = `${files++}/${symbol}.csv`;
  place.write(name, `time,open,high,low,close,volume\n${rows.join("\n")}\n`);
  return place.file(name);
}

/** The perpetual is 1 dearer than the coin. */
const pair = (spot: readonly number[], perp = spot.map((price) => price + 1)) => [
  `binance=${candles(spot)}`,
  `binance-usdm=${candles(perp)}`,
];
const FLAT = [100, 100, 100, 100, 100];
const buy: Call = (agent, spot) => agent.buy(spot, { qty: 10 });
const OPENED = ["2: buy 10 spot at 100", "2: sell 10 perp at 101"];

/** @param days the calls at the first closes */
async function run(days: readonly Call[], options: Partial<LabOptions> = {}) {
  const strategy = defineAgent(({ markets }) => {
    const coins = markets.length / 2;
    const calls = [...days];
    return {
      onStart(agent) {
        for (let coin = 0; coin < coins; coin++) agent.hedge(markets[coin], { in: markets[coins + coin] });
      },
      onBars: (agent) => void calls.shift()?.(agent, markets[0], markets[coins]),
    };
  });
  const result = await backtest({
    strategy,
    data: pair(FLAT),
    fee: 0,
    slippage: 0,
    tick: 0.01,
    lot: 0.1,
    check: false,
    ...options,
  });
  const fills = result.fills.map(({ timeMs, instrument, side, qty, price }) => {
    const leg = instrument.endsWith("usdm") ? "perp" : "spot";
    return `${new Date(timeMs).getUTCDate()}: ${side} ${qty} ${leg} at ${price}`;
  });
  return {
    fills,
    said: JSON.stringify(result.findings),
    equities: result.venues?.map(({ finalEquity }) => finalEquity),
  };
}

test.each<[string, Call]>([
  ["coin", (agent, spot) => agent.close(spot)],
  ["perpetual", (agent, _, perp) => agent.close(perp)],
  ["two", (agent, spot, perp) => [agent.close(spot), agent.close(perp)]],
  ["target", (agent) => agent.target({})],
])("a close of the %s takes both legs down, each at its venue's price and fee", async (_, close) => {
  const { fills, equities } = await run([buy, close], {
    data: pair([100, 120, 90, 90], [102, 121, 90, 90]),
    fee: "0.5%",
  });
  expect(fills.slice(2).toSorted()).toEqual(["3: buy 10 perp at 121", "3: sell 10 spot at 120"]);
  expect(equities).toEqual([5000 + 200 - 5 - 6, 4798.85]);
});

test("a fill inside a candle meets the other leg's price of that moment", async () => {
  const bid: Call = (agent, spot) => agent.buy(spot, { qty: 10, price: 95, exits: { stopPrice: 85 } });
  const { fills } = await run([bid], { data: pair([100, 80, 80], [102, 78, 78]) });
  expect(fills).toEqual([
    "2: buy 10 spot at 95",
    "2: sell 10 perp at 96",
    "2: sell 10 spot at 85",
    "2: buy 10 perp at 84",
  ]);
});

test("an order for the close is hedged at that close", async () => {
  const { fills } = await run([(agent, spot) => agent.buy(spot, { qty: 10, at: "close" })], {
    data: pair([100, 110, 90]),
  });
  expect(fills).toEqual(["2: buy 10 spot at 110", "2: sell 10 perp at 111"]);
});

test("the hedge's stop covers added lots, and unwinds the coin", async () => {
  const days: Call[] = [buy, (agent, _, perp) => agent.setExits(perp, { stopPrice: 111 }), buy];
  const { fills } = await run(days, { data: pair([100, 100, 100, 100, 120, 120]) });
  expect(fills.slice(4)).toEqual(["5: buy 20 perp at 111", "5: sell 20 spot at 110"]);
});

test("a liquidation unwinds the coin there and then, before its take-profit", async () => {
  const entry: Call = (agent, spot) => agent.buy(spot, { qty: 10, exits: { profitPrice: 150 } });
  const options = { cash: { binance: 5000, "binance-usdm": 250 }, leverage: 5, maintenance: "5%" } as const;
  const { fills } = await run([entry], { ...options, data: pair([100, 100, 160, 100]) });
  expect(fills).toEqual([...OPENED, "3: buy 10 perp at 120", "3: sell 10 spot at 119"]);
});

test.each<[Partial<LabOptions>, number]>([
  [{ cash: { binance: 5000, "binance-usdm": 505 } }, 5],
  [{ limits: { grossExposureMax: 604 } }, 3],
])("the first leg is cut so that its hedge fits: %j", async (options, qty) => {
  expect((await run([buy], options)).fills).toEqual([`2: buy ${qty} spot at 100`, `2: sell ${qty} perp at 101`]);
});

test("a resting bid keeps its hedge's cash from another pair", async () => {
  const data = ["binance", "binance-usdm"].flatMap((venue) => [
    `${venue}=${candles([100, 100, 100, 80])}`,
    `${venue}=${candles([100, 100, 100, 100], { symbol: "ETHUSDT" })}`,
  ]);
  const days: Call[] = [
    (agent, spot) => agent.buy(spot, { qty: 10, price: 99 }),
    (agent) => agent.buy("ETHUSDT@binance", { qty: 10 }),
  ];
  const { fills } = await run(days, { data, cash: { binance: 5000, "binance-usdm": 1500 } });
  expect(fills).toEqual([
    "3: buy 5 spot at 100",
    "3: sell 5 perp at 100",
    "4: buy 10 spot at 99",
    "4: sell 10 perp at 99",
  ]);
});

test("a hedge passes a loss limit, and the strategy's own sale does not", async () => {
  const { fills, said } = await run([buy, (agent, _, perp) => agent.sell(perp, { qty: 1 })], {
    fee: "1%",
    limits: { dailyLossMax: 5 },
  });
  expect([fills, said]).toEqual([OPENED, expect.stringContaining("hedgeOnly")]);
});

test("a hedge that would slip too far is unwound, with a warning", async () => {
  const { fills, said } = await run([buy], { slippage: { "binance-usdm": "1%" } });
  expect([fills, said]).toEqual([
    [OPENED[0], "2: sell 10 spot at 100"],
    expect.stringContaining("1 position was unwound"),
  ]);
});

test("venues in the wrong order are named as the reason why nothing is bought", async () => {
  const { fills, said } = await run([buy], { data: pair(FLAT).toReversed() });
  expect([fills, said]).toEqual([[], expect.stringContaining("counts as spot and cannot be short")]);
});

test("a stop waits while the other leg has no candle", async () => {
  const entry: Call = (agent, spot) => agent.buy(spot, { qty: 10, exits: { stopPrice: 95 } });
  const { fills, said } = await run([entry], { data: pair([100, 100, 90, 90, 90], [101, 101, NaN, 91, 91]) });
  expect(fills).toEqual([...OPENED, "4: sell 10 spot at 90", "4: buy 10 perp at 91"]);
  expect(said).toContain("1 candle was skipped by a hedged pair");
});

test("the first leg fills no faster than the hedge's volume allows", async () => {
  const { fills } = await run([buy], {
    data: [pair(FLAT)[0], `binance-usdm=${candles(FLAT, { volume: 60 })}`],
    volumeShare: 0.1,
  });
  expect(fills).toEqual([
    "2: buy 6 spot at 100",
    "2: sell 6 perp at 100",
    "3: buy 4 spot at 100",
    "3: sell 4 perp at 100",
  ]);
});

test("once a pair is ended, the hedge's volume no longer holds the first leg back", async () => {
  const endAndBuy: Call = (agent, spot) => [agent.hedge(spot, null), agent.buy(spot, { qty: 10 })];
  const { fills } = await run([() => {}, endAndBuy], {
    data: [pair(FLAT)[0], `binance-usdm=${candles(FLAT, { volume: 60 })}`],
    volumeShare: 0.1,
  });
  expect(fills).toEqual(["3: buy 10 spot at 100"]);
});

test.each<[string, Call]>([
  ["the hedges would go in a circle", (agent, spot, perp) => agent.hedge(perp, { in: spot })],
  ["BTCUSDT at binance cannot be its own hedge", (agent, spot) => agent.hedge(spot, { in: spot })],
  [
    "found BTC in BTCUSDT at binance and ETH in ETHUSDT at binance-usdm",
    (agent, spot) => agent.hedge(spot, { in: "ETHUSDT@binance-usdm" }),
  ],
  ["BTCUSDT@binance-usdm", (agent, spot) => agent.hedge(spot, { in: "BTCUSDT" })],
  ["options.in: expected the market of the hedge", (agent, spot) => agent.hedge(spot, {} as never)],
  [
    "options.slippage: expected a per cent",
    (agent, spot, perp) => agent.hedge(spot, { in: perp, slippage: 0.1 as never }),
  ],
  ["options.within: expected a length", (agent, spot, perp) => agent.hedge(spot, { in: perp, within: "0s" })],
  ["so give only the former a weight", (agent) => agent.target({ "BTCUSDT@binance-usdm": -0.1 })],
])("bad input: %s", async (text, call) => {
  const data = ["binance", "binance-usdm"].flatMap((venue) =>
    ["BTCUSDT", "ETHUSDT"].map((symbol) => `${venue}=${candles(FLAT, { symbol })}`),
  );
  await expect(run([call], { data })).rejects.toThrow(text);
});
