import { RULE_NAMES, type RuleName } from "../../core/changed-rules.ts";
import { without } from "../../core/rules.ts";
import { INT32_MAX } from "../../core/units.ts";
import { termsOf } from "../instruments/market-terms.ts";
import type { MarketTerms } from "../instruments/market-terms.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import type { Stage } from "../engine/stage.ts";

/**
 * The changed rules that a finished backtest has met, so that the replay of an older one can name them. The signs below are
 * frozen: a new rule calls `met` in the branch that it has changed.
 */
export function rulesMetBy(stage: Stage, sleeves: readonly Sleeve[]): RuleName[] {
  const { settings, barMs, incidents } = stage;
  const some = (holds: (sleeve: Sleeve) => boolean): boolean => sleeves.some((sleeve) => holds(sleeve));
  const ofCoins = { ...settings, rules: without(settings.rules, ["instrument-kinds"]) };
  const asCoin = ({ bars }: MarketTerms): MarketTerms => termsOf(bars, ofCoins);
  const signs: { readonly [Name in RuleName]?: boolean } = {
    "warm-up": some(({ host }) => host.port.wantsPast),
    "sales-first": sleeves.length > 1,
    delistings: incidents.has("delisting"),
    "corporate-actions": some(({ terms }) => terms.actions.length > 0),
    "whole-lots": some(({ terms }) => asCoin(terms).lot !== terms.lot || asCoin(terms).tick !== terms.tick),
    "large-quantities": some(({ desk }) => desk.largestLots > INT32_MAX),
    "five-decimals": some(({ desk }) => {
      const { quoteDecimals, tick, lot } = desk.market.instrument;
      return quoteDecimals > tick.scale + lot.scale;
    }),
    "opening-fills": some(({ desk }) => desk.venue.orders.auctionFills > 0),
    "prices-below-zero": some(({ terms }) => terms.survey.reachesZero),
    currencies: some(({ rate }) => rate !== undefined),
    multipliers: some(({ terms }) => terms.multiplier !== undefined),
    "market-days": some(
      ({ terms }) =>
        JSON.stringify(terms.days) !== JSON.stringify(asCoin(terms).days) ||
        (barMs > terms.bars.intervalMs && terms.calendar.timeZone !== "UTC"),
    ),
    "position-exits":
      incidents.has("dust") || incidents.has("tooSmall") || some(({ desk }) => desk.venue.orders.exits.isUsed),
  };
  const called: ReadonlySet<RuleName> = stage.metRules;
  return RULE_NAMES.filter((name) => signs[name] === true || called.has(name));
}
