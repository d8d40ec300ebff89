import { randomUUID } from "node:crypto";
import type { Amount } from "../../venues/broker/amount.ts";
import { amountText, sumOf, times } from "../../venues/broker/amount.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { ClientFill } from "../../venues/broker/client-order.ts";
import type { Action } from "../../venues/broker/exchange.ts";
import { JsonText } from "../../venues/broker/json-text.ts";
import type { Values } from "../../venues/broker/params.ts";
import { Params } from "../../venues/broker/params.ts";
import type { SpotAccount, SpotOrder } from "../../venues/broker/spot/spot-account.ts";
import { fillsOf } from "../../venues/broker/spot/spot-payloads.ts";
import type { Reply } from "../gateway.ts";
import { findProduct, isoOf, numberOf, productIdOf, UUID_V4, uuidOf } from "./conventions.ts";
import type { Call } from "./public-routes.ts";
import { notFound, timeIn } from "./public-routes.ts";

export interface AccountCall extends Call {
  readonly account: SpotAccount;
  readonly statuses: readonly string[];
  readonly reply: Reply;
  readonly act: (action: Action, params: Values) => void;
}

const PREVENTIONS = { dc: "DECREMENT", co: "EXPIRE_MAKER", cn: "EXPIRE_TAKER", cb: "EXPIRE_BOTH" };

export const ACCOUNT_ROUTES: Readonly<Record<string, (call: AccountCall) => object>> = {
  "GET /accounts": ({ account }) =>
    [...account.balances.values()].map(({ asset, free, locked }, at) => ({
      id: uuidOf(at + 1),
      currency: asset,
      balance: longText(free + locked),
      hold: longText(locked),
      available: amountText(free),
      profile_id: uuidOf(account.owner),
      trading_enabled: true,
    })),
  "GET /fees": ({ exchange: { spot } }) => ({
    maker_fee_rate: amountText(spot.makerRate),
    taker_fee_rate: amountText(spot.takerRate),
    usd_volume: null,
  }),
  "GET /orders": (call) => {
    const wanted = call.statuses.length > 0 ? call.statuses : ["open", "active"];
    return page(
      call,
      ordersOf(call).filter((order) => isKept(order) && (wanted.includes("all") || wanted.includes(statusOf(order)))),
    ).map(orderOf);
  },
  "GET /orders/ID": (call) => orderOf([find(call)].find(isKept) ?? notFound()),
  "GET /fills": fills,
  "POST /orders": place,
  "DELETE /orders": (call) => ordersOf(call).flatMap((order) => (order.isOpen ? cancel(call, order) : [])),
  "DELETE /orders/ID": (call) => new JsonText(JSON.stringify(cancel(call, find(call)))),
};

function place(call: AccountCall): object {
  const { params } = call;
  if (!params.has("product_id")) params.missing("product_id");
  const side = params.choice("side", ["buy", "sell"]);
  const isMarket = params.choice("type", ["limit", "market"]) === "market";
  const stop = params.choice("stop", ["loss", "entry"]);
  const timeInForce = params.choice("time_in_force", ["GTC", "IOC", "FOK"]) ?? "GTC";
  const isPostOnly = params.flag("post_only") === true;
  if ((stop && isMarket) || (isPostOnly && (stop !== undefined || isMarket || timeInForce !== "GTC")))
    refuse(-1014, "Unsupported order combination");
  const limit =
    stop === undefined ? "LIMIT" : (stop === "loss") === (side === "sell") ? "STOP_LOSS_LIMIT" : "TAKE_PROFIT_LIMIT";
  const newClientOrderId = params.matching("client_oid", UUID_V4) ?? randomUUID();
  call.act("order.place", {
    symbol: marketsOf(call)[0].symbol,
    side,
    ...(isMarket || isPostOnly ? { type: isMarket ? "MARKET" : "LIMIT_MAKER" } : { type: limit, timeInForce }),
    quantity: params.text("size"),
    quoteOrderQty: params.text("funds"),
    price: params.text("price"),
    stopPrice: params.text("stop_price"),
    selfTradePreventionMode: PREVENTIONS[params.choice("stp", ["dc", "co", "cn", "cb"]) ?? "dc"],
    newClientOrderId,
    feeInQuote: "true",
  });
  // Coinbase answers before the order is matched.
  const unmatched = {
    status: "pending",
    done_reason: undefined,
    filled_size: "0",
    executed_value: "0",
    fill_fees: "0",
    settled: false,
  };
  return { ...orderOf(find({ ...call, id: `client:${newClientOrderId}` })), ...unmatched };
}

function cancel({ act }: AccountCall, order: SpotOrder): string {
  if (!order.isOpen) return isKept(order) ? refuse(-2011, "Order already done") : notFound();
  act("order.cancel", { symbol: order.market.symbol, orderId: String(order.id) });
  return uuidOf(order.id);
}

function fills(call: AccountCall): object {
  const { params, account } = call;
  const [orderId, startMs = 0] = [params.text("order_id"), timeIn(params, "start_date")];
  if (orderId === undefined && !params.has("product_id")) params.missing("order_id", "product_id");
  const rows = marketsOf(call)
    .flatMap((market) => account.in(market).fills)
    .filter(({ order, time }) => time >= startMs && (orderId === undefined || order.id === numberOf(orderId)));
  return page(call, rows).map((fill) => {
    const { market, id, side } = fill.order;
    return {
      trade_id: fill.id,
      order_id: uuidOf(id),
      product_id: productIdOf(market),
      side: side.toLowerCase(),
      price: market.priceText(fill.ticks),
      size: market.qtyText(fill.lots),
      fee: longText(feeOf(fill)),
      liquidity: fill.isMaker ? "M" : "T",
      created_at: isoOf(fill.time),
      settled: true,
    };
  });
}

/** Newest first. `after` leads to older rows. */
function page<Row extends { readonly id: number }>({ params, reply }: AccountCall, rows: readonly Row[]): Row[] {
  const [before = 0, after = Infinity] = [params.integer("before"), params.integer("after")];
  const all = rows.filter(({ id }) => id > before && id < after).sort((one, other) => other.id - one.id);
  const limit = params.limit(1_000, 1_000);
  const shown = before > 0 ? all.slice(-limit) : all.slice(0, limit);
  if (shown.length > 0) reply.headers = ["cb-before", String(shown[0].id), "cb-after", String(shown.at(-1)?.id)];
  return shown;
}

function marketsOf({ exchange, params }: Call): readonly BrokerMarket[] {
  if (!params.has("product_id")) return exchange.spot.markets;
  return [findProduct(exchange, params.text("product_id")) ?? refuse(-1121, "Product not found")];
}

function ordersOf(call: AccountCall): SpotOrder[] {
  return marketsOf(call).flatMap((market) => [...call.account.in(market).orders.all.values()]);
}

function find({ exchange, account, id }: AccountCall): SpotOrder {
  const uuid = id.replace(/^client:/, "");
  if (!UUID_V4.test(uuid)) refuse(-1100, "Invalid order id");
  const named = new Params(uuid === id ? { orderId: String(numberOf(id)) } : { origClientOrderId: uuid });
  return exchange.spot.markets.flatMap((market) => account.in(market).orders.find(named) ?? []).at(0) ?? notFound();
}

/** Coinbase may forget an order that has ended without a fill. Here it always does. */
function isKept({ isOpen, filledLots }: SpotOrder): boolean {
  return isOpen || filledLots > 0;
}

function statusOf({ isOpen, workingTime }: SpotOrder): string {
  return isOpen ? (workingTime < 0 ? "active" : "open") : "done";
}

function orderOf(order: SpotOrder): object {
  const { market, trigger, ticks, isOpen } = order;
  return {
    id: uuidOf(order.id),
    client_oid: UUID_V4.test(order.clientId) ? order.clientId : undefined,
    product_id: productIdOf(market),
    side: order.side.toLowerCase(),
    ...(ticks > 0
      ? { type: "limit", price: market.priceText(ticks), time_in_force: order.timeInForce }
      : { type: "market" }),
    size: market.qtyText(order.lots),
    post_only: order.type === "LIMIT_MAKER",
    ...(trigger && {
      stop: (order.side === "SELL") === order.type.startsWith("STOP") ? "loss" : "entry",
      stop_price: market.priceText(trigger.stopTicks),
    }),
    created_at: isoOf(order.time),
    filled_size: market.qtyText(order.filledLots),
    executed_value: longText(order.filledQuote),
    fill_fees: longText(sumOf(fillsOf(order), feeOf)),
    status: statusOf(order),
    done_reason: isOpen ? undefined : order.status === "FILLED" ? "filled" : "canceled",
    settled: !isOpen,
  };
}

/** A purchase over Binance's protocol has paid its fee in the base asset, which these answers cannot say. */
function feeOf({ order: { market }, fee, feeAsset, ticks }: ClientFill<SpotOrder>): Amount {
  return feeAsset === market.quote ? fee : times(fee, market.price(ticks));
}

/** Money has 16 decimals. */
function longText(amount: Amount): string {
  return `${amountText(amount)}00000000`;
}
