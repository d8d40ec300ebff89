import { expect, test, vi } from "vitest";

import { summarizeDesk } from "../../src/results/summary/desk-summary.ts";
import { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";

const percentOf = ({ desk }: UnattendedDesk): number => summarizeDesk(desk).feeds[0].availabilityPercent;

test("an exchange's feed is not up while it is lost", () => {
  const rig = new UnattendedDesk().start().run(29);
  expect(percentOf(rig)).toBe(100);
  rig.faults.isFeedLost = true;
  expect(percentOf(rig.run(30))).toBeCloseTo(50, -1);
  rig.faults.isFeedLost = false;
  expect(percentOf(rig.run(60))).toBeCloseTo(75, -1);
});

test("nor from the start of a silence that makes it stale", () => {
  const rig = new UnattendedDesk().start().run(29);
  vi.spyOn(rig, "move").mockReturnValue(rig);
  expect(percentOf(rig.run(90))).toBeCloseTo(25, -1);
});

test("nor if it never had a price", () => {
  const rig = new UnattendedDesk();
  vi.spyOn(rig, "move").mockReturnValue(rig);
  expect(percentOf(rig.start().run(10))).toBe(0);
});
