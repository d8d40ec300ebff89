import type { Market } from "../../agents/market.ts";
import { decimalGrid, powerOfTen } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import { createInstrument, PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { MS_PER_DAY } from "../../runs/performance/calendar.ts";
import type { Bars } from "../data/bar-types.ts";
import type { BacktestSettings } from "./settings.ts";

const QUOTE = /^(.{2,}?)[-_/]?(USDT|USDC|USD|EUR|GBP|JPY|CHF|BTC|ETH)(?![A-Z])/;

const MONEY_DECIMALS = 5;

interface Survey {
  readonly first: number;
  readonly lowest: number;
  readonly highest: number;
  /** 252 for a market that closes on Saturdays, otherwise 365. */
  readonly periodsPerYear: number;
}

const surveys = new WeakMap<Bars, Survey>();

/** The market of a backtest. @throws {UserError} if the grid does not fit the prices, or the cash buys nothing */
export function marketOfBars(bars: Bars, settings: BacktestSettings): Market {
  const { first, lowest, highest } = surveyOf(bars);
  const { cash, leverage, fee, minNotional } = settings;
  // At least cents and thousandths, but coarse enough to leave int32 room for far targets and a growing account.
  const tick = settings.tick ?? stepOf(Math.max(2, decimalGrid(bars.tick).scale), (4 * highest) / PRICE_TICKS_MAX);
  const lotMin = Math.max((cash * leverage) / 1e8 / lowest, (cash * leverage) / 1e13 / Number(tick));
  const lot = settings.lot ?? stepOf(Math.max(3, decimalGrid(bars.lot).scale), lotMin);
  const { symbol } = bars;
  const [, base = symbol, quote = "USD"] = QUOTE.exec(symbol.toUpperCase()) ?? [];
  const instrument = createInstrument({ symbol, base: base === quote ? "BASE" : base, quote, tick, lot, minNotional });
  if (lowest < Number(tick) || highest / Number(tick) > PRICE_TICKS_MAX)
    throw new UserError(`--tick: expected prices of 1 to 2^31 - 2 ticks of ${tick}, found ${lowest} to ${highest}`);
  if (cash * powerOfTen(instrument.quoteDecimals) > Number.MAX_SAFE_INTEGER)
    throw new UserError(`--cash: ${cash} cannot be counted exactly with tick ${tick} and lot ${lot}; use larger ones`);
  const needed = Math.max(first * Number(lot), Number(minNotional ?? 0)) * (1 / leverage + fee);
  if (cash < needed) {
    throw new UserError(
      `--cash: ${cash} ${quote} buys no lot: with a lot of ${lot} at the first price of ${first}, the smallest order needs ${Number(needed.toPrecision(6))}`,
    );
  }
  return { symbol, venue: "bars", instrument, venueActor: 0, index: 0 };
}

/** Counts money at least as finely as the default grids do, so that the fees of whole shares are not cut to cents. */
export function withFineMoney(market: Market, { cash, leverage }: BacktestSettings): Market {
  const { instrument } = market;
  if (instrument.quoteDecimals >= MONEY_DECIMALS || cash * leverage > 1e8) return market;
  const scale = powerOfTen(MONEY_DECIMALS - instrument.quoteDecimals);
  const units = {
    tickLotUnits: instrument.tickLotUnits * scale,
    notionalUnitsMin: instrument.notionalUnitsMin * scale,
  };
  return { ...market, instrument: { ...instrument, ...units, quoteDecimals: MONEY_DECIMALS } };
}

/** One pass over the bars, shared by all runs on them. */
export function surveyOf(bars: Bars): Survey {
  const known = surveys.get(bars);
  if (known !== undefined) return known;
  let [first, lowest, highest, saturdays] = [0, Infinity, 0, 0];
  for (const { openMs, open, high, low } of bars.chunks()) {
    first ||= open[0];
    for (let row = 0; row < open.length; row++) {
      lowest = Math.min(lowest, low[row]);
      highest = Math.max(highest, high[row]);
      // Day 2 was a Saturday.
      if ((Math.floor(openMs[row] / MS_PER_DAY) - 2) % 7 === 0) saturdays++;
    }
  }
  const showsWeekends = bars.intervalMs <= MS_PER_DAY && bars.lastMs - bars.firstMs >= 14 * MS_PER_DAY;
  const survey = { first, lowest, highest, periodsPerYear: showsWeekends && saturdays < bars.count / 50 ? 252 : 365 };
  surveys.set(bars, survey);
  return survey;
}

/** The finest power of ten that has at most so many decimals and is at least `least`. */
function stepOf(decimalsMax: number, least: number): string {
  let decimals = decimalsMax;
  while (Number(`1e${-decimals}`) < least) decimals--;
  return decimals > 0 ? `0.${"1".padStart(decimals, "0")}` : "1".padEnd(1 - decimals, "0");
}
