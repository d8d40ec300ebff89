import { exp } from "../../core/portable-math.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { Leg } from "../../desk/model/contingent-order.ts";
import { signOf } from "./bar-order.ts";
import type { Liquidity } from "./liquidity.ts";

export interface ImpactOptions {
  readonly nowNs: () => Nanos;
  /** Y σ / √V of the present day, with V in lots. */
  readonly coefficient: () => number;
  /** How long the market remembers orders. Without it each order pays for its own size only. */
  readonly halfLifeNs?: Nanos | undefined;
}

/**
 * The square-root law (Tóth et al. 2011): taking Q lots moves the price by I = Y σ √(Q / V), and costs 2/3 I on average.
 * With a half-life, Q is the net of all lots taken, decaying exponentially as in Obizhaeva and Wang's resilient book.
 */
export class OwnImpact {
  readonly #options: ImpactOptions;
  #lots = 0;
  #atNs = 0;

  constructor(options: ImpactOptions) {
    this.#options = options;
  }

  /** How far earlier orders have moved a price by now. */
  shiftTicks(priceTicks: Ticks): Ticks {
    const lots = this.#rememberedLots();
    return lots === 0 ? 0 : this.#inTicks(priceTicks, Math.sign(lots) * Math.sqrt(Math.abs(lots)));
  }

  /** The average price of an order's next lots, within its limit. */
  priceTicks({ side, limitTicks }: Leg, touchTicks: Ticks, filledLots: Lots, lots: Lots): Ticks {
    const sign = signOf(side);
    const before = this.#options.halfLifeNs === undefined ? sign * filledLots : this.#rememberedLots();
    const ticks = touchTicks + this.#inTicks(touchTicks, (area(before + sign * lots) - area(before)) / (sign * lots));
    return limitTicks === undefined ? ticks : sign * Math.min(sign * ticks, sign * limitTicks);
  }

  /** @param lots negative for a sale */
  add(lots: Lots): void {
    this.#lots = this.#rememberedLots() + lots;
    this.#atNs = this.#options.nowNs();
  }

  #rememberedLots(): number {
    const { halfLifeNs, nowNs } = this.#options;
    if (halfLifeNs === undefined || this.#lots === 0) return 0;
    return this.#lots * exp((Math.LN2 * (this.#atNs - nowNs())) / halfLifeNs);
  }

  /** The law was fitted to moves of a few per cent. The bound keeps prices positive for absurd sizes. */
  #inTicks(priceTicks: Ticks, rootLots: number): Ticks {
    return Math.round(priceTicks * Math.max(-0.5, Math.min(0.5, this.#options.coefficient() * rootLots)));
  }
}

/** Fills in bars that also pay their impact. */
export function barImpact(impact: OwnImpact): Liquidity {
  return {
    midTicks: 0,
    available: (_leg, volumeLots, wantedLots) => Math.min(volumeLots, wantedLots),
    offer(leg, touchTicks, filledLots, lots) {
      const priceTicks = impact.priceTicks(leg, touchTicks, filledLots, lots);
      return { lots, priceTicks, touchTicks, impactTicks: Math.abs(priceTicks - touchTicks) };
    },
    take: (side, lots) => impact.add(signOf(side) * lots),
  };
}

/** The integral of the signed square root from 0. */
function area(lots: number): number {
  return (2 / 3) * Math.abs(lots) * Math.sqrt(Math.abs(lots));
}
