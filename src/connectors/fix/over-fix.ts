import type { FixMessage } from "../../fix/message.ts";
import type {
  AccountListener,
  Connector,
  Exchange,
  ExchangeKeys,
  ExchangeOrder,
  ExchangeOrderRequest,
  ExchangeSpec,
  OrderReference,
} from "../connector.ts";
import { ConnectorError } from "../connector.ts";
import { Tag } from "../../fix/trading-tags.ts";
import { Type } from "./message-types.ts";
import { FixLink } from "./fix-link.ts";
import type { FixProfile } from "./fix-profile.ts";
import { orderLimitsOf, routeOf } from "./fix-profile.ts";
import { FixSymbols } from "./fix-symbols.ts";
import { OrderEntry } from "./order-entry.ts";
import type { Dialect } from "./reports.ts";
import { clientIdIn, readReport, REJECTED } from "./reports.ts";
import { withMethods } from "../connector-methods.ts";

/** Orders that end while FIX is down would pile up. */
const SENT_MAX = 10_000;
/** Coinbase's tag of the Logon: S for the session's orders, Y for all. */
const CANCEL_ON_DISCONNECT = 8013;

/** An exchange whose orders go by FIX. Its own connector does all else, and takes exits and cancels while FIX is down. */
export function overFix(exchange: Exchange, profile: FixProfile, spec: ExchangeSpec): Exchange {
  const route = routeOf(profile, spec);
  return {
    ...exchange,
    orderLimits: () => [...(exchange.orderLimits?.() ?? []), ...orderLimitsOf(route)],
    connector: (keys) => {
      // Refuses a key that cannot sign.
      route.sign?.(keys, {});
      const rest = exchange.connector(keys);
      const orders = new FixOrders(rest, keys, { route, symbols: new FixSymbols(route, spec.instruments) });
      return withMethods(rest, orders);
    },
  };
}

class FixOrders implements Pick<Connector, "listen" | "submit" | "cancel" | "close"> {
  readonly cancelsOnDisconnect: boolean;
  /** The session would report the cancel within a move as the end of the order. */
  readonly move = undefined;
  readonly keepTo = undefined;
  readonly #rest: Connector;
  readonly #dialect: Dialect;
  readonly #link: FixLink;
  readonly #entry: OrderEntry;
  /** By client id: those that went by FIX, until they end. */
  readonly #sent = new Map<string, Pick<ExchangeOrder, "symbol" | "side" | "qty">>();
  #listener: AccountListener | undefined;
  #hasStream = false;

  constructor(rest: Connector, keys: ExchangeKeys, dialect: Dialect) {
    this.cancelsOnDisconnect = ["S", "Y"].includes(String(dialect.route.tags.logon?.[CANCEL_ON_DISCONNECT]));
    this.#rest = rest;
    this.#dialect = dialect;
    this.#link = new FixLink({
      route: dialect.route,
      keys,
      nowMs: () => rest.nowMs(),
      onMessage: (message) => this.#onMessage(message),
    });
    this.#entry = new OrderEntry(this.#link, dialect);
  }

  async listen(listener: AccountListener): Promise<void> {
    this.#listener = listener;
    this.#link.listener = listener;
    await this.#link.open();
    if (this.#hasStream) return;
    await this.#rest.listen({
      onOrder: (order) => this.#listener?.onOrder(order),
      onFill: (fill) => this.#listener?.onFill(fill),
      onLost: (reason) => {
        this.#hasStream = false;
        this.#listener?.onLost(reason);
      },
    });
    this.#hasStream = true;
  }

  async submit(order: ExchangeOrderRequest): Promise<ExchangeOrder | undefined> {
    const { symbol, side, qty, clientOrderId } = order;
    if (order.stop !== undefined || order.carries !== undefined || !this.#link.isUp) return this.#rest.submit(order);
    this.#rest.countOrder?.(order);
    this.#sent.set(clientOrderId, { symbol, side, qty });
    if (this.#sent.size > SENT_MAX) this.#sent.delete(this.#sent.keys().next().value ?? "");
    try {
      return await this.#entry.submit(order);
    } catch (error) {
      this.#sent.delete(clientOrderId);
      // The session may refuse what the exchange's own connector takes, and a position must not stay open for that.
      const isRefused = error instanceof ConnectorError && error.outcome === "refused";
      if (order.isExit === true && isRefused && error.reason !== "postOnlyWouldTrade") return this.#rest.submit(order);
      throw error;
    }
  }

  cancel(order: OrderReference): Promise<ExchangeOrder | undefined> {
    const sent = this.#sent.get(order.clientOrderId ?? "");
    return sent !== undefined && this.#link.isUp ? this.#entry.cancel({ ...order, ...sent }) : this.#rest.cancel(order);
  }

  async close(): Promise<void> {
    await Promise.all([this.#link.close(), this.#rest.close()]);
  }

  #onMessage(message: FixMessage): void {
    if (message.type !== Type.report || message.get(Tag.ordStatus) === REJECTED) return;
    const { route, symbols } = this.#dialect;
    const sent = this.#sent.get(clientIdIn(message, route));
    const symbol = sent?.symbol ?? symbols.symbolIn(message);
    if (symbol === undefined) return;
    const { kind, order, fill } = readReport(message, this.#dialect, { ...sent, symbol });
    if (kind === "bust" || kind === "correction")
      return this.#link.notice(
        `the exchange has changed a trade of order ${order.orderId}: reconciliation will show the difference`,
      );
    // Only the exchange's own connector knows whether another order is a part of a stop.
    if (fill !== undefined) this.#listener?.onFill(sent === undefined ? { ...fill, clientOrderId: undefined } : fill);
    if (sent !== undefined) this.#listener?.onOrder(order);
    if (order.status !== "open") this.#sent.delete(order.clientOrderId);
  }
}
