import { randomUUID } from "node:crypto";
import type { FixMessage } from "../../fix/message.ts";
import { timestampOf } from "../../fix/message.ts";
import type { NamedFields } from "../../fix/trading-tags.ts";
import { Tag } from "../../fix/trading-tags.ts";
import { amountText } from "../../venues/broker/amount.ts";
import { attempt, refuse } from "../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { Values } from "../../venues/broker/params.ts";
import type { Change, Order } from "../fix/client-orders.ts";
import { findOrder, openOrdersOf, rejectionOf, reportOf, targetOf, tradeOf } from "../fix/client-orders.ts";
import type { FixClient } from "../fix/fix-client.ts";
import { choice, optionalChoice, optionalDecimal, orderTermsOf, single, TIMES_IN_FORCE } from "../fix/read-fields.ts";
import { findProduct, numberOf, productIdOf, textOf, UUID_V4, uuidOf } from "./conventions.ts";

const PREVENTIONS = { D: "DECREMENT", O: "EXPIRE_MAKER", N: "EXPIRE_TAKER", B: "EXPIRE_BOTH" };
/** The orders of one Coinbase session. */
export class OrderEntry {
  readonly #client: FixClient;
  readonly #prevention: string;
  readonly #own = new WeakSet<Order>();
  #placing: string | undefined;

  constructor(client: FixClient, prevention: string) {
    this.#client = client;
    this.#prevention = prevention;
  }

  answer(message: FixMessage): void {
    if (message.type === "D") this.#place(message);
    else if (message.type === "F" || message.type === "G") this.#change(message);
    else if (message.type === "H") this.#status(message);
    else if (message.type === "q") this.#massCancel(message);
    else this.reject(message, 2, "Unsupported Message Type");
  }

  reject(message: FixMessage, businessRejectReason: number, text: string): void {
    const [refSeqNum, businessRejectRefId] = [message.get(Tag.msgSeqNum), message.get(Tag.clOrdId)];
    this.#client.send("j", { refSeqNum, refMsgType: message.type, businessRejectRefId, businessRejectReason, text });
  }

  /** A fee may come as an amount or as a rate. Takers get the rate here, so that clients meet both. */
  report(change: Change): void {
    const { order, execution, fill } = change;
    if (execution === "NEW" && order.clientId === this.#placing) this.#own.add(order);
    const common = reportOf(change);
    this.#client.send("8", {
      ...common,
      ...this.#client.cancelIdsOf(change),
      orderId: uuidOf(order.id),
      execId: randomUUID(),
      symbol: productIdOf(order.market),
      ordStatus: execution === "REPLACED" ? "5" : common.ordStatus,
      execInst: order.type === "LIMIT_MAKER" ? "A" : undefined,
      execRestatementReason: common.execType === "D" ? 5 : undefined,
      ...tradeOf(change),
      ...(fill &&
        (fill.isMaker
          ? { miscFeeBasis: 0 }
          : { miscFeeAmt: amountText(this.#client.exchange.spot.takerRate), miscFeeBasis: 2 })),
    });
  }

  /** The exchange's own act, which no limit or fault stops. */
  cancelAll(scope: "session" | "profile"): void {
    const { account, key, exchange, parts } = this.#client;
    if (key.permission === "read") return;
    for (const order of exchange.spot.markets.flatMap((market) => openOrdersOf(account, market)))
      if (scope === "profile" || this.#own.has(order))
        parts.session.enter(exchange.spot, {
          account: key.account,
          action: "order.cancel",
          params: { symbol: order.market.symbol, ...targetOf(order) },
        });
  }

  #place(message: FixMessage): void {
    const terms = {
      ...orderTermsOf(message, UUID_V4),
      quoteOrderQty: optionalDecimal(message, Tag.cashOrderQty),
      stopPrice: optionalDecimal(message, Tag.stopPx),
      selfTradePreventionMode: optionalChoice(message, Tag.selfTradeType, PREVENTIONS) ?? this.#prevention,
      feeInQuote: "true",
    };
    const market = this.#marketOf(message);
    if (market === undefined) return this.#rejectOrder(message, "Product not found", { ordRejReason: 1 });
    this.#placing = message.get(Tag.clOrdId);
    const error = attempt(() => this.#client.act(market, "order.place", { ...terms, ...typeOf(message, market) }));
    this.#placing = undefined;
    if (error) this.#rejectOrder(message, textOf(error), { ordRejReason: 0 });
  }

  #change(message: FixMessage): void {
    const clOrdId = single(message, Tag.clOrdId, UUID_V4);
    const order = this.#find(message, Tag.origClOrdId);
    const error = attempt(() => {
      if (!order?.isOpen) refuse(-2011, "Order not found");
      if (message.type === "F") return this.#client.cancel(order, clOrdId);
      if (!this.#own.has(order)) refuse(-2038, "The order was placed on another connection");
      const type = choice(message, Tag.ordType, { 2: "LIMIT" });
      const [quantity, price] = [Tag.orderQty, Tag.price].map((tag) => optionalDecimal(message, tag));
      const kind = order.type === "LIMIT_MAKER" ? { type: order.type } : { type, timeInForce: order.timeInForce };
      return this.#client.act(order.market, "order.replace", {
        ...targetOf(order),
        ...kind,
        side: order.side,
        quantity,
        price,
        newClientOrderId: clOrdId,
      });
    });
    if (error === undefined) return;
    const [orderId, origClOrdId] = [message.get(Tag.orderId), message.get(Tag.origClOrdId)];
    this.#client.send("9", {
      clOrdId,
      orderId,
      origClOrdId,
      ordStatus: "8",
      cxlRejReason: order?.isOpen ? 2 : 1,
      cxlRejResponseTo: message.type === "F" ? 1 : 2,
      text: textOf(error),
    });
  }

  #status(message: FixMessage): void {
    const order = this.#find(message, Tag.clOrdId);
    if (order) this.report({ order, execution: "STATUS" });
    else this.#rejectOrder(message, "Order not found", { execType: "I", ordRejReason: 5 });
  }

  #massCancel(message: FixMessage): void {
    const [clOrdId, massCancelRequestType] = [
      single(message, Tag.clOrdId, UUID_V4),
      single(message, Tag.massCancelRequestType),
    ];
    const isForSession = massCancelRequestType === "6";
    this.#client.send("r", { clOrdId, massCancelRequestType, massCancelResponse: isForSession ? 6 : 0 });
    if (isForSession) this.cancelAll("session");
  }

  #rejectOrder(message: FixMessage, text: string, more: NamedFields): void {
    const transactTime = timestampOf(this.#client.exchange.now);
    this.#client.send("8", {
      ...rejectionOf(message, text),
      orderId: uuidOf(0),
      execId: randomUUID(),
      transactTime,
      ...more,
    });
  }

  #find(message: FixMessage, clientIdTag: number): Order | undefined {
    const [market, orderId] = [this.#marketOf(message), message.get(Tag.orderId)];
    return (
      market &&
      findOrder(
        this.#client.account,
        market,
        orderId === undefined ? single(message, clientIdTag, UUID_V4) : numberOf(orderId),
      )
    );
  }

  #marketOf(message: FixMessage): BrokerMarket | undefined {
    return findProduct(this.#client.exchange, single(message, Tag.symbol));
  }
}

/** There is no stop without a limit. A stop without a direction waits for the market to come to it. */
function typeOf(message: FixMessage, market: BrokerMarket): Values {
  const type = choice(message, Tag.ordType, { 1: "MARKET", 2: "LIMIT", 4: "STOP_LOSS_LIMIT" });
  const timeInForce = choice(message, Tag.timeInForce, TIMES_IN_FORCE);
  if (optionalChoice(message, Tag.execInst, { A: true }))
    return type === "LIMIT" && timeInForce === "GTC"
      ? { type: "LIMIT_MAKER" }
      : refuse(-1014, "Invalid ExecInst for this order");
  if (type === "MARKET") return timeInForce === "FOK" ? refuse(-1014, "Invalid TimeInForce for this order") : { type };
  if (type === "LIMIT") return { type, timeInForce };
  const waitsForRise =
    optionalChoice(message, Tag.triggerPriceDirection, { U: true, D: false }) ??
    Number(message.required(Tag.stopPx)) > Number(market.priceText(market.lastTicks));
  return { type: waitsForRise === (message.get(Tag.side) === "1") ? type : "TAKE_PROFIT_LIMIT", timeInForce };
}
