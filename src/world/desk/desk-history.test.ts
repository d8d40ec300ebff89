import { expect, test } from "vitest";

import type { Standings } from "../../desk/monitor/standings.ts";
import type { Scopes } from "../../desk/risk/scope.ts";
import { DeskHistory, HISTORY_MAX } from "../../desk-host/desk-history.ts";

test("a history of any length keeps so many points, evenly apart", () => {
  const history = new DeskHistory({ all: [] } as unknown as Scopes, {} as Standings);
  const seconds = 3 * HISTORY_MAX;
  for (let second = 0; second < seconds; second++) history.onValued(second);
  const { points } = history;
  expect(points.length).toBeLessThan(HISTORY_MAX);
  expect(points.length).toBeGreaterThan(HISTORY_MAX / 2);
  expect(new Set(points.slice(1).map(({ atNs }, place) => atNs - points[place].atNs))).toEqual(new Set([4]));
  expect(points.at(-1)?.atNs).toBeGreaterThan(seconds - 5);
});
