// `--holds`: the coins with which a strategy starts.
import { powerOfTen, stepsPerUnit } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { snapToWhole } from "../../core/nearly-whole.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import { moneyText } from "../../core/figure-text.ts";
import type { Holding } from "../portfolio/holding.ts";
import type { Stage } from "../engine/stage.ts";
import { firstMidTicks, isSpotBook } from "./staged-books.ts";

/** Buys them out of the cash at the first mid, without a fee or a fill. @throws {UserError} */
export function giveCoins(holdings: readonly Holding[], stage: Stage): void {
  const cashLeft = stage.venues.map(({ settings }) => settings.cash);
  const spot = holdings.filter(({ sleeve }) => isSpotBook(stage, sleeve.desk.market));
  for (const [asset, qty] of Object.entries(stage.settings.holds ?? {})) {
    const option = `--holds ${asset}=${qty}`;
    const holding = spot.find(({ sleeve }) => sleeve.terms.base === asset);
    if (holding === undefined) {
      const found =
        spot.length === 0 ? "only contracts" : namesText(spot.map(({ sleeve }) => sleeve.terms.bars.symbol));
      throw new UserError(`${option}: expected a spot market of ${asset} that the strategy trades, found ${found}`);
    }
    const { market } = holding.ticker;
    const { lot, tickLotUnits, quoteDecimals } = market.instrument;
    const lots = snapToWhole(Number(qty) * stepsPerUnit(lot));
    if (!Number.isInteger(lots) || lots < 1)
      throw new UserError(`${option}: expected a multiple of the lot, ${lot.text}`);
    const midTicks = firstMidTicks(stage, market);
    const cost = (lots * midTicks * tickLotUnits * holding.rate) / powerOfTen(quoteDecimals);
    const { venueAt } = holding;
    if (cost > cashLeft[venueAt]) {
      const { name } = stage.venues[venueAt];
      const cash = `${moneyText(cashLeft[venueAt])}${name === undefined ? "" : ` at ${name}`}`;
      throw new UserError(
        `${option} is worth ${moneyText(cost)} ${stage.rates.currency}, and is paid out of --cash, which leaves ${cash}: raise --cash, or hold less`,
      );
    }
    cashLeft[venueAt] -= cost;
    hold(holding, lots, midTicks);
  }
}

function hold(holding: Holding, lots: Lots, priceTicks: Ticks): void {
  const { account, lane, risk, ticker, sleeve } = holding;
  account.rate = holding.rate;
  account.trade(lots, priceTicks);
  risk.adjust(lots, 1, 0);
  sleeve.desk.venue.orders.exits.plan.onChange(lots, priceTicks, undefined);
  sleeve.desk.meter?.hold(lots, priceTicks);
  sleeve.books.hold(ticker.nowMs, lots, priceTicks);
  lane.lots = lots;
  lane.averageTicks = priceTicks;
  holding.markTicks = priceTicks;
}
