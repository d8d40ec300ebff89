import { describe, expect, test } from "vitest";
import { defineAgent } from "../../../src/agents/define-agent.ts";
import type { Market } from "../../../src/agents/market.ts";
import type { RunningAgent } from "../../../src/agents/port.ts";
import { onBarsOf } from "../../../src/agents/strategy/declared-agent.ts";
import { type BacktestOptions, runBacktest, runWithServices } from "../../../src/backtest/run-backtest.ts";
import { DAY_MS, HOUR_MS } from "../../../src/core/bar-interval.ts";
import { findingText } from "../../../src/results/performance/findings/finding-text.ts";
import { barsOf, type Row } from "../../../src/testing/scripted-backtest.ts";
import { IN_STEP, swarm } from "./swarms.ts";

type Action = (agent: RunningAgent, market: Market) => unknown;

/** A strategy that acts at the closes of these hours. */
const acting = (script: Record<number, Action>) =>
  onBarsOf(
    defineAgent(({ market }) => ({ onBar: (agent, { closeMs }) => void script[closeMs / HOUR_MS]?.(agent, market) })),
    {},
  );
const buy =
  (qty: number): Action =>
  (agent, market) =>
    agent.buy(market, { qty });
const idle = () => acting({});
const flat = (count: number, price = 100): Row[] => Array.from({ length: count }, () => price);

function run(agent: BacktestOptions["agent"], rows: readonly Row[], options: Partial<BacktestOptions> = {}) {
  const record = runBacktest({
    agent,
    bars: barsOf(rows),
    tick: "1",
    lot: "1",
    fee: 0,
    slippage: 0,
    cash: 2_000,
    ...options,
  });
  const fills = record.fills.map(({ timeMs, agent: name, side, qty, tag = "" }) =>
    `${timeMs / HOUR_MS} ${name} ${side} ${qty} ${tag}`.trim(),
  );
  const said = (record.findings ?? []).map(findingText).join("\n");
  const members = Object.fromEntries((record.members ?? []).map((member) => [member.name, member]));
  return { record, fills, said, members };
}

describe("budgets", () => {
  test("nobody uses another's idle cash, and weight 0 opens nothing", () => {
    const members = {
      a: { create: acting({ 1: buy(50) }), weight: 3 },
      b: idle(),
      c: { create: acting({ 1: buy(1) }), weight: 0 },
    };
    const { fills, said } = run(swarm(members), flat(3));
    expect(fills).toEqual(["1 a buy 15"]);
    expect(said).toContain("b: It has 500.00 USD and never sent an order");
    expect(said).toContain("c: It has weight 0, so its 1 order opened nothing");
  });

  test("weights and parameters can be changed by name", () => {
    const sized = defineAgent<{ qty: number }>(({ market, parameters }) => ({
      onStart: (agent) => buy(parameters.qty)(agent, market),
    }));
    const agent = swarm({ a: { create: sized, parameters: { qty: 1 } }, b: idle() });
    expect(run(agent, flat(2), { weights: { b: 0 }, parameters: { "a.qty": 20 } }).fills).toEqual(["0 a buy 20"]);
  });

  test("members may be on both sides, and each pays its own fees", () => {
    const seller = acting({ 1: (agent, market) => agent.sell(market, { qty: 5 }) });
    const { members } = run(swarm({ a: acting({ 1: buy(5) }), b: seller }), [100, 100, 110], { fee: 0.01 });
    expect([members["a"].profit.at(-1), members["b"].profit.at(-1)]).toEqual([45, -55]);
  });

  test.each([
    ["one after the other", undefined],
    ["in step", { everyMs: DAY_MS, rule: "fixed" } as const],
  ])("members share a bar's volume when they are played %s", (_, rebalancing) => {
    const rows = flat(5).map(() => [100, 100, 100, 100, 60]);
    const { record } = run(swarm({ a: acting({ 1: buy(5) }), b: acting({ 1: buy(8) }) }, rebalancing), rows);
    expect(record.fills.map(({ timeMs, agent, qty }) => `${timeMs / HOUR_MS} ${agent} ${qty}`)).toEqual([
      "1 a 5",
      "1 b 1",
      "2 b 6",
      "3 b 1",
    ]);
  });
});

test("a target is ignored as a whole in the warm-up, where its tolerance may be no number yet", () => {
  const agent = defineAgent(({ market, indicators }) => {
    const average = indicators.sma(3);
    return { onBar: (self) => self.target({ [market.symbol]: 0.5 }, { tolerance: 1 / average.value }) };
  });
  expect(run(agent, flat(5)).fills).toEqual(["3 strategy buy 10"]);
});

describe("limits", () => {
  const falls = [100, 100, 70, 70, 70, 100, 100];

  test("a member's limit counts against its own equity, and holds nobody else back", () => {
    const a = { create: acting({ 1: buy(8), 3: buy(1) }), limits: { drawdownMax: "20%" } };
    expect(run(swarm({ a, b: acting({ 3: buy(1) }) }), falls).fills).toEqual(["1 a buy 8", "3 b buy 1"]);
  });

  test("the sum's limit cancels all entries and lets exits pass, until the loss is earned back", () => {
    const a = acting({ 1: buy(8), 4: (agent, market) => agent.close(market, { share: 0.25 }) });
    const b = acting({
      1: (agent, market) => agent.submit(market, { side: "buy", price: 50, qty: 1 }),
      3: buy(1),
      6: buy(2),
    });
    const { fills, record } = run(swarm({ a, b }), [...falls, 40], { limits: { drawdownMax: "10%" } });
    expect(fills).toEqual(["1 a buy 8", "4 a sell 2", "6 b buy 2"]);
    expect(record.counts.refusals).toEqual({ drawdown: 1 });
  });

  test("a loss that only one member's share would pass does not reach the sum's limit", () => {
    const { fills } = run(swarm({ a: acting({ 1: buy(8), 3: buy(1) }), b: idle() }), falls, {
      limits: { drawdownMax: "20%" },
    });
    expect(fills).toEqual(["1 a buy 8", "3 a buy 1"]);
  });

  test("the sum's daily limit ends with the day", () => {
    const agent = swarm({ a: acting({ 1: buy(8) }), b: acting({ 23: buy(1), 24: buy(2) }) });
    expect(run(agent, [100, 100, ...flat(24, 70)], { limits: { dailyLossMax: 200 } }).fills).toEqual([
      "1 a buy 8",
      "24 b buy 2",
    ]);
  });

  test("an exposure limit is divided by weight, and a limit on one order holds for each", () => {
    const agent = () => swarm({ a: { create: acting({ 1: buy(9) }), weight: 3 }, b: acting({ 1: buy(4) }) });
    expect(run(agent(), flat(2), { limits: { grossExposureMax: 880 } }).fills).toEqual(["1 a buy 6", "1 b buy 2"]);
    expect(run(agent(), flat(2), { limits: { orderLotsMax: 5 } }).fills).toEqual(["1 a buy 5", "1 b buy 4"]);
  });

  test("a member that is ruined ends alone", () => {
    const agent = swarm(
      { a: acting({ 1: buy(40) }), b: acting({ 4: buy(1) }) },
      { everyMs: 3 * HOUR_MS, rule: "fixed" },
    );
    const { fills, members, said } = run(agent, falls, { leverage: 5 });
    expect(fills.at(-1)).toBe("4 b buy 1");
    expect([members["a"].transferred, members["b"].transferred]).toEqual([0, 0]);
    expect(said).toMatch(/^a: The account was liquidated/m);
  });
});

describe("rebalancing", () => {
  test("a period below the bars' length is refused, as 1m is easily written for a month", () => {
    const agent = swarm({ a: idle(), b: idle() }, { everyMs: 60_000, rule: "fixed" });
    expect(() => run(agent, flat(3))).toThrow(
      "rebalance: 1m is shorter than the data's 1h bars; 1m means minutes, and 1mo",
    );
  });

  const every4h = { everyMs: 4 * HOUR_MS, rule: "fixed" } as const;
  const doubles = [100, 100, ...flat(5, 200)];

  test("free cash moves at the period's close, before the members decide, and is no profit", () => {
    const seen: number[] = [];
    const look: Action = (agent) => seen.push(agent.equity);
    const { members, record } = run(
      swarm({ a: acting({ 1: buy(4), 4: look }), b: acting({ 3: look, 4: look }) }, every4h),
      doubles,
    );
    expect(seen).toEqual([1_000, 1_200, 1_200]);
    expect(members["b"]).toMatchObject({ transferred: 200, profit: [0, 0], growth: [1, 1] });
    expect(members["a"]).toMatchObject({ transferred: -200, profit: [0, 400], growth: [1, 1.4], drawdown: 0 });
    expect(record.daily.equity).toEqual([2_000, 2_400]);
  });

  test("a giver without free cash sells, and the money moves after the fill", () => {
    const seen: number[] = [];
    const look: Action = (agent) => seen.push(agent.equity);
    const { fills } = run(swarm({ a: acting({ 1: buy(10) }), b: acting({ 4: look, 5: look }) }, every4h), doubles);
    expect(fills).toEqual(["1 a buy 10", "4 a sell 3 rebalance"]);
    expect(seen).toEqual([1_000, 1_500]);
  });

  test("a member that keeps winning sells in every period", () => {
    const rising = [100, 100, ...[200, 400, 800, 1_600, 3_200].flatMap((price) => flat(4, price))];
    const { fills } = run(swarm({ a: acting({ 1: buy(100) }), b: idle() }, every4h), rising, { cash: 20_000 });
    const saleHours = fills.filter((fill) => fill.endsWith("rebalance")).map((fill) => Number.parseInt(fill));
    expect(saleHours).toEqual([4, 8, 12, 16, 20]);
  });

  test("a giver that leaves by itself is not sold short", () => {
    const a = acting({ 1: buy(10), 4: (agent, market) => agent.sell(market, { qty: 10 }) });
    const { fills, members, record } = run(swarm({ a, b: idle() }, every4h), doubles);
    expect([fills, members["b"].transferred, record.counts.refusals]).toEqual([["1 a buy 10", "4 a sell 10"], 500, {}]);
  });

  test("a giver's stop covers what is left", () => {
    const a = acting({ 1: (agent, market) => agent.buy(market, { qty: 10, exits: { stopPrice: 90 } }) });
    expect(run(swarm({ a, b: idle() }, every4h), [...doubles, 80]).fills).toEqual([
      "1 a buy 10",
      "4 a sell 3 rebalance",
      "7 a sell 7",
    ]);
  });

  test("what a member gives is no drawdown to its own limit", () => {
    const a = { create: acting({ 1: buy(4), 5: buy(1) }), limits: { drawdownMax: "5%", dailyLossMax: 50 } };
    expect(run(swarm({ a, b: idle() }, every4h), doubles).fills).toEqual(["1 a buy 4", "5 a buy 1"]);
  });

  test.each([
    ["inverseVolatility", "calm"],
    ["performance", "wild"],
  ] as const)("%s favours the %s member", (rule, favoured) => {
    const rows = Array.from({ length: 24 * 7 + 1 }, (_, hour) => 100 + Math.floor(hour / 24));
    const members = {
      wild: acting({ 1: buy(8) }),
      calm: acting({ 1: (agent, market) => agent.sell(market, { qty: 2 }) }),
    };
    const result = run(swarm(members, { everyMs: 144 * HOUR_MS, rule }), rows);
    expect(result.members[favoured].transferred).toBeGreaterThan(200);
  });
});

describe("columns", () => {
  const reading = (name: string, seen: unknown[] = []) =>
    defineAgent(({ indicators }) => {
      const column = indicators.column(name);
      return {
        onBar: (agent, { closeMs }) => void (agent.isWarmingUp || seen.push([closeMs / HOUR_MS, column.value])),
      };
    });

  test.each([{}, IN_STEP])(
    "a value plotted in an answer counts from the next close, with limits %o",
    async (limits) => {
      const asking = defineAgent(() => ({
        onBar: (agent, { closeMs }) => void agent.ask("hour", closeMs / HOUR_MS, { latencyNs: 0 }),
        onAnswer: (agent, { answer }) => agent.plot("hour", Number(answer)),
      }));
      const seen: unknown[] = [];
      const agent = swarm({ a: onBarsOf(asking, {}), b: reading("a.hour", seen) });
      await runWithServices({ agent, bars: barsOf(flat(3)), limits }, { "a/hour": (hour) => hour });
      expect(seen).toEqual([
        [2, 1],
        [3, 2],
      ]);
    },
  );

  test("the only instance of a publisher serves every symbol", () => {
    const seen: unknown[] = [];
    const a = { create: acting({ 1: (agent) => agent.plot("x", 7) }), symbols: ["TEST"] };
    const b = { create: reading("a.x", seen), symbols: ["OTHER"] };
    run(swarm({ a, b }), flat(1), { others: [{ ...barsOf(flat(1)), symbol: "OTHER" }] });
    expect(seen).toEqual([[1, 7]]);
  });

  test("a column that nobody plots is a finding", () => {
    const { said } = run(swarm({ a: idle(), b: reading("a.x") }), flat(3));
    expect(said).toContain("b: The column a.x never had a value for TEST: check that its member plots this name.");
    expect(said).not.toContain("--weight b=0");
  });

  test.each(["follow", "signals"] as const)("desk.%s is told that nobody publishes in a backtest", (call) => {
    const { record } = run(acting({ 1: (agent) => agent.desk?.[call]({ name: "regime" }) }), flat(3));
    expect(record.findings?.filter(({ check }) => check === "signals")).toMatchObject([
      { severity: "warning", sentence: expect.stringContaining("nobody publishes") as string },
    ]);
  });

  test("a reader alone is told to bring its publisher", () => {
    expect(() => run(reading("a.x"), flat(3))).toThrow("If another strategy plots it, give that one's file too");
  });

  test.each([
    [{ a: reading("b.x"), b: reading("c.x"), c: reading("a.x") }, {}, "a reads b reads c reads a"],
    [{ a: reading("a.x") }, {}, "a reads a"],
    [
      { regime: idle(), b: reading("regim.x") },
      {},
      "b reads the column regim.x, and the swarm has no member regim; did you mean regime?",
    ],
    [
      { a: idle(), b: { create: idle(), weight: 0.01 } },
      {},
      /^the member b: its share of 19.8 USD buys no lot.*it needs 130$/,
    ],
    [{ a: { create: idle(), symbols: ["TST"] } }, {}, "the member a: symbols: the data has no TST; did you mean TEST?"],
    [{ a: idle(), b: idle() }, { weights: { c: 1 } }, "--weight: the swarm has no member c"],
    [{ a: idle(), b: idle() }, { weights: { a: -1 } }, "--weight a: expected a weight of 0 or more, found -1"],
    [{ a: idle() }, { weights: { a: 0 } }, "expected a member with a weight above 0"],
    [{ a: idle() }, { parameters: { fast: 1 } }, "the parameter fast needs its member's name in a swarm, as in a.fast"],
    [{ a: idle(), b: idle() }, { limits: { positionsMax: 1 } }, "--limit positionsMax: a swarm cannot divide it"],
    [{ a: idle(), b: idle() }, { limits: { drawdownMax: "much" } }, "--limit drawdownMax: expected an amount"],
    [{ a: idle(), b: idle() }, { limits: { drawdownMux: 1 } }, "did you mean drawdownMax?"],
    [{ a: idle(), b: acting({ 2: () => void JSON.parse("{") }) }, {}, /^b failed in onBar at 1970-01-01 02:00/],
  ] as const)("bad input %# is named", (members, options, message) => {
    expect(() => run(swarm(members), flat(3), options)).toThrow(message);
  });
});

describe("a member whose data ends", () => {
  const holder = (symbol: string) => ({ create: acting({ 24: buy(5) }), symbols: [symbol] });
  function saidWith(lastRows: readonly Row[], options: Partial<BacktestOptions> = {}): string {
    const [bars, ...others] = [flat(9), lastRows].map((rows, at) => ({ ...barsOf(rows, DAY_MS), symbol: "AZ"[at] }));
    const members = swarm({ a: holder("A"), z: holder("Z") }, { everyMs: 7 * DAY_MS, rule: "fixed" });
    return run(members, [], { bars, others, ...options }).said;
  }

  test("is named, with what becomes of its position and money", () => {
    expect(saidWith([100, 100, 90])).toContain(
      "The data of member z ends early (in Z at 1970-01-04 00:00). 1 position stayed open, valued at the last price. Its equity of 950.00 USD lay idle from then on, and was left out of each rebalancing: a bankrupt",
    );
  });

  test("is not one that lasts as long as the others", () => {
    expect(saidWith(flat(9))).not.toContain("ends early");
  });
});
