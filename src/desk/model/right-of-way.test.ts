import { expect, test } from "vitest";

import { Side } from "../../model/side.ts";
import { FLATTEN, RESTING_STOP, WINDOW_END, givesWay, reachAt } from "./right-of-way.ts";
import type { Closer } from "./right-of-way.ts";

const sale = (kind: Closer["kind"], limitTicks?: number): Closer => ({
  kind,
  reach: reachAt(Side.sell, limitTicks),
  rests: limitTicks !== undefined,
  takes: limitTicks === undefined,
});

test("who gives way to whom, for every pair", () => {
  // An x: the row gives way to the column. Columns are in the order of the rows.
  const rows: [string, Closer][] = [
    ["........x..", FLATTEN],
    ["........x..", WINDOW_END],
    ["........x..", sale("stop")],
    ["xxx...x.x..", sale("stop", 90)],
    ["xxxx..x.x..", sale("stop", 95)],
    ["xxxxx.xxxxx", sale("target", 110)],
    ["x.xxx...x..", sale("reduceOnly")],
    ["xxxxx.x.x..", sale("reduceOnly", 105)],
    ["x.xxx......", sale("plain")],
    ["xxxxx.x....", sale("plain", 107)],
    ["xxxxx.xxxx.", RESTING_STOP],
  ];
  const found = rows.map(([, one]) => rows.map(([, to]) => (givesWay(one, to) ? "x" : ".")).join(""));
  expect(found).toEqual(rows.map(([expected]) => expected));
});
