import { expect, test } from "vitest";
import { inParallel } from "./lanes.ts";
import { ThreadPayoff } from "./thread-payoff.ts";

/** @returns after how many runs the threads start; undefined if they never do */
function runsUntilThreads({ runs, cores, clockMs, busyMs }: Record<"runs" | "cores" | "clockMs" | "busyMs", number>) {
  let done = 0;
  const payoff = new ThreadPayoff(runs, cores, () => ({ clockMs: done * clockMs, busyMs: done * busyMs }));
  payoff.begin();
  while (++done <= runs) if (payoff.paysAfter(1)) return done;
  return undefined;
}

test.each([
  ["twenty short runs", { runs: 20, cores: 16, clockMs: 40, busyMs: 40 }, undefined],
  ["many short runs", { runs: 900, cores: 2, clockMs: 10, busyMs: 10 }, 120],
  ["a few long runs", { runs: 8, cores: 2, clockMs: 2_000, busyMs: 2_000 }, 1],
  ["a table whose Python fills the second core", { runs: 5_000, cores: 2, clockMs: 8, busyMs: 12 }, undefined],
  ["a table on eight cores", { runs: 1_000, cores: 8, clockMs: 4, busyMs: 7 }, 300],
  ["a table with a heavy function", { runs: 200, cores: 2, clockMs: 100, busyMs: 104 }, 9],
  ["one core", { runs: 900, cores: 1, clockMs: 500, busyMs: 10 }, undefined],
])("threads start only where they pay: %s", (_, job, expected) => {
  expect(runsUntilThreads(job)).toBe(expected);
});

test("a lane takes no work before it is opened, and nobody waits for one that never is", async () => {
  const opening = Promise.withResolvers<void>();
  const lanes = [
    { name: "first", opened: undefined },
    { name: "late", opened: opening.promise },
    { name: "never", opened: Promise.withResolvers<void>().promise },
  ];
  const takers = await inParallel(lanes, [0, 1, 2, 3, 4, 5], async (item, { name }) => {
    if (item === 2) opening.resolve();
    await new Promise(setImmediate);
    return name;
  });
  expect(takers.slice(0, 4)).toEqual(["first", "first", "first", "late"]);
  expect(takers).not.toContain("never");
});
