import { assert } from "../../core/assert.ts";
import type { Units } from "../../core/units.ts";

/**
 * Buying power at each venue: holdings plus credit, less reservations for working orders. One number of units per venue
 * and asset.
 */
export class Funds {
  readonly #assets: number;
  readonly #held: Float64Array;
  readonly #credit: Float64Array;
  readonly #reserved: Float64Array;
  /** By other people's orders on a shared account. */
  readonly #locked: Float64Array;
  /** By cell: the exact sum of reservations, while it is beyond 2^53. Adding and subtracting floats would leave a rest. */
  readonly #large = new Map<number, bigint>();

  constructor(venues: number, assets: number) {
    this.#assets = assets;
    this.#held = new Float64Array(venues * assets);
    this.#locked = new Float64Array(venues * assets);
    this.#credit = new Float64Array(venues * assets);
    this.#reserved = new Float64Array(venues * assets);
  }

  /** Sets the account's balance from the portfolio. */
  setHeld(venue: number, asset: number, units: Units): void {
    this.#held[venue * this.#assets + asset] = units;
  }

  /** How far below 0 the venue lets the account go. */
  setCredit(venue: number, asset: number, units: Units): void {
    this.#credit[venue * this.#assets + asset] = units;
  }

  /** Has as much credit as another account. */
  takeCredit(other: Funds): void {
    this.#credit.set(other.#credit);
  }

  credit(venue: number, asset: number): Units {
    return this.#credit[venue * this.#assets + asset];
  }

  free(venue: number, asset: number): Units {
    const cell = venue * this.#assets + asset;
    return this.#held[cell] + this.#credit[cell] - this.#reserved[cell] - this.#locked[cell];
  }

  /** Somebody else's order locks so much more; less if negative. */
  lock(venue: number, asset: number, units: Units): void {
    const cell = venue * this.#assets + asset;
    this.#locked[cell] = Math.max(0, this.#locked[cell] + units);
  }

  unlockAll(venue: number): void {
    this.#locked.fill(0, venue * this.#assets, (venue + 1) * this.#assets);
  }

  reserved(venue: number, asset: number): Units {
    return this.#reserved[venue * this.#assets + asset];
  }

  reserve(venue: number, asset: number, units: Units): void {
    this.#add(venue * this.#assets + asset, units);
  }

  release(venue: number, asset: number, units: Units): void {
    const cell = venue * this.#assets + asset;
    assert(this.#reserved[cell] >= units, "no more can be released than was reserved");
    this.#add(cell, 0 - units);
  }

  #add(cell: number, units: Units): void {
    const before = this.#reserved[cell];
    if (Math.max(before, before + units) <= Number.MAX_SAFE_INTEGER) {
      this.#reserved[cell] = before + units;
      return;
    }
    const sum = (this.#large.get(cell) ?? BigInt(before)) + BigInt(units);
    this.#reserved[cell] = Number(sum);
    if (sum > Number.MAX_SAFE_INTEGER) this.#large.set(cell, sum);
    else this.#large.delete(cell);
  }
}
