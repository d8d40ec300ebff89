import { expect, test } from "vitest";

import { discardingJournal } from "../../kernel/journal-port.ts";
import { scenarioOf, VENUE } from "../../testing/scenario-text.ts";
import { World } from "../../world/world.ts";
import { DashboardFeed } from "./feed.ts";
import type { RunStatus } from "./state.ts";

test("a halt has its mark, and every trade is in a bar", () => {
  const halt = "{ levels: [{ declinePercent: 50 }], reopening: 1s, schedule: [{ at: 20s, halt: 5s }] }";
  const venues = [VENUE.replace("fees:", `rules: { marketHalt: ${halt} }, fees:`)];
  const world = new World(scenarioOf({ duration: "2m", venues }), { journal: discardingJournal, factories: new Map() });
  const feed = new DashboardFeed(world);
  world.kernel.run(world.endNs);
  const { marks, bars } = feed.update({} as RunStatus).history;
  expect(marks).toMatchObject([{ kind: "halt", timeNs: 20e9, endNs: 25e9 }]);
  const { volumeLots } = world.venues[0].statistics.turnovers[0];
  expect(volumeLots).toBeGreaterThan(0);
  expect(bars.reduce((sum, { lots }) => sum + lots, 0)).toBe(volumeLots);
});
