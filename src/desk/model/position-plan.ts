import { assert } from "../../core/assert.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import { areEqualExits } from "./exits.ts";
import type { Direction, ExitChange, Exits } from "./exits.ts";
import type { ExitReason, OrderLabel } from "./order-label.ts";
import {
  afterChange,
  afterPrice,
  afterTargetFill,
  areAlike,
  isBare,
  joined,
  newSlice,
  stopLevelOf,
  targetLevelOf,
} from "./slice.ts";
import type { Level, Slice, TargetLevel } from "./slice.ts";

/** The id of lots that came without exits. */
const BARE = 0;
const NO_EXITS: Exits = {};

/** All that a plan knows. Nothing in it is ever changed in place, so a journal can keep it. */
export interface PlanState {
  /** Negative when short. */
  readonly lots: Lots;
  /** Oldest first. */
  readonly slices: readonly Slice[];
  readonly pending: readonly PendingExits[];
  readonly ageMs: number;
}

/** Exits that `setExits` has given to a working entry, in place of those that it was sent with. */
export interface PendingExits {
  readonly orderId: number;
  readonly exits: Exits;
}

/** A call of `setExits`. */
export interface ExitUpdate {
  /** For the lots that are held; empty if it concerns entries only. */
  readonly exits: ExitChange;
  /** Replaces the list that the plan has. */
  readonly pending?: readonly PendingExits[] | undefined;
}

/** The order behind a change of the position. */
export interface Cause {
  /** The host's number of the order, which a slice that it begins takes as its id. */
  readonly number?: number | undefined;
  readonly exits?: Exits | undefined;
  readonly label?: OrderLabel | undefined;
  /** For the fill of an exit: the slices that it stands for, and whether it was their take-profit. */
  readonly slices?: readonly number[] | undefined;
  readonly isTarget?: boolean | undefined;
}

const FLAT: PlanState = { lots: 0, slices: [], pending: [], ageMs: 0 };

/**
 * How one agent's position in one market is to be closed. Desks and backtests tell it what happens, and carry out its
 * levels; it has no clock, venue or journal. The lots of its slices always add up to the position.
 */
export class PositionPlan {
  #state: PlanState;

  constructor(state: PlanState = FLAT) {
    this.#state = state;
  }

  /** Another object after each change. */
  get state(): PlanState {
    return this.#state;
  }

  get slices(): readonly Slice[] {
    return this.#state.slices;
  }

  get direction(): Direction {
    return this.#state.lots < 0 ? -1 : 1;
  }

  stopOf(slice: Slice): Level | undefined {
    return stopLevelOf(slice, this.direction);
  }

  targetOf(slice: Slice): TargetLevel | undefined {
    return targetLevelOf(slice, this.direction, this.#state.ageMs);
  }

  /** The position has become so many lots, by a trade at that price. Telling it twice changes nothing. */
  onChange(lots: Lots, priceTicks: number, cause: Cause = {}): void {
    if (lots * this.#state.lots <= 0) this.#state = { ...FLAT, pending: this.#state.pending };
    const addedLots = Math.abs(lots) - Math.abs(this.#state.lots);
    if (addedLots === 0) return;
    this.#state = { ...this.#state, lots };
    this.#keep(addedLots > 0 ? this.#added(addedLots, priceTicks, cause) : this.#reduced(0 - addedLots, cause));
  }

  /** The slice that the next fill of an entry would join. */
  sliceFor(entry: Cause): Slice | undefined {
    const { slices } = this;
    if (slices.length === 0) return undefined;
    const joins = entry.label?.joins;
    const own = slices.find(({ id }) => id === entry.number);
    const known = own ?? (joins === "nearest" ? this.#nearest() : undefined);
    if (known !== undefined) return known;
    const exits = this.#exitsOf(entry);
    if (joins === undefined || areEqualExits(exits, NO_EXITS)) return undefined;
    return slices.find((slice) => slice.fired === undefined && areEqualExits(slice.exits, exits));
  }

  /**
   * Changes the exits of all lots that are not being closed.
   * @param priceTicks where a new trail starts
   * @param newId numbers lots that were bare
   */
  set({ exits, pending = this.#state.pending }: ExitUpdate, priceTicks: Ticks, newId: () => number): void {
    this.#state = { ...this.#state, pending };
    if (Object.keys(exits).length === 0) return;
    const slices: Slice[] = [];
    for (const slice of this.slices) {
      const changed = slice.fired === undefined ? afterChange(slice, exits, priceTicks, this.direction) : slice;
      const at = slices.findIndex((other) => areAlike(other, changed));
      if (at < 0) slices.push(changed);
      else slices[at] = { ...joined(slices[at], changed), id: slices[at].id || changed.id };
    }
    this.#keep(slices.map((slice) => numbered(slice, newId)));
    this.age(this.#state.ageMs);
  }

  /** Takes in an exit that has stood alone. It gets bare lots first, then those of a farther stop. */
  adopt(slice: Slice): void {
    this.#state = { ...this.#state, slices: [...this.slices, slice] };
    this.#keep(this.#reduced(slice.lots, {}));
  }

  /** Makes a slice of lots that have just come back without exits. */
  cover(slice: Slice): void {
    this.#state = { ...this.#state, slices: [...this.slices, slice] };
    this.#keep(this.#reduced(slice.lots, { slices: [BARE] }));
  }

  /** Lets the trailing stops, or that of one slice, follow a price. @returns whether any has moved */
  trail(bestTicks: Ticks, id?: number): boolean {
    let next: Slice[] | undefined;
    const { slices, direction } = this;
    for (let at = 0; at < slices.length; at++) {
      const slice = slices[at];
      const trailed = id === undefined || id === slice.id ? afterPrice(slice, bestTicks, direction) : slice;
      if (trailed !== slice) (next ??= [...slices])[at] = trailed;
    }
    if (next !== undefined) this.#keep(next);
    return next !== undefined;
  }

  /** Whether a take-profit steps or a time limit ends by this age. */
  changesAt(ageMs: number): boolean {
    return ageMs >= this.nextAgeMs;
  }

  /** The least age at which either happens. */
  get nextAgeMs(): number {
    let nextMs = Infinity;
    for (const { exits, fired } of this.slices) {
      if (fired !== undefined) continue;
      nextMs = Math.min(nextMs, exits.holdMs ?? Infinity);
      if (exits.gains === undefined) continue;
      for (const { ageMs } of exits.gains) if (ageMs > this.#state.ageMs) nextMs = Math.min(nextMs, ageMs);
    }
    return nextMs;
  }

  age(ageMs: number): void {
    this.#state = { ...this.#state, ageMs };
    for (const { id, exits } of this.slices) if (ageMs >= (exits.holdMs ?? Infinity)) this.fire(id, "time");
  }

  /** From now on a slice is offered at the market, by default because its stop was reached. */
  fire(id: number, reason?: ExitReason): void {
    const slice = this.slices.find((each) => each.id === id);
    if (slice === undefined || slice.fired !== undefined) return;
    this.#keep(this.#replaced(slice, { ...slice, fired: reason ?? this.stopOf(slice)?.reason ?? "stop" }));
  }

  fireAll(reason: ExitReason, newId: () => number): void {
    this.#keep(this.slices.map((slice) => numbered({ ...slice, fired: slice.fired ?? reason }, newId)));
  }

  /**
   * Lots that are too few for an order of their own leave with the slice that goes next. Only those that are being closed may
   * join bare lots. @returns false if there is no such slice
   */
  handOver(id: number): boolean {
    const from = this.slices.find((slice) => slice.id === id);
    const others = this.slices.filter((slice) => slice !== from && (from?.fired !== undefined || !isBare(slice)));
    const to = others.sort((a, b) => this.#nearness(b) - this.#nearness(a)).at(0);
    if (from === undefined || to === undefined) return false;
    this.#keep(this.#replaced(to, { ...to, lots: to.lots + from.lots }).filter((slice) => slice !== from));
    return true;
  }

  /**
   * Restates the plan after a split, a dividend or a roll.
   * @param convert rounds a slice's lots up, so that all of them still cover the position
   */
  rescale(lots: Lots, convert: { slice(slice: Slice): Slice; pending(pending: PendingExits): PendingExits }): void {
    const slices = this.slices.map((slice) => convert.slice(slice));
    const pending = this.#state.pending.map((each) => convert.pending(each));
    this.#state = { ...this.#state, lots: this.direction * lotsIn(slices), slices, pending };
    this.onChange(lots, slices.at(0)?.entryTicks ?? 0);
  }

  #added(lots: Lots, entryTicks: number, cause: Cause): readonly Slice[] {
    const fill = newSlice(cause.number ?? BARE, { lots, entryTicks, exits: this.#exitsOf(cause) });
    const home = this.sliceFor(cause) ?? (isBare(fill) ? this.slices.find(isBare) : undefined);
    if (home === undefined) return [...this.slices, isBare(fill) ? { ...fill, id: BARE } : this.#begun(fill)];
    if (home.fired === undefined || fill.id === home.id || fill.id === BARE)
      return this.#replaced(home, joined(home, fill));
    // A later entry is not part of what is being closed, but it gets the same protection.
    return [...this.slices, this.#begun({ ...fill, exits: home.exits })];
  }

  /** A trail without a stop-loss starts from the entry. */
  #begun(slice: Slice): Slice {
    return this.stopOf(slice) === undefined ? afterPrice(slice, slice.entryTicks, this.direction) : slice;
  }

  /** An exit takes its own slices. Beyond those go the lots that are being closed, bare ones, and those of the farthest stop, then target. */
  #reduced(lots: Lots, { slices: own = [], isTarget = false }: Cause): readonly Slice[] {
    const rankOf = (slice: Slice): number => {
      if (own.includes(slice.id)) return own.indexOf(slice.id) - own.length;
      if (slice.fired !== undefined) return 0;
      return isBare(slice) ? 1 : 2;
    };
    const inTurn = this.slices.toSorted(
      (a, b) => rankOf(a) - rankOf(b) || this.#nearness(a) - this.#nearness(b) || this.#reach(b) - this.#reach(a),
    );
    const reduced = new Map<Slice, Slice>();
    let leftLots = lots;
    for (const slice of inTurn) {
      if (leftLots === 0) break;
      const takenLots = Math.min(leftLots, slice.lots);
      const counted = isTarget && own.includes(slice.id) ? afterTargetFill(slice, takenLots, this.direction) : slice;
      reduced.set(slice, { ...counted, lots: slice.lots - takenLots });
      leftLots -= takenLots;
    }
    return this.slices.map((slice) => reduced.get(slice) ?? slice).filter((slice) => slice.lots > 0);
  }

  /** The slice whose stop the price would meet first. One that is being closed counts only if there is no other. */
  #nearest(): Slice | undefined {
    const covered = this.slices.filter((slice) => !isBare(slice)).sort((a, b) => this.#nearness(b) - this.#nearness(a));
    return covered.find(({ fired }) => fired === undefined) ?? covered.at(0);
  }

  #nearness(slice: Slice): number {
    const stop = this.stopOf(slice);
    return stop === undefined ? Number.MIN_SAFE_INTEGER : this.direction * stop.ticks;
  }

  #reach(slice: Slice): number {
    const target = this.targetOf(slice);
    return target === undefined ? Number.MAX_SAFE_INTEGER : this.direction * target.ticks;
  }

  #exitsOf({ exits = NO_EXITS, label }: Cause): Exits {
    return this.#state.pending.find(({ orderId }) => orderId === label?.orderId)?.exits ?? exits;
  }

  #replaced(slice: Slice, by: Slice): readonly Slice[] {
    return this.slices.with(this.slices.indexOf(slice), by);
  }

  #keep(slices: readonly Slice[]): void {
    assert(lotsIn(slices) === Math.abs(this.#state.lots), "the slices of a plan add up to its position");
    this.#state = { ...this.#state, slices };
  }
}

function numbered(slice: Slice, newId: () => number): Slice {
  return slice.id === BARE && !isBare(slice) ? { ...slice, id: newId() } : slice;
}

function lotsIn(slices: readonly Slice[]): Lots {
  return slices.reduce((sum, { lots }) => sum + lots, 0);
}
