import type { SeriesTraits } from "../../agents/strategy/series-traits.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { isCoin } from "../../data/folders/symbol-names.ts";
import { bareSymbolOf } from "../venues/venue-names.ts";
import type { MarketTerms } from "./market-terms.ts";
import { plainDaysOf } from "./shared-days.ts";

/** What the strategy layer knows of a market whose rows make bars of a length. */
export function traitsOfTerms(terms: MarketTerms, barMs: number, delisted: ReadonlySet<MarketTerms>): SeriesTraits {
  const { periodOf, lastCloseBy, actions, bars } = terms;
  return {
    periodOf,
    lastCloseBy,
    isAdjusted: actions.length > 0,
    timeZone: shownZoneOf(terms.movedFrom ?? terms, barMs),
    // A file's row for Sunday evening is a bar of its own, but a gathered Monday includes those hours.
    days: barMs > bars.intervalMs ? terms.calendar : plainDaysOf(terms),
    delistedMs: delisted.has(terms) ? bars.lastMs : undefined,
  };
}

/** A market that never closes keeps the clock of its file. A known coin keeps UTC, as it does on a desk. */
function shownZoneOf({ days, bars }: MarketTerms, barMs: number): string | undefined {
  return days.timeZone ?? (barMs < DAY_MS && !isCoin(bareSymbolOf(bars)) ? bars.timeZone : undefined);
}
