import type { Lots, Units } from "../../../core/units.ts";
import { roundDown, snapToWhole } from "../../../core/nearly-whole.ts";

/**
 * How large an order is to be, in place of a number of lots. Shares are of the desk's equity, from 0 on: 0.01 is one
 * percent.
 */
export type PositionSize =
  /** Risks this fraction at the stop; without a stop, invests it. */
  | { readonly kind: "fixedFraction"; readonly fraction: number }
  /** Targets this daily standard deviation of equity. */
  | { readonly kind: "volatilityTarget"; readonly dailyVolatility: number }
  /**
   * The share that makes wealth grow fastest (Kelly 1956) in a bet that is won with that probability, and then brings
   * `payoff` times what is lost otherwise; never more than `fractionMax`.
   */
  | { readonly kind: "kelly"; readonly winProbability: number; readonly payoff: number; readonly fractionMax: number };

/** The inputs to sizing. Money is in the reporting asset. */
export interface SizingFacts {
  readonly equity: Units;
  /** One lot's value, and its loss at the stop (undefined without a stop). */
  readonly unitsOfLot: Units;
  readonly riskOfLot: Units | undefined;
  /** One standard deviation of a minute's returns, in millionths; 0 where it is not known yet. */
  readonly volatilityMillionths: number;
}

const MINUTES_A_DAY = 1_440;

/** Whole lots, rounded down: 0 where less than one would be right, or something is not known. */
export function lotsOf(size: PositionSize, facts: SizingFacts): Lots {
  const { equity, unitsOfLot, riskOfLot = unitsOfLot, volatilityMillionths } = facts;
  switch (size.kind) {
    case "fixedFraction":
      return wholeLots(equity * size.fraction, riskOfLot);
    case "kelly":
      return wholeLots(equity * Math.min(kellyFraction(size), size.fractionMax), riskOfLot);
    case "volatilityTarget": {
      const dailyVolatility = (volatilityMillionths / 1e6) * Math.sqrt(MINUTES_A_DAY);
      return wholeLots(equity * size.dailyVolatility, unitsOfLot * dailyVolatility);
    }
  }
}

/** Kelly's fraction of a bet: edge over odds. 0 where the bet is not worth taking. */
export function kellyFraction({ winProbability, payoff }: { winProbability: number; payoff: number }): number {
  // In whole billionths where possible: the subtraction would magnify the error of a binary fraction.
  const wins = snapToWhole(winProbability * 1e9);
  return Math.max(0, (wins - snapToWhole((1e9 - wins) / payoff)) / 1e9);
}

function wholeLots(budget: number, ofLot: number): Lots {
  const lots = roundDown(budget / ofLot);
  return Number.isFinite(lots) && lots > 0 ? lots : 0;
}
