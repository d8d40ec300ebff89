import { expect, test } from "vitest";
import { firstCapital, restarted, type SwarmPolicy } from "../../src/desk/strategies/capital-steps.ts";

function policyOf(...members: (readonly [name: string, place: string, cashUnits: number])[]): SwarmPolicy {
  const stated = members.map(([name, place, cashUnits]) => ({ name, place, cashUnits, weight: cashUnits }));
  return { members: stated, rule: "fixed", everyMs: undefined, request: undefined, fileColumns: [] };
}

const FIRST = firstCapital(policyOf(["a", "X", 100], ["b", "Y", 100]), 0);

test("cash that is added for one exchange goes only to the members there", () => {
  const { members } = restarted(FIRST, policyOf(["a", "X", 100], ["b", "Y", 100], ["c", "Y", 100]));
  expect(members.map(({ cashUnits }) => cashUnits)).toEqual([100, 150, 50]);
});

test("a member cannot take its money to another exchange", () => {
  expect(() => restarted(FIRST, policyOf(["a", "Y", 100], ["b", "Y", 100]))).toThrow("a has its money at X, found Y");
});
