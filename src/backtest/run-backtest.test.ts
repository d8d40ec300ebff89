import { expect, test } from "vitest";
import type { Bar } from "../agents/bar.ts";
import { defineAgent } from "../agents/define-agent.ts";
import type { DecimalOrder } from "../agents/new-order.ts";
import type { Row, Step } from "../testing/scripted-backtest.ts";
import { barsOf, scriptedBacktest } from "../testing/scripted-backtest.ts";
import { OPEN_ORDERS_MAX } from "./bars/bar-orders.ts";
import { DAY_MS, HOUR_MS } from "../data/time/bar-time.ts";
import type { BacktestOptions } from "./run-backtest.ts";
import { runBacktest } from "./run-backtest.ts";

type More = Partial<DecimalOrder>;
const buy = (qty: number, more: More = {}): DecimalOrder => ({
  side: "buy",
  qty,
  orderType: "price" in more ? "limit" : "market",
  ...more,
});
const sell = (qty: number, more: More = {}): DecimalOrder => buy(qty, { ...more, side: "sell" });
const stop = (triggerPrice: number): More => ({ orderType: "stop", triggerPrice });
const BRACKET = { exits: { stopPrice: 45, profitPrice: 55 } };
const cancelAll: Step = (agent, market) => agent.cancelAll(market);
const replace =
  (qty: number): Step =>
  (agent, market) =>
    agent.replace(market, 1, { price: 48, qty });

/** Bars are separated by commas. Each outcome begins with the number of its bar. */
function outcomes(bars: string, script: Step[][], options?: Partial<BacktestOptions>): string {
  const rows = bars.split(", ").map((bar): Row => (bar.includes(" ") ? bar.split(" ").map(Number) : Number(bar)));
  const { record, events } = scriptedBacktest(rows, script, options);
  const texts = events.flatMap((event) => {
    if (!("status" in event)) return `${event.bar} ${event.side} ${event.qtyLots}@${event.priceTicks}`;
    return ["accepted", "triggered", "replaced"].includes(event.status)
      ? []
      : `${event.bar} ${event.reason === "none" ? event.status : event.reason}`;
  });
  return texts.join(", ") + "?".repeat(record.counts.ambiguousBars);
}

test("a market order fills at the next opening with trades, plus slippage and within the volume", () => {
  expect(outcomes("40, 50 50 50 50 0, 52 60 40 41", [[], [buy(1)]])).toBe("2 buy 1@52");
  expect(outcomes("50, 50", [[buy(1)], [sell(1)]], { slippage: 0.02 })).toBe("0 buy 1@51, 1 sell 1@49");
  expect(outcomes("50 50 50 50 30, 51", [[buy(2), buy(4)]])).toBe("0 buy 2@50, 0 buy 1@50, 1 buy 3@51");
});

test("a limit order takes at the opening, or rests until the price goes through it", () => {
  expect(outcomes("46", [[buy(1, { price: 48 })]])).toBe("0 buy 1@46");
  expect(outcomes("50 50 48 49, 44", [[buy(1, { price: 48 })]])).toBe("1 buy 1@48");
  expect(outcomes("46", [[buy(1, { price: 48, postOnly: "reject" })]])).toBe("0 postOnlyWouldTrade");
  expect(outcomes("46, 40", [[buy(1, { price: 48, postOnly: "slide" })]])).toBe("1 buy 1@45");
});

test("orders end by their time in force, a cancel or a replace", () => {
  expect(outcomes("50 50 50 50 10", [[buy(2, { timeInForce: "IOC" })]])).toBe("0 buy 1@50, 0 iocRemainder");
  expect(outcomes("50 50 50 50 10", [[buy(2, { timeInForce: "FOK" })]])).toBe("0 fokNotFillable");
  expect(outcomes(`${"50, ".repeat(24)}40`, [[buy(1, { price: 48, timeInForce: "DAY" })]])).toBe("24 expired");
  expect(outcomes("50, 40", [[buy(1, { price: 48 })], [cancelAll]])).toBe("1 canceledByOwner");
  expect(outcomes("50, 50, 47", [[buy(1, { price: 40 })], [replace(3)]])).toBe("2 buy 3@48");
  expect(outcomes("50, 50", [[buy(1)], [replace(3)]])).toBe("0 buy 1@50, 1 unknownOrder");
  expect(outcomes("50", [Array.from({ length: OPEN_ORDERS_MAX + 1 }, () => buy(1, { price: 1 }))])).toBe(
    "0 tooManyOrders",
  );
});

test("a stop fires on a touch, fills at the opening after a gap, and trails at the close", () => {
  expect(outcomes("50 50 45 50", [[sell(1, stop(45))]])).toBe("0 sell 1@45");
  expect(outcomes("50, 30", [[sell(1, stop(45))]])).toBe("1 sell 1@30");
  expect(outcomes("50 60 49 59, 59 59 50 50", [[buy(1, { exits: { trail: 3 } })]])).toBe("0 buy 1@50, 1 sell 1@57");
});

test("a bar that reaches stop and target takes the stop, and counts as ambiguous", () => {
  expect(outcomes("50 60 40 50", [[buy(1, BRACKET)]])).toBe("0 buy 1@50, 0 sell 1@45?");
  expect(outcomes("50 60 40 50", [[buy(1, BRACKET)]], { intrabar: "best" })).toBe("0 buy 1@50, 0 sell 1@55?");
  expect(outcomes("50 60 40 50", [[sell(1, { exits: { stopPrice: 55, profitPrice: 45 } })]])).toBe(
    "0 sell 1@50, 0 buy 1@55?",
  );
  expect(outcomes("50 60 47 50", [[buy(1, { price: 48, ...BRACKET })]])).toBe("0 buy 1@48");
});

test("exits survive cancelAll, and end with their position", () => {
  expect(outcomes("50, 40", [[buy(1, BRACKET)], [cancelAll]])).toBe("0 buy 1@50, 1 sell 1@40");
  expect(outcomes("50, 40", [[buy(1, BRACKET), sell(1), buy(2)]])).toBe("0 buy 1@50, 0 sell 1@50, 0 buy 2@50");
});

test("the risk stage cuts and denies orders, and always lets a position close", () => {
  const limits = { positionLotsMax: 3 };
  expect(outcomes("50, 60", [[buy(5), buy(1, stop(55))]], { limits })).toBe("0 buy 3@50, 1 position");
  expect(outcomes("50, 50, 47", [[buy(1, { price: 40 })], [replace(9)]], { limits })).toBe("2 buy 3@48");
  expect(outcomes("50", [[buy(1), buy(2, BRACKET)]], { limits: { stopRequired: true } })).toBe(
    "0 stopRequired, 0 buy 2@50",
  );
  const script = [[buy(9), buy(1, { price: 35 })], [], [buy(1), sell(20)]];
  expect(outcomes("50, 40, 30", script, { limits: { drawdownMax: 90 } })).toBe(
    "0 buy 9@50, 1 canceledByOwner, 2 drawdown, 2 sell 9@30",
  );
});

test("an order that would break a limit once an exit has closed the position is canceled", () => {
  const script = [[buy(3, BRACKET), sell(6, { price: 60 })]];
  expect(outcomes("50, 40, 70", script, { limits: { positionLotsMax: 3 } })).toBe(
    "0 buy 3@50, 1 sell 3@40, 1 positionLimit",
  );
});

test("a daily loss limit holds until the next day", () => {
  const script = [[buy(9)], ...Array.from({ length: 22 }, () => []), [buy(1)], [buy(1)]];
  expect(outcomes(`50${", 40".repeat(24)}`, script, { limits: { dailyLossMax: 90 } })).toBe(
    "0 buy 9@50, 23 dailyLoss, 24 buy 1@40",
  );
});

test("an order is cut to what the cash pays for with the fee, and must reach the minimum notional", () => {
  expect(outcomes("50", [[buy(999)]], { fee: 0.01 })).toBe("0 buy 198@50");
  expect(outcomes("50, 40", [[buy(1), buy(2)], [sell(2)]], { minNotional: "100" })).toBe(
    "0 minNotional, 0 buy 2@50, 1 sell 2@40",
  );
});

test("an account is liquidated at its maintenance margin, unless a stop comes first", () => {
  const options = { leverage: 5, maintenance: 0.1 };
  // Long: 40,000 / (50 * 0.9). Short: 60,000 / (50 * 1.1).
  expect(outcomes("1000 1000 700 999, 999", [[buy(50)], [buy(1)]], options)).toBe("0 buy 50@1000, 0 sell 50@889");
  expect(outcomes("1000 1200 999 999", [[sell(50)]], options)).toBe("0 sell 50@1000, 0 buy 50@1090");
  const stopped = [[buy(50, { exits: { stopPrice: 950 } })]];
  expect(outcomes("1000 1000 700 999", stopped, options)).toBe("0 buy 50@1000, 0 sell 50@950");
  expect(scriptedBacktest([1000, 850, 999], stopped, options).record).toMatchObject({
    counts: { bars: 2, isLiquidated: true },
    limitsBroken: 1,
  });
});

test("fees go by liquidity, funding by the position just before its instant, and interest by time", () => {
  const funding = {
    timeMs: Float64Array.of(0, HOUR_MS, 2 * HOUR_MS),
    rate: Float64Array.of(0.5, 0.01, -0.002),
    defects: [],
  };
  const script = [[buy(50)], [sell(50, { price: 120 })]];
  const { record } = scriptedBacktest([100, 110, 130], script, { funding, fee: 0.002, makerFee: -0.001 });
  expect(record.costs).toMatchObject({ fees: 10 - 6, funding: 55 - 13 });
  expect(record.daily.equity.at(-1)).toBe(11_000 - 4 - 42);
  const bars = barsOf([100, 100], 73 * DAY_MS);
  expect(scriptedBacktest([], [[sell(50)]], { bars, borrow: 0.25 }).record.costs.borrow).toBe(500);
});

test("clock and timers stay exact over forty years", () => {
  const days = 14_610;
  const times: number[] = [];
  const agent = defineAgent(() => ({
    onStart: (self) => void [days, 0.5, 4_000].map((day) => self.setTimer(day * DAY_MS * 1e6)),
    onTimer: (self) => void times.push(self.nowNs),
  }));
  const record = runBacktest({
    agent,
    bars: barsOf(
      Array.from({ length: days }, () => 50),
      DAY_MS,
    ),
  });
  expect(times.map(BigInt)).toEqual([1, 4_000, days].map((day) => BigInt(day) * 86_400_000_000_000n));
  expect(record.daily.equity).toHaveLength(days + 1);
});

test("trades are gathered into bars, and an order fills at the first trade after the close", () => {
  const seen: Bar[] = [];
  const agent = defineAgent(({ market }) => ({ onBar: (self, bar) => void self.submit(market, buy(seen.push(bar))) }));
  const bars = { ...barsOf([50, 55, 48, 52, 53], 25_000), kind: "trades", intervalMs: 0 } as const;
  expect(runBacktest({ agent, bars }).fills).toMatchObject([{ timeMs: 75_000, price: 52 }]);
  expect(seen).toMatchObject([{ closeMs: 60_000, open: 50, high: 55, low: 48, close: 48, volume: 3e6 }]);
});

test.each([0, 1])("features and quotes follow the closes, %i bars late", (delayBars) => {
  const seen: unknown[] = [];
  const agent = defineAgent(({ market }) => ({
    onStart(self) {
      self.desk?.declareFeature({ name: "sma", kind: "sma", length: 2, everyNs: HOUR_MS * 1e6 });
      self.subscribe(market);
    },
    onQuote: (self, { bidTicks }) => void seen.push(bidTicks, self.desk?.feature(market, "sma")),
  }));
  runBacktest({ agent, bars: barsOf([10, 20, 40]), tick: "1", delayBars });
  expect(seen).toEqual([10, undefined, 20, 15, 40, 30].slice(0, 6 - 2 * delayBars));
});

test.each<[string, More]>([
  ['order.qty: expected a multiple of the lot 1, or a number to be rounded, found "0.5"', { qty: "0.5" }],
  ["order.qty: expected an amount of 0 or more", { qty: NaN }],
  ["order.exits.stopPrice: expected an amount", { exits: { stopPrice: "1,5" } }],
  ["order: expected qty or qtyLots, found both", { qtyLots: 1 }],
  ['order: expected a price or orderType "market"', { orderType: undefined as never }],
])("a bad order ends the backtest: %s", (message, more) => {
  expect(() => outcomes("50", [[], [buy(1, more)]])).toThrow(`failed in onBar at 1970-01-01 01:00: submit: ${message}`);
});
