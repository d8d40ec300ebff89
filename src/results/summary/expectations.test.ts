import { expect, test } from "vitest";

import { expectationsMet } from "./expectations.ts";

const RESULT = {
  ended: "time",
  desks: [
    { name: "alpha", profit: "-12.50", denied: { position: 3 }, audit: { booksAreEqual: true } },
    { name: "gamma", alerts: [{ alert: "feedStale" }, { alert: "feedStale" }] },
    { name: "beta", profit: "1.00", denied: {}, audit: undefined },
  ],
  instruments: [{ venue: "XSIM", symbol: "ACME", trades: 7 }],
};

test.each([
  ["desks.alpha.denied.position", { is: 3 }, 3, true],
  ["desks.alpha.profit", { atMost: 0 }, "-12.50", true],
  ["desks.alpha.profit", { atLeast: 0 }, "-12.50", false],
  ["desks.alpha.audit.booksAreEqual", { is: true }, true, true],
  ["instruments.ACME.trades", { atLeast: 5, atMost: 7 }, 7, true],
  ["instruments.ACME.trades", { atLeast: 8 }, 7, false],
  ["desks.gamma.alerts.feedStale", { atLeast: 2 }, 2, true],
  ["desks.gamma.alerts.venueSilent", { is: 0 }, 0, true],
  // What was counted by name and never happened has no entry.
  ["desks.beta.denied.position", { is: 0 }, 0, true],
  ["desks.beta.denied.position", { atLeast: 1 }, 0, false],
  // A name that is not there is never as expected: it may be mistyped.
  ["desks.delta.profit", { atMost: 100 }, undefined, false],
  ["desks.alpha.porfit", { atMost: 100 }, undefined, false],
  ["desks.beta.audit.breaches", { is: 0 }, undefined, false],
])("%s %j", (value, wanted, found, isMet) => {
  expect(expectationsMet(RESULT, [{ value, ...wanted }])).toMatchObject([{ value, found, isMet }]);
});
