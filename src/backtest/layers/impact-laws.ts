import { stepsPerUnit } from "../../core/decimal.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import type { Bars } from "../../data/bar-types.ts";
import { realizedImpact } from "../../desk/execution/algorithms/market-impact.ts";
import type { BarDesk } from "../orders/bar-desk.ts";
import { OwnImpact } from "../bars/own-impact.ts";
import { Propagator } from "../bars/propagator.ts";
import { dailyImpact } from "./daily-impact.ts";
import type { LayerPlan } from "./market-layers.ts";

/** The orders whose impact is measured: their market, their lot, their clock and the position that they have built. */
export interface Flow {
  readonly bars: Bars;
  readonly lotsPerUnit: number;
  /** Time 0 of the clock. */
  readonly originMs: number;
  readonly nowNs: () => Nanos;
  readonly positionLots: () => Lots;
}

/** The orders of one desk. */
export function flowOf({ bars, desk, originMs }: Pick<Flow, "bars" | "originMs"> & { readonly desk: BarDesk }): Flow {
  const lotsPerUnit = stepsPerUnit(desk.market.instrument.lot);
  return { bars, lotsPerUnit, originMs, nowNs: () => desk.nowNs, positionLots: () => desk.account.lots };
}

/** The impact of a flow, by the law that a plan names. */
export function impactOf(
  { layer, impactFactor, halfLifeMs, permanentShare, decayExponent: exponent, outstanding }: LayerPlan,
  { bars, lotsPerUnit, originMs, nowNs, positionLots }: Flow,
): OwnImpact {
  const dayAt = dailyImpact(bars);
  const scale = impactFactor / Math.sqrt(lotsPerUnit);
  const halfLifeNs = halfLifeMs * 1e6;
  const propagator = exponent === undefined ? undefined : new Propagator({ exponent, halfLifeNs });
  return new OwnImpact({
    nowNs,
    coefficient: () => scale * dayAt(originMs + nowNs() / 1e6).ratio,
    law:
      outstanding === undefined || layer !== "impact"
        ? undefined
        : (lots) => {
            const { volatility, volume: dayVolume, rows } = dayAt(originMs + nowNs() / 1e6);
            return (
              impactFactor *
              realizedImpact({ shares: lots / lotsPerUnit, dayVolume, outstanding, volatility }, 1 / rows)
            );
          },
    memory: layer === "reactive" ? { halfLifeNs, propagator, permanentShare, positionLots } : undefined,
  });
}
