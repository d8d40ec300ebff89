import type { Limits } from "../../desk/model/limits.ts";
import { Side } from "../../model/side.ts";

/** One market's worst case, if all its working orders of a side fill. Values are in money. */
export interface Usage {
  long: number;
  short: number;
  gross: number;
  positions: number;
}

const PARTS = ["long", "short", "gross", "positions"] as const;

export const noUsage = (): Usage => ({ long: 0, short: 0, gross: 0, positions: 0 });

/**
 * Running sums over a backtest's markets. Each market's risk stage gets what the others leave of a limit, so an order
 * costs the same among a thousand, and each market keeps its own unit of money.
 */
export class SummedLimits {
  readonly #sum = noUsage();

  /** Replaces one market's part of the sums. */
  update(own: Usage, long: number, short: number): void {
    const gross = Math.max(long, short);
    const next = { long, short, gross, positions: Number(gross > 0) };
    for (const part of PARTS) this.#sum[part] += next[part] - own[part];
    Object.assign(own, next);
  }

  /** @param scale the market's units in 1 of money */
  leftOf(limits: Limits, own: Usage, side: Side, scale: number): Limits {
    const { grossExposureMax: gross, netExposureMax: net, positionsMax } = limits;
    const elsewhere = (part: keyof Usage, factor = scale): number => Math.round((this.#sum[part] - own[part]) * factor);
    return {
      ...limits,
      ...(gross !== undefined && { grossExposureMax: Math.max(0, gross - elsewhere("gross")) }),
      ...(net !== undefined && { netExposureMax: net - elsewhere(side === Side.buy ? "long" : "short") }),
      ...(positionsMax !== undefined && { positionsMax: positionsMax - elsewhere("positions", 1) }),
    };
  }
}
