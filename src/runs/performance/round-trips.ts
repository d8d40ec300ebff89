import type { RoundTrip, TrackCharge, TrackFill } from "./track-record.ts";

/** Sums of decimal quantities leave dust in floating point. A real remainder is a far larger share of the entries. */
const DUST = 1e-12;

interface Position {
  readonly first: TrackFill;
  heldQty: number;
  enteredQty: number;
  entryNotional: number;
  exitNotional: number;
  lastPrice: number;
  fees: number;
  funding: number;
}

/** Groups fills into trades from flat to flat. A fill that reverses a position is split, along with its fee. */
export class RoundTrips {
  readonly #onClosed: (trip: RoundTrip) => void;
  /** By agent, then by instrument and venue. */
  readonly #positions = new Map<string, Map<string, Position>>();

  constructor(onClosed: (trip: RoundTrip) => void) {
    this.#onClosed = onClosed;
  }

  add(fill: TrackFill): void {
    const { agent, instrument, price, qty, fee, venue } = fill;
    const market = venue === undefined ? instrument : `${instrument} ${venue}`;
    const positions = this.#positions.get(agent) ?? new Map<string, Position>();
    this.#positions.set(agent, positions);
    const position = positions.get(market) ?? emptyPosition(fill);
    positions.set(market, position);
    position.lastPrice = price;
    if (position.first.side === fill.side) {
      position.heldQty += qty;
      position.enteredQty += qty;
      position.entryNotional += qty * price;
      position.fees += fee;
      return;
    }
    const dust = DUST * position.enteredQty;
    const exitQty = qty > position.heldQty + dust ? position.heldQty : qty;
    const exitFee = fee * (exitQty / qty);
    position.heldQty -= exitQty;
    position.exitNotional += exitQty * price;
    position.fees += exitFee;
    if (position.heldQty > dust) return;
    this.#onClosed(
      tripOf(position, { exitMs: fill.timeMs, heldValue: 0, exitReason: fill.exit ?? fill.tag ?? "order" }),
    );
    positions.delete(market);
    if (exitQty < qty) this.add({ ...fill, qty: withoutDust(qty - exitQty, dust), fee: fee - exitFee });
  }

  /** @returns false if there is no open trade to charge */
  charge({ kind, agent, instrument, amount }: TrackCharge): boolean {
    const position = instrument === undefined ? undefined : this.#positions.get(agent)?.get(instrument);
    if (position === undefined) return false;
    position[kind === "fees" ? "fees" : "funding"] += amount;
    return true;
  }

  openAt(exitMs: number, priceOf: (entry: TrackFill) => number | undefined): RoundTrip[] {
    return [...this.#positions.values()].flatMap((positions) =>
      Array.from(positions.values(), (position) => {
        const price = priceOf(position.first) ?? NaN;
        const heldValue = position.heldQty * (price > 0 ? price : position.lastPrice);
        return tripOf(position, { exitMs, heldValue });
      }),
    );
  }
}

/** A small remainder must not inherit the rounding error of the large position before it. */
function withoutDust(qty: number, dust: number): number {
  return Number(qty.toFixed(Math.max(0, Math.ceil(-Math.log10(dust)))));
}

function emptyPosition(first: TrackFill): Position {
  return { first, heldQty: 0, enteredQty: 0, entryNotional: 0, exitNotional: 0, lastPrice: 0, fees: 0, funding: 0 };
}

function tripOf(
  position: Position,
  { exitMs, heldValue, exitReason }: { exitMs: number; heldValue: number; exitReason?: string },
): RoundTrip {
  const { first, enteredQty, entryNotional, fees, funding } = position;
  const exitNotional = position.exitNotional + heldValue;
  const profit = (first.side === "buy" ? 1 : -1) * (exitNotional - entryNotional) - fees - funding;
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
    profit: Math.abs(profit) < DUST * entryNotional ? 0 : profit,
    tag: first.tag,
    exitReason,
    venue: first.venue,
  };
}
