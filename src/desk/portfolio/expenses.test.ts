import { expect, test } from "vitest";

import type { DeskEntry } from "../model/entries/desk-entry.ts";
import { Expenses } from "./expenses.ts";

test.each([
  { what: "the same day's expense adds up", day: 5, today: { day: 5, millionths: 25_001, tokens: 30 } },
  { what: "a new day begins at 0", day: 6, today: { day: 6, millionths: 5_001, tokens: 10 } },
  { what: "yesterday's leaves today's alone", day: 4, today: { day: 5, millionths: 20_000, tokens: 20 } },
])("$what, and the total is rounded up to cents, also after a restart", ({ day, today }) => {
  const journal: DeskEntry[] = [];
  const expenses = new Expenses(2, (entry) => journal.push(entry));
  expenses.add(1, { day: 5, millionths: 20_000, tokens: 20 });
  expenses.add(1, { day, millionths: 5_001, tokens: 10 });
  journal.push({ kind: "feeTakenInKind", agent: 1, market: 0, lots: 1, priceTicks: 1 });
  const restarted = [journal, expenses.remembered()].map((entries) => {
    const again = new Expenses(2, () => undefined);
    for (const entry of entries) again.follow(entry);
    return again;
  });
  for (const each of [expenses, ...restarted]) {
    expect([each.unitsOf(1), each.onDay(1, today.day)]).toEqual([3, today]);
    expect([each.unitsOf(2), each.onDay(2, 5)]).toEqual([0, { day: 5, millionths: 0, tokens: 0 }]);
  }
});
