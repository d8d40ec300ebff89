import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import { scripted } from "../../testing/desk/scripted-agent.ts";
import { summarizeDesk } from "./desk-summary.ts";

test("a desk's summary lists each limit change with its author, in the scenario's notation", () => {
  const limits = [
    "{ scope: portfolio, limit: drawdownMax, value: 2500.50 }",
    "{ scope: portfolio, limit: drawdownMax, value: 1000, at: 1s }",
    "{ scope: strategy, of: ann, limit: collarMax, value: 1.5%, at: 2s }",
    "{ scope: portfolio, limit: drawdownMax, value: none, at: 3s }",
  ];
  const world = deskWorld({ inside: { ann: scripted({}) }, desk: `limits: [${limits.join(", ")}]` });
  world.kernel.run(5 * NS_PER_SECOND);
  const { limitChanges } = summarizeDesk(world.desks[0]);
  expect(
    limitChanges.map(({ atNs, by, of, limit, before, value }) => [atNs / 1e9, by, of, limit, before, value]),
  ).toEqual([
    [1, "scenario", "portfolio", "drawdownMax", "2500.50", "1000.00"],
    [2, "scenario", "ann", "collarMax", "none", "1.5%"],
    [3, "scenario", "portfolio", "drawdownMax", "1000.00", "none"],
  ]);
});
