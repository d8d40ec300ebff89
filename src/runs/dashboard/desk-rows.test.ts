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

test("an order that outlives its row changes no other row", () => {
  const scenario = scenarioOf({
    duration: "50s",
    agents: ["{ name: flooder, file: flooder, desk: alpha }"],
    desks: [
      "{ name: alpha, cash: { USD: 5000000 }, limits: [{ scope: portfolio, limit: positionLotsMax, value: 1 }] }",
    ],
  });
  const world = new World(scenario, { journal: discardingJournal, factories: new Map([["flooder", flooder]]) });
  const tables = new HistoryTables(world.kernel);
  new DeskRows(world.desks[0], tables).attach(() => undefined);
  world.kernel.run(10.005 * NS_PER_SECOND);
  expect(tables.since(0).intents).toMatchObject([{ lots: 1, status: "working" }]);
  world.kernel.run(world.endNs);
  expect(tables.since(0).intents.map(({ id, lots, status }) => [id, lots, status])).toEqual(
    Array.from({ length: ROWS_MAX.intents }, (_, index) => [501 + index, 502 + index, "denied"]),
  );
});
