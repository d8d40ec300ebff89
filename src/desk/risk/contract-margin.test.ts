import { describe, expect, test } from "vitest";

import { createInstrument } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import { ANN, BEN, intentOf } from "../../testing/desk/risk-stage.ts";
import type { InstrumentTerms } from "../model/instrument-terms.ts";
import { DeskListing } from "../model/listing.ts";
import type { MarketRules } from "../model/market-rules.ts";
import { Roster } from "../model/roster.ts";
import { accountEquity } from "./contract-margin.ts";
import { openRiskDesk } from "./risk-desk.ts";
import { RiskEngine } from "./risk-engine.ts";

const TRADED = 0;
const SECOND = 1;
const IN_EUROS = 2;
const ELSEWHERE = 3;

const TENTH_AS_MARGIN: InstrumentTerms = {
  initial: { rate: 0.1, lotUnits: 0 },
  fees: { makerMillionths: 0, takerMillionths: 0 },
  opensNs: () => -Infinity,
  endsNs: () => Infinity,
  expiresNs: () => Infinity,
  hasPauses: false,
  sessionStartNs: () => -Infinity,
};
const ANY_SIZE = { stepLots: 1, lotsMin: 1, lotsMax: 1e6, notionalUnitsMin: 0, exemptsReduceOnly: true };

/** An account of 1,000 dollars. Every market is quoted 99 to 101. */
function openAccount(kind: MarketRules["kind"], terms?: InstrumentTerms) {
  const instrument = (base: string, quote = "USD") =>
    createInstrument({ symbol: base + quote, base, quote, tick: "1", lot: "1" });
  const termsOf = () => terms;
  const listing = new DeskListing([
    { name: "HERE", instruments: [instrument("A"), instrument("B"), instrument("C", "EUR")], termsOf },
    { name: "THERE", instruments: [instrument("D")], termsOf },
  ]);
  const roster = new Roster(["ann", "ben"].map((name) => ({ name, strategy: name })));
  const { quoteAsset, baseAsset, lotUnits, tickLotUnits: dollar } = listing.markets[TRADED].listed;
  const desk = openRiskDesk({ dayEndNs: 0, listing, roster, reportingAsset: quoteAsset });
  const quote = (market: number, mid: number): void =>
    void Object.assign(desk.references[market], { bidTicks: mid - 1, askTicks: mid + 1, updatedNs: 0 });
  for (const market of listing.markets.keys()) {
    quote(market, 100);
    desk.rules[market] = { market, kind, stops: "none", ...ANY_SIZE };
  }
  for (const venue of desk.health) venue.on("accountAgreed");
  desk.funds.setHeld(0, quoteAsset, 1_000 * dollar);
  return {
    desk,
    quote,
    /** Books a trade at 100. A sale has negative lots. */
    trade: (market: number, lots: number, agent = BEN): void => {
      const { venue, listed } = listing.markets[market];
      const add = (asset: number, units: number): void =>
        desk.funds.setHeld(venue, asset, desk.funds.free(venue, asset) + units);
      desk.exposure.hold(agent, market, lots);
      add(listed.quoteAsset, -lots * 100 * listed.tickLotUnits);
      add(listed.baseAsset, lots * listed.lotUnits);
    },
    reserveDollars: (amount: number): void => desk.funds.reserve(0, quoteAsset, amount * dollar),
    lendCoins: (lots: number): void => desk.funds.setCredit(0, baseAsset, lots * lotUnits),
    equity: (): number => (accountEquity(desk, listing.markets[TRADED]) ?? NaN) / dollar,
    /** How much of a very large order of Ann's is allowed. */
    allowedLots: (side: Side, limitTicks = 100): number => {
      const decision = new RiskEngine(desk).decide(intentOf({ side, limitTicks, qtyLots: 1_000 }), 0);
      return "lots" in decision ? decision.lots : 0;
    },
  };
}

describe.each([
  { name: "purchase", side: Side.buy, sign: 1 },
  { name: "sale", side: Side.sell, sign: -1 },
])("the $name of a contract", ({ side, sign }) => {
  test.each([
    ["nothing", SECOND, 0, 100],
    ["a long in a second contract", SECOND, 30, 70],
    ["a short in a second contract", SECOND, -30, 70],
    ["a position that it adds to", TRADED, sign * 30, 70],
    ["a position that it reverses", TRADED, -sign * 30, 130],
    ["a contract in another currency", IN_EUROS, -30, 100],
    ["a contract at another venue", ELSEWHERE, -30, 100],
  ])("gets the margin that is left by %s", (_, market, heldLots, expected) => {
    const { trade, equity, allowedLots } = openAccount("contract", TENTH_AS_MARGIN);
    trade(market, heldLots);
    expect([equity(), allowedLots(side)]).toEqual([1_000, expected]);
  });

  test.each([
    [40, 10],
    [10, 40],
  ])("leaves margin for the larger of %i lots bid and %i offered in a second contract", (bidLots, offeredLots) => {
    const { desk, reserveDollars, allowedLots } = openAccount("contract", TENTH_AS_MARGIN);
    desk.exposure.reserve(BEN, SECOND, Side.buy, bidLots);
    desk.exposure.reserve(BEN, SECOND, Side.sell, offeredLots);
    reserveDollars(100 * bidLots);
    expect(allowedLots(side)).toBe(60);
  });

  test.each([
    [10, 1_200, 108],
    [-10, 800, 68],
  ])("counts the open profit of %i lots that have risen to 120", (heldLots, expectedEquity, expectedLots) => {
    const { trade, quote, equity, allowedLots } = openAccount("contract", TENTH_AS_MARGIN);
    trade(SECOND, heldLots);
    quote(SECOND, 120);
    expect([equity(), allowedLots(side)]).toEqual([expectedEquity, expectedLots]);
  });

  test.each([
    ["only closes while a held contract has no price", -10, 5],
    ["needs no price of a contract that is not held", 0, 105],
  ])("%s", (_, heldLots, expected) => {
    const { desk, trade, allowedLots } = openAccount("contract", TENTH_AS_MARGIN);
    trade(TRADED, -sign * 5, ANN);
    trade(SECOND, heldLots);
    Object.assign(desk.references[SECOND], { bidTicks: 0, askTicks: 0 });
    expect(allowedLots(side)).toBe(expected);
  });

  test("ties up its whole value and 1 % for fees if no margin is described", () => {
    expect(openAccount("contract").allowedLots(side)).toBe(9);
  });
});

test("a sale far below the bid needs the margin of the bid", () => {
  expect(openAccount("contract", TENTH_AS_MARGIN).allowedLots(Side.sell, 96)).toBe(Math.floor(1_000 / 9.9));
});

test("the proceeds of a short future pay for no other", () => {
  const { trade, allowedLots } = openAccount("contract", TENTH_AS_MARGIN);
  trade(SECOND, -90);
  expect(allowedLots(Side.buy)).toBe(10);
});

test("a contract without a described margin can be sold on credit", () => {
  const { lendCoins, allowedLots } = openAccount("contract");
  lendCoins(50);
  expect(allowedLots(Side.sell)).toBe(50);
});

test.each([
  { what: "a purchase spends the cash", side: Side.buy, creditLots: 0, missingLots: 0, expected: 1 },
  { what: "an agent sells only its own coins", side: Side.sell, creditLots: 0, missingLots: 0, expected: 3 },
  { what: "credit reaches only coins that are there", side: Side.sell, creditLots: 50, missingLots: 0, expected: 8 },
  { what: "coins that are missing are not sold", side: Side.sell, creditLots: 50, missingLots: 2, expected: 6 },
])("spot has no margin: $what", ({ side, creditLots, missingLots, expected }) => {
  const { desk, trade, lendCoins, allowedLots } = openAccount("spot");
  trade(TRADED, 3, ANN);
  trade(TRADED, 5);
  lendCoins(creditLots);
  desk.missingLots[TRADED] = missingLots;
  expect(allowedLots(side)).toBe(expected);
});
