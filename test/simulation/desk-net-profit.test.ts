// A desk in a simulated market: funding between its members, and one net profit in all three places that tell it.
import { expect, test } from "vitest";
import { defineAgent } from "../../src/agents/define-agent.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { discardingJournal } from "../../src/kernel/journal-port.ts";
import { PositionChanges } from "../../src/live/alerts/position-changes.ts";
import { RunTracker } from "../../src/results/performance/sources/run-tracker.ts";
import { summarize } from "../../src/results/summary/summary.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { World } from "../../src/world/world.ts";
import type { ClosedTrade } from "../../src/api/agents.ts";

const SCENARIO = `
version: 1
name: net
duration: 2m
venues:
  - name: X
    fees: { makerBps: 0, takerBps: 10 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 100, rules: { funding: { every: 4s, percent: 0.1 } } }
      - { symbol: EURUSD, base: EUR, quote: USD, tick: 0.0001, lot: 1, referencePrice: 1 }
desks: [{ name: fund, reports: REPORTS, cash: { USD: 100000, EUR: 100000 }, credit: { ACME: 1000 } }]
agents:
  - { file: shares, name: shares, symbol: ACME, count: 2, account: { cash: 100000000, inventoryCredit: 100000 } }
  - { file: euros, name: euros, symbol: EURUSD, count: 2, account: { cash: 100000000, inventoryCredit: 100000 } }
  - { file: up, name: up, symbol: ACME, desk: fund }
  - { file: down, name: down, symbol: ACME, desk: fund }`;

/** One copy quotes a tick wide, and the other trades with it each second. */
function dealer(ticksAt: (second: number) => number) {
  return defineAgent(({ market, name }) => {
    const isQuoting = name.endsWith("1");
    return {
      onStart: (agent) => void agent.setTimer(isQuoting ? 1e8 : 3e8),
      onTimer(agent) {
        const priceTicks = ticksAt(agent.nowNs / 1e9);
        agent.setTimer(1e9);
        if (!isQuoting) return void agent.submit(market, { side: "sell", qtyLots: 1, priceTicks });
        agent.cancelAll(market);
        agent.submit(market, { side: "buy", qtyLots: 1_000, priceTicks });
        agent.submit(market, { side: "sell", qtyLots: 1_000, priceTicks: priceTicks + 1 });
      },
    };
  });
}

/** Holds a quantity from second 10 to second 30, and so through five payments of 0.1%. */
function holder(qty: number, told: Record<string, ClosedTrade[]>, paid: number[] = []) {
  const strategy = defineAgent(({ market, name, indicators }) => {
    const funding = indicators.fundingPaid();
    return {
      onBar(agent) {
        if (!agent.isWarmingUp) paid.push(funding.value);
        const second = Math.round(agent.nowNs / 1e9);
        if (second === 10) agent[qty > 0 ? "buy" : "sell"](market, { qty: Math.abs(qty) });
        if (second === 30) agent.close(market);
        told[name] = agent.trades(market);
      },
    };
  });
  return onBarsOf(strategy, { interval: "5s" });
}

function play({ short, reports = "USD" }: { short: number; reports?: string }) {
  const told: Record<string, ClosedTrade[]> = {};
  const paid: number[] = [];
  const factories = new Map([
    ["shares", dealer(() => 10_000)],
    ["euros", dealer((second) => (second < 22 ? 10_000 : 12_500))],
    ["up", holder(100, told, paid)],
    ["down", holder(-short, told)],
  ]);
  const scenario = parseScenario(SCENARIO.replace("REPORTS", reports), "net.yaml");
  const world = new World(scenario, { journal: discardingJournal, factories });
  const tracker = RunTracker.attach(world) ?? expect.unreachable();
  const [desk] = world.desks;
  const chat = new PositionChanges(desk, { market: "", fills: [], alerts: {} });
  desk.observers.add({ onFunding: (share) => chat.onFunding(share) });
  world.kernel.run(19e9);
  // As a standby that takes over, and has only the books.
  const successor = new PositionChanges(desk, { market: "", fills: [], alerts: {} });
  desk.observers.add({ onFunding: (share) => successor.onFunding(share) });
  world.kernel.run(60e9);
  const { trades, overheads } = tracker.finish(summarize(world, "time"));
  const exits = chat.take().filter(({ isExit }) => isExit);
  const rowOf = (agent: string) => {
    const [{ profit, funding }] = trades.filter((trade) => trade.agent === agent);
    const inChat = exits.find(({ first }) => first.agent === agent)?.profit;
    return { profit, funding, others: [told[agent][0].net, inChat] };
  };
  return { up: rowOf("up-1"), down: rowOf("down-1"), overheads, paid, takenOver: successor.take() };
}

test.each([40, 100, 101])("a long of 100 and a short of %i each pay their own funding, in their trades", (short) => {
  const { up, down, overheads } = play({ short });
  expect([up.funding, down.funding]).toEqual([expect.closeTo(50, 1), expect.closeTo(-0.5 * short, 1)]);
  for (const { profit, others } of [up, down])
    expect(others).toEqual([expect.closeTo(profit, 6), expect.closeTo(profit, 6)]);
  expect([overheads.get("up"), overheads.get("down")]).toEqual([undefined, undefined]);
});

test("a trade in a foreign currency has the exchange rate's move in all three", () => {
  const { up, down } = play({ short: 100, reports: "EUR" });
  // 10,000 dollars were worth 10,000 euros at the entry, and 8,000 at the exit.
  expect([up.profit, down.profit]).toEqual([expect.closeTo(-2_066, -1), expect.closeTo(2_026, -1)]);
  for (const { profit, others } of [up, down])
    expect(others).toEqual([expect.closeTo(profit, 6), expect.closeTo(profit, 6)]);
});

test("a chat that has lost a trade's exchange rate tells its profit at the rate of its exit", () => {
  const [inDollars, inEuros] = ["USD", "EUR"].map((reports) => play({ short: 100, reports }));
  expect(inDollars.takenOver.find(({ first }) => first.agent === "up-1")?.profit).toBeCloseTo(inDollars.up.profit, 6);
  // Its funding was paid at the earlier rate, which makes a few euros.
  expect(inEuros.takenOver.find(({ first }) => first.agent === "up-1")?.profit).toBeCloseTo(
    0.8 * inDollars.up.profit,
    -1,
  );
});

test("bars of five seconds have the payments that come every four", () => {
  expect(play({ short: 1 }).paid.slice(0, 6)).toEqual([0.001, 0.001, 0.001, 0.001, 0.002, 0.001]);
});
