import { createHmac, hash } from "node:crypto";
import { crc32 } from "node:zlib";
import type { WebSocket } from "ws";
import type { Fields, Fill, Levels, Order, Request } from "./loopback-venue.ts";
import { KEYS, LoopbackVenue, pageOf } from "./loopback-venue.ts";

const ok = (result: object): object => ({ error: [], result });
const numeric = (levels: Levels): object[] =>
  levels.map(([price, qty]) => ({ price: Number(price), qty: Number(qty) }));
const digits = (text: string, decimals: number): string =>
  Number(text).toFixed(decimals).replace(".", "").replace(/^0+/, "");
const symbol = "BTC/USDT";

/** Kraken spot: REST, and WebSocket v2. */
export class KrakenVenue extends LoopbackVenue {
  readonly orderRoute = "POST /0/private/AddOrder";
  readonly orderLimit = { orders: 60, ms: 1_000 };
  readonly errors = {
    funds: { error: ["EOrder:Insufficient funds"] },
    timeout: { error: ["EService:Deadline elapsed"] },
    duplicate: { error: ["EGeneral:Invalid arguments:cl_ord_id not unique"] },
  };
  #sequence = 0;

  sendBook(change?: Levels, changedAsks: Levels = []): void {
    const { bids, asks } = this.book;
    const checksum = crc32(
      [...asks.slice(0, 10), ...bids.slice(0, 10)]
        .map(([price, qty]) => digits(price, this.grid.tick.length - 2) + digits(qty, 4))
        .join(""),
    );
    this.push("book", {
      channel: "book",
      type: change ? "update" : "snapshot",
      data: [{ symbol, bids: numeric(change ?? bids), asks: numeric(change ? changedAsks : asks), checksum }],
    });
  }

  sendTrade(id: number, timeMs: number): void {
    this.push("trades", {
      channel: "trade",
      type: "update",
      data: [{ symbol, side: "buy", price: 101, qty: 1, trade_id: id, timestamp: new Date(timeMs) }],
    });
  }

  protected answer({ route, url, body, headers, params }: Request): unknown {
    const signature = createHmac("sha512", Buffer.from(KEYS.secret, "base64"))
      .update(url)
      .update(hash("sha256", params["nonce"] + body, "buffer"))
      .digest("base64");
    if (url.includes("private") && headers["api-sign"] !== signature) return { error: ["EAPI:Invalid signature"] };
    const { cl_ord_id: clientId, type: side, price, volume: qty, txid, ofs, start } = params;
    const listed = (orders: Order[]): object =>
      Object.fromEntries(
        orders
          .filter((order) => !("cl_ord_id" in params) || order.clientId === clientId)
          .map((order) => [order.id, orderOf(order)]),
      );
    switch (route.split("/")[3]) {
      case "Time":
        return ok({ unixtime: Math.floor(this.nowMs / 1_000) });
      case "Assets":
        return ok({ XXBT: { altname: "XBT", decimals: 10 }, USDT: { altname: "USDT", decimals: 8 } });
      case "AssetPairs":
        return ok({
          XBTUSDT: {
            altname: "XBTUSDT",
            wsname: "XBT/USDT",
            base: "XXBT",
            quote: "USDT",
            pair_decimals: this.grid.tick.length - 2,
            lot_decimals: 4,
            ordermin: "0.0001",
            status: "online",
          },
        });
      case "GetApiKeyInfo":
        return ok({
          iban: this.accountId,
          nonceWindow: 10_000,
          permissions: ["modify-trades", ...(this.mayWithdraw ? ["withdraw-funds"] : [])],
        });
      case "GetWebSocketsToken":
        return ok({ token: "token", expires: 900 });
      case "BalanceEx":
        return ok({
          XXBT: { balance: this.balances.BTC, hold_trade: "0.1" },
          USDT: { balance: this.balances.USDT, hold_trade: "0" },
        });
      case "AddOrder":
        return ok({
          descr: { order: `${side} ${qty} XBTUSDT @ limit ${price}` },
          txid: [this.place({ clientId, side, price, qty }).id],
        });
      case "CancelOrder":
        return this.cancel(txid) ? ok({ count: 1 }) : { error: ["EOrder:Unknown order"] };
      case "CancelAllOrdersAfter":
        return ok({});
      case "OpenOrders":
        return ok({ open: listed(this.open) });
      case "ClosedOrders":
        return ok({ closed: listed(this.orders.filter(({ state }) => state !== "open")) });
      case "QueryOrders":
        return ok(listed(this.orders.filter(({ id }) => id === txid)));
      case "TradesHistory": {
        const [fills] = pageOf(
          this.fills.filter(({ timeMs }) => timeMs > Number(start) * 1_000),
          50,
          ofs,
        );
        return ok({
          trades: Object.fromEntries(
            fills.map(({ id, order, price: paid, qty: vol, fee, timeMs }) => [
              id,
              {
                ordertxid: order.id,
                pair: "XBTUSDT",
                time: (timeMs + 0.5) / 1_000,
                type: order.side,
                price: paid,
                vol,
                fee,
                maker: true,
              },
            ]),
          ),
        });
      }
      default:
        return undefined;
    }
  }

  protected onFrame({ method, params }: { method: string; params: Fields }, socket: WebSocket): void {
    socket.send(JSON.stringify(method === "ping" ? { method: "pong" } : { method, success: true }));
    if (method !== "subscribe") return;
    this.subscribe(params["channel"], socket);
    if (params["channel"] === "executions") for (const order of this.open) this.report(order);
  }

  protected report({ id, clientId, side, price, qty, filled, state }: Order, fill?: Fill): void {
    const change = fill
      ? {
          exec_type: "trade",
          exec_id: fill.id,
          symbol,
          side,
          last_qty: Number(fill.qty),
          last_price: Number(fill.price),
          liquidity_ind: "m",
          fees: [{ asset: "USDT", qty: Number(fill.fee) }],
          timestamp: new Date(fill.timeMs),
        }
      : state === "open"
        ? { exec_type: "new", cl_ord_id: clientId, symbol, side, order_qty: Number(qty), limit_price: Number(price) }
        : { exec_type: state };
    this.push("account", {
      channel: "executions",
      type: "update",
      sequence: ++this.#sequence,
      data: [{ order_id: id, order_status: state === "open" ? "new" : state, cum_qty: Number(filled), ...change }],
    });
  }
}

function orderOf({ clientId, side, price, qty, filled, state }: Order): object {
  return {
    cl_ord_id: clientId,
    status: state === "filled" ? "closed" : state,
    opentm: 1_700_000_000,
    descr: { pair: "XBTUSDT", type: side, ordertype: "limit", price },
    vol: qty,
    vol_exec: filled,
  };
}
