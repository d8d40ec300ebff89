import { randomBytes } from "node:crypto";
import { timestampOf } from "../../fix/message.ts";
import type { ExchangeOrder, ExchangeOrderRequest, OrderReference } from "../connector.ts";
import { ConnectorError } from "../connector.ts";
import { Tag } from "../../fix/trading-tags.ts";
import { Type } from "./message-types.ts";
import type { FixLink } from "./fix-link.ts";
import type { FieldValues } from "./logon-terms.ts";
import { fieldsByTag } from "./logon-terms.ts";
import { refusalOf } from "./refusals.ts";
import type { Dialect } from "./reports.ts";
import { clientIdIn, kindOf, PENDING_NEW, readReport, REJECTED } from "./reports.ts";

const IN_FORCE = { GTC: 1, postOnly: 1, IOC: 3, FOK: 4 } as const;
const ORDER_TYPES = { limit: 2, stop: 3, stopLimit: 4 } as const;
const UNKNOWN_ORDER = "1";
/** The rest of the rate limit is for exits and cancels. */
const ENTRIES_SHARE = 0.8;

export type NamedOrder = OrderReference & Pick<ExchangeOrder, "side"> & { readonly qty?: string };

/** An id that no other process repeats. */
export function requestId(): string {
  return randomBytes(9).toString("hex");
}

/** Orders and cancels in any dialect. Each is sent once, and at once or not at all. */
export class OrderEntry {
  readonly #link: FixLink;
  readonly #dialect: Dialect;
  /** When those of the last second left. */
  readonly #sentMs: number[] = [];

  constructor(link: FixLink, dialect: Dialect) {
    this.#link = link;
    this.#dialect = dialect;
  }

  async submit(order: ExchangeOrderRequest): Promise<ExchangeOrder> {
    const { route, symbols } = this.#dialect;
    const { symbol, clientOrderId, side, qty, stop, timeInForce } = order;
    this.#count(order.isExit === true ? 1 : ENTRIES_SHARE);
    const body = fieldsByTag({
      ...this.namesOf(order),
      [Tag.orderQty]: qty,
      [Tag.ordType]: ORDER_TYPES[stop === undefined ? "limit" : stop.limitPrice === undefined ? "stop" : "stopLimit"],
      [Tag.price]: symbols.wirePrice(symbol, stop === undefined ? order.price : stop.limitPrice),
      [Tag.stopPx]: symbols.wirePrice(symbol, stop?.triggerPrice),
      [Tag.timeInForce]: IN_FORCE[timeInForce],
      [Tag.transactTime]: timestampOf(Date.now()),
      ...route.tags.order,
      ...this.#flagsOf(order),
    });
    return await this.#link.ask({ type: Type.order, id: this.#wireId(clientOrderId), body }, (message) => {
      const status = message.get(Tag.ordStatus);
      if (message.type !== Type.report || clientIdIn(message, route) !== clientOrderId) return undefined;
      if (status === PENDING_NEW || kindOf(message) === "status") return undefined;
      if (status === REJECTED || message.get(Tag.execType) === REJECTED) throw refusalOf(message, route);
      return readReport(message, this.#dialect, { symbol, side, qty }).order;
    });
  }

  /** @throws {ConnectorError} with the reason `unknownOrder` if the other side has never had it */
  async cancel(order: NamedOrder): Promise<ExchangeOrder> {
    const { route } = this.#dialect;
    const { symbol, side, qty = "1", clientOrderId = "" } = order;
    this.#count(1);
    const id = this.#wireId(requestId());
    const body = fieldsByTag({
      ...this.namesOf(order),
      [Tag.clOrdId]: id,
      [Tag.origClOrdId]: this.#wireId(clientOrderId),
      [Tag.orderQty]: qty,
      [Tag.transactTime]: timestampOf(Date.now()),
      ...route.tags.cancel,
    });
    return await this.#link.ask({ type: Type.cancel, id, body }, (message) => {
      const isAnswer = message.get(Tag.clOrdId) === id;
      if (isAnswer && message.type === Type.cancelReject)
        throw message.get(Tag.cxlRejReason) === UNKNOWN_ORDER
          ? new ConnectorError("refused", "the order is unknown there", { reason: "unknownOrder" })
          : refusalOf(message, route);
      const isAbout = isAnswer || (clientOrderId !== "" && clientIdIn(message, route) === clientOrderId);
      if (message.type !== Type.report || !isAbout || message.get(Tag.ordStatus) === REJECTED) return undefined;
      const state = readReport(message, this.#dialect, { symbol, side, qty, clientOrderId }).order;
      return state.status === "open" ? undefined : state;
    });
  }

  /** The fields that identify an order. */
  namesOf({ symbol, side, orderId, clientOrderId = "" }: NamedOrder): FieldValues {
    const { route, symbols } = this.#dialect;
    return {
      ...symbols.tagsOf(symbol),
      [Tag.account]: route.account,
      [Tag.clOrdId]: this.#wireId(clientOrderId),
      [Tag.orderId]: orderId,
      [Tag.side]: side === "buy" ? 1 : 2,
    };
  }

  /** Flags that share a tag, as in ExecInst, are listed with spaces. */
  #flagsOf({ timeInForce, reduceOnly, cancelsOwn, sparesOwn }: ExchangeOrderRequest): FieldValues {
    const { tags } = this.#dialect.route;
    const flags: Record<string, string> = {};
    for (const each of [
      timeInForce === "postOnly" && tags.postOnly,
      reduceOnly && tags.reduceOnly,
      cancelsOwn && tags.cancelsOwn,
      sparesOwn && tags.sparesOwn,
    ])
      for (const [tag, value] of Object.entries({ ...each })) flags[tag] = `${flags[tag] ?? ""} ${value}`.trim();
    return flags;
  }

  #wireId(id: string): string {
    return this.#dialect.route.clientIds?.toWire(id) ?? id;
  }

  #count(share: number): void {
    const { ordersPerSecond = Infinity } = this.#dialect.route;
    const [sentMs, nowMs] = [this.#sentMs, performance.now()];
    while (sentMs.length > 0 && sentMs[0] <= nowMs - 1_000) sentMs.shift();
    if (sentMs.length + 1 > share * ordersPerSecond)
      throw new ConnectorError("limited", `the rate limit is used up: fix.ordersPerSecond is ${ordersPerSecond}`, {
        retryAfterMs: sentMs[0] + 1_000 - nowMs,
      });
    sentMs.push(nowMs);
  }
}
