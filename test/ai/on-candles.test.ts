import { expect, test } from "vitest";
import { NO_USAGE } from "../../src/agents/ai/model-protocol.ts";
import type { ModelAnswer, ModelRequest } from "../../src/agents/ai/model-protocol.ts";
import type { Facts } from "../../src/agents/decision-event.ts";
import { DAY_MS } from "../../src/core/bar-interval.ts";
import { loadInputs } from "../../src/backtest/inputs/backtest-inputs.ts";
import { settingsOf } from "../../src/backtest/settings.ts";
import type { GivenSettings } from "../../src/backtest/settings.ts";
import { pairingOf, regimesOf } from "../../src/backtest/trader/evaluation.ts";
import { fitTrader, tradedSeries } from "../../src/backtest/trader/fit-trader.ts";
import { runTrader } from "../../src/backtest/trader/run-trader.ts";
import type { TrackRecord } from "../../src/results/performance/track-record.ts";
import { aiTraderParameters } from "../../src/world/scenario/ai-trader-schema.ts";

type Call = readonly [string, Facts];
const DAYS = Array.from({ length: 45 }, (_, day) => day);

/** Makes the calls of each decision in two markets. Each request costs a cent. */
async function trade(
  script: readonly (readonly Call[])[],
  given: GivenSettings = {},
  priceAt = (_day: number) => 100,
  splitDay = -1,
): Promise<{ record: TrackRecord; results: Facts[]; seen: Facts[] }> {
  const prices = DAYS.map(priceAt);
  const bars = {
    time: DAYS.map((day) => Date.UTC(2024, 0, 1 + day)),
    open: prices,
    ...(splitDay >= 0 && { split: DAYS.map((day) => (day === splitDay ? 2 : 1)) }),
    close: prices,
    high: prices.map((price) => price + 0.25),
    low: prices.map((price) => price - 0.25),
  };
  const inputs = await loadInputs({ agent: () => ({}), data: [{ AAA: bars, BBB: bars }], reading: {} });
  const { settings } = fitTrader(aiTraderParameters.parse({ toolSet: 2 }), tradedSeries(inputs), DAY_MS);
  const [results, seen]: Facts[][] = [[], []];
  const answer = ({ messages }: ModelRequest): Promise<ModelAnswer> => {
    const last = messages[messages.length - 1];
    if (last.role === "tool") results.push(...last.results.map(({ result }) => result));
    const due = last.role === "user" ? script.at(seen.push(JSON.parse(last.text) as Facts) - 1) : undefined;
    const calls = (due ?? []).map(([name, input], at) => ({ id: `${at}`, name, input }));
    return Promise.resolve({ reply: { text: "Done.", calls }, usage: { ...NO_USAGE, output: 1_000 } });
  };
  const job = { inputs, settings: settingsOf({ lot: "1", tick: "0.01", ...given }), model: { answer } };
  return { ...(await runTrader({ name: "trader", settings, isAnonymised: false }, job)), results, seen };
}

function order(symbol: string, qty: number, more: Facts = {}): Call {
  const way = qty > 0 ? { side: "buy", effect: "open" } : { side: "sell", effect: "reduce" };
  return [
    "limit_price" in more ? "place_limit_order" : "place_market_order",
    { reason: "Test.", symbol, base_quantity: `${Math.abs(qty)}`, ...way, ...more },
  ];
}

test.each([
  ["freeBalance", {}, "BBB", 39],
  ["grossExposure", { grossExposureMax: 8_000, collarMax: "0%" }, "BBB", 20],
  ["position", { positionLotsMax: 70 }, "AAA", 10],
  ["positionCount", { positionsMax: 1 }, "BBB", 0],
])(
  "the orders of one decision count together for %s, and fill as the model was told",
  async (rule, limits, symbol, qty) => {
    const { results, record } = await trade([[order("AAA", 60), order(symbol, 50)]], { limits });
    expect(results[1]).toMatchObject({ rule, allowed_quantity: `${qty}` });
    expect(record.fills.map((fill) => fill.qty)).toEqual(qty === 0 ? [60] : [60, qty]);
  },
);

test("a sale or a cancel makes room for the next order of the same decision", async () => {
  const resting = order("AAA", 90, { limit_price: "95", time_in_force: "GTC" });
  const { record } = await trade([
    [resting],
    [["cancel_all_orders", { symbol: "all" }], order("BBB", 90, { stop_price: "90", take_profit_price: "120" })],
    [order("BBB", -90), order("AAA", 90)],
  ]);
  expect(record.fills.map(({ side, qty, instrument }) => `${side} ${qty} ${instrument}`)).toEqual([
    "buy 90 BBB",
    "sell 90 BBB",
    "buy 90 AAA",
  ]);
});

test("a new stop shows at once and holds, and fees and the model are paid from the equity", async () => {
  const { record, results, seen } = await trade(
    [
      [order("BBB", 10, { stop_price: "50" })],
      [
        ["set_stop_loss", { symbol: "BBB", stop_price: "95" }],
        ["get_positions", {}],
      ],
    ],
    {},
    (day) => (day < 40 ? 100 : 90),
  );
  expect(results[2]).toMatchObject({ positions: [{ exits: [{ stop_price: "95.00" }] }] });
  expect(seen[1]).toMatchObject({ account: { desk_equity: "9998.98", free: "8998.98", own_drawdown: "1.02" } });
  expect(record.daily.equity.at(-1)).toBeCloseTo(10_000 - 100 - 1.9 - 0.01 * (seen.length + 2), 6);
});

test("a trailing stop follows a rise, and a narrow collar does not hold it up in a gap", async () => {
  const { record } = await trade(
    [
      [order("BBB", 10, { stop_price: "50" })],
      [["set_stop_loss", { symbol: "BBB", stop_price: "60", trail_bps: 500 }]],
    ],
    { limits: { collarMax: "1%" } },
    (day) => (day < 39 ? 100 : 120 - 10 * Math.floor(day / 42)),
  );
  expect(record.fills.map(({ side, price }) => `${side} ${Math.round(price)}`)).toEqual(["buy 100", "sell 110"]);
});

test("the model chooses an indicator's length", async () => {
  const ask = (names: string[], length?: number): Call => [
    "calculate_indicators",
    { symbol: "AAA", bar: "1d", names, length },
  ];
  const script = [ask(["rsi", "atr", "ema"]), ask(["rsi", "atr", "ema"], 14), ask(["ema"], 200), ask(["macd"], 5)];
  const { results } = await trade([script], {}, (day) => 100 + day + 3 * (day % 3));
  const [usual, own, tooLong, macd] = results;
  expect(own).toMatchObject({ rsi_14: usual["rsi_14"], atr_14: usual["atr_14"] });
  expect(Number(own["ema_14"]) - Number(usual["ema_20"])).toBeCloseTo(3, 0);
  expect([tooLong["ema_200"], macd["rule"]]).toEqual([null, "badArguments"]);
});

test("an order that a gap cuts at the opening is done when the rest has filled", async () => {
  const { record, seen } = await trade([[order("AAA", 999)]], {}, (day) => 1.05 ** day * 20);
  expect(record.fills).toHaveLength(1);
  expect(seen[1]["working_orders"]).toEqual([]);
});

test("a resting order is restated at a split", async () => {
  const resting = order("AAA", 10, { limit_price: "90", stop_price: "80", time_in_force: "GTC" });
  const { seen } = await trade([[resting]], {}, (day) => (day < 40 ? 100 : 50), 40);
  expect(seen.at(-1)?.["working_orders"]).toMatchObject([
    { base_quantity: "20", limit_price: "45.00", stop_price: "40.00" },
  ]);
});

test("nothing that the model sees depends on a later row", async () => {
  const script = DAYS.map((): Call[] => [
    order("AAA", 1),
    ["get_current_price", { symbol: "BBB" }],
    ["get_balance", {}],
  ]);
  const [calm, jump] = [await trade(script), await trade(script, {}, (day) => (day < 44 ? 100 : 150))];
  expect([jump.seen, jump.results]).toEqual([calm.seen, calm.results]);
  expect(jump.record.fills.at(-1)?.price).toBe(150);
});

function weekly(equity: number[], price = equity): Pick<TrackRecord, "daily"> {
  return { daily: { timeMs: equity.map((_, week) => week * 7 * DAY_MS), equity, price, drawdown: [] } };
}

test("periods are sorted by what the benchmark did", () => {
  const { rows } = regimesOf(weekly([64, 32, 40, 40], [100, 150, 75, 76]), [weekly([1, 2, 2, 1])]);
  expect(rows).toMatchObject([
    { market: "rising", periods: 1, trader: -0.5, hold: 0.5, random: 1 },
    { market: "falling", periods: 1, trader: 0.25, hold: -0.5, random: 0 },
    { market: "flat", periods: 1, trader: 0, random: -0.5 },
  ]);
});

test("pairing finds a steady lead in a wild market, and none in one lucky week", () => {
  const wild = [100, 130, 90, 120, 80, 110];
  const [steady, lucky] = [wild.map((each, week) => each * 1.01 ** week), wild.with(5, 200)];
  const pairs = [
    [steady, wild],
    [wild, steady],
    [lucky, wild],
  ];
  expect(pairs.map(([a, b]) => pairingOf(weekly(a), weekly(b)).verdict)).toEqual([
    "better",
    "worse",
    "no clear difference",
  ]);
});
