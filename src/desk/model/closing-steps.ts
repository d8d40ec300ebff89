// How much of a pair may be closed now, so that its hedge can follow within `slippage`. For desks and backtests alike.
import type { Lots, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { type ByLeg, type HedgeLeg, type HedgeTerms, netOf, slippedTicks } from "./hedge.ts";

/** The hedge's book, as the order meets it that reduces the hedge. */
export interface HedgeBook {
  /** That order's side, and its best price. */
  readonly side: Side;
  readonly touchTicks: Ticks;
  /** The best price on the other side of the spread. */
  readonly facingTicks: Ticks;
  lotsUpTo(limitTicks: Ticks): Lots;
}

export interface PairClosing {
  readonly legs: ByLeg<HedgeLeg>;
  readonly terms: HedgeTerms;
  /** The hedge's spread when the close was decided on. */
  readonly spreadMillionths: number;
  /** Undefined while the hedge has yet to follow the last step, or has no prices. */
  readonly book: HedgeBook | undefined;
}

export function spreadMillionthsOf({ touchTicks, facingTicks }: HedgeBook): number {
  return Math.ceil((Math.abs(touchTicks - facingTicks) * 1e6) / facingTicks);
}

/** The lots of the lead that may leave now. Those that nothing offsets always may. */
export function closingStepLots(wantedLots: Lots, { legs, terms, spreadMillionths, book }: PairClosing): Lots {
  const { lead, hedge } = legs;
  const bareAmount = Math.sign(lead.lots) * netOf(legs);
  if (wantedLots * lead.lotSize <= bareAmount) return wantedLots;
  const shownLots = book?.lotsUpTo(boundTicks(book, spreadMillionths, terms)) ?? 0;
  if (shownLots === 0) return 0;

  const fittingAmount = shownLots * hedge.lotSize + bareAmount;
  const fittingLots = Math.floor(fittingAmount / (lead.lotSize * lead.stepLots)) * lead.stepLots;
  // A book that shows less than a smallest order would otherwise stall the close for good.
  const stepLots = Math.max(fittingLots, lead.leastToClose);
  // The rest must still be worth an order if the price falls meanwhile.
  return wantedLots - stepLots < 2 * lead.leastToClose ? wantedLots : stepLots;
}

/**
 * The hedge's worst price for the whole close. It counts from the other side of the spread, which the close does not use up.
 * So it follows a move of the market, but not a book that has become hollow.
 */
function boundTicks({ side, touchTicks, facingTicks }: HedgeBook, spreadMillionths: number, terms: HedgeTerms): Ticks {
  const spreadTicks = Math.ceil((facingTicks * spreadMillionths) / 1e6);
  const bestTicks =
    side === Side.buy
      ? Math.min(touchTicks, facingTicks + spreadTicks)
      : Math.max(touchTicks, facingTicks - spreadTicks);
  return slippedTicks(side, bestTicks, terms);
}
