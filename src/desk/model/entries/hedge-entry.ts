import type { ByLeg, HedgeTerms } from "../hedge.ts";
import type { DeskListing } from "../listing.ts";

/** What a desk must not forget about a hedged pair, besides its rule. */
export interface HedgeMarks {
  /** Something other than the rule has reduced the hedge, and the lead has yet to follow. */
  isUnwinding: boolean;
  /** The lead had a position or orders before the rule, so no budget was kept for their hedge. */
  isUnfunded: boolean;
  /** While the pair is being closed in steps: the spread that the hedge had when that began. */
  closeSpreadMillionths?: number | undefined;
}

/** An agent's rule for one lead. It goes by names, which outlast a change of the roster or the listing. */
export interface HedgeEntry extends ByLeg<{ readonly venue: string; readonly symbol: string }>, Readonly<HedgeMarks> {
  readonly kind: "hedgeKept";
  readonly agent: string;
  /** Undefined once the rule has ended. */
  readonly terms: HedgeTerms | undefined;
}

/** -1 if the market is no longer listed. */
export function numberOfLeg({ markets, venues }: DeskListing, name: HedgeEntry["lead"]): number {
  return markets.findIndex(
    ({ venue, listed }) => venues[venue] === name.venue && listed.instrument.symbol === name.symbol,
  );
}
