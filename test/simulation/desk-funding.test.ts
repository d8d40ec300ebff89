import { expect, test } from "vitest";

import type { AgentFactory } from "../../src/agents/port.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import { deskWorld } from "../../src/testing/desk/desk-world.ts";
import { VENUE } from "../../src/testing/scenario-text.ts";
import { compareBooks } from "../../src/world/audit/compare-books.ts";

/** A short position is paid after five seconds, and pays it back after ten. */
const PERPETUAL = VENUE.replace(
  "instruments:",
  "rules: { funding: { every: 5s, percent: 0.05, changes: [{ at: 7s, percent: -0.05 }] } }, instruments:",
);

const trader =
  (side: "buy" | "sell", afterNs: number): AgentFactory =>
  ({ market }) => ({
    onStart: (agent) => void agent.setTimer(afterNs),
    onTimer: (agent) => void agent.submit(market, { side, qtyLots: 10, priceTicks: 100_000 }),
  });

test("funding that is paid back to the last unit is no money that is missing", () => {
  const world = deskWorld({
    inside: { ann: trader("sell", 3 * NS_PER_SECOND) },
    outside: { buyer: trader("buy", NS_PER_SECOND) },
    venues: [PERPETUAL],
  });
  const [desk] = world.desks;
  const { charged, balances, listing } = desk.path.portfolio;
  const dollars = listing.assets.indexOf("USD");
  const { funds } = desk.path.risk.desk;
  world.kernel.run(6 * NS_PER_SECOND);
  expect(charged[0].funding).toBe(-500n);
  // What was charged is not there to pay with any more.
  expect(funds.free(0, dollars)).toBe(Number(balances[0].of(dollars)));
  world.kernel.run(14 * NS_PER_SECOND);
  expect(charged[0].funding).toBe(0n);
  expect(desk.record.halts).toBe(0);
  expect(compareBooks(desk, world)).toEqual([]);
});
