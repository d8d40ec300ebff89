import type { Lots } from "../../core/units.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";
import type { AccountCoverage, VenueAccount } from "../model/venue-account.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import { heldAt } from "./held-at.ts";
import type { Mismatch, ReconciliationPolicy, Resolution, Reconciliation } from "../model/reconciliation.ts";
import type { FillOutcome } from "../model/fill-outcome.ts";
import type { Portfolio } from "./portfolio.ts";
import { fillKey } from "./portfolio.ts";

/** By then a fill shows in the account, however far the clocks of both are apart. */
const UNSEEN_NS = NS_PER_MINUTE;

/** An order that may rest at the venue, as far as we know. */
export interface WorkingOrder {
  readonly market: number;
  readonly clientOrderId: string;
  readonly qtyLots: Lots;
}

export interface ReconcileOptions {
  readonly portfolio: Portfolio;
  readonly account: VenueAccount;
  /** Which of the account's lists are complete; all if left out. */
  readonly coverage?: AccountCoverage | undefined;
  /** Orders of that venue that are working, or may be, as far as we know. */
  readonly working: readonly WorkingOrder[];
  readonly policy: ReconciliationPolicy;
  /** Books a missed fill; by default in the portfolio alone. */
  readonly book?: (fill: VenueFill) => FillOutcome;
  /** Books the venue's charges since its last report; by default in the portfolio alone. */
  readonly bookCharges?: () => void;
}

/**
 * Compares a venue's account snapshot with the desk's books, and adopts the venue's values where the policy allows.
 * Fills come first, since they may explain differences in orders, positions and balances.
 *
 * It changes only the portfolio. The execution stage closes orders that are gone.
 */
export function reconcile(options: ReconcileOptions): Reconciliation {
  const { portfolio, account } = options;
  const found = missedFills(options);
  // Allocating a charge needs all earlier fills.
  if (options.bookCharges === undefined) chargePortfolio(options);
  else options.bookCharges();
  found.push(...unseenFills(options), ...differencesOfOrders(options));
  const isStale = portfolio.unconfirmed[account.venue].size > 0;
  if (!isStale) found.push(...differencesOfPositions(options), ...differencesOfBalances(options));
  const mismatches = found.map((mismatch) => ({ mismatch, resolution: resolutionOf(mismatch, options.policy) }));
  return {
    venue: account.venue,
    mismatches,
    isStale,
    isHalted: mismatches.some(({ resolution }) => resolution === "halt"),
  };
}

export function resolutionOf(mismatch: Mismatch, policy: ReconciliationPolicy): Resolution {
  // A fill of an unknown order needs an operator, regardless of the policy.
  if (mismatch.kind === "fillMissed" && mismatch.outcome.kind !== "booked") return "halt";
  // Without a price the difference would be booked for nothing, and count as profit.
  if (mismatch.kind === "positionDiffers" && mismatch.markTicks === undefined) return "halt";
  return "isRounding" in mismatch ? "venueWins" : policy[mismatch.kind];
}

/** Books what never reached us. A fill that halts by policy is booked nevertheless: it has happened. */
function missedFills({ portfolio, account, book }: ReconcileOptions): Mismatch[] {
  const missed: Mismatch[] = [];
  for (const fill of account.fills) {
    const outcome = book === undefined ? portfolio.bookFill(fill) : book(fill);
    if (outcome.kind !== "duplicate") missed.push({ kind: "fillMissed", fill, outcome });
  }
  return missed;
}

function chargePortfolio({ portfolio, account }: ReconcileOptions): void {
  for (const charge of account.charges ?? []) portfolio.charge(charge, heldAt(portfolio, charge, account.fills));
}

/** Booked fills that the venue does not show: they are newer than the snapshot, or were busted. */
function unseenFills({ portfolio, account, coverage }: ReconcileOptions): Mismatch[] {
  const unconfirmed = portfolio.unconfirmed[account.venue];
  for (const fill of account.fills) unconfirmed.delete(fillKey(fill));
  // A fill from before the requested time could not be listed, and an incomplete list need not show any.
  const listedFromNs = coverage?.fills === false ? account.asOfNs : account.fillsSinceNs;
  for (const [key, { venueTimeNs }] of unconfirmed) if (venueTimeNs < listedFromNs) unconfirmed.delete(key);
  return [...unconfirmed.values()]
    .filter(({ venueTimeNs }) => venueTimeNs + UNSEEN_NS < account.asOfNs)
    .map((fill) => ({ kind: "fillNotAtVenue", fill }));
}

function differencesOfOrders({ portfolio, account, working, policy, coverage }: ReconcileOptions): Mismatch[] {
  const found: Mismatch[] = [];
  const atVenue = new Set(account.orders.map((order) => order.clientOrderId));
  const ours = new Set(working.map((order) => order.clientOrderId));
  for (const order of account.orders) {
    if (!ours.has(order.clientOrderId)) {
      if (portfolio.hasAdopted(order)) continue;
      found.push({ kind: "orderNotOurs", order });
      // Its fills must find an order from now on. Its owner is unknown, so it is the house's.
      if (policy.orderNotOurs === "venueWins") portfolio.adopt(order);
      continue;
    }
    const { market, clientOrderId } = order;
    const filled = portfolio.filledLots(market, clientOrderId);
    // If more is booked than the venue reports, the extra fills are newer than the snapshot.
    if (filled < order.filledLots) {
      found.push({ kind: "filledDiffers", market, clientOrderId, ours: filled, venues: order.filledLots });
    }
  }
  if (coverage?.orders === false) return found;
  for (const { market, clientOrderId, qtyLots } of working) {
    const isFilled = portfolio.filledLots(market, clientOrderId) >= qtyLots;
    if (!atVenue.has(clientOrderId) && !isFilled) found.push({ kind: "orderGone", market, clientOrderId });
  }
  return found;
}

function differencesOfPositions({ portfolio, account, policy, coverage }: ReconcileOptions): Mismatch[] {
  const found: Mismatch[] = [];
  const reported = new Map(account.positions.map((position) => [position.market, position]));
  for (const { number: market, venue } of portfolio.listing.markets) {
    if (venue !== account.venue || (coverage?.positions === false && !reported.has(market))) continue;
    const ours = portfolio.positions[market].lots;
    const { lots: venues, markTicks } = reported.get(market) ?? { lots: 0, markTicks: undefined };
    if (ours === venues) continue;
    const mismatch = { kind: "positionDiffers", market, ours, venues, markTicks } as const;
    found.push(mismatch);
    if (markTicks !== undefined && resolutionOf(mismatch, policy) === "venueWins") {
      portfolio.adjustPosition(market, venues, markTicks);
    }
  }
  return found;
}

function differencesOfBalances({ portfolio, account, policy, coverage }: ReconcileOptions): Mismatch[] {
  if (account.balances === undefined) return [];
  const found: Mismatch[] = [];
  const expected = portfolio.balances[account.venue];
  const reported = new Map(account.balances.map((balance) => [balance.asset, balance]));
  for (const asset of portfolio.listing.assets.assets.keys()) {
    if (coverage?.balances === false && !reported.has(asset)) continue;
    const ours = expected.of(asset);
    const { units: venues = 0n, roundingUnits = 0n } = reported.get(asset) ?? {};
    if (ours === venues) continue;
    const isRounding = (ours > venues ? ours - venues : venues - ours) <= roundingUnits;
    found.push({ kind: "balanceDiffers", asset, ours, venues, ...(isRounding && { isRounding }) });
    if (isRounding || policy.balanceDiffers === "venueWins") expected.add(asset, venues - ours);
  }
  return found;
}
