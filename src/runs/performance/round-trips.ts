import type { ExitLevels, RoundTrip, TrackCharge, TrackFill } from "./track-record.ts";
import { valueOf } from "./statistics/turnover.ts";

/** Sums of decimal quantities leave dust in floating point. A real remainder is a far larger share of the entries. */
const DUST = 1e-12;

/** A trade that is still open. */
export interface Position {
  readonly first: TrackFill;
  heldQty: number;
  enteredQty: number;
  entryNotional: number;
  exitNotional: number;
  lastPrice: number;
  fees: number;
  funding: number;
  dividends: number;
  /** For fills with a `pointValue`: what the held quantity has cost, in prices and in money, and the gain of all exits. */
  heldNotional: number;
  heldMoney: number;
  gain: number;
  /** The value of all entries, in the account's currency. */
  enteredMoney: number;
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

  add(fill: TrackFill): void {
    const { agent, instrument, price, qty, fee, venue } = fill;
    const market = venue === undefined ? instrument : `${instrument} ${venue}`;
    let positions = this.#positions.get(agent);
    if (positions === undefined) this.#positions.set(agent, (positions = new Map<string, Position>()));
    let position = positions.get(market);
    if (position === undefined) positions.set(market, (position = emptyPosition(fill)));
    position.lastPrice = price;
    noteGain(position, gainAt(position, price, fill.pointValue));
    if (position.first.side === fill.side) {
      position.heldQty += qty;
      position.enteredQty += qty;
      position.entryNotional += qty * price;
      position.fees += fee;
      position.heldNotional += qty * price;
      position.heldMoney += qty * price * (fill.pointValue ?? 1);
      position.enteredMoney += valueOf(fill);
      return;
    }
    const dust = DUST * position.enteredQty;
    const exitQty = qty > position.heldQty + dust ? position.heldQty : qty;
    const exitFee = fee * (exitQty / qty);
    realise(position, exitQty, fill);
    position.heldQty -= exitQty;
    position.exitNotional += exitQty * price;
    position.fees += exitFee;
    if (position.heldQty > dust) return;
    position.trip = tripOf(position, {
      exitMs: fill.timeMs,
      heldValue: 0,
      exitReason: fill.exit ?? fill.tag ?? "order",
    });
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
        realise(closed, closed.heldQty, mark);
        const trip = tripOf(closed, { exitMs, heldValue: closed.heldQty * mark.price });
        return statesHeld ? { ...trip, heldQty: closed.heldQty, lastPrice: mark.price } : trip;
      }),
    );
  }
}

/** What a trade would have made if its rest were closed at a price: with dividends, and before fees and funding. */
export function gainAt(position: Position, price: number, pointValue = 1): number {
  const gain = position.gain + position.heldQty * price * pointValue - costOf(position, pointValue);
  return (position.first.side === "buy" ? gain : -gain) + position.dividends;
}

/** What a trade's exits have made so far, less all its fees and funding. */
export function netSoFar({ first, gain, fees, funding, dividends }: Position): number {
  return (first.side === "buy" ? gain : -gain) - fees - funding + dividends;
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
  Object.assign(trip, tripOf(position, { exitMs: trip.exitMs, heldValue: 0, exitReason: trip.exitReason }));
}

function costOf(position: Position, pointValue: number): number {
  return position.first.isMargined === true ? position.heldNotional * pointValue : position.heldMoney;
}

function shareOfEntries({ enteredMoney }: Position, money: number): number | undefined {
  if (enteredMoney === 0) return undefined;
  const share = money / enteredMoney;
  return Math.abs(share) < DUST ? 0 : share;
}

function realise(
  position: Position,
  qty: number,
  { price, pointValue = 1 }: Pick<TrackFill, "price" | "pointValue">,
): void {
  const share = qty / position.heldQty;
  position.gain += qty * price * pointValue - share * costOf(position, pointValue);
  position.heldNotional *= 1 - share;
  position.heldMoney *= 1 - share;
}

/** A small remainder must not inherit the rounding error of the large position before it. */
function withoutDust(qty: number, dust: number): number {
  return Number(qty.toFixed(Math.max(0, Math.ceil(-Math.log10(dust)))));
}

function emptyPosition(first: TrackFill): Position {
  return {
    first,
    heldQty: 0,
    enteredQty: 0,
    entryNotional: 0,
    exitNotional: 0,
    lastPrice: 0,
    fees: 0,
    funding: 0,
    dividends: 0,
    heldNotional: 0,
    heldMoney: 0,
    gain: 0,
    enteredMoney: 0,
    bestGain: 0,
    worstGain: 0,
    exits: undefined,
    trip: undefined,
  };
}

function tripOf(
  position: Position,
  { exitMs, heldValue, exitReason }: { exitMs: number; heldValue: number; exitReason?: string | undefined },
): RoundTrip {
  const { first, enteredQty, entryNotional, fees, funding, dividends } = position;
  const { pointValue } = first;
  const exitNotional = position.exitNotional + heldValue;
  const profit =
    (first.side === "buy" ? 1 : -1) * (pointValue === undefined ? exitNotional - entryNotional : position.gain) -
    fees -
    funding +
    dividends;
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
    // Rounding must not turn a break-even trade into a win.
    profit: Math.abs(profit) < DUST * Math.abs(entryNotional) * (pointValue ?? 1) ? 0 : profit,
    return: shareOfEntries(position, profit),
    runUp: shareOfEntries(position, position.bestGain),
    drawdown: shareOfEntries(position, position.worstGain),
    dividends: dividends || undefined,
    pointValue,
    tag: first.tag,
    exitReason,
    venue: first.venue,
    exits: position.exits,
  };
}
