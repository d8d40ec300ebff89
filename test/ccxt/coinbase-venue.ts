import { createPrivateKey, verify } from "node:crypto";
import type { WebSocket } from "ws";
import type { Fields, Levels, Order, Request } from "./loopback-venue.ts";
import { KEYS, LoopbackVenue, pageOf } from "./loopback-venue.ts";

const failed = (reason: string): object => ({
  success: false,
  error_response: { error: "UNKNOWN_FAILURE_REASON", new_order_failure_reason: reason },
});
const updates = (side: string, levels: Levels): object[] =>
  levels.map(([price, qty]) => ({ side, price_level: price, new_quantity: qty }));
const product = { product_id: "BTC-USDT" };

/** Coinbase Advanced Trade. */
export class CoinbaseVenue extends LoopbackVenue {
  readonly orderRoute = "POST /api/v3/brokerage/orders";
  readonly orderLimit = { orders: 30, ms: 1_000 };
  readonly errors = {
    funds: failed("INSUFFICIENT_FUND"),
    timeout: failed("UNKNOWN_FAILURE_REASON"),
    duplicate: failed("DUPLICATE_CLIENT_ORDER_ID"),
  };
  readonly #sequences = new Map<WebSocket | undefined, number>();

  sendBook(bids?: Levels, asks: Levels = []): void {
    this.#send("book", "l2_data", {
      ...product,
      type: bids ? "update" : "snapshot",
      updates: [...updates("bid", bids ?? this.book.bids), ...updates("offer", bids ? asks : this.book.asks)],
    });
  }

  sendTrade(id: number, timeMs: number): void {
    this.#send("trades", "market_trades", {
      type: "update",
      trades: [{ ...product, trade_id: String(id), price: "101", size: "1", side: "SELL", time: new Date(timeMs) }],
    });
  }

  protected answer({ route, body, headers, params }: Request): unknown {
    const path = route.split("/brokerage/")[1];
    const { client_order_id: clientId, side, cursor: offset } = params;
    if (!/^(?:time|market)/.test(path) && !isSigned(headers.authorization))
      return { error: "unauthorized", error_description: "invalid signature" };
    switch (path) {
      case "time":
        return { epochSeconds: String(Math.floor(this.nowMs / 1_000)) };
      case "market/products":
        return {
          products:
            "product_type" in params
              ? []
              : [
                  {
                    ...product,
                    product_type: "SPOT",
                    base_currency_id: "BTC",
                    quote_currency_id: "USDT",
                    price_increment: this.grid.tick,
                    base_increment: this.grid.lot,
                    base_min_size: "0.0001",
                  },
                ],
        };
      case "transaction_summary":
        return {};
      case "key_permissions":
        return { can_trade: true, can_transfer: this.mayWithdraw, portfolio_uuid: this.accountId };
      case "accounts":
        return {
          accounts: Object.entries(this.balances).map(([currency, total]) => ({
            currency,
            type: "ACCOUNT_TYPE_CRYPTO",
            available_balance: { currency, value: (Number(total) - 1).toFixed(8) },
            hold: { currency, value: "1" },
          })),
        };
      case "orders": {
        const [{ base_size: qty, limit_price: price }] = Object.values(
          (JSON.parse(body) as { order_configuration: Record<string, Fields> }).order_configuration,
        );
        if (!/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(clientId)) return failed("INVALID_REQUEST");
        return {
          success: true,
          success_response: { ...product, order_id: this.place({ clientId, side, price, qty }).id },
        };
      }
      case "orders/batch_cancel":
        return {
          results: (JSON.parse(body) as { order_ids: string[] }).order_ids.map((id) => ({
            order_id: id,
            success: this.cancel(id),
          })),
        };
      case "orders/historical/batch": {
        const [orders, cursor] = pageOf("order_status" in params ? this.open : this.orders, 100, offset);
        return { orders: orders.map((order) => orderOf(order)), cursor, has_next: cursor !== "" };
      }
      case "orders/historical/fills": {
        const [fills, cursor] = pageOf(this.fills, 100, offset);
        return {
          cursor,
          fills: fills.map(({ id, order, price, qty, fee, timeMs }) => ({
            trade_id: id,
            order_id: order.id,
            trade_type: "FILL",
            trade_time: new Date(timeMs),
            side: order.side.toUpperCase(),
            price,
            size: qty,
            size_in_quote: false,
            commission: fee,
            liquidity_indicator: "MAKER",
          })),
        };
      }
      default: {
        const order = this.orders.find(({ id }) => path === `orders/historical/${id}`);
        return order && { order: orderOf(order) };
      }
    }
  }

  protected onFrame({ channel }: Fields, socket: WebSocket): void {
    if (channel !== "heartbeats") this.subscribe(channel, socket);
  }

  protected report(order: Order): void {
    this.#send("account", "user", {
      type: "update",
      orders: [{ ...orderOf(order), cumulative_quantity: order.filled }],
    });
  }

  #send(to: "book" | "trades" | "account", channel: string, event: object): void {
    const socket = this.subscribers.get(to);
    const sequence = this.#sequences.get(socket) ?? 0;
    this.#sequences.set(socket, sequence + 1);
    this.push(to, { channel, timestamp: new Date(this.nowMs), sequence_num: sequence, events: [event] });
  }
}

function orderOf({ id, clientId, side, price, qty, filled, state }: Order): object {
  return {
    ...product,
    order_id: id,
    client_order_id: clientId,
    side: side.toUpperCase(),
    status: state === "canceled" ? "CANCELLED" : state.toUpperCase(),
    filled_size: filled,
    order_configuration: { limit_limit_gtc: { base_size: qty, limit_price: price } },
  };
}

/** The token is a JWT, and the secret begins with the seed of an Ed25519 key. */
function isSigned(authorization = ""): boolean {
  const [head, claims, signature = ""] = authorization.replace("Bearer ", "").split(".");
  const pkcs8 = [Buffer.from("302e020100300506032b657004220420", "hex"), Buffer.from(KEYS.secret, "base64")];
  const key = createPrivateKey({ key: Buffer.concat(pkcs8, 48), format: "der", type: "pkcs8" });
  return verify(null, Buffer.from(`${head}.${claims}`), key, Buffer.from(signature, "base64url"));
}
