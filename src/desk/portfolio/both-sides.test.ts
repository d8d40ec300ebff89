import { describe, expect, test } from "vitest";

import { Side } from "../../model/side.ts";
import { twoVenueListing } from "../../testing/desk/two-venue-listing.ts";
import { HOUSE } from "../model/roster.ts";
import type { VenueAccount } from "../model/venue-account.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import { accountDifferences, surplusOf } from "./account-differences.ts";
import { Portfolio } from "./portfolio.ts";
import { Position } from "./position.ts";

const BTC = 0;
const USD = 1;
const AGENT = 1;
const listing = twoVenueListing();
const { listed } = listing.markets[0];
const TICK_LOT = BigInt(listed.tickLotUnits);

describe.each([
  { name: "long", side: Side.buy, sign: 1 },
  { name: "short", side: Side.sell, sign: -1 },
])("$name", ({ side, sign }) => {
  const order = { clientOrderId: "a", market: 0, subAccount: AGENT, side, qtyLots: 100 };
  const fillOf = (number: number, changes: Partial<VenueFill> = {}): VenueFill => ({
    clientOrderId: "a",
    market: 0,
    side,
    fillId: String(number),
    venueTimeNs: number,
    qtyLots: number,
    priceTicks: 100,
    feeUnits: 3,
    feeAsset: USD,
    liquidity: "taker",
    ...changes,
  });
  const costOf = (lots: number): bigint => BigInt(sign * lots * 100) * TICK_LOT;
  const lotsOf = (portfolio: Portfolio): number[] =>
    [...portfolio.subAccounts, portfolio].map(({ positions }) => sign * positions[0].lots + 0);

  function booked(...fills: VenueFill[]): Portfolio {
    const portfolio = new Portfolio({ listing, subAccounts: ["agent"] });
    portfolio.expect(order);
    for (const fill of fills) portfolio.bookFill(fill);
    return portfolio;
  }

  describe("a snapshot of a busy account", () => {
    const otherFees = [
      { feeAsset: USD, feeUnits: 2 },
      { feeAsset: USD, feeUnits: 50, isFeePaidElsewhere: true },
    ] as const;
    const busy = (): Portfolio => booked(...[2, 4, 1].map((number) => fillOf(number, { otherFees })));
    const showing = (lots: number, feeUnits: bigint): VenueAccount => ({
      venue: 0,
      asOfNs: 0,
      fillsSinceNs: 0,
      orders: [],
      fills: [],
      positions: [{ market: 0, lots: sign * lots, markTicks: 100 }],
      balances: [
        { asset: BTC, units: BigInt(sign * lots * listed.lotUnits) },
        { asset: USD, units: -costOf(lots) - feeUnits, roundingUnits: 1n },
      ],
    });

    test.each([
      [7, 15n],
      [3, 10n],
      [1, 5n],
      [0, 0n],
    ])("may lack the latest fills, and show %i lots", (lots, feeUnits) => {
      expect(accountDifferences(busy(), showing(lots, feeUnits))).toEqual([]);
    });

    test.each([-2n, -1n, 1n, 2n])("shows a surplus of %i, which is rounding up to 1", (surplus) => {
      const found = accountDifferences(busy(), showing(3, 10n - surplus));
      expect(found).toMatchObject([{ kind: "balanceDiffers", asset: USD }]);
      expect(surplusOf(found[0])).toBe(surplus);
      expect(Reflect.get(found[0], "isRounding") === true).toBe(surplus * surplus === 1n);
    });

    test("may not lack an earlier fill alone", () => {
      expect(accountDifferences(busy(), { ...showing(6, 0n), balances: undefined })).toEqual([
        { kind: "positionDiffers", market: 0, ours: sign * 7, venues: sign * 6, markTicks: 100 },
      ]);
    });
  });

  test("a fee that is paid elsewhere is the agent's, and leaves the balance alone", () => {
    const { balances, subAccounts } = booked(
      fillOf(4, { otherFees: [{ feeAsset: USD, feeUnits: 50, isFeePaidElsewhere: true }] }),
    );
    expect([balances[0].of(USD), balances[0].paidElsewhere.of(USD), subAccounts[AGENT].fees.of(USD)]).toEqual([
      -costOf(4) - 3n,
      50n,
      53n,
    ]);
  });

  test.each([
    ["fillFinalized", 5, 2],
    ["fillReverted", 1, 1],
  ] as const)("a provisional fill counts once, until the first word on it: %s", (kind, lots, fills) => {
    const fill = fillOf(4, { isProvisional: true });
    const stray = fillOf(2, { isProvisional: true, clientOrderId: "stray" });
    const portfolio = booked(fill, fillOf(1), stray, fillOf(3, { clientOrderId: "stray" }));
    portfolio.forget(0, "a");
    expect([portfolio.filledLots(0, "a"), portfolio.bookFill(fill)]).toEqual([0, { kind: "duplicate" }]);
    expect([portfolio.provisionalAt(0), portfolio.provisionalAt(1)]).toEqual([[fill, stray], []]);
    expect(portfolio.resolve({ kind, fill })).toEqual(
      kind === "fillReverted" ? { fill, subAccount: AGENT } : undefined,
    );
    portfolio.resolve({ kind, fill: stray });
    for (const each of [fill, fillOf(1)]) portfolio.resolve({ kind: "fillReverted", fill: each });
    expect([lotsOf(portfolio), portfolio.provisionalAt(0), portfolio.unconfirmed[0].size]).toEqual([
      [0, lots, lots],
      [],
      fills,
    ]);
    expect(portfolio.balances[0].of(USD)).toBe(-costOf(lots) - 3n * BigInt(fills));
  });

  test("trades by hand and adopted orders are the house's, and the desk's orders keep their owner", () => {
    const portfolio = booked(...[2, 1].map((number) => fillOf(number, { clientOrderId: "hand", isOutside: true })));
    const orders = ["a", "found", "hand", "unknown"].map((clientOrderId) => ({
      ...order,
      clientOrderId,
      priceTicks: 100,
      filledLots: 0,
    }));
    for (const each of orders.slice(0, 2)) {
      portfolio.adopt(each);
      portfolio.bookFill(fillOf(4, { clientOrderId: each.clientOrderId }));
    }
    expect(orders.map((each) => portfolio.hasAdopted(each))).toEqual([false, true, false, false]);
    expect(["hand", "a"].map((id) => portfolio.orders[0].find(id)?.outsideNs)).toEqual([2, undefined]);
    expect(lotsOf(portfolio)).toEqual([7, 4, 11]);
  });

  test("a transfer keeps the total, and an adjustment is the house's", () => {
    const portfolio = booked(fillOf(4));
    const parties = sign > 0 ? { buyer: HOUSE, seller: AGENT } : { buyer: AGENT, seller: HOUSE };
    portfolio.transfer({
      kind: "positionTransferred",
      cause: "dust",
      market: 0,
      qtyLots: 1,
      priceTicks: 100,
      ...parties,
    });
    expect(lotsOf(portfolio)).toEqual([1, 3, 4]);
    portfolio.adjustPosition(0, sign * 9, 100);
    expect(lotsOf(portfolio)).toEqual([6, 3, 9]);
  });

  test("a fee in coins leaves the position, and counts at its price", () => {
    const portfolio = booked(fillOf(4, { feeAsset: BTC, feeUnits: 2 * listed.lotUnits }));
    portfolio.takeFeeInKind({ kind: "feeTakenInKind", agent: AGENT, market: 0, lots: 2, priceTicks: 100 });
    const { fees, positions } = portfolio.subAccounts[AGENT];
    expect([positions[0].lots, fees.of(BTC), fees.of(USD)]).toEqual([sign * 4 - 2, 0n, 200n * TICK_LOT]);
  });

  test.each([
    { kind: "funding", balance: -7n, elsewhere: 0n, house: 0n, agent: -7n },
    { kind: "fee", balance: -7n, elsewhere: 0n, house: 7n, agent: 0n },
    { kind: "gas", balance: 0n, elsewhere: 7n, house: 7n, agent: 0n },
  ] as const)("of $kind, what the opening balances lack is booked", ({ kind, ...expected }) => {
    const portfolio = booked();
    portfolio.charge({ market: 0, kind, units: 3n, atNs: 1, isContinued: true }, undefined);
    portfolio.charge({ market: 0, kind, units: 10n, atNs: 2 }, [0, sign]);
    const { balances, subAccounts, fundedNs } = portfolio;
    expect({
      balance: balances[0].of(USD),
      elsewhere: balances[0].paidElsewhere.of(USD),
      house: subAccounts[HOUSE].fees.of(USD),
      agent: subAccounts[AGENT].funding.of(USD),
    }).toEqual(expected);
    expect(fundedNs).toEqual([1, 0, 0]);
  });

  test("a position has the same entry price and profits after a restart", () => {
    const before = new Position(listed);
    expect([before.hasTraded, before.averageTicks]).toEqual([false, 0]);
    before.trade(sign * 2, 100);
    before.trade(sign * 2, 110);
    before.trade(-sign, 120);
    const position = new Position(listed);
    position.restore(before.state);
    position.trade(-sign, 120);
    const profits = (["average", "fifo"] as const).flatMap((basis) => [
      position.realizedUnits(basis),
      position.unrealizedUnits(basis, 130),
    ]);
    expect(profits.map((units) => sign * Number(units / TICK_LOT))).toEqual([30, 50, 40, 40]);
    expect(position.averageTicks).toBe(105);
    position.trade(-sign * 2, 120);
    expect(position.hasTraded).toBe(true);
  });
});
