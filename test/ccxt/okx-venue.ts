import { createHmac } from "node:crypto";
import type { WebSocket } from "ws";
import type { Fields, Levels, Request } from "./loopback-venue.ts";
import { KEYS, LoopbackVenue } from "./loopback-venue.ts";
import type { Fill, Order } from "./venue-model.ts";
import { minuteCandles, paidRates } from "./venue-model.ts";

const ok = (...data: object[]): object => ({ code: "0", msg: "", data });
const failed = (sCode: string, sMsg: string): object => ({
  code: "1",
  msg: "All operations failed",
  data: [{ sCode, sMsg }],
});
const NO_ORDER = { code: "51603", msg: "Order does not exist", data: [] };
const sign = (text: string): string => createHmac("sha256", KEYS.secret).update(text).digest("base64");

/** OKX v5. A contract is 0.01 BTC. */
export class OkxVenue extends LoopbackVenue {
  readonly orderRoute = "POST /api/v5/trade/order";
  readonly orderLimit = { orders: 60, ms: 2_000 };
  readonly errors = {
    funds: failed("51008", "Order failed. Insufficient USDT balance"),
    timeout: { code: "50013", msg: "Systems are busy", data: [] },
    duplicate: failed("51016", "Duplicated clOrdId"),
    grid: failed("51121", "Order quantity must be a multiple of the lot size."),
    band: failed("51006", "Order price is not within the price limit"),
    trigger: failed("51280", "SL trigger price can not be higher than the last price"),
    reduceOnly: failed("51169", "You don't have any positions in this direction for this contract to reduce or close."),
  };
  readonly #market = this.isPerp
    ? { instType: "SWAP", instId: "BTC-USDT-SWAP" }
    : { instType: "SPOT", instId: "BTC-USDT" };
  #seqId = 10;

  sendBook(bids?: Levels, asks: Levels = []): void {
    const levels = bids === undefined ? { ...this.book, prevSeqId: -1 } : { bids, asks, prevSeqId: this.#seqId };
    this.#seqId += 3;
    this.push("book", {
      arg: { channel: "books", instId: this.#market.instId },
      action: bids ? "update" : "snapshot",
      data: [{ ...levels, ts: String(this.nowMs), checksum: 0, seqId: this.#seqId }],
    });
  }

  sendTrade(id: number, timeMs: number): void {
    const { instId } = this.#market;
    this.push("trades", {
      arg: { channel: "trades", instId },
      data: [{ instId, tradeId: String(id), px: "101", sz: "1", side: "buy", ts: String(timeMs), count: "1" }],
    });
  }

  override sendStatistics(): void {
    const { instId } = this.#market;
    const ts = String(this.nowMs);
    this.publish("marks", {
      arg: { channel: "mark-price", instId },
      data: [{ ...this.#market, markPx: this.markPrice, ts }],
    });
    const [fundingTime, nextFundingTime] = [this.nextFundingMs, this.nextFundingMs + 28_800_000].map(String);
    this.publish("funding", {
      arg: { channel: "funding-rate", instId },
      data: [{ ...this.#market, fundingRate: "-0.0002", fundingTime, nextFundingRate: "", nextFundingTime, ts }],
    });
  }

  /** The channel has all perpetuals, so another one comes first. */
  override sendLiquidations(timeMs: number): void {
    const common = { bkLoss: "0", ccy: "", ts: String(timeMs) };
    const details = [
      { ...common, posSide: "long", side: "sell", sz: "2", bkPx: "99.04" },
      { ...common, posSide: "short", side: "buy", sz: "3", bkPx: "102" },
    ];
    this.publish("liquidations", {
      arg: { channel: "liquidation-orders", instType: "SWAP" },
      data: ["ETH-USDT", "BTC-USDT"].map((uly) => ({
        details,
        instFamily: uly,
        instId: `${uly}-SWAP`,
        instType: "SWAP",
        uly,
      })),
    });
  }

  protected answer({ route, url, body, headers, params }: Request): unknown {
    const [method, path] = route.split(" /api/v5/");
    if (path === "public/time") return ok({ ts: String(this.nowMs) });
    const terms = this.isPerp
      ? {
          uly: "BTC-USDT",
          settleCcy: "USDT",
          ctType: "linear",
          ctVal: "0.01",
          ctValCcy: "BTC",
          lotSz: String(100 * Number(this.grid.lot)),
          minSz: String(Math.max(0.01, 100 * Number(this.minQty))),
        }
      : { baseCcy: "BTC", quoteCcy: "USDT", lotSz: this.grid.lot, minSz: this.minQty };
    if (path === "public/instruments")
      return ok({
        ...this.#market,
        ...terms,
        groupId: "2",
        tickSz: this.grid.tick,
        state: this.isHalted ? "suspend" : "live",
      });
    if (path === "public/price-limit") return ok({ ...this.#market, ...this.band, enabled: this.isPerp });
    if (path === "public/funding-rate-history")
      return ok(
        ...paidRates(Number(params["before"]) + 1, Number(params["after"] ?? this.nowMs) - 1, 100).map(
          ({ time, rate }) => ({ instId: params["instId"], fundingRate: rate, realizedRate: rate, fundingTime: time }),
        ),
      );
    if (route.endsWith("candles"))
      return ok(
        ...minuteCandles(Number(params["before"]) + 1, Math.min(this.nowMs, Number(params["after"]) - 1))
          .slice(0, 300)
          .map((row) => (this.isPerp ? [...row.with(5, "200"), "2"] : [...row, "200"]))
          .map((row) => [...row, "200", Number(row[0]) + 60_000 <= this.nowMs ? "1" : "0"]),
      );
    const time = String(headers["ok-access-timestamp"]);
    if (headers["ok-access-sign"] !== sign(time + method + url + body)) return { code: "50113", msg: "Invalid Sign" };
    if (Math.abs(Date.parse(time) - this.nowMs) > 30_000) return { code: "50102", msg: "Timestamp request expired" };
    const { ordId, clOrdId, side, px, sz, after = "9999", begin = "0" } = params;
    const page = <Row extends { id: string }>(rows: Row[]): Row[] =>
      rows
        .filter(({ id }) => id < after)
        .toReversed()
        .slice(0, 100);
    const reduceOnly = body.includes('"reduceOnly":true');
    switch (path) {
      case "account/config":
        return ok({
          uid: this.accountId,
          acctLv: "2",
          posMode: "net_mode",
          perm: `read_only${this.mayWithdraw ? ",withdraw" : ""}${this.mayTrade ? ",trade" : ""}`,
        });
      case "account/balance":
        return ok({
          details: Object.entries(this.balances).map(([ccy, cashBal]) => ({
            ccy,
            cashBal,
            eq: String(Number(cashBal) + 7),
            upl: "7",
          })),
        });
      case "account/positions":
        return ok({
          ...this.#market,
          pos: this.position.qty,
          avgPx: this.position.price,
          mgnMode: "cross",
          posSide: "net",
        });
      case "account/trade-fee":
        return ok(
          this.isPerp
            ? { maker: "-0.1", taker: "-0.1", makerU: "-0.0007", takerU: "-0.0011" }
            : {
                maker: "",
                taker: "",
                feeGroup: [
                  { groupId: "1", maker: "-0.1", taker: "-0.1" },
                  { groupId: "2", maker: "-0.0007", taker: "-0.0011" },
                ],
              },
        );
      case "account/bills":
      case "account/bills-archive":
        return ok(
          ...("type" in params
            ? []
            : [
                ...this.transfers.map(({ asset, amount, timeMs }) => ({
                  instId: "",
                  type: "1",
                  ccy: asset,
                  balChg: amount,
                  ts: String(timeMs),
                })),
                ...this.fills
                  .slice(-20)
                  .map(({ timeMs }) => ({ ...this.#market, type: "2", ccy: "USDT", balChg: "1", ts: String(timeMs) })),
                // The type is made up: it stands for any that the connector does not know.
                ...this.dividends.map(({ amount, timeMs }, id) => ({
                  ...this.#market,
                  billId: `dividend${id}`,
                  type: "999",
                  ccy: "USDT",
                  balChg: amount,
                  ts: String(timeMs),
                })),
              ]),
          ...this.fundings.map(({ amount, timeMs }, id) => ({
            ...this.#market,
            billId: String(id),
            type: "8",
            ccy: "USDT",
            balChg: amount,
            ts: String(timeMs),
          })),
        );
      case "trade/order": {
        if (method === "POST")
          return this.admit({ clientId: clOrdId, side, price: px, qty: sz, reduceOnly }, (id) =>
            ok({ ordId: id, clOrdId, sCode: "0" }),
          );
        const order = this.orders.find(
          ({ id, clientId, stop, isWaiting }) => !isWaiting && (id === ordId || (!stop && clientId === clOrdId)),
        );
        return order ? ok(this.#order(order)) : NO_ORDER;
      }
      case "trade/order-algo": {
        const { algoId, algoClOrdId: clientId, slTriggerPx: trigger, slOrdPx, tpTriggerPx, ordType } = params;
        if (method === "POST") {
          const stop = { trigger, target: ordType === "oco" ? tpTriggerPx : undefined };
          return this.admit(
            { clientId, side, price: slOrdPx === "-1" ? "0" : slOrdPx, qty: sz, reduceOnly, stop },
            (id) => ok({ algoId: `7${id}`, sCode: "0" }),
          );
        }
        const order = this.orders.find((each) => each.stop && (`7${each.id}` === algoId || each.clientId === clientId));
        return order ? ok(this.#algo(order)) : NO_ORDER;
      }
      case "trade/cancel-algos": {
        const [{ algoId }] = JSON.parse(body) as Fields[];
        const order = this.open.find(({ id, isWaiting }) => isWaiting && `7${id}` === algoId);
        return order && this.cancel(order.id) ? ok({ algoId, sCode: "0" }) : failed("51400", "Cancellation failed");
      }
      case "trade/orders-algo-pending":
        return ok(...this.open.filter(({ isWaiting }) => isWaiting).map((order) => this.#algo(order)));
      case "trade/cancel-order":
        return this.cancel(ordId) ? ok({ ordId, sCode: "0" }) : failed("51400", "Cancellation failed");
      case "trade/cancel-batch-orders":
        return ok(
          ...(JSON.parse(body) as Fields[])
            .slice(0, 20)
            .map((each) => ({ sCode: this.cancel(each["ordId"]) ? "0" : "51400" })),
        );
      case "trade/cancel-all-after":
        return ok({ ts: String(this.nowMs) });
      case "trade/orders-pending":
        return ok(...page(this.open.filter(({ isWaiting }) => !isWaiting)).map((order) => this.#order(order)));
      case "trade/fills":
      case "trade/fills-history": {
        const sinceMs = Math.max(Number(begin), this.nowMs - (path === "trade/fills" ? 3 : 90) * 86_400_000);
        return ok(...page(this.fills.filter(({ timeMs }) => timeMs > sinceMs)).map((fill) => this.#fill(fill)));
      }
      default:
        return undefined;
    }
  }

  protected onFrame({ op, args: [arg] }: { op: string; args: Fields[] }, socket: WebSocket): void {
    if (op === "login") {
      const isValid =
        arg["sign"] === sign(`${arg["timestamp"]}GET/users/self/verify`) &&
        Math.abs(Number(arg["timestamp"]) - this.nowMs / 1_000) < 30;
      return socket.send(
        JSON.stringify(isValid ? { event: op, code: "0" } : { event: "error", code: "60009", msg: "Login failed." }),
      );
    }
    if (this.refuses(arg["channel"]))
      return socket.send(
        JSON.stringify({ event: "error", code: "60018", msg: `channel:${arg["channel"]} doesn't exist` }),
      );
    socket.send(JSON.stringify({ event: op, arg }));
    this.subscribe(arg["channel"], socket);
  }

  protected report(order: Order, fill?: Fill): void {
    if (order.isWaiting) return;
    const fee = -this.fills.filter((each) => each.order === order).reduce((sum, each) => sum + Number(each.fee), 0);
    const traded = fill && { ...this.#fill(fill), fillFee: String(-Number(fill.fee)), fillFeeCcy: fill.feeAsset };
    this.push("account", {
      arg: { channel: "orders", instType: "ANY" },
      data: [{ ...this.#order(order), tradeId: "", ...traded, fee: String(fee) }],
    });
  }

  #algo({ id, clientId, side, qty, stop, state, isWaiting }: Order): object {
    return {
      ...this.#market,
      algoId: `7${id}`,
      algoClOrdId: clientId,
      side,
      sz: qty,
      slTriggerPx: stop?.trigger,
      ordIdList: isWaiting ? [] : [id],
      state: isWaiting ? (state === "open" ? "live" : "canceled") : "effective",
    };
  }

  #order({ id, clientId, side, price, qty, filled, state, stop }: Order): object {
    return {
      ...this.#market,
      ordId: id,
      ...(stop
        ? { clOrdId: "", algoId: `7${id}`, algoClOrdId: clientId }
        : { clOrdId: clientId, algoId: "", algoClOrdId: "" }),
      side,
      px: price,
      sz: qty,
      accFillSz: filled,
      ordType: "limit",
      state: state === "open" ? "live" : state,
    };
  }

  #fill({ id, order, price, qty, fee, feeAsset, timeMs }: Fill): object {
    return {
      ...this.#market,
      billId: id,
      tradeId: id,
      ordId: order.id,
      clOrdId: order.stop ? "" : order.clientId,
      side: order.side,
      fillPx: price,
      fillSz: qty,
      fee: String(-Number(fee)),
      feeCcy: feeAsset,
      execType: "M",
      fillTime: String(timeMs),
    };
  }
}
