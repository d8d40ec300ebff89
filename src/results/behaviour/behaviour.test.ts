import { expect, test } from "vitest";

import { RandomStream } from "../../core/random.ts";
import type { BehaviourSummary, SeenFill } from "./behaviour.ts";
import { Behaviour } from "./behaviour.ts";

type Row = readonly [seconds: number, agent: string, lots: number, rest?: Partial<SeenFill>];

/** In a market whose mid keeps rising. */
function summaryOf(rows: readonly Row[]): BehaviourSummary {
  const behaviour = new Behaviour();
  behaviour.onMid({ market: 0, mid: 1, timeNs: 0 });
  for (const [seconds, agent, lots, rest] of rows.toSorted(([a], [b]) => a - b)) {
    const at = { market: 0, timeNs: Math.round(seconds * 1e9) };
    behaviour.onMid({ ...at, mid: 100 + seconds });
    behaviour.onFill({
      ...at,
      agent,
      lots,
      symbol: "A",
      asset: "USD",
      notional: 2 * Math.abs(lots),
      isTaker: true,
      ...rest,
    });
  }
  return behaviour.summary();
}

test("turnover, holding time and aggressiveness of a position that turns round", () => {
  const [ann] = summaryOf([
    [0, "ann-1", 10],
    [10, "ann-1", 10],
    [25, "ann-1", -40, { isTaker: false }],
    [35, "ann-1", 20],
  ]).groups;
  // 20 lots were held for 20 s in the mean, and 20 for 10 s.
  expect(ann).toMatchObject({ fills: 4, turnover: { USD: 160 }, holdingNs: 15e9, aggressiveness: 0.5, crowding: 0 });
});

test("agents of one group are told apart by what they do", () => {
  const rows = [1, 2, 3, 4, 5, 6].flatMap((time): Row[] => [
    [time, "a-1", 1],
    [time, "a-2", -1],
    [time, "a-3", 1, { isTaker: false }],
    [time, "a-4", 1],
    [time, "a-4", -1, { market: 1 }],
    [time, "a-5", time % 2 || -1],
    [9, "a-6", 1],
  ]);
  expect(summaryOf(rows).groups[0].styles).toEqual({
    "momentum trader": 1,
    contrarian: 1,
    "liquidity provider": 1,
    arbitrageur: 1,
    "other taker": 1,
    occasional: 1,
  });
});

test("a copier crowds and follows its leader; traders that are merely busy at the same times follow nobody", () => {
  const random = RandomStream.named(1, "behaviour", "times");
  const rows = Array.from({ length: 300 }, (_, burst) =>
    ["leader-1", "b-1", "c-1"].map((agent): Row => [
      100 * burst + 6 * random.uniform(),
      agent,
      random.chance(0.5) ? 1 : -1,
    ]),
  ).flatMap((burst): Row[] => [...burst, [burst[0][0] + 0.05, "copier-1", burst[0][2]]]);
  const { groups, reactions } = summaryOf(rows);
  expect(reactions).toEqual([
    { follower: "copier", leader: "leader", after: 300, before: 0, meanDelayNs: 50e6, sameSideShare: 1 },
  ]);
  expect(groups.filter(({ crowding }) => Math.abs(crowding ?? 0) > 0.3).map(({ name }) => name)).toEqual(["copier"]);
});
