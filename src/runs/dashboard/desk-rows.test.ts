import { expect, test } from "vitest";

import type { AgentFactory } from "../../agents/port.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { scenarioOf } from "../../testing/scenario-text.ts";
import { World } from "../../world/world.ts";
import { DeskRows } from "./desk-rows.ts";
import { HistoryTables } from "./history-tables.ts";
import { ROWS_MAX } from "./reduce.ts";

const DENIED = ROWS_MAX.intents + 500;

/** Rests one order, has more denied than the table holds, and then cancels the first. */
const flooder: AgentFactory = ({ market }) => {
  let resting = 0;
  return {
    onStart: (agent) => agent.setTimer(10 * NS_PER_SECOND, 0),
    onTimer: (agent, count) => {
      if (count > DENIED) return agent.cancel(market, resting);
      const id = agent.submit(market, { side: "buy", qtyLots: 1 + count, priceTicks: 99_000 });
      if (count === 0) resting = id;
      agent.setTimer(10 * NS_PER_MILLISECOND, count + 1);
    },
  };
};

function watch(factory: AgentFactory, positionLotsMax: number) {
  const limit = `{ scope: portfolio, limit: positionLotsMax, value: ${positionLotsMax} }`;
  const scenario = scenarioOf({
    duration: "50s",
    agents: ["{ name: trader, file: trader, desk: alpha }"],
    desks: [`{ name: alpha, cash: { USD: 5000000 }, limits: [${limit}], kill: [{ at: 45s, grade: halt }] }`],
  });
  const world = new World(scenario, { journal: discardingJournal, factories: new Map([["trader", factory]]) });
  const tables = new HistoryTables(world.kernel);
  new DeskRows(world.desks[0], tables, { onOrder: () => undefined }).attach(() => undefined);
  return { world, tables };
}

test("an intent's row has its terms, the verdict and the outcome", () => {
  const orders = [
    { side: "buy", qtyLots: 2, orderType: "market" },
    { side: "buy", qtyLots: 7, priceTicks: 99_000 },
    { side: "buy", qtyLots: 1, priceTicks: 99_001 },
  ] as const;
  const { world, tables } = watch(
    ({ market }) => ({
      onStart: (agent) => orders.forEach((_, place) => agent.setTimer((10 + place) * NS_PER_SECOND, place)),
      onTimer: (agent, place) => void agent.submit(market, orders[place]),
    }),
    5,
  );
  world.kernel.run(13 * NS_PER_SECOND);
  const { intents } = tables.since(0);
  const common = { desk: "alpha", agent: "trader-1", market: 0, side: "buy", purpose: "new", isShadow: false };
  expect(intents).toMatchObject([
    {
      ...common,
      priceTicks: null,
      lots: 2,
      positionLots: 0,
      verdict: "allowed",
      rule: null,
      allowedLots: 2,
      filledLots: 2,
      status: "filled",
    },
    {
      ...common,
      priceTicks: 99_000,
      lots: 7,
      positionLots: 2,
      verdict: "cut",
      rule: "position",
      allowedLots: 3,
      filledLots: 0,
      status: "working",
    },
    {
      ...common,
      priceTicks: 99_001,
      lots: 1,
      positionLots: 2,
      verdict: "denied",
      rule: "position",
      allowedLots: 0,
      filledLots: 0,
      status: "denied",
    },
  ]);
  for (const { id, timeNs, bidTicks, midTicks, askTicks } of intents) {
    expect(timeNs / NS_PER_SECOND).toBeCloseTo(10 + id, 1);
    expect(bidTicks).toBeLessThan(Number(askTicks));
    expect(midTicks).toBe((Number(bidTicks) + Number(askTicks)) / 2);
  }
});

test("an order that outlives its row changes no other row", () => {
  const { world, tables } = watch(flooder, 1);
  world.kernel.run(10.005 * NS_PER_SECOND);
  expect(tables.since(0).intents).toMatchObject([{ lots: 1, status: "working" }]);
  world.kernel.run(world.endNs);
  expect(tables.since(0).intents.map(({ id, lots, status }) => [id, lots, status])).toEqual(
    Array.from({ length: ROWS_MAX.intents }, (_, index) => [501 + index, 502 + index, "denied"]),
  );
});

test("an order that waits at the desk has a row until a halt cancels it", () => {
  const { world, tables } = watch(
    ({ market }) => ({
      onStart: (agent) => agent.setTimer(10 * NS_PER_SECOND, 0),
      onTimer: (agent) =>
        void agent.submit(market, { side: "buy", qtyLots: 2, orderType: "stop", triggerTicks: 104_000 }),
    }),
    5,
  );
  world.kernel.run(11 * NS_PER_SECOND);
  expect(tables.since(0).intents).toMatchObject([
    { purpose: "waiting", status: "waiting", priceTicks: 104_000, lots: 2 },
  ]);
  world.kernel.run(46 * NS_PER_SECOND);
  expect(tables.since(0).intents).toMatchObject([{ status: "canceled" }]);
});
