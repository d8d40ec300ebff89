import type { Lots, Ticks } from "../../core/units.ts";
import type { Facts } from "../decision-event.ts";
import type { Market } from "../market.ts";
import type { TradingSession } from "./trading-session.ts";

/** What each exit would close. The trader's own limit orders may take lots from a take-profit. */
export function exitFacts({ account, notation, orders }: TradingSession, market: Market): readonly Facts[] {
  const { lots, exits } = account.holding(market);
  const reductions = orders.open
    .filter((order) => order.market === market && !order.opens)
    .map(({ qtyLots, filledLots, limitTicks }) => ({
      lots: qtyLots - filledLots,
      sentLots: qtyLots - filledLots,
      ticks: limitTicks,
    }));
  const stopped = shares(
    exits.map((exit) => ({ lots: exit.lots, ticks: exit.stopTicks })),
    0 - lots,
  );
  const taken = shares([...exits.map((exit) => ({ lots: exit.lots, ticks: exit.profitTicks })), ...reductions], lots);
  return exits.map(({ stopTicks, profitTicks }, at) => {
    const closed = stopTicks === undefined ? taken[at] : stopped[at];
    return {
      base_quantity: notation.quantity(market, closed),
      stop_price: notation.price(market, stopTicks),
      take_profit_price: notation.price(market, profitTicks),
      ...(profitTicks !== undefined &&
        taken[at] !== closed && { take_profit_quantity: notation.quantity(market, taken[at]) }),
    };
  });
}

/** Hands out lots in the order in which a price meets the claims: a rising price if `lots` is positive, and else a falling one. */
function shares(claims: readonly { lots: Lots; sentLots?: Lots; ticks: Ticks | undefined }[], lots: Lots): Lots[] {
  const given = claims.map(() => 0);
  const priced = claims.flatMap(({ ticks }, at) => (ticks === undefined ? [] : { ticks, at }));
  let left = Math.abs(lots);
  priced.sort((a, b) => lots * (a.ticks - b.ticks));
  // The trader's own order keeps its lots, even from a nearer take-profit.
  for (const field of ["sentLots", "lots"] as const)
    for (const { at } of priced) {
      const more = Math.max(0, Math.min(left, (claims[at][field] ?? 0) - given[at]));
      given[at] += more;
      left -= more;
    }
  return given;
}
