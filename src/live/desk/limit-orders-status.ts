import { formatOnGrid } from "../../core/decimal.ts";
import type { Orders } from "../../desk/execution/orders.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import type { OrderPlan } from "../../desk/model/order-record.ts";
import { mayRest } from "../../desk/model/right-of-way.ts";
import type { Portfolio } from "../../desk/portfolio/portfolio.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { exitReasonOf } from "../../desk-host/agents/fill-details.ts";
import type { HoldingStatus } from "./holdings-status.ts";

/** An agent's limit orders on one side of a market, in decimal text. `qty` is what they have yet to fill. */
export interface LimitOrdersStatus extends Pick<HoldingStatus, "agent" | "venue" | "symbol" | "qty"> {
  readonly side: string;
  readonly count: number;
  readonly lowestPrice: string;
  readonly highestPrice: string;
}

interface LimitOrder extends Pick<OrderPlan, "agent" | "market" | "side"> {
  readonly priceTicks: Ticks;
  readonly leavesLots: Lots;
}

/** The limit orders that the desk has sent, without the positions' take-profits. */
export function limitOrdersOf(orders: Orders, portfolio: Portfolio): LimitOrdersStatus[] {
  const { listing, subAccounts } = portfolio;
  const sent = orders.working.filter(
    ({ plan }) => mayRest(plan) && exitReasonOf({ liquidity: "maker" }, plan) === undefined,
  );
  const limits = sent.map((order): LimitOrder => {
    const { plan } = order;
    // Books that are read from a journal count fills only in the portfolio.
    const filledLots = orders.idsOf(order).reduce((sum, id) => sum + portfolio.filledLots(plan.market, id), 0);
    return { ...plan, priceTicks: plan.limitTicks ?? plan.worstTicks, leavesLots: plan.qtyLots - filledLots };
  });
  const groups = Map.groupBy(limits, ({ agent, market, side }) => `${agent} ${market} ${side}`);
  return Array.from(groups.values(), (group) => {
    const [{ agent, market, side }] = group;
    const { venue, listed } = listing.markets[market];
    const { symbol, tick, lot } = listed.instrument;
    const prices = group.map(({ priceTicks }) => priceTicks);
    const leavesLots = group.reduce((sum, order) => sum + order.leavesLots, 0);
    return {
      agent: subAccounts[agent].name,
      venue: listing.venues[venue],
      symbol,
      side: SIDE_NAMES[side],
      count: group.length,
      qty: formatOnGrid(leavesLots, lot),
      lowestPrice: formatOnGrid(Math.min(...prices), tick),
      highestPrice: formatOnGrid(Math.max(...prices), tick),
    };
  });
}

export function limitOrdersText(status: LimitOrdersStatus): string {
  const { agent, count, side, qty, symbol, lowestPrice, highestPrice } = status;
  const orders = count === 1 ? "a limit order" : `${count} limit orders`;
  const prices = lowestPrice === highestPrice ? lowestPrice : `${lowestPrice} to ${highestPrice}`;
  return `${agent} has ${orders} to ${side} ${qty} ${symbol} at ${prices}`;
}
