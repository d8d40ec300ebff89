import { expect, test } from "vitest";

import { Side } from "../../model/side.ts";
import { twoVenueListing } from "../../testing/desk/two-venue-listing.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import { CAUTIOUS_POLICY } from "../model/reconciliation.ts";
import { Portfolio } from "./portfolio.ts";
import { reconcile } from "./reconcile.ts";

const USD = 1;

function fillOf(clientOrderId: string, side: Side, venueTimeNs: number): VenueFill {
  const terms = { market: 0, fillId: "1", priceTicks: 100, qtyLots: 4, feeUnits: 0, feeAsset: USD } as const;
  return { ...terms, clientOrderId, side, liquidity: "maker", venueTimeNs };
}

const bought = fillOf("ann in", Side.buy, 10);
const sold = fillOf("ann out", Side.sell, 40);
const late = fillOf("bob in", Side.buy, 50);
const elsewhere = { ...fillOf("ann too", Side.buy, 50), market: 1 };

/** Only Ann holds a position when funding is charged at 30; then she sells, and Bob buys. */
test.each<{ readonly what: string; readonly heard: readonly VenueFill[] }>([
  { what: "all fills were received", heard: [bought, sold, late, elsewhere] },
  { what: "the venue's answer reports them first", heard: [] },
  { what: "one of before came after the funding", heard: [{ ...bought, venueTimeNs: 35 }, sold] },
])("funding goes to the holder of the position when it was charged, where $what", ({ heard }) => {
  const portfolio = new Portfolio({ listing: twoVenueListing(), subAccounts: ["ann", "bob"] });
  for (const { clientOrderId, market, side } of [bought, sold, late, elsewhere]) {
    const subAccount = clientOrderId.startsWith("ann") ? 1 : 2;
    portfolio.expect({ clientOrderId, market, subAccount, side, qtyLots: 4 });
  }
  for (const fill of heard) portfolio.bookFill(fill);
  const charges = [{ market: 0, kind: "funding", units: 100n, atNs: 30 }] as const;
  const account = { venue: 0, asOfNs: 45, fillsSinceNs: 0, orders: [], positions: [], balances: undefined };
  reconcile({
    portfolio,
    account: { ...account, fills: [bought, sold], charges },
    working: [],
    policy: CAUTIOUS_POLICY,
  });
  expect(portfolio.subAccounts.map(({ funding }) => funding.of(USD))).toEqual([0n, -100n, 0n]);
});
