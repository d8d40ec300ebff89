import type { FixMessage } from "../../fix/message.ts";
import { timestampOf } from "../../fix/message.ts";
import type { NamedFields } from "../../fix/trading-tags.ts";
import { Tag } from "../../fix/trading-tags.ts";
import { amountText, over } from "../../venues/broker/amount.ts";
import type { OrderChange } from "../../venues/broker/broker.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { Client } from "../../venues/broker/exchange.ts";
import type { Values } from "../../venues/broker/params.ts";
import { Params } from "../../venues/broker/params.ts";
import { SpotOrder } from "../../venues/broker/spot/spot-account.ts";
import type { Trigger } from "../../venues/broker/trigger.ts";
import type { AlgoOrder, UsdmOrder } from "../../venues/broker/usdm/usdm-account.ts";

/** Over FIX, a conditional order and the order that it places are one. */
export type Order = SpotOrder | UsdmOrder;
export type Change = OrderChange<Order>;

const STATUSES = {
  PENDING_NEW: "A",
  NEW: "0",
  PARTIALLY_FILLED: "1",
  FILLED: "2",
  CANCELED: "4",
  EXPIRED: "C",
  EXPIRED_IN_MATCH: "C",
};
const EXEC_TYPES: Values = { NEW: "0", TRADE: "F", CANCELED: "4", REPLACED: "5", STATUS: "I" };
const TIMES_IN_FORCE = { GTC: "1", GTX: "1", IOC: "3", FOK: "4", GTD: "6" };

export function belongsTo(order: Order, account: Client | undefined): boolean {
  return order instanceof SpotOrder
    ? order.account === account?.spot
    : order.position.holding.account === account?.usdm;
}

export function openOrdersOf({ spot, usdm }: Client, market: BrokerMarket): Order[] {
  if (market.product === "spot" || !usdm) return [...spot.in(market).orders.open.values()];
  const { orders, openAlgos } = usdm.in(market);
  return [...orders.open.values(), ...openAlgos.map(({ order }) => order)];
}

/** @param id the exchange's number, or the client's text */
export function findOrder({ spot, usdm }: Client, market: BrokerMarket, id: number | string): Order | undefined {
  const params = new Params({ [typeof id === "number" ? "orderId" : "origClientOrderId"]: String(id) });
  if (market.product === "spot" || !usdm) return spot.in(market).orders.find(params);
  const order = usdm.in(market).orders.find(params) ?? usdm.algos.find(params)?.order;
  return order?.market === market ? order : undefined;
}

/** The parameters that name it in a request. */
export function targetOf(order: Order): Values {
  return order.id === 0 ? { algoId: String(algoOf(order)?.id) } : { orderId: String(order.id) };
}

export function triggerOf(order: Order): Trigger | undefined {
  return order instanceof SpotOrder ? order.trigger : order.algo?.trigger;
}

/** Binance reports a stop as new a second time when it reaches the book. */
export function isTriggering({ order, execution }: Change): boolean {
  return execution === "NEW" && order.workingTime >= 0 && triggerOf(order) !== undefined;
}

export function isOpen(order: Order): boolean {
  return order.isOpen && (order.workingTime >= 0 || (algoOf(order)?.status ?? "NEW") === "NEW");
}

/** What the execution reports of all dialects share. */
export function reportOf({ order, execution, fill }: Change): NamedFields {
  const { market, ticks } = order;
  const [algo, trigger] = [algoOf(order), triggerOf(order)];
  const request = execution === "REPLACED" ? order.request : undefined;
  return {
    orderId: algo?.id ?? order.id,
    clOrdId: request?.clientId ?? order.clientId,
    origClOrdId: request?.origClientId,
    execType: EXEC_TYPES[execution] ?? (isOpen(order) ? "D" : "C"),
    ordStatus: STATUSES[order.isOpen && !isOpen(order) ? "CANCELED" : order.status],
    symbol: market.symbol,
    side: order.side === "BUY" ? "1" : "2",
    orderQty: market.qtyText(order.lots),
    ordType: (trigger ? "34" : "12")[ticks > 0 ? 1 : 0],
    price: ticks > 0 ? market.priceText(ticks) : undefined,
    stopPx: trigger?.stopTicks ? market.priceText(trigger.stopTicks) : undefined,
    timeInForce: TIMES_IN_FORCE[order.timeInForce],
    lastQty: fill && market.qtyText(fill.lots),
    lastPx: fill && market.priceText(fill.ticks),
    leavesQty: market.qtyText(isOpen(order) ? order.leavesLots : 0),
    cumQty: market.qtyText(order.filledLots),
    avgPx: amountText(over(order.filledQuote, market.size(order.filledLots))),
    transactTime: timestampOf(Math.max(order.updateTime, algo?.updateTime ?? 0)),
  };
}

/** A fill as Binance and Coinbase report it. */
export function tradeOf({ fill }: Change): NamedFields {
  if (fill === undefined) return {};
  return {
    tradeId: fill.id,
    aggressorIndicator: fill.isMaker ? "N" : "Y",
    noMiscFees: 1,
    miscFeeAmt: amountText(fill.fee),
    miscFeeCurr: fill.feeAsset,
    miscFeeType: 4,
  };
}

/** The report of an order that does not exist. */
export function rejectionOf(request: FixMessage, text: string): NamedFields {
  const [clOrdId, symbol, side] = [Tag.clOrdId, Tag.symbol, Tag.side].map((tag) => request.get(tag));
  return { clOrdId, execType: "8", ordStatus: "8", symbol, side, leavesQty: 0, cumQty: 0, text };
}

function algoOf(order: Order): AlgoOrder | undefined {
  return order instanceof SpotOrder ? undefined : order.algo;
}
