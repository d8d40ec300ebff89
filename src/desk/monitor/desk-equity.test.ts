import { expect, test } from "vitest";

import { NS_PER_DAY, NS_PER_HOUR } from "../../core/units.ts";
import { createInstrument } from "../../model/instrument.ts";
import { Side } from "../../model/side.ts";
import { DeskListing } from "../model/listing.ts";
import { Portfolio } from "../portfolio/portfolio.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { openRiskDesk } from "../risk/risk-desk.ts";
import { Roster } from "../model/roster.ts";
import { DeskEquity, VALUATIONS_MISSED_MAX } from "./desk-equity.ts";

/** Euros lead to dollars over one market, and Acme is traded in euros: two steps from the reporting asset. */
const instrument = (symbol: string, base: string, quote: string): ReturnType<typeof createInstrument> =>
  createInstrument({ symbol, base, quote, tick: "0.01", lot: "1" });
const EUR_USD = 0;
const ACME_EUR = 1;

interface Stage {
  readonly desk: RiskDesk;
  readonly portfolio: Portfolio;
  readonly equity: DeskEquity;
  readonly quote: (market: number, bidTicks: number, askTicks: number) => void;
  readonly total: () => number;
}

function stage(): Stage {
  const listing = new DeskListing([
    { name: "FX", instruments: [instrument("EURUSD", "EUR", "USD")] },
    { name: "PAR", instruments: [instrument("ACME", "ACME", "EUR")] },
  ]);
  const roster = new Roster([{ name: "ann", strategy: "makers" }]);
  const desk = openRiskDesk({
    dayEndNs: 6 * NS_PER_HOUR,
    listing,
    roster,
    reportingAsset: listing.assets.indexOf("USD"),
  });
  const portfolio = new Portfolio({ listing, subAccounts: ["ann"] });
  const equity = new DeskEquity({ desk, portfolio });
  return {
    desk,
    portfolio,
    equity,
    quote: (market, bidTicks, askTicks) => Object.assign(desk.references[market], { bidTicks, askTicks }),
    total: () => desk.equity.equity(desk.scopes.portfolio.number),
  };
}

/** All amounts are in cents. */
function opened(held: Readonly<Record<string, bigint>> = {}): Stage {
  const all = stage();
  const { assets } = all.portfolio.listing;
  for (const [code, units] of Object.entries(held)) all.portfolio.balances[1].add(assets.indexOf(code), units);
  all.portfolio.balances[0].add(assets.indexOf("USD"), 100_000n);
  all.portfolio.balances[1].add(assets.indexOf("EUR"), 50_000n);
  all.quote(EUR_USD, 109, 111);
  for (const venue of all.desk.health) venue.on("accountAgreed");
  all.equity.onReconciled();
  return all;
}

test("a profit's parts add up to it, in every asset and by either cost basis", () => {
  const { equity, portfolio, quote } = opened();
  const [, ann] = portfolio.subAccounts;
  const { assets } = portfolio.listing;
  quote(ACME_EUR, 1_000, 1_010);
  ann.positions[ACME_EUR].trade(10, 900);
  ann.positions[ACME_EUR].trade(10, 950);
  ann.positions[ACME_EUR].trade(-10, 980);
  ann.fees.add(assets.indexOf("USD"), 70n);
  ann.funding.add(assets.indexOf("EUR"), -100n);
  equity.update(1);
  const { realizedUnits, realizedFifoUnits, unrealizedUnits, feeUnits, fundingUnits } = equity.partsOf(1);
  // A euro is 1.10 dollars. Ten at an average of 925 were sold at 980, and ten are held that bring 1,000.
  expect([realizedUnits, unrealizedUnits, feeUnits, fundingUnits]).toEqual([605, 825, 70, -110]);
  // The lots bought first had cost 900.
  expect(realizedFifoUnits).toBe(880);
  expect(equity.profitOf(1)).toBe(realizedUnits + unrealizedUnits - feeUnits + fundingUnits);
});

test("the equity is all that the accounts hold, of every asset, in the reporting one", () => {
  const { desk, equity, quote, total } = opened();
  expect(total()).toBe(100_000 + 55_000);
  const ofVenues = desk.scopes.all.filter(({ kind }) => kind === "venue");
  expect(ofVenues.map(({ number }) => desk.equity.equity(number))).toEqual([100_000, 55_000]);
  quote(EUR_USD, 99, 101);
  equity.update(1);
  expect(total()).toBe(150_000);
  expect(desk.equity.drawdown(desk.scopes.portfolio.number)).toBe(5_000);
});

test("a profit in another currency counts at today's rate, and an asset two markets away has a value", () => {
  const { desk, portfolio, equity, quote, total } = opened();
  const { assets } = portfolio.listing;
  const order = { clientOrderId: "a", market: ACME_EUR, side: Side.buy, qtyLots: 10 } as const;
  portfolio.expect({ ...order, subAccount: 1 });
  portfolio.bookFill({
    ...order,
    fillId: "1",
    priceTicks: 1_000,
    feeUnits: 100,
    feeAsset: assets.indexOf("EUR"),
    liquidity: "taker",
    venueTimeNs: 0,
  });
  quote(ACME_EUR, 1_090, 1_110);
  equity.update(1);
  // Bought at 10.00, sold at 10.90: 9.00 less a fee of 1.00, at 1.10 dollars.
  expect(equity.profitOf(1)).toBe(880);
  expect(desk.equity.equity(1)).toBe(equity.profitOf(1));
  // At the mid of 11.00 it is 10.00 less the fee.
  expect(total()).toBe(155_000 + 990);
});

test("a side of the book that is empty for a moment makes no profit and no peak", () => {
  const { desk, portfolio, equity, quote, total } = opened();
  portfolio.adjustPosition(ACME_EUR, 10, 1_000);
  quote(ACME_EUR, 500, 510);
  equity.update(1);
  const before = equity.profitOf(0);
  expect(before).toBe(-5_500);
  quote(ACME_EUR, 0, 510);
  equity.update(2);
  expect(equity.profitOf(0)).toBe(before);
  expect(total()).toBe(155_000);
  expect(desk.equity.drawdown(0)).toBe(5_500);
});

test("a purchase before the market's first two-sided quote is not a loss", () => {
  const { desk, portfolio, equity, quote, total } = opened();
  const { assets } = portfolio.listing;
  const order = { clientOrderId: "a", market: ACME_EUR, side: Side.buy, qtyLots: 10 } as const;
  const euros = { priceTicks: 1_000, feeUnits: 0, feeAsset: assets.indexOf("EUR") };
  const fill = { ...order, ...euros, fillId: "1", liquidity: "maker", venueTimeNs: 0 } as const;
  portfolio.expect({ ...order, subAccount: 1 });
  equity.onFill(fill, undefined, portfolio.bookFill(fill));
  const everybody = desk.scopes.portfolio.number;
  equity.update(1);
  expect([total(), desk.equity.drawdown(everybody)]).toEqual([155_000, 0]);
  quote(ACME_EUR, 1_000, 1_000);
  equity.update(2);
  expect([total(), desk.equity.drawdown(everybody)]).toEqual([155_000, 0]);
});

test("an opening asset that gets its first price later is not a profit", () => {
  const { desk, equity, quote, total } = opened({ ACME: 10n });
  equity.update(1);
  expect(total()).toBe(155_000);
  quote(ACME_EUR, 1_000, 1_000);
  equity.update(2);
  expect(total()).toBe(155_000 + 11_000);
  quote(ACME_EUR, 900, 900);
  equity.update(3);
  const everybody = desk.scopes.portfolio.number;
  expect([desk.equity.drawdown(everybody), desk.equity.dailyLoss(everybody)]).toEqual([1_100, 1_100]);
});

test("losses of a day are counted from midnight on", () => {
  const { desk, equity, quote } = opened();
  const everybody = desk.scopes.portfolio.number;
  quote(EUR_USD, 99, 101);
  equity.update(5 * NS_PER_HOUR);
  expect(desk.equity.dailyLoss(everybody)).toBe(5_000);
  equity.update(6 * NS_PER_HOUR);
  expect(desk.equity.dailyLoss(everybody)).toBe(0);
  quote(EUR_USD, 89, 91);
  equity.update(29 * NS_PER_HOUR);
  expect(desk.equity.dailyLoss(everybody)).toBe(5_000);
  equity.update(6 * NS_PER_HOUR + 3 * NS_PER_DAY);
  expect([desk.equity.dailyLoss(everybody), desk.equity.drawdown(everybody)]).toEqual([0, 10_000]);
});

test("a trading day continues across a restart, and one that began during downtime opens with the last known equity", () => {
  const dayStart = 160_000;
  const lossAt = (restartNs: number): number => {
    const { desk, portfolio, equity, quote } = stage();
    const { number } = desk.scopes.portfolio;
    desk.equity.restore(number, { equity: 150_000, dayStart, peak: 170_000 });
    desk.equity.valuedNs = 3 * NS_PER_DAY;
    portfolio.balances[0].add(portfolio.listing.assets.indexOf("USD"), 140_000n);
    for (const venue of desk.health) venue.on("accountAgreed");
    quote(EUR_USD, 109, 111);
    quote(ACME_EUR, 10, 12);
    equity.update(restartNs);
    return desk.equity.dailyLoss(number);
  };
  expect(lossAt(3 * NS_PER_DAY + 5 * NS_PER_HOUR)).toBe(20_000);
  expect(lossAt(3 * NS_PER_DAY + 6 * NS_PER_HOUR)).toBe(10_000);
});

test("after a restart the equity stays as it was until all markets have quoted, and then updates", () => {
  const { desk, portfolio, equity, quote, total } = stage();
  const row = desk.scopes.portfolio.number;
  desk.equity.restore(row, { equity: 150_000, dayStart: 160_000, peak: 170_000 });
  portfolio.balances[0].add(portfolio.listing.assets.indexOf("USD"), 140_000n);
  for (const venue of desk.health) venue.on("accountAgreed");
  quote(EUR_USD, 109, 111);
  equity.onReconciled();
  equity.update(0);
  expect(total()).toBe(150_000);
  quote(ACME_EUR, 10, 12);
  equity.update(0);
  expect([total(), desk.equity.drawdown(row), desk.equity.dailyLoss(row)]).toEqual([140_000, 30_000, 20_000]);
});

test("a market that stays silent does not keep the equity from being counted for ever", () => {
  const { desk, portfolio, equity, total } = stage();
  desk.equity.restore(desk.scopes.portfolio.number, { equity: 150_000, dayStart: 160_000, peak: 170_000 });
  portfolio.balances[0].add(portfolio.listing.assets.indexOf("USD"), 140_000n);
  for (const venue of desk.health) venue.on("accountAgreed");
  for (let valuation = 1; valuation < VALUATIONS_MISSED_MAX; valuation++) equity.update(0);
  expect(total()).toBe(150_000);
  equity.update(0);
  expect(total()).toBe(140_000);
});

/** A restarted desk whose agent has realized a loss of 3 dollars, and holds 10 euros that cost 1.20 each. */
function restartedAfterLoss(): Stage {
  const all = stage();
  const position = all.portfolio.subAccounts[1].positions[EUR_USD];
  position.trade(20, 120);
  position.trade(-10, 90);
  all.desk.equity.restore(1, { equity: -300, dayStart: 0, peak: 0 });
  for (const venue of all.desk.health) venue.on("accountAgreed");
  return all;
}

test("a realized loss counts against the limits while the rest of the position has no price", () => {
  const { desk, equity } = restartedAfterLoss();
  expect([equity.profitOf(1), equity.partsOf(1)]).toMatchObject([-300, { realizedUnits: -300, unrealizedUnits: 0 }]);
  for (let valuation = 0; valuation < VALUATIONS_MISSED_MAX; valuation++) equity.update(0);
  expect([equity.isOpen, desk.equity.drawdown(1)]).toEqual([true, 300]);
});

test("after a restart, positions have their prices as soon as the equity is known", () => {
  const { equity, quote } = restartedAfterLoss();
  quote(EUR_USD, 109, 111);
  quote(ACME_EUR, 10, 12);
  equity.onReconciled();
  expect([equity.isOpen, equity.profitOf(1)]).toEqual([true, -410]);
});
