import { decimalGrid, formatOnGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import type { DashboardFeed } from "../../runs/dashboard/feed.ts";
import { askerText, STRATEGY } from "../../runs/dashboard/order-asker.ts";
import type { IntentRow } from "../../runs/dashboard/state.ts";
import type { HoldingStatus } from "./holdings-status.ts";

const ORDERS_MAX = 20;

/** A row of the dashboard's Decisions, with its quantities as decimal text. */
export interface DecidedOrder
  extends
    Pick<HoldingStatus, "agent" | "venue" | "symbol" | "qty">,
    Pick<IntentRow, "side" | "verdict" | "rule" | "status"> {
  readonly timeNs: Nanos;
  readonly askedBy: string;
  readonly filledQty: string;
}

/** The latest orders over all starts, oldest first, without those in shadow. */
export function latestOrdersOf(feed: DashboardFeed): DecidedOrder[] {
  const rows = feed.orders.filter(({ isShadow }) => isShadow !== true).slice(-ORDERS_MAX);
  return rows.map(({ timeNs, agent, askedBy = STRATEGY, market, side, lots, filledLots, verdict, rule, status }) => {
    const { venue, symbol, lot } = feed.run.markets[market];
    const [qty, filledQty] = [lots, filledLots].map((each) => formatOnGrid(each, decimalGrid(lot)));
    return { timeNs, agent, askedBy, venue, symbol, side, qty, filledQty, verdict, rule, status };
  });
}

export function decidedOrderText({ agent, side, qty, symbol, askedBy, filledQty, rule, status }: DecidedOrder): string {
  const outcome = status === "openAtRestart" ? "open at the restart" : status;
  const part = status !== "filled" && Number(filledQty) > 0 ? `, ${filledQty} filled` : "";
  const check = rule === null ? "" : status === "denied" ? ` (${rule})` : `, cut by ${rule}`;
  return `${agent}: ${side} ${qty} ${symbol}, asked for by ${askerText(askedBy)}: ${outcome}${part}${check}`;
}
