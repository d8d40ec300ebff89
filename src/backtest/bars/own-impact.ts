import { exp } from "../../core/portable-math.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import { signOf } from "./bar-order.ts";
import type { Liquidity } from "./liquidity.ts";
import type { Propagator } from "./propagator.ts";

export interface ImpactOptions {
  readonly nowNs: () => Nanos;
  /** Y σ / √V of the present day, with V in lots. */
  readonly coefficient: () => number;
  /** Replaces the square-root law: the average cost of taking so many lots, as a share of the price. */
  readonly law?: ((lots: Lots) => number) | undefined;
  /** Without it each order pays for its own size only. */
  readonly memory?: ImpactMemory | undefined;
}

interface ImpactMemory {
  readonly halfLifeNs: Nanos;
  /** The share of the peak impact that does not decay. */
  readonly permanentShare: number;
  readonly positionLots: () => Lots;
  /** Replaces the exponential decay. The lots of each instant push it by their square root. */
  readonly propagator: Propagator | undefined;
}

/** What a market asks of its impact. */
export type Impact = Pick<OwnImpact, "shiftTicks" | "priceTicks" | "add">;

/**
 * The square-root law (Tóth et al. 2011): taking Q lots moves the price by I = Y σ √(Q / V), and costs 2/3 I on average.
 * With a memory, Q is the net of all lots taken. A share of I is permanent; for the rest Q decays exponentially, as in
 * Obizhaeva and Wang's resilient book. Costs are in ticks times lots, and lots are negative for sales.
 */
export class OwnImpact {
  readonly #options: ImpactOptions;
  #transientLots = 0;
  #atNs = 0;
  #permanentLots = 0;
  /** Kept as it was paid, so that an exit on a thinner day gets no more back. */
  #permanentCost = 0;
  #positionLots = 0;
  /** Never negative: a limit price can spare an entry the impact that its exit would otherwise collect. */
  #totalCost = 0;
  readonly #offered = { scale: 0, moveTicks: 0 };

  constructor(options: ImpactOptions) {
    this.#options = options;
  }

  /** How far earlier orders have moved a price by now. */
  shiftTicks(priceTicks: Ticks): Ticks {
    const { memory, coefficient } = this.#options;
    if (memory === undefined) return 0;
    this.#catchUp(memory);
    const transient = priceTicks * coefficient() * (root(this.#transientLots) + (memory.propagator?.value ?? 0));
    const permanent = this.#permanentLots === 0 ? 0 : (1.5 * this.#permanentCost) / this.#permanentLots;
    return bounded(transient + memory.permanentShare * (permanent - transient), priceTicks);
  }

  /** The average price of an order's next lots, within its limit. */
  priceTicks({ side, limitTicks }: Leg, touchTicks: Ticks, filledLots: Lots, lots: Lots): Ticks {
    const { memory, coefficient, law } = this.#options;
    if (memory !== undefined) this.#catchUp(memory);
    const sign = signOf(side);
    const scale = touchTicks * coefficient();
    const before = memory === undefined ? sign * filledLots : this.#transientLots;
    const transient =
      law === undefined
        ? scale * (area(before + sign * lots) - area(before) + sign * lots * (memory?.propagator?.value ?? 0))
        : touchTicks * lots * law(lots);
    const permanent = this.#permanentCostAfter(sign * lots, scale) - this.#permanentCost;
    const cost = transient + (memory?.permanentShare ?? 0) * (permanent - transient);
    const lawTicks = Math.max(bounded(cost / lots, touchTicks), Math.ceil(-this.#totalCost / lots));
    const roomTicks = limitTicks === undefined ? Infinity : sign * (limitTicks - touchTicks);
    this.#offered.scale = scale;
    this.#offered.moveTicks = sign * Math.min(lawTicks, roomTicks);
    return touchTicks + this.#offered.moveTicks;
  }

  /** Books lots that were taken after the last `priceTicks`. @param cost by default that of its price */
  add(lots: Lots, cost: number = lots * this.#offered.moveTicks): void {
    this.#totalCost = Math.max(0, this.#totalCost + cost);
    this.#addPermanent(lots, this.#offered.scale);
    this.#transientLots += lots;
    this.#positionLots += lots;
  }

  /** Takes over all that another one remembers. Both must have the same law, lot and clock. */
  copy(other: OwnImpact): void {
    this.#transientLots = other.#transientLots;
    this.#atNs = other.#atNs;
    this.#permanentLots = other.#permanentLots;
    this.#permanentCost = other.#permanentCost;
    this.#positionLots = other.#positionLots;
    this.#totalCost = other.#totalCost;
    const propagator = other.#options.memory?.propagator;
    if (propagator !== undefined) this.#options.memory?.propagator?.copy(propagator);
  }

  /** Takes in the time that has passed, and the passive fills. */
  update(): void {
    const { memory } = this.#options;
    if (memory !== undefined) this.#catchUp(memory);
  }

  /** Passive fills undo permanent impact, or an agent that enters at the market and exits at a limit would pile it up. */
  #catchUp({ halfLifeNs, positionLots, propagator }: ImpactMemory): void {
    const nowNs = this.#options.nowNs();
    if (propagator !== undefined && nowNs > this.#atNs) {
      propagator.advance(root(this.#transientLots), nowNs - this.#atNs);
      this.#transientLots = 0;
    }
    if (this.#transientLots !== 0) this.#transientLots *= exp((Math.LN2 * (this.#atNs - nowNs)) / halfLifeNs);
    this.#atNs = nowNs;
    const passiveLots = positionLots() - this.#positionLots;
    this.#positionLots += passiveLots;
    if (passiveLots * this.#permanentLots < 0)
      this.#addPermanent(Math.abs(passiveLots) < Math.abs(this.#permanentLots) ? passiveLots : -this.#permanentLots, 0);
  }

  #addPermanent(lots: Lots, scale: number): void {
    this.#permanentCost = this.#permanentCostAfter(lots, scale);
    this.#permanentLots += lots;
  }

  #permanentCostAfter(lots: Lots, scale: number): number {
    const before = this.#permanentLots;
    const after = before + lots;
    if (before * after <= 0) return scale * area(after);
    if (before * lots < 0) return (this.#permanentCost * area(after)) / area(before);
    return this.#permanentCost + scale * (area(after) - area(before));
  }
}

/** Fills in bars that also pay their impact. */
export function barImpact(impact: Impact): Liquidity {
  return {
    midTicks: 0,
    available: (_leg, volumeLots, wantedLots) => Math.min(volumeLots, wantedLots),
    offer(leg, touchTicks, filledLots, lots) {
      const priceTicks = impact.priceTicks(leg, touchTicks, filledLots, lots);
      return { lots, priceTicks, touchTicks, impactTicks: signOf(leg.side) * (priceTicks - touchTicks) };
    },
    take: (side, lots) => impact.add(signOf(side) * lots),
  };
}

function root(lots: number): number {
  return Math.sign(lots) * Math.sqrt(Math.abs(lots));
}

/** The integral of the signed square root from 0. */
function area(lots: number): number {
  return (2 / 3) * Math.abs(lots) * Math.sqrt(Math.abs(lots));
}

/** The law was fitted to moves of a few per cent. The bound keeps prices positive for absurd sizes. */
function bounded(moveTicks: number, priceTicks: Ticks): Ticks {
  const most = Math.floor(priceTicks / 2);
  return Math.max(-most, Math.min(most, Math.round(moveTicks)));
}
