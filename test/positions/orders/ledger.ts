import { demand } from "../judge/evidence.ts";
import type { Side, Venue } from "../judge/steps.ts";
import { CASH, FEE_RATE, LOT } from "../judge/steps.ts";
import type { OrderKind } from "./order-life.ts";
import { OrderLife } from "./order-life.ts";
import type { WideOrder } from "./order-steps.ts";
import { leastLotsAt, lotsIn, signOf, ticksIn } from "./order-steps.ts";
import { Parcels } from "./parcels.ts";
import type { CallEntry, CloseEntry, DiaryEntry, FillEntry } from "./records.ts";
import type { Review } from "./review.ts";
import { sumOf } from "./review.ts";

/** Beyond these, the default limits of `live FILE` may turn an entry down. */
const BUDGET_SHARE = 0.85;
const LOSS_SHARE = 0.09;

/** What has happened since things were last calm, as far as it can excuse the end of an order. */
export class Spell {
  /** The orders that stood against the position, and those among them for which it had too few lots. */
  readonly opposing = new Set<OrderLife>();
  readonly crowded = new Set<OrderLife>();
  /** The orders that the position had room for when they were called, beside all earlier ones. */
  readonly closers = new Set<OrderLife>();
  /** For each order that has ended: the lots of the position that no other order or target was to close by then. */
  readonly roomAtEnd = new Map<OrderLife, number>();
  readonly calls: CallEntry[] = [];
  readonly exits: FillEntry[] = [];
  /** The orders that were working at any time. */
  readonly lives: Set<OrderLife>;
  readonly before: CloseEntry;
  hasBeenFlat = false;
  isNearLimit = false;

  constructor(before: CloseEntry, working: readonly OrderLife[]) {
    this.before = before;
    this.lives = new Set(working);
  }
}

/** Reads the strategy's diary, and keeps the life of each id. */
export class Ledger {
  readonly venue: Venue;
  readonly lives = new Map<number, OrderLife>();
  readonly parcels = new Parcels();
  /** The lots of all fills that the strategy has heard of. */
  readonly heard: Record<Side, number> = { buy: 0, sell: 0 };
  close: CloseEntry;
  spell: Spell;
  /** By the fills, which leaves fees in the coin a few lots out. Negative when short. */
  #heldLots = 0;
  #equityMax = CASH;
  #entriesRead = 0;

  constructor(venue: Venue, first: CloseEntry) {
    this.venue = venue;
    this.close = first;
    this.spell = new Spell(first, []);
  }

  get working(): OrderLife[] {
    return [...this.spell.lives].filter(({ end }) => end === undefined);
  }

  withTag(tag: string): OrderLife | undefined {
    return [...this.lives.values()].find(({ order }) => order.tag === tag);
  }

  listed({ id }: OrderLife): CloseEntry["orders"][number] | undefined {
    return this.close.orders.find((order) => order.id === id);
  }

  /** Whether an order can never open a position. */
  onlyCloses({ side, order }: OrderLife): boolean {
    return order.reduceOnly === true || (this.venue === "spot" && side === "sell");
  }

  /** @throws {Violation} */
  read(diary: readonly DiaryEntry[]): void {
    for (const entry of diary.slice(this.#entriesRead)) {
      if (entry.kind === "call") this.#onCall(entry);
      else if (entry.kind === "fill") this.#onFill(entry);
      else if (entry.kind === "close") this.#onClose(entry);
      else this.#lifeOf(entry).onReport(entry);
      this.#watchRoom();
    }
    this.#entriesRead = diary.length;
  }

  /** Things are calm, so nothing that has happened excuses anything later. */
  settle({ bids, isFlattened, records }: Review): void {
    for (const life of this.spell.lives) life.settle(this.listed(life));
    this.#heldLots = this.close.heldLots;
    Object.assign(this.heard, records.traded);
    if (isFlattened) this.parcels.onExitsChanged([]);
    this.parcels.settle(this.#heldLots, bids);
    this.spell = new Spell(this.close, this.working);
    this.#watchRoom();
  }

  #onCall(entry: CallEntry): void {
    const { call, id, atMs } = entry;
    const life = this.lives.get(id);
    this.spell.calls.push(entry);
    if (call[0] === "cancel") {
      life?.onCancel();
      if (life !== undefined) this.spell.lives.add(life);
    } else if (call[0] === "cancelAll") {
      for (const each of this.working) if (each.kind !== "market") each.onCancel();
    } else if (call[0] === "setExits") this.parcels.onExitsChanged(this.working);
    else if (call[0] === "replace") {
      const priceTicks = ticksIn(call[2].price, call[2].priceTicks);
      life?.onReplace({ priceTicks, totalLots: lotsIn(call[2]) ?? NaN, atMs });
      if (life !== undefined) this.spell.lives.add(life);
    } else if (call[0] === "close") {
      // A second `close` gets the id of the first.
      const side = this.close.heldLots < 0 ? "buy" : "sell";
      if (id !== 0 && life === undefined) this.#add(id, { ...call[1], side, reduceOnly: true }, atMs);
    } else if (call[0] !== "target") {
      demand(id !== 0 && life === undefined, "a new order gets a new id", entry);
      this.#add(id, { ...call[1], side: call[0] === "submit" ? (call[1].side ?? "buy") : call[0] }, atMs);
    }
  }

  #onFill(fill: FillEntry): void {
    const { side, lots, priceTicks } = fill;
    const isSpot = this.venue === "spot";
    const life = fill.exit === undefined && fill.id !== 0 ? this.#lifeOf(fill) : undefined;
    life?.onFill(fill);
    if (life === undefined) this.spell.exits.push(fill);
    this.heard[side] += lots;

    const lotsBefore = this.#heldLots;
    this.#heldLots += signOf(side) * (isSpot && side === "buy" ? (1 - FEE_RATE) * lots : lots);
    // What is too little to sell is dust, unless it is on offer already.
    const isDust = isSpot && side === "sell" && this.#heldLots < leastLotsAt(priceTicks);
    if (isDust && (life === undefined || fill.leavesLots === 0)) this.#heldLots = 0;
    this.spell.hasBeenFlat ||= lotsBefore !== 0 && lotsBefore * this.#heldLots <= 0;
    this.parcels.onFill(life, { lotsBefore, lotsAfter: this.#heldLots });
  }

  #onClose(close: CloseEntry): void {
    this.close = close;
    this.#equityMax = Math.max(this.#equityMax, close.equity);
    for (const listed of close.orders) this.#lifeOf({ ...listed, atMs: close.atMs }).onListed(listed);
    for (const life of this.working)
      demand(this.listed(life) !== undefined, "an order is listed until it ends", life.facts);
  }

  /** An id that no call has returned is that of a market order which a `target` has made, or which undoes an overruled one. */
  #lifeOf({ id, side, atMs }: { id: number; side: Side; atMs: number }): OrderLife {
    const known = this.lives.get(id);
    if (known !== undefined) return known;
    const isExplained = this.spell.calls.some(({ call }) => call[0] === "target" || call[0] === "close");
    demand(isExplained, "each id comes of a call", { id, side, atMs });
    return this.#add(id, { side }, atMs);
  }

  #add(id: number, order: Partial<WideOrder> & { side: Side }, atMs: number): OrderLife {
    const life = new OrderLife(id, order, kindOf(order, this.venue), atMs);
    const earlierLots = sumOf(this.working, (other) => (other.side === life.side ? other.leavesLots : 0));
    if (earlierLots + life.leavesLots <= -life.sign * this.#heldLots) this.spell.closers.add(life);
    this.lives.set(id, life);
    this.spell.lives.add(life);
    return life;
  }

  #watchRoom(): void {
    const { spell, working, close } = this;
    let exposedLots = Math.abs(this.#heldLots);
    for (const side of ["buy", "sell"] as const) {
      const orders = working.filter((life) => life.side === side);
      const closableLots = Math.max(0, -signOf(side) * this.#heldLots);
      const wantedLots = orders.reduce((sum, life) => sum + life.leavesLots, 0);
      const roomLots = closableLots - wantedLots - (closableLots > 0 ? this.parcels.targetLots : 0);
      for (const life of orders) {
        if (closableLots > 0) spell.opposing.add(life);
        if (roomLots < 5 && (closableLots > 0 || this.onlyCloses(life))) spell.crowded.add(life);
        if (life.leavesLots < Infinity && !this.onlyCloses(life)) exposedLots += life.leavesLots;
      }
      for (const life of spell.lives)
        if (life.side === side && life.end !== undefined && !spell.roomAtEnd.has(life))
          spell.roomAtEnd.set(life, roomLots);
    }
    const exposure = (exposedLots * LOT * close.priceTicks) / 100;
    spell.isNearLimit ||= exposure > BUDGET_SHARE * close.equity || close.equity < (1 - LOSS_SHARE) * this.#equityMax;
  }
}

function kindOf(order: Partial<WideOrder>, venue: Venue): OrderKind {
  const { timeInForce, displayLots, hidden } = order;
  if ((order.triggerPrice ?? order.triggerTicks ?? order.oco) !== undefined) return "triggered";
  if ((order.algorithm ?? order.route) !== undefined) return "worked";
  if ((order.price ?? order.priceTicks) === undefined) return "market";
  if (timeInForce === "IOC" || timeInForce === "FOK") return "immediate";
  const hasEnd = timeInForce === "GTD" || (timeInForce === "DAY" && venue !== "broker");
  return hasEnd || hidden === true || displayLots !== undefined ? "unsupported" : "limit";
}
