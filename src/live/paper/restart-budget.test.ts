import { expect, test } from "vitest";

import { RESTARTS_MAX, RestartBudget } from "./restart-budget.ts";

test("pauses double up to a limit, and after so many failures there is no next start", () => {
  const budget = new RestartBudget();
  const pauses = Array.from({ length: RESTARTS_MAX + 1 }, () => {
    budget.onStart(0);
    return budget.onFailure(10);
  });
  expect(pauses).toEqual([250, 500, 1_000, 2_000, 4_000, 8_000, undefined]);
});

test("the backoff resets after a process has run for a while", () => {
  const budget = new RestartBudget();
  budget.onStart(0);
  for (let failure = 0; failure < RESTARTS_MAX; failure++) budget.onFailure(10);
  budget.onStart(1_000);
  expect(budget.onFailure(61_001)).toBe(250);
});
