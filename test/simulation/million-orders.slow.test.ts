import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../src/core/units.ts";
import { KNOWN_ORDERS_MAX } from "../../src/desk/portfolio/known-orders.ts";
import { deskWorld } from "../../src/testing/desk/desk-world.ts";
import { quote, scripted } from "../../src/testing/desk/scripted-agent.ts";
import { compareBooks } from "../../src/world/audit/compare-books.ts";
import { sending } from "./order-flood.ts";

test.each([
  { perSecond: 2_000, denied: [] },
  { perSecond: 40_000, denied: ["tooManyWorking"] },
])("a desk outlasts more orders than it can remember, at $perSecond a second", ({ perSecond, denied }) => {
  const seconds = (1.1 * KNOWN_ORDERS_MAX) / perSecond;
  const outside = { maker: scripted({ 1: quote(100_000, 10_000) }) };
  const world = deskWorld({ inside: { ann: sending(perSecond, seconds) }, outside, duration: "1h" });
  world.kernel.run((seconds + 200) * NS_PER_SECOND);
  const [desk] = world.desks;
  expect([...desk.record.denials[1].keys()]).toEqual(denied);
  expect(desk.path.portfolio.orders[0].hasRoom).toBe(true);
  expect(compareBooks(desk, world)).toEqual([]);
});
