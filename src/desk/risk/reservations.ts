import { assert } from "../../core/assert.ts";
import type { Lots, Ticks, Units } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";
import type { ReplaceOutcome } from "../model/order-record.ts";
import type { Exposure } from "./exposure.ts";
import type { Funds } from "./funds.ts";
import type { OwnPrices } from "./own-prices.ts";

/** Orders that may be working at once, all venues together, beside exits: there are no more of those than positions. */
export const WORKING_ORDERS_MAX = 100_000;

/** The terms that bound an order's remaining cost. */
export interface ReservedTerms {
  readonly priceTicks: Ticks;
  /** How much it gives for one lot. */
  readonly unitsOfLot: Units;
  leavesLots: Lots;
}

/** The reservation for one order, assuming a complete fill at its worst price. */
export interface Reservation {
  readonly agent: number;
  readonly venue: number;
  readonly market: number;
  readonly side: Side;
  /** The asset that it spends. */
  readonly asset: number;
  terms: ReservedTerms;
  /** The terms of a pending replace; the worse of old and new counts. */
  instead: ReservedTerms | undefined;
}

export interface ReservedIn {
  readonly exposure: Exposure;
  readonly funds: Funds;
  readonly budgetedOrders?: Set<Reservation> | undefined;
  readonly ownPrices: readonly OwnPrices[];
}

/** Reservations for the orders that may be working, by the desk's number of the order. */
export class Reservations {
  readonly #in: ReservedIn;
  readonly #orders = new Map<number, Reservation>();

  constructor(reservedIn: ReservedIn) {
    this.#in = reservedIn;
  }

  get count(): number {
    return this.#orders.size;
  }

  get isFull(): boolean {
    return this.#orders.size >= WORKING_ORDERS_MAX;
  }

  /** Oldest first. */
  get all(): readonly (readonly [order: number, reservation: Reservation])[] {
    return [...this.#orders];
  }

  find(order: number): Reservation | undefined {
    return this.#orders.get(order);
  }

  add(order: number, reservation: Reservation): void {
    assert(!this.#orders.has(order), "each order is reserved for once");
    this.#orders.set(order, reservation);
    this.#setAside(reservation, lotsOf(reservation), unitsOf(reservation));
    this.#in.ownPrices[reservation.market].add(reservation.side, reservation.terms.priceTicks);
  }

  /** Excludes an order while its replacement is checked. */
  lift(reservation: Reservation): void {
    this.#release(reservation, lotsOf(reservation), unitsOf(reservation));
    this.#in.ownPrices[reservation.market].remove(reservation.side, reservation.terms.priceTicks);
  }

  /** Counts an order in again that was lifted. */
  lower(reservation: Reservation): void {
    this.#setAside(reservation, lotsOf(reservation), unitsOf(reservation));
    this.#in.ownPrices[reservation.market].add(reservation.side, reservation.terms.priceTicks);
  }

  /** An order is about to be replaced: until it is known whether it was, both count. */
  widen(reservation: Reservation, instead: ReservedTerms): void {
    assert(reservation.instead === undefined, "an order is replaced once at a time");
    const lots = lotsOf(reservation);
    const units = unitsOf(reservation);
    reservation.instead = instead;
    this.#recount(reservation, lots, units);
    this.#in.ownPrices[reservation.market].add(reservation.side, instead.priceTicks);
  }

  /** It is known which of both the order is. */
  settle(order: number, outcome: ReplaceOutcome): void {
    const reservation = this.#orders.get(order);
    if (reservation?.instead === undefined) return;
    const lots = lotsOf(reservation);
    const units = unitsOf(reservation);
    const { terms, instead, market, side } = reservation;
    const [kept, gone] = outcome === "replaced" ? [instead, terms] : [terms, instead];
    reservation.terms = kept;
    reservation.instead = undefined;
    this.#recount(reservation, lots, units);
    this.#in.ownPrices[market].remove(side, gone.priceTicks);
    this.#forgetIfDone(order, reservation);
  }

  /** Releases lots that were filled or can no longer fill. An order without a reservation is ignored. */
  reduce(order: number, filledLots: Lots): void {
    const reservation = this.#orders.get(order);
    if (reservation === undefined) return;
    const { terms, instead } = reservation;
    const lots = lotsOf(reservation);
    const units = unitsOf(reservation);
    terms.leavesLots = Math.max(0, terms.leavesLots - filledLots);
    if (instead !== undefined) instead.leavesLots = Math.max(0, instead.leavesLots - filledLots);
    this.#recount(reservation, lots, units);
    this.#forgetIfDone(order, reservation);
  }

  /** The order has reached its final state. */
  close(order: number): void {
    this.reduce(order, Infinity);
  }

  #forgetIfDone(order: number, reservation: Reservation): void {
    if (lotsOf(reservation) > 0) return;
    const { market, side, terms, instead } = reservation;
    this.#orders.delete(order);
    this.#in.ownPrices[market].remove(side, terms.priceTicks);
    if (instead !== undefined) this.#in.ownPrices[market].remove(side, instead.priceTicks);
  }

  /** Gives back all that was reserved and reserves anew, because the difference of two large amounts is not exact. */
  #recount(reservation: Reservation, lotsBefore: Lots, unitsBefore: Units): void {
    this.#release(reservation, lotsBefore, unitsBefore);
    const lots = lotsOf(reservation);
    if (lots > 0) this.#setAside(reservation, lots, unitsOf(reservation));
  }

  #setAside(reservation: Reservation, lots: Lots, units: Units): void {
    const { agent, venue, market, side, asset } = reservation;
    this.#in.budgetedOrders?.add(reservation);
    this.#in.exposure.reserve(agent, market, side, lots);
    this.#in.funds.reserve(venue, asset, units);
  }

  #release(reservation: Reservation, lots: Lots, units: Units): void {
    const { agent, venue, market, side, asset } = reservation;
    this.#in.budgetedOrders?.delete(reservation);
    this.#in.exposure.release(agent, market, side, lots);
    this.#in.funds.release(venue, asset, units);
  }
}

/** The most that may still be filled of an order. */
export function lotsOf({ terms, instead }: Reservation): Lots {
  return instead === undefined ? terms.leavesLots : Math.max(terms.leavesLots, instead.leavesLots);
}

/** The most that may still be given for it. */
export function unitsOf({ terms, instead }: Reservation): Units {
  const units = terms.leavesLots * terms.unitsOfLot;
  return instead === undefined ? units : Math.max(units, instead.leavesLots * instead.unitsOfLot);
}
