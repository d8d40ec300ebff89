import { expect, test } from "vitest";
import { Roster } from "../model/roster.ts";
import { ScoreMemory } from "./score-memory.ts";
import type { StrategyEntry } from "../model/entries/strategy-entry.ts";
import type { StrategyScore } from "../model/entries/score-entry.ts";
import { StrategyScores } from "./strategy-score.ts";

const ROSTER = new Roster([{ name: "ann", strategy: "trends" }]);
const BAD: StrategyScore = {
  orders: 9,
  rejected: 9,
  orderedLots: 90,
  filledLots: 0,
  fills: 0,
  paidBeyond: 0,
  valueAtMid: 0,
};

test("a strategy's score since it was last enabled survives a restart", () => {
  const scores = new StrategyScores(ROSTER);
  const orders = { find: () => undefined, of: () => undefined };
  const memory = new ScoreMemory({ scores, roster: ROSTER, orders });
  const change = { by: "ann", reason: "requested", limit: 0, found: 0, atNs: 5, profitUnits: 0 } as const;
  const switchTo = (to: StrategyEntry["to"]): void =>
    memory.follow({ kind: "strategySwitched", strategy: "trends", to, ...change });
  memory.follow({ kind: "scoreKept", strategy: "trends", score: BAD });
  switchTo("disabled");
  expect([...memory.remembered()]).toEqual([{ kind: "scoreKept", strategy: "trends", score: BAD }]);
  switchTo("enabled");
  expect(scores.of(0).orders).toBe(0);
});
