import { expect, test } from "vitest";

import { plotColumnsOf, plotPointsOf } from "./plot-columns.ts";

test.each([0, 1, 16_384, 40_000])("%i plotted values come back in their order, each with its line", (length) => {
  const points = Array.from({ length }, (_, at) => ({
    agent: `agent ${at % 2}`,
    name: `line ${at % 3}`,
    timeMs: 1_000 * Math.floor(at / 5),
    value: at / 7,
  }));
  expect(JSON.stringify(plotPointsOf(plotColumnsOf(points)))).toBe(JSON.stringify(points));
});
