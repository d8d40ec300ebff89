import { INT32_MAX } from "../core/units.ts";
import { termsOf } from "./instruments/market-terms.ts";
import type { MarketTerms } from "./instruments/market-terms.ts";
import type { Sleeve } from "./sleeve.ts";
import type { Stage } from "./stage.ts";

/** No setting turns this rule off, so a backtest that was made without it may not repeat. */
export const POSITION_EXITS = {
  name: "position-exits",
  rule: "exits belong to the position, a close is repeated until it is done, and dust is no position",
};

/** The rules of today that a backtest has met, and that earlier versions lacked. A replay of an older one names them. */
export function mendedRules(stage: Stage, sleeves: readonly Sleeve[]): string[] {
  const { settings, barMs } = stage;
  const some = (holds: (sleeve: Sleeve) => boolean): boolean => sleeves.some((sleeve) => holds(sleeve));
  const old = ({ bars }: MarketTerms): MarketTerms => termsOf(bars, { ...settings, legacyInstruments: true });
  const rules = {
    "splits, dividends and rolls act on positions, orders and history": some(({ terms }) => terms.actions.length > 0),
    "shares trade in whole lots, and no grid depends on the cash": some(
      ({ terms }) => old(terms).lot !== terms.lot || old(terms).tick !== terms.tick,
    ),
    "a quantity may exceed 2^31 lots": some(({ desk }) => desk.largestLots > INT32_MAX),
    "money has at least five decimals, and fees are rounded to those": some(
      ({
        desk: {
          market: { instrument },
        },
      }) => instrument.quoteDecimals > instrument.tick.scale + instrument.lot.scale,
    ),
    "a resting limit that a session gaps over fills at the opening": some(
      ({ desk }) => desk.venue.orders.auctionFills > 0,
    ),
    "bars at or below zero are kept": some(({ terms }) => terms.survey.reachesZero),
    "profits are converted to the account's currency": some(({ rate }) => rate !== undefined),
    "a future has its multiplier": some(({ terms }) => terms.multiplier !== undefined),
    "days and weeks are the market's, and Sunday evening belongs to Monday": some(
      ({ terms }) =>
        JSON.stringify(terms.days) !== JSON.stringify(old(terms).days) ||
        (barMs > terms.bars.intervalMs && terms.calendar.timeZone !== "UTC"),
    ),
    "indicators count bars, and warm up on the rows before the start": some(({ host }) => host.port.wantsPast),
    "sales go before purchases, whatever the order of the files": sleeves.length > 1,
    "a position is closed when its instrument's data ends": stage.incidents.has("delisting"),
    [POSITION_EXITS.rule]:
      stage.incidents.has("dust") ||
      stage.incidents.has("tooSmall") ||
      some(({ desk, host }) => desk.venue.orders.exits.isUsed || host.agent.strategy?.orders.hasRepeated === true),
  };
  return Object.entries(rules).flatMap(([rule, isMet]) => (isMet ? rule : []));
}
