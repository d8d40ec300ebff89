import { createPrivateKey, verify } from "node:crypto";
import type { WebSocket } from "ws";
import { decimalSum } from "../../src/connectors/remote/exchange-amounts.ts";
import type { Fields, Levels, Request } from "./loopback-venue.ts";
import { KEYS, LoopbackVenue, pageOf } from "./loopback-venue.ts";
import type { Order } from "./venue-model.ts";
import { minuteCandles } from "./venue-model.ts";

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
    grid: failed("INVALID_SIZE_PRECISION"),
    trigger: failed("PREVIEW_STOP_PRICE_ABOVE_LAST_TRADE_PRICE"),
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
    if (route.endsWith("/transactions")) {
      const rows = [
        ...this.transfers.filter(({ asset }) => route.includes(`/wallet-${asset}/`)),
        ...this.fills.map(({ timeMs, fee }) => ({
          timeMs,
          amount: "1",
          advanced_trade_fill: { ...product, commission: fee },
        })),
      ].sort((a, b) => b.timeMs - a.timeMs);
      return {
        pagination: { next_starting_after: null },
        data: rows.map(({ timeMs, amount, ...row }) => ({
          ...row,
          status: "completed",
          amount: { amount },
          created_at: new Date(timeMs),
        })),
      };
    }
    switch (path) {
      case "market/products/BTC-USDT/candles":
        return {
          candles: minuteCandles(Number(params["start"]) * 1_000, Number(params["end"]) * 1_000)
            .slice(0, 350)
            .map(([ms, open, high, low, close, volume]) => ({
              start: String(Number(ms) / 1_000),
              open,
              high,
              low,
              close,
              volume,
            })),
        };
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
                    base_min_size: this.minQty,
                    quote_min_size: "1",
                    status: "online",
                    cancel_only: this.isHalted,
                  },
                ],
        };
      case "transaction_summary":
        return { fee_tier: { maker_fee_rate: "0.0007", taker_fee_rate: "0.0011" } };
      case "key_permissions":
        return { can_trade: this.mayTrade, can_transfer: this.mayWithdraw, portfolio_uuid: this.accountId };
      case "accounts":
        return {
          accounts: Object.entries(this.balances).map(([currency, total]) => ({
            currency,
            uuid: `wallet-${currency}`,
            type: "ACCOUNT_TYPE_CRYPTO",
            available_balance: { currency, value: decimalSum(total, "-1") },
            hold: { currency, value: "1" },
          })),
        };
      case "orders": {
        const [{ base_size: qty, limit_price: limit, ...more }] = Object.values(
          (JSON.parse(body) as { order_configuration: Record<string, Fields> }).order_configuration,
        );
        if (!/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(clientId)) return failed("INVALID_REQUEST");
        if ("stop_price" in more && more["stop_direction"] !== `STOP_DIRECTION_STOP_${side === "BUY" ? "UP" : "DOWN"}`)
          return failed("INVALID_REQUEST");
        const prices =
          "stop_trigger_price" in more
            ? { price: "0", stop: { trigger: more["stop_trigger_price"], target: limit } }
            : { price: limit, ...("stop_price" in more && { stop: { trigger: more["stop_price"] } }) };
        return this.admit({ clientId, side, qty, ...prices }, (id) => ({
          success: true,
          success_response: { ...product, order_id: id },
        }));
      }
      case "orders/batch_cancel":
        return {
          results: (JSON.parse(body) as { order_ids: string[] }).order_ids.map((id) => ({
            order_id: id,
            success: this.cancel(id),
          })),
        };
      case "orders/historical/batch": {
        const [orders, cursor] = pageOf(
          "order_status" in params
            ? this.open
            : this.orders.filter(({ timeMs }) => timeMs >= Date.parse(params["start_date"])),
          100,
          offset,
        );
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

function orderOf({ id, clientId, side, price, qty, filled, state, stop }: Order): object {
  return {
    ...product,
    order_id: id,
    client_order_id: clientId,
    side: side.toUpperCase(),
    status: state === "canceled" ? "CANCELLED" : state.toUpperCase(),
    filled_size: filled,
    order_configuration:
      stop?.target === undefined
        ? {
            [stop ? "stop_limit_stop_limit_gtc" : "limit_limit_gtc"]: {
              base_size: qty,
              limit_price: price,
              stop_price: stop?.trigger,
            },
          }
        : { trigger_bracket_gtc: { base_size: qty, limit_price: stop.target, stop_trigger_price: stop.trigger } },
  };
}

/** The token is a JWT, and the secret begins with the seed of an Ed25519 key. */
function isSigned(authorization = ""): boolean {
  const [head, claims, signature = ""] = authorization.replace("Bearer ", "").split(".");
  const pkcs8 = [Buffer.from("302e020100300506032b657004220420", "hex"), Buffer.from(KEYS.secret, "base64")];
  const key = createPrivateKey({ key: Buffer.concat(pkcs8, 48), format: "der", type: "pkcs8" });
  return verify(null, Buffer.from(`${head}.${claims}`), key, Buffer.from(signature, "base64url"));
}
