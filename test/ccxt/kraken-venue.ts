import { createHmac, hash } from "node:crypto";
import { crc32 } from "node:zlib";
import type { WebSocket } from "ws";
import type { Fields, Levels, Request } from "./loopback-venue.ts";
import { KEYS, LoopbackVenue, pageOf } from "./loopback-venue.ts";
import type { Fill, Order } from "./venue-model.ts";
import { minuteCandles } from "./venue-model.ts";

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
    grid: { error: ["EOrder:Tick size check failed"] },
    notional: { error: ["EOrder:Cost minimum not met"] },
  };
  #sequence = 0;

  sendBook(change?: Levels, changedAsks: Levels = []): void {
    const { bids, asks } = this.book;
    const checksum = crc32(
      [...asks.slice(0, 10), ...bids.slice(0, 10)]
        .map(([price, qty]) => digits(price, this.grid.tick.length - 2) + digits(qty, this.grid.lot.length - 2))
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
            lot_decimals: this.grid.lot.length - 2,
            tick_size: this.grid.tick,
            costmin: "0.5",
            fees: [[0, 0.26]],
            fees_maker: [[0, 0.16]],
            ordermin: this.minQty,
            status: this.isHalted ? "cancel_only" : "online",
          },
        });
      case "GetApiKeyInfo":
        return ok({
          iban: this.accountId,
          nonceWindow: 10_000,
          permissions: [
            "close-trades",
            ...(this.mayTrade ? ["modify-trades"] : []),
            ...(this.mayWithdraw ? ["withdraw-funds"] : []),
          ],
        });
      case "GetWebSocketsToken":
        return ok({ token: "token", expires: 900 });
      case "BalanceEx":
        return ok({
          XXBT: { balance: this.balances.BTC, hold_trade: "0.1" },
          USDT: { balance: this.balances.USDT, hold_trade: "0" },
        });
      case "OHLC":
        return ok({
          XBTUSDT: minuteCandles(Number(params["since"]) * 1_000, this.nowMs)
            .slice(0, 720)
            .reverse()
            .map(([ms, ...rest]) => [Number(ms) / 1_000, ...rest.toSpliced(4, 0, "100")]),
        });
      case "TradeVolume":
        return ok({ fees: { XBTUSDT: { fee: "0.1100" } }, fees_maker: { XBTUSDT: { fee: "0.0700" } } });
      case "Ledgers": {
        const rows = [
          ...this.transfers.map((row, i) => ({ ...row, refid: `D${i}`, type: "deposit" })),
          ...this.fills.flatMap(({ id, timeMs }) =>
            ["BTC", "USDT"].map((asset) => ({ asset, amount: "1", timeMs, refid: id, type: "trade" })),
          ),
        ].map(
          ({ timeMs, asset, ...row }, i) =>
            [`L${i}`, { ...row, asset: asset.replace("BTC", "XXBT"), fee: "0", time: (timeMs + 0.5) / 1_000 }] as const,
        );
        return ok({ ledger: Object.fromEntries(pageOf(rows, 50, ofs)[0]) });
      }
      case "AddOrder": {
        const { ordertype, price2 = "0" } = params;
        const prices = ordertype.startsWith("stop-loss") ? { price: price2, stop: { trigger: price } } : { price };
        const order = `${side} ${qty} XBTUSDT @ ${ordertype.replaceAll("-", " ")} ${price}`;
        return this.admit({ clientId, side, qty, ...prices }, (id) => ok({ descr: { order }, txid: [id] }));
      }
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

  protected report({ id, clientId, side, price, qty, filled, state, stop }: Order, fill?: Fill): void {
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
        ? {
            exec_type: "new",
            cl_ord_id: clientId,
            symbol,
            side,
            order_qty: Number(qty),
            limit_price: Number(price),
            triggers: stop && { reference: "last", price: Number(stop.trigger) },
          }
        : { exec_type: state };
    this.push("account", {
      channel: "executions",
      type: "update",
      sequence: ++this.#sequence,
      data: [{ order_id: id, order_status: state === "open" ? "new" : state, cum_qty: Number(filled), ...change }],
    });
  }
}

function orderOf({ clientId, side, price, qty, filled, state, stop }: Order): object {
  return {
    cl_ord_id: clientId,
    status: state === "filled" ? "closed" : state,
    opentm: 1_700_000_000,
    descr: {
      pair: "XBTUSDT",
      type: side,
      ...(stop
        ? { ordertype: price === "0" ? "stop-loss" : "stop-loss-limit", price: stop.trigger, price2: price }
        : { ordertype: "limit", price }),
    },
    vol: qty,
    vol_exec: filled,
  };
}
