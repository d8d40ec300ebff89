import type { ExitLevels, RoundTrip, TrackCharge, TrackFill } from "./track-record.ts";
import {
  addEntry,
  addExit,
  DUST,
  gainAt,
  netProfit,
  newTrade,
  type TradeRecord,
} from "../../desk/model/trade-record.ts";

/** A trade that is still open, with what its row and its chart need beside the money. */
export interface Position extends TradeRecord {
  readonly first: TrackFill;
  lastPrice: number;
  /** The extremes of `gainAt` so far. */
  bestGain: number;
  worstGain: number;
  /** See `RoundTrip.exits`. */
  exits: ExitLevels[] | undefined;
  /** Set once it is closed. */
  trip: RoundTrip | undefined;
}

/** The price of an open position, with its `pointValue` if it has one. */
export type Valuer = (entry: TrackFill) => number | Pick<TrackFill, "price" | "pointValue"> | undefined;

/** Groups fills into trades from flat to flat. A fill that reverses a position is split, along with its fee. */
export class RoundTrips {
  readonly #onClosed: (trip: RoundTrip) => void;
  /** By agent, then by instrument and venue. */
  readonly #positions = new Map<string, Map<string, Position>>();

  constructor(onClosed: (trip: RoundTrip) => void) {
    this.#onClosed = onClosed;
  }

  get isUnused(): boolean {
    return this.#positions.size === 0;
  }

  of({ agent, instrument, venue }: Pick<TrackFill, "agent" | "instrument" | "venue">): Position | undefined {
    return this.#positions.get(agent)?.get(venue === undefined ? instrument : `${instrument} ${venue}`);
  }

  allOf(agent: string): Position[] {
    return [...(this.#positions.get(agent)?.values() ?? [])];
  }

  /** Counts the present prices toward the run-up and drawdown of all open trades. A price of 0 is unknown. */
  mark(priceOf: (entry: TrackFill) => number | undefined): void {
    for (const positions of this.#positions.values())
      for (const position of positions.values()) {
        const price = priceOf(position.first) ?? 0;
        if (price > 0) noteGain(position, gainAt(position, price, position.first.pointValue));
      }
  }

  /** @param isCrumb see `addExit` */
  add(fill: TrackFill, isCrumb = false): void {
    const { agent, instrument, price, qty, fee, venue } = fill;
    const market = venue === undefined ? instrument : `${instrument} ${venue}`;
    let positions = this.#positions.get(agent);
    if (positions === undefined) this.#positions.set(agent, (positions = new Map<string, Position>()));
    let position = positions.get(market);
    if (position === undefined) positions.set(market, (position = emptyPosition(fill)));
    position.lastPrice = price;
    noteGain(position, gainAt(position, price, fill.pointValue));
    if (position.first.side === fill.side) return addEntry(position, fill);
    const dust = DUST * position.enteredQty;
    const exitQty = qty > position.heldQty + dust ? position.heldQty : qty;
    const exitFee = fee * (exitQty / qty);
    addExit(position, { price, qty: exitQty, fee: exitFee, pointValue: fill.pointValue }, isCrumb);
    if (position.heldQty > dust) return;
    position.trip = tripOf(position, fill.timeMs, fill.exit ?? fill.tag ?? "order");
    this.#onClosed(position.trip);
    positions.delete(market);
    if (exitQty < qty) this.add({ ...fill, qty: withoutDust(qty - exitQty, dust), fee: fee - exitFee });
  }

  /** Adds a fill without a venue. @returns what changes its price in the trades that it is part of, also in closed ones */
  addProvisionally(fill: TrackFill): (priceChange: number) => void {
    const before = this.of(fill);
    const exited = before?.first.side === fill.side ? undefined : before;
    const exitQty = Math.min(fill.qty, exited?.heldQty ?? 0);
    this.add(fill);
    const after = this.of(fill);
    const entered = after?.first.side === fill.side ? after : undefined;
    return (priceChange) => {
      if (exited !== undefined) reprice(exited, fill, exitQty * priceChange);
      if (entered !== undefined) reprice(entered, fill, (fill.qty - exitQty) * priceChange);
    };
  }

  /** @returns false if there is no open trade to charge */
  charge({ kind, agent, instrument, amount }: TrackCharge): boolean {
    const position = instrument === undefined ? undefined : this.#positions.get(agent)?.get(instrument);
    if (position === undefined) return false;
    position[kind === "fees" ? "fees" : "funding"] += amount;
    return true;
  }

  split(owner: Pick<TrackFill, "agent" | "instrument">, ratio: number): void {
    const position = this.of(owner);
    if (position === undefined) return;
    position.heldQty *= ratio;
    position.enteredQty *= ratio;
  }

  /** The same for a desk, which books a split as shares that come or go at a price of 0. @returns its ratio */
  splitBy(fill: TrackFill): number {
    const { side, qty } = fill;
    const position = this.of(fill);
    if (position === undefined) return 1;
    const ratio = 1 + (side === position.first.side ? qty : -qty) / position.heldQty;
    position.heldQty *= ratio;
    position.enteredQty *= ratio;
    return ratio;
  }

  dividend(owner: Pick<TrackFill, "agent" | "instrument">, amount: number): void {
    const position = this.of(owner);
    if (position !== undefined) position.dividends += amount;
  }

  openAt(exitMs: number, priceOf: Valuer, { statesHeld = false } = {}): RoundTrip[] {
    return [...this.#positions.values()].flatMap((positions) =>
      Array.from(positions.values(), (position) => {
        const given = priceOf(position.first) ?? NaN;
        const mark =
          typeof given === "number" ? { ...position.first, price: given > 0 ? given : position.lastPrice } : given;
        const closed = { ...position };
        noteGain(closed, gainAt(closed, mark.price, mark.pointValue));
        const { heldQty } = position;
        addExit(closed, { price: mark.price, qty: heldQty, fee: 0, pointValue: mark.pointValue });
        const trip = tripOf(closed, exitMs);
        return statesHeld ? { ...trip, heldQty, lastPrice: mark.price } : trip;
      }),
    );
  }
}

export function noteGain(position: Position, gain: number): void {
  if (gain > position.bestGain) position.bestGain = gain;
  else if (gain < position.worstGain) position.worstGain = gain;
}

/** Adds to a trade's path of stops and take-profits. Of a trail that moves many times a second, the last move stays. */
export function noteExits(position: Pick<Position, "exits">, levels: ExitLevels): void {
  const last = position.exits?.at(-1);
  if (levels.stop === last?.stop && levels.target === last?.target) return;
  const exits = (position.exits ??= []);
  if (exits.length > 1 && Math.floor((last?.timeMs ?? NaN) / 1e3) === Math.floor(levels.timeMs / 1e3)) exits.pop();
  exits.push(levels);
}

/** @param notional what the fill's part in the trade has risen by */
function reprice(position: Position, { side, pointValue = 1 }: TrackFill, notional: number): void {
  const isEntry = side === position.first.side;
  position[isEntry ? "entryNotional" : "exitNotional"] += notional;
  position.gain += (isEntry ? -notional : notional) * pointValue;
  if (isEntry) position.enteredMoney += notional * pointValue;
  const { trip } = position;
  if (trip === undefined) return;
  noteGain(position, gainAt(position, 0, pointValue));
  Object.assign(trip, tripOf(position, trip.exitMs, trip.exitReason));
}

function shareOfEntries({ enteredMoney }: Position, money: number): number | undefined {
  if (enteredMoney === 0) return undefined;
  const share = money / enteredMoney;
  return Math.abs(share) < DUST ? 0 : share;
}

/** A small remainder must not inherit the rounding error of the large position before it. */
function withoutDust(qty: number, dust: number): number {
  return Number(qty.toFixed(Math.max(0, Math.ceil(-Math.log10(dust)))));
}

function emptyPosition(first: TrackFill): Position {
  const record = newTrade(first.side === "buy", first.isMargined);
  return Object.assign(record, { first, lastPrice: 0, bestGain: 0, worstGain: 0, exits: undefined, trip: undefined });
}

function tripOf(position: Position, exitMs: number, exitReason?: string): RoundTrip {
  const { first, enteredQty, entryNotional, exitNotional, fees, funding, dividends } = position;
  const profit = netProfit(position);
  return {
    agent: first.agent,
    instrument: first.instrument,
    side: first.side === "buy" ? "long" : "short",
    entryMs: first.timeMs,
    exitMs,
    qty: enteredQty,
    entryPrice: entryNotional / enteredQty,
    exitPrice: exitNotional / enteredQty,
    fees,
    funding,
    profit,
    return: shareOfEntries(position, profit),
    runUp: shareOfEntries(position, position.bestGain),
    drawdown: shareOfEntries(position, position.worstGain),
    dividends: dividends || undefined,
    pointValue: first.pointValue,
    tag: first.tag,
    exitReason,
    venue: first.venue,
    exits: position.exits,
  };
}
