import { z } from "zod";
import type {
  AccountFacts,
  AccountListener,
  ExchangeFill,
  ExchangeOrder,
  ExchangeOrderRequest,
  InstrumentFilters,
  OrderReference,
  OrderWay,
  PriceBand,
} from "../../connector.ts";
import type { BinanceOrder } from "./answers.ts";
import {
  amountField,
  fillAnswer,
  legsAnswer,
  NO_SUCH_ORDER,
  NOTHING_TO_CANCEL,
  orderAnswer,
  PAGE_ROWS,
  restrictionsAnswer,
} from "./answers.ts";
import { submitCarrying } from "./carrying-entry.ts";
import type { BinanceMarket, Listing } from "./listings.ts";
import { NO_SUCH_SYMBOL, readListings, stopLimitOf } from "./listings.ts";
import type { BinanceRest, Query } from "./rest.ts";
import { RECV_WINDOW_MS } from "./rest.ts";
import type { UserSocket } from "./user-socket.ts";
import { repeatedPage } from "../../repeated-page.ts";
import { withFeeRates } from "../../remote/fee-rates.ts";

const FEES_MS = 3_600_000;

export type FeeRates = Pick<InstrumentFilters, "makerFee" | "takerFee">;

/** Shows the parts of each stop as one order. */
export interface BinanceStops {
  submit(order: ExchangeOrderRequest, limitPrice: string | undefined): Promise<ExchangeOrder>;
  cancel(symbol: string, clientOrderId: string): Promise<ExchangeOrder | undefined>;
  find(symbol: string, clientOrderId: string): Promise<ExchangeOrder | undefined>;
  /** All open orders, given a way to list the ordinary ones. */
  withOpen(listOrders: () => Promise<BinanceOrder[]>, symbol: string | undefined): Promise<ExchangeOrder[]>;
}

export interface BinanceConnectorOptions {
  readonly rest: BinanceRest;
  readonly symbols: readonly string[];
  readonly userStream: string;
  /** Where a key's permissions are listed. Testnets have no such address, and no withdrawals. */
  readonly wallet: string | undefined;
  /** False if orders go by FIX, whose session would take a move for the end of its order. */
  readonly movesOrders: boolean;
  /** The address of the WebSocket API; undefined if orders are not to go that way. */
  readonly orderSocket: string | undefined;
}

/** How spot and USD-M differ in the requests that both have. */
export interface BinanceDialect {
  readonly market: BinanceMarket;
  /** The permission that a key needs. */
  readonly tradingRight: string;
  readonly postOnly: { readonly type: string; readonly timeInForce?: string };
  readonly cancelAllPath: string;
  readonly fillsPath: string;
  /** The longest span of one request for fills. */
  readonly fillsSpanMs: number;
  readonly pricePath: string;
  readonly weights: Readonly<Record<"submit" | "order" | "openOrders" | "allOpenOrders" | "fills" | "connect", number>>;
}

/** What Binance's spot and USD-M connectors have in common. */
export abstract class BinanceConnector {
  /** The request's window, and then the time for which Binance waits for its matching engine. */
  readonly arrivalMs = RECV_WINDOW_MS + 10_000;
  readonly refusesLateOrders = true;
  protected abstract readonly dialect: BinanceDialect;
  protected abstract readonly stops: BinanceStops;
  protected readonly options: BinanceConnectorOptions;
  protected readonly rest: BinanceRest;
  protected socket: UserSocket | undefined;
  #listings: ReadonlyMap<string, Listing> = new Map();
  /** By quote asset. */
  readonly #fees = new Map<string, FeeRates>();
  #feesMs = -Infinity;
  #listener: AccountListener | undefined;

  constructor(options: BinanceConnectorOptions) {
    this.options = options;
    this.rest = options.rest;
  }

  nowMs(): number {
    return this.rest.budget.nowMs;
  }

  synchronize(): Promise<void> {
    return this.rest.synchronize();
  }

  async filters(): Promise<readonly InstrumentFilters[]> {
    const listings = await readListings(this.rest, this.dialect.market, this.options.symbols);
    this.#listings = new Map(listings.map((listing) => [listing.filters.symbol, listing]));
    if (performance.now() - this.#feesMs > FEES_MS) {
      this.#feesMs = performance.now();
      // A request weighs 20, so one symbol stands for all of its quote asset.
      for (const [quote, [{ filters }]] of Map.groupBy(listings, (listing) => listing.filters.quote)) {
        const rates = await this.feeRates(filters.symbol).catch(() => undefined);
        if (rates !== undefined) this.#fees.set(quote, rates);
      }
    }
    return listings.map(({ filters, requests, moves }) =>
      withFeeRates({ ...filters, ...requests, ...(this.options.movesOrders && moves) }, this.#fees.get(filters.quote)),
    );
  }

  async band(symbol: string): Promise<PriceBand | undefined> {
    const band = this.#listings.get(symbol)?.band;
    if (band === undefined) return undefined;
    const price = Number(await this.bandCenter(symbol));
    return price > 0
      ? { lowestSell: (price * band.down).toFixed(12), highestBuy: (price * band.up).toFixed(12) }
      : undefined;
  }

  submit(order: ExchangeOrderRequest): Promise<ExchangeOrder> {
    const { symbol, clientOrderId, side, price, qty, timeInForce, cancelsOwn, reduceOnly, isExit, stop } = order;
    if (stop !== undefined) return this.stops.submit(order, stopLimitOf(order, this.#listings.get(symbol)));
    if (order.carries !== undefined) return submitCarrying(this.rest, order, this.#listings.get(symbol));
    const { postOnly } = this.dialect;
    const query = {
      symbol,
      side: side === "buy" ? "BUY" : "SELL",
      type: timeInForce === "postOnly" ? postOnly.type : "LIMIT",
      timeInForce: timeInForce === "postOnly" ? postOnly.timeInForce : timeInForce,
      price,
      quantity: qty,
      newClientOrderId: clientOrderId,
      reduceOnly: reduceOnly && "true",
      newOrderRespType: "RESULT",
      selfTradePreventionMode: cancelsOwn ? "EXPIRE_MAKER" : order.sparesOwn && "EXPIRE_TAKER",
    };
    return this.rest.send(
      {
        method: "POST",
        path: "order",
        socketMethod: "order.place",
        query,
        weight: this.dialect.weights.submit,
        kind: cancelsOwn || isExit ? "exit" : "order",
      },
      orderAnswer,
    );
  }

  async cancel(order: OrderReference): Promise<ExchangeOrder | undefined> {
    if (order.isStop === true && order.clientOrderId !== undefined)
      return this.stops.cancel(order.symbol, order.clientOrderId);
    const canceled = await this.rest.send(
      {
        method: "DELETE",
        path: "order",
        socketMethod: "order.cancel",
        query: queryOf(order),
        weight: 1,
        kind: "cancel",
        needsOpenOrder: true,
      },
      legsAnswer,
    );
    // The answer for an entry also has the stop that it carried.
    return canceled.find(({ isStop }) => isStop !== true) ?? canceled[0];
  }

  async cancelAll(symbol: string): Promise<void> {
    const path = this.dialect.cancelAllPath;
    await this.rest.send(
      { method: "DELETE", path, query: { symbol }, weight: 1, kind: "cancel", absentCodes: NOTHING_TO_CANCEL },
      z.unknown(),
    );
  }

  async order(order: OrderReference): Promise<ExchangeOrder | undefined> {
    if (order.isStop === true && order.clientOrderId !== undefined)
      return this.stops.find(order.symbol, order.clientOrderId);
    const found = await this.findOrder(order);
    return found?.isLeg === true ? this.stops.find(found.symbol, found.clientOrderId) : found;
  }

  openOrders(symbol?: string): Promise<readonly ExchangeOrder[]> {
    const weight = this.dialect.weights[symbol === undefined ? "allOpenOrders" : "openOrders"];
    return this.stops.withOpen(
      () => this.rest.send({ path: "openOrders", query: { symbol }, weight }, orderAnswer.array()),
      symbol,
    );
  }

  allOpenOrders(): Promise<readonly ExchangeOrder[]> {
    return this.openOrders();
  }

  async feePrices(): Promise<ReadonlyMap<string, string>> {
    const prices = new Map<string, string>();
    for (const quote of new Set(Array.from(this.#listings.values(), ({ filters }) => filters.quote))) {
      const ticker = await this.rest.send(
        {
          path: this.dialect.pricePath,
          query: { symbol: `BNB${quote}` },
          weight: 2,
          security: "none",
          absentCodes: [NO_SUCH_SYMBOL],
        },
        z.object({ price: amountField }).optional(),
      );
      if (ticker !== undefined) prices.set(`BNB/${quote}`, ticker.price);
    }
    return prices;
  }

  keepTo(way: OrderWay | undefined): Promise<void> {
    return this.rest.keepTo(way);
  }

  close(): Promise<void> {
    this.rest.close();
    this.socket?.end("closed");
    return Promise.resolve();
  }

  protected abstract feeRates(symbol: string): Promise<FeeRates>;

  protected abstract bandCenter(symbol: string): Promise<string>;

  /** Only a process that is going to trade listens, so `listen` calls this. It does not wait, since REST serves meanwhile. */
  protected openOrderSocket(listener: AccountListener): void {
    const { orderSocket: url, symbols } = this.options;
    if (url === undefined) return;
    const { weights } = this.dialect;
    const probe = {
      path: "order",
      socketMethod: "order.status",
      // No order of ours has such an id.
      query: { symbol: symbols[0], origClientOrderId: "socket-probe" },
      weight: weights.order,
      absentCodes: [...NO_SUCH_ORDER, NO_SUCH_SYMBOL],
    };
    this.#listener = listener;
    this.rest.openSocket({ url, weight: weights.connect, probe }, (text) => this.#listener?.onNotice?.(text));
  }

  protected findOrder(order: OrderReference): Promise<BinanceOrder | undefined> {
    return this.rest.send(
      { path: "order", query: queryOf(order), weight: this.dialect.weights.order, absentCodes: NO_SUCH_ORDER },
      orderAnswer.optional(),
    );
  }

  /** As of the last call of `filters`. */
  protected get listings(): readonly Listing[] {
    return [...this.#listings.values()];
  }

  protected async rules(): Promise<Omit<AccountFacts, "account">> {
    const { wallet } = this.options;
    const { tradingRight } = this.dialect;
    const instruments = await this.filters();
    if (wallet === undefined) return { withdrawalRights: [], instruments };
    const rights = await this.rest.send(
      { path: `${wallet}/sapi/v1/account/apiRestrictions`, weight: 1 },
      z.looseObject({ enableWithdrawals: z.boolean() }),
    );
    const forbidden = rights[tradingRight] === false ? [`the key cannot trade: it lacks ${tradingRight}`] : undefined;
    return { withdrawalRights: restrictionsAnswer.parse(rights), forbidden, instruments };
  }

  protected fillsPage(query: Query): Promise<ExchangeFill[]> {
    const { fillsPath: path, weights } = this.dialect;
    return this.rest.send({ path, query: { ...query, limit: PAGE_ROWS }, weight: weights.fills }, fillAnswer.array());
  }

  /** The fills from an id or a time on: by spans of time until a page is full, and from there by ids. */
  protected async fillsFrom(
    query: Query,
    first: { readonly fromId?: string; readonly startTime?: number },
  ): Promise<ExchangeFill[]> {
    const fills = new Map<string, ExchangeFill>();
    for (let from = first; ;) {
      const nextMs = (from.startTime ?? Infinity) + this.dialect.fillsSpanMs;
      const endTime = nextMs < this.nowMs() ? nextMs - 1 : undefined;
      const page = await this.fillsPage({ ...query, ...from, endTime });
      const known = fills.size;
      for (const fill of page) fills.set(`${fill.fillId} ${fill.orderId}`, fill);
      if (page.length >= PAGE_ROWS && fills.size === known) throw repeatedPage();
      // Pages overlap by one trade, since both of its sides may be the account's.
      if (page.length >= PAGE_ROWS) from = { fromId: page[PAGE_ROWS - 1].fillId };
      else if (endTime === undefined) return [...fills.values()];
      else from = { startTime: nextMs };
    }
  }
}

function queryOf({ symbol, orderId, clientOrderId }: OrderReference): Query {
  return orderId === undefined
    ? { symbol, origClientOrderId: clientOrderId }
    : { symbol, orderId: orderId.split("+")[0] };
}
