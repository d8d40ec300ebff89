import { exp } from "../../core/portable-math.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_HOUR, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { TwinModel } from "./model.ts";

/** In these times the market forgets all but 1/e of the lots that were bought, and of the levels that were swept. */
const LOTS_FADE_NS = NS_PER_HOUR;
const SWEEP_FADE_NS = NS_PER_MINUTE;

/** What the market remembers of somebody's trades with the flow. Sales count as negative. */
interface Footprint {
  lots: number;
  /** How far their orders have walked through the book. */
  sweptTicks: number;
  timeNs: Nanos;
}

/**
 * How far agents' trades have moved a twin's value: by the root of their net lots, which fade. A root of fading lots admits
 * no profitable round trip (Alfonsi and Schied 2010), whereas a fading sum of roots does (Gatheral 2010).
 */
export class TwinImpact {
  readonly #ticksPerLot: number;
  readonly #ticksPerRootLot: number;
  readonly #lotsFadeNs: number;
  readonly #all: Footprint = { lots: 0, sweptTicks: 0, timeNs: 0 };
  readonly #byAccount = new Map<number, Footprint>();

  constructor(model: TwinModel) {
    this.#ticksPerLot = model.impactTicksPerLot;
    this.#ticksPerRootLot = model.impactTicksPerRootLot ?? Infinity;
    this.#lotsFadeNs = model.version === 1 ? Infinity : LOTS_FADE_NS;
  }

  /** The impact of all agents together. */
  get ticks(): number {
    return this.#all.lots * this.#ticksPerLotAt(this.#all.lots);
  }

  /** Lets the impact fade, in steps of a second or more. */
  advance(nowNs: Nanos): void {
    if (nowNs - this.#all.timeNs >= NS_PER_SECOND) this.#fade(this.#all, nowNs);
  }

  addTrade(account: number, boughtLots: number, sweptTicks: number): void {
    const footprint = this.#byAccount.get(account) ?? { lots: 0, sweptTicks: 0, timeNs: 0 };
    this.#byAccount.set(account, footprint);
    this.#fade(footprint, this.#all.timeNs);
    footprint.lots += boughtLots;
    footprint.sweptTicks += sweptTicks;
    this.#all.lots += boughtLots;
  }

  /**
   * The part of a price that these accounts have made: their share of the value's impact, and as much of the price's distance
   * from the value as their recent sweeps explain.
   */
  ownTicks(accounts: readonly number[], ticksAboveValue: number): number {
    let lots = 0;
    let sweptTicks = 0;
    for (const account of accounts) {
      const footprint = this.#byAccount.get(account);
      if (footprint === undefined) continue;
      const ageNs = this.#all.timeNs - footprint.timeNs;
      lots += footprint.lots * exp(-ageNs / this.#lotsFadeNs);
      sweptTicks += footprint.sweptTicks * exp(-ageNs / SWEEP_FADE_NS);
    }
    // Agents on the same side share the impact by their lots. Nobody's share exceeds the impact that it would have had alone.
    const ofValue = lots * Math.min(this.#ticksPerLotAt(lots), this.#ticksPerLotAt(this.#all.lots));
    const side = Math.sign(sweptTicks);
    const ofBook = side * Math.max(0, Math.min(side * sweptTicks, side * ticksAboveValue));
    return ofValue + ofBook;
  }

  /** Near zero a root is steeper than the book, which would pay for pushing it. So small amounts follow a line. */
  #ticksPerLotAt(lots: number): number {
    if (lots === 0) return this.#ticksPerLot;
    return Math.min(this.#ticksPerLot, this.#ticksPerRootLot / Math.sqrt(Math.abs(lots)));
  }

  #fade(footprint: Footprint, nowNs: Nanos): void {
    const ageNs = nowNs - footprint.timeNs;
    footprint.lots *= exp(-ageNs / this.#lotsFadeNs);
    footprint.sweptTicks *= exp(-ageNs / SWEEP_FADE_NS);
    footprint.timeNs = nowNs;
  }
}
