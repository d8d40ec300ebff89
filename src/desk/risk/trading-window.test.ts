import { expect, test } from "vitest";

import { parseTimeOfDay } from "../../core/duration.ts";
import { NS_PER_DAY, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { ANN, riskStage } from "../../testing/desk/risk-stage.ts";
import type { LimitName } from "../model/limits.ts";
import type { ScopeKind } from "../model/scope-kind.ts";
import { isClosing, openForNs } from "./trading-window.ts";

const at = (text: string): number => parseTimeOfDay(text) ?? Number.NaN;

test.each([
  ["09:30", "16:00", "09:29 0, 09:30 390, 15:59 1, 16:00 0, 23:00 0"],
  ["22:00", "06:00", "21:59 0, 22:00 480, 00:00 360, 05:59 1, 06:00 0"],
  ["17:00", "17:00", "16:59 1, 17:00 1440, 00:00 1020"],
  ["09:30", undefined, "00:00 0, 09:29 0, 09:30 870, 23:59 1"],
  [undefined, "16:00", "00:00 960, 15:59 1, 16:00 0"],
  ["00:00", "24:00", "00:00 1440, 23:59 1"],
])("a window from %s to %s is open for so many minutes, every day: %s", (opens, closes, expected) => {
  const { desk } = riskStage([
    ...(opens === undefined ? [] : [["venue", "ALPHA", "windowOpens", at(opens)] as const]),
    ...(closes === undefined ? [] : [["venue", "ALPHA", "windowCloses", at(closes)] as const]),
  ]);
  const scope = desk.scopes.find("venue", "ALPHA")!;
  // The run has begun at 14:00.
  const dayEndNs = NS_PER_DAY - at("14:00");
  for (const day of [0, 1, 40]) {
    const found = expected.split(", ").map((each) => {
      const [time] = each.split(" ");
      const nowNs = dayEndNs + at(time) + day * NS_PER_DAY;
      return `${time} ${openForNs(scope, { ...desk, dayEndNs }, nowNs) / NS_PER_MINUTE}`;
    });
    expect(found.join(", ")).toBe(expected);
  }
});

test.each<[string, (readonly [ScopeKind, string, LimitName, number])[], string | undefined]>([
  ["no window is set", [], "15:59"],
  ["all may hold", [["portfolio", "portfolio", "mayHold", 1]], undefined],
  [
    "all may hold but the strategy",
    [
      ["portfolio", "portfolio", "mayHold", 1],
      ["strategy", "makers", "mayHold", 0],
    ],
    "15:59",
  ],
  [
    "the strategy needs longer than others",
    [
      ["portfolio", "portfolio", "closeAhead", 5 * NS_PER_SECOND],
      ["strategy", "makers", "closeAhead", 7 * NS_PER_MINUTE],
    ],
    "15:53",
  ],
  ["a venue closes earlier", [["venue", "ALPHA", "windowCloses", at("12:00")]], "11:59"],
])("when positions are closed before the window ends, where %s", (_, limits, expected) => {
  const { desk } = riskStage([["portfolio", "portfolio", "windowCloses", at("16:00")], ...limits]);
  const scopes = desk.scopes.of(0, ANN);
  const minutes = Array.from({ length: 24 * 60 }, (_each, minute) => minute * NS_PER_MINUTE);
  const first = minutes.find((nowNs) => isClosing(scopes, desk, nowNs));
  expect(first).toBe(expected === undefined ? undefined : at(expected));
  if (first !== undefined) expect(isClosing(scopes, desk, first - 1)).toBe(false);
});
