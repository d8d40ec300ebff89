import { assert } from "../../core/assert.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { Transfer } from "../model/entries/ensemble-entry.ts";
import type { ExpectedOrder, FeeInKind, FundingOffset, ProvisionalFill } from "../model/entries/portfolio-entry.ts";
import type { FillOutcome, QuarantineReason } from "../model/fill-outcome.ts";
import type { DeskListing } from "../model/listing.ts";
import { HOUSE } from "../model/roster.ts";
import type { AccountCharge, VenueOrder } from "../model/venue-account.ts";
import { reversalOf } from "../model/venue-fill.ts";
import type { VenueFee, VenueFill } from "../model/venue-fill.ts";
import type { FinalityEvent } from "../model/venue-port.ts";
import { Balances } from "./balances.ts";
import { KnownOrders } from "./known-orders.ts";
import type { KnownOrder } from "./known-orders.ts";
import { Position } from "./position.ts";
import { FillQuarantine } from "./quarantine.ts";
import { shareOut } from "./share-out.ts";
import { SubAccount } from "./sub-account.ts";

export interface PortfolioOptions {
  readonly listing: DeskListing;
  /** Names of the sub-accounts; they get the numbers 1, 2, … in this order. */
  readonly subAccounts: readonly string[];
  /** Whether their payments are also kept by venue. */
  readonly isDivided?: boolean;
}

/**
 * The single owner of positions, cash and profit. It is fed by fills that match orders registered before they were
 * sent; each counts once, whatever the venue repeats. Positions of the sub-accounts add up to the account's.
 */
export class Portfolio {
  readonly listing: DeskListing;
  readonly subAccounts: readonly SubAccount[];
  /** By market: the total of all sub-accounts. */
  readonly positions: readonly Position[];
  /** Expected balances by venue. */
  readonly balances: readonly Balances[];
  /** By venue: fills that were booked and that no account of the venue's has shown yet, by `fillKey`. */
  readonly unconfirmed: readonly Map<string, VenueFill>[];
  /** By market: booked fills that the venue may still revert, by `fillKey`. */
  readonly provisional: readonly Map<string, ProvisionalFill>[];
  /** By market: cumulative non-trade charges. */
  readonly charged: readonly Record<Exclude<AccountCharge["kind"], "liquidation">, bigint>[];
  /** By market, then by the ledger's time: how much of a liquidation's charge is booked, as fees of fills or apart. */
  readonly liquidationCharges: readonly Map<Nanos, bigint>[];
  /** By market: the time of the last funding in `charged`, from which a restart goes on. */
  readonly fundedNs: number[];
  /** By market: the `recentUnits` of that funding. */
  readonly recentFunding: (bigint | undefined)[];
  readonly quarantine = new FillQuarantine();
  /** By venue: orders for which fills may come. */
  readonly orders: readonly KnownOrders[];

  constructor({ listing, subAccounts, isDivided = false }: PortfolioOptions) {
    this.listing = listing;
    const listed = listing.markets.map((market) => market.listed);
    this.subAccounts = ["house", ...subAccounts].map(
      (name) => new SubAccount(name, listed, isDivided ? listing.venues.length : 0),
    );
    this.positions = listed.map((each) => new Position(each));
    this.provisional = listed.map(() => new Map());
    this.charged = listed.map(() => ({ funding: 0n, fee: 0n, gas: 0n }));
    this.liquidationCharges = listed.map(() => new Map());
    this.fundedNs = listed.map(() => 0);
    this.recentFunding = listed.map(() => undefined);
    this.balances = listing.venues.map(() => new Balances());
    this.unconfirmed = listing.venues.map(() => new Map());
    this.orders = listing.venues.map(() => new KnownOrders());
  }

  /** Registers an order before it is sent; only then are its fills booked. */
  expect(order: ExpectedOrder): void {
    assert(order.subAccount in this.subAccounts, "an order belongs to one of the sub-accounts");
    this.#ordersOf(order.market).expect(order);
  }

  /** Registers a replace before it is sent: from then on the order may be filled that far. */
  enlarge(market: number, clientOrderId: string, qtyLots: Lots): void {
    this.#ordersOf(market).enlarge(clientOrderId, qtyLots);
  }

  /** Books an external order's fills to the house. The desk's own orders keep their owner. */
  adopt({ clientOrderId, market, side, qtyLots }: VenueOrder): void {
    if (this.#ordersOf(market).find(clientOrderId)?.expected !== undefined) return;
    this.expect({ clientOrderId, market, side, qtyLots, subAccount: HOUSE, isAdopted: true });
  }

  hasAdopted({ market, clientOrderId }: VenueOrder): boolean {
    return this.#ordersOf(market).find(clientOrderId)?.expected?.isAdopted === true;
  }

  /** An order's booked lots. */
  filledLots(market: number, clientOrderId: string): Lots {
    return this.#ordersOf(market).find(clientOrderId)?.filledLots ?? 0;
  }

  /** Lets go of an order that is done and reconciled. A fill of it that comes after all is one of an unknown order. */
  forget(market: number, clientOrderId: string): void {
    this.#ordersOf(market).forget(clientOrderId);
  }

  /** Books a fill, or keeps it apart where it fits no order. */
  bookFill(fill: VenueFill): FillOutcome {
    const orders = this.#ordersOf(fill.market);
    const found = orders.find(fill.clientOrderId);
    // A provisional fill may outlive the memory of its order.
    const pending = this.provisional[fill.market];
    if (pending.size > 0 && pending.has(fillKey(fill))) return { kind: "duplicate" };
    if (found?.fillIds?.has(fill.fillId) === true) return { kind: "duplicate" };
    const reason = fill.isOutside === true ? undefined : whyNotBooked(found, fill);
    if (reason !== undefined && this.quarantine.isFull) return { kind: "refused" };
    const known = found ?? orders.of(fill.clientOrderId);
    (known.fillIds ??= new Set()).add(fill.fillId);
    if (fill.byExchange === "liquidation") this.#countCharges(fill);
    if (reason === undefined) {
      const subAccount = known.expected?.subAccount ?? HOUSE;
      if (fill.isOutside === true) known.outsideNs = Math.max(known.outsideNs ?? 0, fill.venueTimeNs);
      known.filledLots += fill.qtyLots;
      this.#book(fill, subAccount);
      return { kind: "booked", subAccount };
    }
    return { kind: "quarantined", number: this.quarantine.add(fill, reason).number, reason };
  }

  /** Books a quarantined fill for a sub-account. @returns the fill, or undefined where there is none of that number */
  claim(quarantined: number, subAccount: number): VenueFill | undefined {
    assert(subAccount in this.subAccounts, "a fill is claimed for one of the sub-accounts");
    const claimed = this.quarantine.take(quarantined);
    if (claimed === undefined) return undefined;
    const { fill, reason } = claimed;
    // A fill that does not match its order does not reduce it.
    if (reason !== "notAsOrdered") this.#ordersOf(fill.market).of(fill.clientOrderId).filledLots += fill.qtyLots;
    this.#book(fill, subAccount);
    return fill;
  }

  /** The part of a venue's charge that is not booked yet. */
  unbookedOf({ market, kind, units, atNs }: AccountCharge): bigint {
    if (kind === "liquidation") return units - (this.liquidationCharges[market].get(atNs) ?? 0n);
    return units - this.charged[market][kind];
  }

  /**
   * Books a venue's charges since its last report: funding and those for a liquidation for the sub-accounts that held the
   * position then, in proportion, and other charges for the house.
   * @param heldLots what each sub-account held; undefined where the balances already include it
   * @returns the funding that each sub-account has received
   */
  charge(charge: AccountCharge, heldLots: readonly Lots[] | undefined): readonly bigint[] {
    const { market, kind, units, atNs, isContinued, recentUnits } = charge;
    const more = this.unbookedOf(charge);
    if (kind === "liquidation") this.liquidationCharges[market].set(atNs, units);
    else this.charged[market][kind] = units;
    if (isContinued) {
      this.fundedNs[market] = atNs;
      this.recentFunding[market] = recentUnits;
    }
    if (heldLots === undefined) return [];
    const { venue, listed } = this.listing.markets[market];
    if (kind === "gas") this.balances[venue].paidElsewhere.add(listed.quoteAsset, more);
    else this.balances[venue].add(listed.quoteAsset, -more);
    if (kind === "fee" || kind === "gas") {
      this.subAccounts[HOUSE].payFee(venue, listed.quoteAsset, more);
      return [];
    }
    const receivedUnits = shareOut(-more, heldLots.map(BigInt));
    this.#receiveFunding(market, receivedUnits);
    return receivedUnits;
  }

  offsetFunding({ market, receivedUnits }: FundingOffset): void {
    assert(receivedUnits.reduce((sum, units) => sum + units) === 0n, "what one side pays, the other receives");
    this.#receiveFunding(market, receivedUnits);
  }

  transfer({ market, buyer, seller, qtyLots, priceTicks, fees, cause }: Transfer): void {
    // The owner's coins were nobody's position, so nobody is left short of them.
    if (cause === "holds") return this.#trade(market, buyer, qtyLots, priceTicks);
    if (cause === "split") {
      const addedLots = buyer === HOUSE ? 0 - qtyLots : qtyLots;
      this.subAccounts[buyer === HOUSE ? seller : buyer].positions[market].split(addedLots);
      this.positions[market].split(addedLots);
      return;
    }
    this.subAccounts[buyer].positions[market].trade(qtyLots, priceTicks);
    this.subAccounts[seller].positions[market].trade(0 - qtyLots, priceTicks);
    if (fees === undefined) return;
    assert(buyer === HOUSE || seller === HOUSE, "only the house passes fees on");
    const agent = buyer === HOUSE ? seller : buyer;
    const { venue } = this.listing.markets[market];
    for (const { feeAsset, feeUnits } of fees) {
      this.subAccounts[HOUSE].payFee(venue, feeAsset, -BigInt(feeUnits));
      this.subAccounts[agent].payFee(venue, feeAsset, BigInt(feeUnits));
    }
  }

  /** Whole lots leave the position. What they exceed the fees by stays the agent's, and pays its next fee. */
  takeFeeInKind({ agent, market, lots, priceTicks }: FeeInKind): void {
    const { venue, listed } = this.listing.markets[market];
    const { baseAsset, quoteAsset, lotUnits, tickLotUnits } = listed;
    const account = this.subAccounts[agent];
    this.#trade(market, agent, 0 - lots, priceTicks);
    account.payFee(venue, baseAsset, -BigInt(lots) * BigInt(lotUnits));
    account.payFee(venue, quoteAsset, BigInt(lots) * BigInt(priceTicks) * BigInt(tickLotUnits));
  }

  /** Adopts the venue's position: the difference is the house's, at that price. */
  adjustPosition(market: number, lots: Lots, priceTicks: Ticks): void {
    const difference = lots - this.positions[market].lots;
    if (difference !== 0) this.#trade(market, HOUSE, difference, priceTicks);
  }

  /** A venue's fills that await a `FinalityEvent`, booked or in quarantine. */
  provisionalAt(venue: number): VenueFill[] {
    return [...this.provisional.flatMap((fills) => [...fills.values()]), ...this.quarantine.list()]
      .map(({ fill }) => fill)
      .filter(({ market, isProvisional }) => isProvisional === true && this.listing.markets[market].venue === venue);
  }

  /** The next account of the venue is to show that fill. */
  confirmLater(fill: VenueFill): void {
    this.unconfirmed[this.listing.markets[fill.market].venue].set(fillKey(fill), fill);
  }

  /**
   * Makes a provisional fill final, or reverts it. The first such event counts, and later ones change nothing.
   * @returns the booked fill that was reverted, if any
   */
  resolve(event: FinalityEvent): ProvisionalFill | undefined {
    const { market } = event.fill;
    const key = fillKey(event.fill);
    const booked = this.provisional[market].get(key);
    this.provisional[market].delete(key);
    if (booked === undefined) this.quarantine.resolve(event);
    if (booked === undefined || event.kind === "fillFinalized") return undefined;
    this.unconfirmed[this.listing.markets[market].venue].delete(key);
    this.#post(reversalOf(booked.fill), booked.subAccount);
    return booked;
  }

  #countCharges({ market, otherFees = [] }: VenueFill): void {
    const booked = this.liquidationCharges[market];
    for (const { chargedNs, feeUnits } of otherFees)
      if (chargedNs !== undefined) booked.set(chargedNs, (booked.get(chargedNs) ?? 0n) + BigInt(feeUnits));
  }

  #receiveFunding(market: number, receivedUnits: readonly bigint[]): void {
    const { venue, listed } = this.listing.markets[market];
    for (const [number, units] of receivedUnits.entries())
      this.subAccounts[number].receiveFunding(venue, listed.quoteAsset, units);
  }

  #book(fill: VenueFill, subAccount: number): void {
    this.confirmLater(fill);
    if (fill.isProvisional === true) this.provisional[fill.market].set(fillKey(fill), { fill, subAccount });
    this.#post(fill, subAccount);
  }

  #post(fill: VenueFill, subAccount: number): void {
    const { market, priceTicks } = fill;
    const lots = fill.side === Side.buy ? fill.qtyLots : 0 - fill.qtyLots;
    const owner = fill.isOfOthers === true ? undefined : subAccount;
    if (owner !== undefined) this.#trade(market, owner, lots, priceTicks);
    const { venue, listed } = this.listing.markets[market];
    this.balances[venue].trade(listed, lots, priceTicks);
    this.#payFee(fill, venue, owner);
    if (fill.otherFees) for (const fee of fill.otherFees) this.#payFee(fee, venue, owner);
  }

  #payFee({ feeAsset, feeUnits, isFeePaidElsewhere }: VenueFee, venue: number, owner: number | undefined): void {
    const fee = BigInt(feeUnits);
    if (owner !== undefined) this.subAccounts[owner].payFee(venue, feeAsset, fee);
    if (isFeePaidElsewhere === true) this.balances[venue].paidElsewhere.add(feeAsset, fee);
    else this.balances[venue].add(feeAsset, -fee);
  }

  #trade(market: number, subAccount: number, lots: Lots, priceTicks: Ticks): void {
    this.positions[market].trade(lots, priceTicks);
    this.subAccounts[subAccount].positions[market].trade(lots, priceTicks);
  }

  #ordersOf(market: number): KnownOrders {
    assert(market in this.listing.markets, "orders and fills are of one of the desk's markets");
    return this.orders[this.listing.markets[market].venue];
  }
}

function whyNotBooked(known: KnownOrder | undefined, fill: VenueFill): QuarantineReason | undefined {
  if (known?.expected === undefined) return "unknownOrder";
  const { expected, filledLots } = known;
  if (expected.market !== fill.market || expected.side !== fill.side) return "notAsOrdered";
  const standingLots = fill.isRevived === true ? 0 : filledLots;
  return standingLots + fill.qtyLots > expected.qtyLots ? "moreThanOrdered" : undefined;
}

/** A fill's unique key within its venue. */
export function fillKey({ clientOrderId, fillId }: Pick<VenueFill, "clientOrderId" | "fillId">): string {
  return `${clientOrderId} ${fillId}`;
}
