import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { grouped } from "../../runs/summary/grouped.ts";
import { Side } from "../../model/side.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { statusOf } from "../../live/desk/desk-status.ts";
import { deskScenarioText } from "../../testing/desk/desk-scenario-text.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { World } from "../../world/world.ts";
import { statusText } from "./status-text.ts";

test("a desk's status shows active strategies, the sources of its profit, and unclaimed fills", () => {
  const strategies = "    strategies: [{ name: making, switches: [{ at: 30s, to: shadow }] }]\n";
  const world = new World(parseScenario(deskScenarioText(strategies), "desk.yaml"), {
    journal: discardingJournal,
    factories: new Map(),
  });
  world.kernel.run(40 * NS_PER_SECOND);
  const [desk] = world.desks;
  for (let fill = 0; fill < 7; fill++) {
    desk.path.portfolio.bookFill({
      market: 0,
      fillId: `${fill}`,
      clientOrderId: "by hand",
      side: Side.sell,
      priceTicks: 100_050,
      qtyLots: 1_200,
      feeUnits: 0,
      feeAsset: 0,
      liquidity: "taker",
      venueTimeNs: 0,
    });
  }
  const text = statusText(statusOf(desk, { life: 1, nowNs: world.kernel.nowNs, sessions: [] }));
  expect(text).toMatch(/\n +making +shadow: requested +/);
  expect(text).toMatch(/books +realized +unrealized +fees paid +funding\n +making +-?[\d.]+/);
  expect(text).toContain("fill 1 waits for tradeswarm claim: sell 1,200 ACME at 1000.50, XSIM (unknownOrder)");
  expect(text).toContain("and 2 more");
  // What is wrong stands above everything else.
  expect(text.indexOf("fill 1 waits")).toBeLessThan(text.indexOf("P&L"));
});

test("a desk's status shows each position's owner", () => {
  const world = new World(parseScenario(deskScenarioText(""), "desk.yaml"), {
    journal: discardingJournal,
    factories: new Map(),
  });
  const [desk] = world.desks;
  const status = (): DeskStatus => statusOf(desk, { life: 1, nowNs: world.kernel.nowNs, sessions: [] });
  let atNs = 0;
  do world.kernel.run((atNs += NS_PER_SECOND));
  while (Object.keys(status().positions[0].holders).length < 2);
  const [{ lots, holders }] = status().positions;
  expect(Object.values(holders).reduce((sum, part) => sum + part, 0)).toBe(lots);
  const whose = Object.entries(holders).map(([agent, part]) => `${agent} ${grouped(String(part))}`);
  expect(statusText(status())).toMatch(new RegExp(`ACME at XSIM .* ${whose.join(", ")}\n`));
});
