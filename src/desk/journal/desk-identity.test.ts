import { expect, test } from "vitest";

import { UserError } from "../../core/errors.ts";
import { twoVenueListing } from "../../testing/desk/two-venue-listing.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import { DeskIdentity } from "./desk-identity.ts";
import type { IdentityEntry } from "../model/entries/identity-entry.ts";
import { handlerAdvice } from "./left-behind.ts";
import { DeskListing } from "../model/listing.ts";
import { Roster } from "../model/roster.ts";

const LISTING = twoVenueListing();

/** Opens a desk on its predecessor's entries. @returns the entries that it wrote */
function open(names: readonly string[], earlier: readonly IdentityEntry[], remembered: readonly DeskEntry[] = []) {
  const written: IdentityEntry[] = [];
  const agents = names.map((name) => ({ name, strategy: `strategy of ${name}` }));
  const identity = new DeskIdentity({
    roster: new Roster(agents, earlier.at(-1)),
    listing: LISTING,
    remembered: () => remembered,
    write: (entry) => written.push(entry),
  });
  for (const entry of earlier) identity.follow(entry);
  identity.takeOver();
  expect(identity.remembered()).toEqual([written.at(-1) ?? earlier.at(-1)]);
  return written;
}

function problemsOf(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    if (error instanceof UserError) return error.describe();
  }
  return "";
}

test("a desk journals its roster once, and again when it changes", () => {
  const first = open(["ann", "ben"], []);
  expect(first).toHaveLength(1);
  expect(open(["ben", "ann"], first)).toEqual([]);
  const [second] = open(["cem", "ben"], first);
  // A removed agent keeps its number, and a new agent gets the next one.
  expect(second.agents).toEqual(["house", "ann", "ben", "cem"]);
  expect(second.strategies.map((name) => name.replace("strategy of ", ""))).toEqual(["ann", "ben", "cem"]);
  expect(open(["ann", "cem"], [...first, second])).toEqual([]);
});

test("an agent may not leave before it has nothing left", () => {
  const first = open(["ann", "ben"], []);
  const position = { lots: -3, cashUnits: 0n, average: { costUnits: 0n, realizedUnits: 0n }, fifo: [] };
  const holding = [1, 2].map((subAccount) => ({ kind: "positionKept", subAccount, market: 2, position })) as never[];
  const text = problemsOf(() => open(["ben"], first, holding));
  expect(text.split("\n").slice(1)).toEqual(["  ann: it holds -0.003 BTC-USD at BETA"]);
  expect(text).toContain("tradeswarm kill --grade flatten --scope agent --of NAME");
});

test.each([
  ["dip.all-1", "dip.ETHUSDT-1", "dip has changed from onBars to onBar"],
  ["dip.ETHUSDT-1", "dip.all-1", "dip has changed from onBar to onBars"],
  ["dip.ETHUSDT-1", "dip.SOLUSDT-1", undefined],
])("the edit that makes %s into %s is named if it is one of handlers", (before, now, expected) => {
  const roster = new Roster([{ name: now, strategy: "dip" }], new Roster([{ name: before, strategy: "dip" }]));
  expect(handlerAdvice([{ path: before, message: "" }], roster)?.split(",")[0]).toBe(expected);
});

test("a journal of other markets is refused, and they are named", () => {
  const first = open(["ann"], []);
  const other = new DeskIdentity({
    roster: new Roster([{ name: "ann", strategy: "strategy of ann" }]),
    listing: new DeskListing([
      { name: "ALPHA", instruments: LISTING.markets.slice(1, 2).map((market) => market.listed.instrument) },
    ]),
    remembered: () => [],
    write: () => 0,
  });
  expect(problemsOf(() => other.follow(first[0]))).toBe(
    [
      "the desk is not the one that has written its journal: restore its configuration, or start a new journal",
      "  markets: BTC-USD at ALPHA in ticks of 0.5 and lots of 0.001 is gone",
      "  markets: BTC-USD at BETA in ticks of 0.5 and lots of 0.001 is gone",
    ].join("\n"),
  );
});
