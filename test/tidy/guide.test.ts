import { expect, test } from "vitest";

import { guidePages, stepsOf } from "../guide/pages.ts";

test("the guide has at most 30 pages", () => {
  expect(guidePages()).toContain("start/tutorial");
  expect(guidePages().length).toBeLessThanOrEqual(30);
});

test.each(guidePages())("%s begins with commands that are run, and with what they print", (page) => {
  const kinds = stepsOf(page).map(({ kind }) => kind);
  expect(kinds.filter((kind) => kind !== "file").slice(0, 2)).toEqual(["commands", "output"]);
});
