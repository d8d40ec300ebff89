import { formatOnGrid, isDecimalText } from "../core/decimal.ts";
import { UserError } from "../core/errors.ts";
import type { Lots, Ticks } from "../core/units.ts";
import { HOUSE } from "../desk/model/roster.ts";
import type { Holder } from "../desk/order-path/closing-orders.ts";
import { unavailableLots } from "../desk/order-path/others-orders.ts";
import type { RiskDesk } from "../desk/risk/risk-desk.ts";
import { DeskAction, deskOperation } from "../model/desk-control.ts";
import { PRICE_TICKS_MAX } from "../model/instrument.ts";
import { Side } from "../model/side.ts";
import type { Desk } from "./desk.ts";
import { splitMarketName, fullName } from "../agents/market-name.ts";
import type { DeskMarket } from "../desk/model/listing.ts";
import { withDesk } from "../desk/model/block-kinds.ts";

export interface GiveUpRequest {
  readonly symbol: string;
  /** What one coin counts for. */
  readonly price?: string | undefined;
  /** The agent whose whole position is to go, although it could be sold; or its strategy, if that has no other holder. */
  readonly of?: string | undefined;
}

/**
 * The message that has a desk take coins out of its books that it cannot sell.
 * @param folder the desk's, for the commands in a refusal
 * @throws {UserError}
 */
export function giveUpOperation(
  { path }: Pick<Desk, "path">,
  { symbol, price, of }: GiveUpRequest,
  folder?: string,
): Int32Array {
  const { listing, rules, exposure, scopes, lastPrices } = path.risk.desk;
  const held = listing.markets.filter(({ number }) => exposure.held(scopes.portfolio.row, number) !== 0);
  const fullNameOf = ({ listed, venue }: DeskMarket): string =>
    fullName({ symbol: listed.instrument.symbol, venue: listing.venues[venue] });
  const wanted = splitMarketName(symbol);
  const named = held.filter(
    (each) => each.listed.instrument.symbol === symbol || fullNameOf(each) === `${wanted.symbol}@${wanted.venue}`,
  );
  if (named.length === 0) {
    const symbols = held.map((each) => (wanted.venue === undefined ? each.listed.instrument.symbol : fullNameOf(each)));
    throw new UserError(`the desk holds no ${symbol}: it holds ${symbols.join(", ") || "nothing"}`);
  }
  const holders = of === undefined ? [] : holdersCalled(path.risk.desk, of, named);
  const stuck = named.filter(({ number }) =>
    of === undefined ? stuckLots(path.risk.desk, number) !== 0 : holders.some(({ market }) => market === number),
  );
  if (stuck.length > 1)
    throw new UserError(
      `${symbol} is ${of === undefined ? "stuck" : "held"} at several venues, so write ${stuck.map(fullNameOf).join(" or ")}`,
    );
  const market = stuck.at(0);
  const flatten = withDesk(`tradeswarm kill --grade flatten --scope instrument --of ${wanted.symbol}`, folder);
  if (market === undefined)
    throw new UserError(
      `${symbol} still trades: name its holder with --of to take it off the desk unsold, or close it with ${flatten}`,
    );
  if (rules[market.number]?.kind !== "spot" || exposure.held(scopes.portfolio.row, market.number) < 0)
    throw new UserError(
      of === undefined
        ? `only coins can be given up: once the exchange has settled ${symbol}, run ${withDesk("tradeswarm reconcile", folder)}`
        : `only coins on a spot account can be given up: close ${symbol} with ${flatten}`,
    );
  const { tick } = market.listed.instrument;
  const priceTicks = price !== undefined && isDecimalText(price) ? Math.round(Number(price) / Number(tick.text)) : NaN;
  if (!(priceTicks >= 0 && priceTicks <= PRICE_TICKS_MAX))
    throw new UserError(
      `--price: expected what one coin is to count for, found ${price ?? "nothing"}. ` +
        `0 books a total loss, which counts towards the loss limits. The last price was ${formatOnGrid(lastPrices[market.number], tick)}`,
    );
  // A slip of the finger would book a profit that the strategy then spends.
  const lastTicks = lastPrices[market.number];
  const isFarOff = lastTicks > 0 && (priceTicks > 2 * lastTicks || priceTicks < lastTicks / 2);
  if (of !== undefined && priceTicks > 0 && isFarOff)
    throw new UserError(
      `--price: expected between half and twice the last price, ${formatOnGrid(lastTicks, tick)}; found ${price}`,
    );
  // No trade has a price of 0, so a total loss is booked at one tick.
  const scope = scopes.all[holders.at(0)?.agent ?? HOUSE].number;
  return deskOperation(DeskAction.giveUp, { scope, item: market.number, value: Math.max(1, priceTicks) });
}

/** The positions of one agent in these markets. @throws {UserError} unless the name stands for one agent that has some */
function holdersCalled({ roster, exposure }: RiskDesk, name: string, markets: readonly DeskMarket[]): Holder[] {
  const all = markets
    .flatMap(({ number: market }) => roster.agents.map((_, agent) => ({ agent, market })))
    .filter(({ agent, market }) => agent !== HOUSE && exposure.held(agent, market) !== 0);
  const called = all.filter(({ agent }) =>
    [roster.agents[agent], roster.strategies[roster.strategyOf[agent]]].includes(name),
  );
  if (new Set(called.map(({ agent }) => agent)).size === 1) return called;
  const names = new Set(all.map(({ agent }) => roster.agents[agent]));
  throw new UserError(
    `--of: expected the one that holds it, ${[...names].join(" or ") || "which no agent does"}; found ${name}`,
  );
}

/** The coins stay in the account, and are its owner's from now on. @param holder its agent is the house for all that is stuck */
export function giveUp({ path }: Pick<Desk, "path">, { agent, market }: Holder, priceTicks: Ticks): void {
  const { desk } = path.risk;
  const qtyLots = agent === HOUSE ? stuckLots(desk, market) : desk.exposure.held(agent, market);
  if (qtyLots > 0)
    path.inner.handOver({ market, side: Side.sell, qtyLots, priceTicks }, agent === HOUSE ? undefined : agent);
}

/** All of a holding whose market does not trade, and otherwise the part that other people's orders lock. */
function stuckLots(desk: RiskDesk, market: number): Lots {
  const isSuspended = desk.rules[market]?.haltedAs !== undefined;
  return isSuspended ? desk.exposure.held(desk.scopes.portfolio.row, market) : unavailableLots(desk, market);
}
