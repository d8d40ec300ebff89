import { formatOnGrid, isDecimalText } from "../core/decimal.ts";
import { UserError } from "../core/errors.ts";
import type { Ticks } from "../core/units.ts";
import { DeskAction, deskOperation } from "../model/desk-control.ts";
import { PRICE_TICKS_MAX } from "../model/instrument.ts";
import { Side } from "../model/side.ts";
import type { Desk } from "./desk.ts";

export interface GiveUpRequest {
  readonly symbol: string;
  /** What one coin counts for. */
  readonly price?: string | undefined;
}

/** The message that has a desk take a holding out of its books, because its market does not trade. @throws {UserError} */
export function giveUpOperation({ path }: Pick<Desk, "path">, { symbol, price }: GiveUpRequest): Int32Array {
  const { listing, rules, exposure, scopes, lastPrices } = path.risk.desk;
  const held = listing.markets.filter(({ number }) => exposure.held(scopes.portfolio.row, number) !== 0);
  const named = held.filter(({ listed }) => listed.instrument.symbol === symbol);
  if (named.length === 0) {
    const symbols = held.map(({ listed }) => listed.instrument.symbol);
    throw new UserError(`the desk holds no ${symbol}: it holds ${symbols.join(", ") || "nothing"}`);
  }
  const market = named.find(({ number }) => rules[number]?.haltedAs !== undefined);
  if (market === undefined)
    throw new UserError(
      `${symbol} still trades: close it with tradeswarm kill --grade flatten --scope instrument --of ${symbol}`,
    );
  if (rules[market.number]?.kind !== "spot" || exposure.held(scopes.portfolio.row, market.number) < 0)
    throw new UserError(
      `only coins can be given up: once the exchange has settled ${symbol}, run tradeswarm reconcile`,
    );
  const { tick } = market.listed.instrument;
  const priceTicks = price !== undefined && isDecimalText(price) ? Math.round(Number(price) / Number(tick.text)) : NaN;
  if (!(priceTicks >= 0 && priceTicks <= PRICE_TICKS_MAX))
    throw new UserError(
      `--price: expected what one coin is to count for, found ${price ?? "nothing"}. ` +
        `0 books a total loss, and the last price was ${formatOnGrid(lastPrices[market.number], tick)}`,
    );
  // No trade has a price of 0, so a total loss is booked at one tick.
  return deskOperation(DeskAction.giveUp, { item: market.number, value: Math.max(1, priceTicks) });
}

/** The coins stay in the account, and are its owner's from now on. */
export function giveUp({ path }: Pick<Desk, "path">, market: number, priceTicks: Ticks): void {
  const { exposure, scopes } = path.risk.desk;
  const qtyLots = exposure.closable(scopes.portfolio.row, market, Side.sell);
  if (qtyLots > 0) path.inner.handOver({ market, side: Side.sell, qtyLots, priceTicks });
}
