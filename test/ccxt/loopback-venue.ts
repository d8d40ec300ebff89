import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { WebSocket } from "ws";
import { WebSocketServer } from "ws";
import { decimalOf, onGrid, quotient } from "../../src/connectors/ccxt/amounts.ts";
import type { ExchangeSpec } from "../../src/connectors/connector.ts";
import { decimalSum } from "../../src/connectors/remote/exchange-amounts.ts";
import { onTestFinished } from "../../src/testing/side-by-side.ts";
import type { Fill, Order, Rule, Terms } from "./venue-model.ts";
import { BITCOIN, isReached } from "./venue-model.ts";

export const KEYS = {
  key: "canary-key",
  secret: Buffer.alloc(64, "canary").toString("base64"),
  passphrase: "canary-phrase",
};

export type Fields = Record<string, string>;
export type Levels = readonly (readonly [price: string, qty: string])[];

export type Channel = "book" | "trades" | "account" | "marks" | "funding" | "liquidations";

const CHANNELS: readonly (readonly [RegExp, Channel])[] = [
  [/book|level2/, "book"],
  [/trade/i, "trades"],
  [/^mark-price$|^tickers\./, "marks"],
  [/^funding-rate$/, "funding"],
  [/liquidation/i, "liquidations"],
];
const FUNDING_MS = 8 * 3_600_000;

export interface Request {
  /** Method and path. */
  readonly route: string;
  readonly url: string;
  readonly body: string;
  readonly headers: IncomingHttpHeaders;
  readonly params: Fields;
  readonly atMs: number;
}

/** Replaces one answer. Without a status the connection is cut. */
export interface Fault {
  readonly takesEffect?: boolean;
  readonly status?: number;
  readonly headers?: Fields;
  readonly body?: unknown;
}

/** A market that decides in place of the test. */
export interface Backing {
  /** Called again when a stop triggers. */
  place(order: Order): void;
  cancel(order: Order): void;
  /** Brings the venue up to date. */
  refresh(): void;
  faultOf(route: string): Fault | undefined;
  /** How often the next frame is sent. */
  copiesOf(channel: string): number;
}

/** One account and the market BTC/USDT on loopback. Subclasses speak an exchange's protocol; tests decide what fills. */
export abstract class LoopbackVenue {
  abstract readonly orderRoute: string;
  /** The exchange's limit, or ccxt's figure where it publishes none. */
  abstract readonly orderLimit: Readonly<Record<"orders" | "ms", number>>;
  /** Bodies of failures with HTTP 200. A rule without one is not enforced. */
  abstract readonly errors: Readonly<Record<"funds" | "timeout" | "duplicate", object> & Partial<Record<Rule, object>>>;
  readonly exchange: string;
  readonly isPerp: boolean;
  readonly requests: Request[] = [];
  readonly orders: Order[] = [];
  readonly fills: Fill[] = [];
  readonly faults = new Map<string, Fault>();
  /** Fixed answers by route. */
  readonly answers = new Map<string, unknown>();
  readonly subscribers = new Map<Channel, WebSocket>();
  /** The channels whose subscriptions are refused. */
  readonly refused = new Set<Channel>();
  /** Every subscription that was asked for. */
  readonly asked: Channel[] = [];
  readonly book = { bids: [["100", "2"]] as Levels, asks: [["101", "3"]] as Levels };
  balances = { BTC: "1.5", USDT: "1000.12345678" };
  /** In the exchange's unit; negative if short. */
  position = { qty: "0", price: "100.7" };
  /** In USDT; negative if paid. */
  readonly dividends: { readonly amount: string; readonly timeMs: number }[] = [];
  fundings: { readonly amount: string; readonly timeMs: number }[] = [];
  /** Deposits, and negative ones. */
  transfers: { readonly asset: string; readonly amount: string; readonly timeMs: number }[] = [];
  grid: Record<"tick" | "lot", string>;
  minQty = "0.00001";
  last = "100.5";
  /** The middle of the book if left out. */
  mark: string | undefined;
  isHalted = false;
  mayTrade = true;
  accountId = "42";
  backing: Backing | undefined;
  address = "";
  aheadMs = 0;
  mayWithdraw = false;
  /** Frames are numbered, and not sent. */
  isLosing = false;
  /** New connections are cut at once. */
  isDown = false;

  constructor(exchange: string) {
    this.exchange = exchange;
    this.isPerp = exchange.endsWith("-perp");
    this.grid = BITCOIN[exchange];
  }

  /** Sends the book, or a change of it. */
  abstract sendBook(bids?: Levels, asks?: Levels): void;
  /** A taker buys 1 at 101. */
  abstract sendTrade(id: number, timeMs: number): void;
  /** Sends a perpetual's mark price and funding rate. It happens at their subscription, and then each second. */
  sendStatistics?(kind: "first" | "next"): void;
  /** Liquidates a long of 2 at 99.04 and then a short of 3 at 102, in the exchange's unit and in one frame. */
  sendLiquidations?(timeMs: number): void;
  protected abstract answer(request: Request): unknown;
  protected abstract onFrame(frame: never, socket: WebSocket): void;
  protected abstract report(order: Order, fill?: Fill): void;

  get nowMs(): number {
    return Date.now() + this.aheadMs;
  }

  get spec(): ExchangeSpec {
    return {
      name: "X",
      exchange: this.exchange,
      address: this.address,
      instruments: [{ symbol: "BTCUSDT", base: "BTC", quote: "USDT" }],
    };
  }

  get open(): Order[] {
    return this.orders.filter(({ state }) => state === "open");
  }

  get markPrice(): string {
    const [bid, ask] = [this.book.bids, this.book.asks].map((levels) => Number(levels.at(0)?.[0] ?? this.last));
    return this.mark ?? ((bid + ask) / 2).toFixed(2);
  }

  get nextFundingMs(): number {
    return Math.ceil(this.nowMs / FUNDING_MS) * FUNDING_MS;
  }

  get band(): Record<"buyLmt" | "sellLmt", string> {
    const { band } = BITCOIN[this.exchange];
    const [bid, ask] = [this.book.bids, this.book.asks].map((levels) => Number(levels.at(0)?.[0] ?? this.last));
    const edge = (way: number): string =>
      band === undefined
        ? ""
        : onGrid((((bid + ask) / 2) * (1 + way * band)).toFixed(8), this.grid.tick, way > 0 ? "down" : "up");
    return { buyLmt: edge(1), sellLmt: edge(-1) };
  }

  async start(): Promise<this> {
    const server = createServer((request, response) => void this.#serve(request, response)).listen(0, "127.0.0.1");
    const sockets = new WebSocketServer({ server }).on("connection", (socket) =>
      socket.on("message", (data: Buffer) =>
        String(data) === "ping" ? socket.send("pong") : this.onFrame(JSON.parse(String(data)) as never, socket),
      ),
    );
    server.on("connection", (socket) => {
      if (this.isDown) socket.destroy();
    });
    await once(server, "listening");
    this.address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const statistics = setInterval(() => this.sendStatistics?.("next"), 1_000);
    onTestFinished(() => {
      clearInterval(statistics);
      for (const socket of sockets.clients) socket.terminate();
      server.close().closeAllConnections();
    });
    return this;
  }

  sent(route = this.orderRoute): Request[] {
    return this.requests.filter((request) => request.route === route);
  }

  place(terms: Terms): Order {
    const order: Order = {
      ...terms,
      side: terms.side.toLowerCase(),
      id: String(1_000 + this.orders.length),
      filled: "0",
      state: "open",
      timeMs: this.nowMs,
      isWaiting: terms.stop !== undefined,
    };
    this.orders.push(order);
    this.report(order);
    this.backing?.place(order);
    return order;
  }

  /** Sets the last price, which may trigger stops. */
  tradeAt(price: string): void {
    this.last = price;
    for (const order of this.open) {
      if (!order.isWaiting || !isReached(order, price)) continue;
      order.isWaiting = false;
      this.report(order);
      this.backing?.place(order);
    }
  }

  fill(order: Order, qty: string, fee: string, price = order.price, feeAsset = "USDT"): void {
    const fill = { id: String(5_000 + this.fills.length), order, price, qty, fee, feeAsset, timeMs: this.nowMs };
    this.fills.push(fill);
    order.isWaiting = false;
    order.filled = decimalSum(order.filled, qty);
    if (Number(order.filled) === Number(order.qty)) order.state = "filled";
    this.report(order, fill);
  }

  end(order: Order): void {
    order.state = "canceled";
    this.report(order);
  }

  cutSockets(): void {
    for (const socket of this.subscribers.values()) socket.terminate();
  }

  /** Adds a best bid. */
  bid(price: string, qty: string): void {
    this.book.bids = [[price, qty], ...this.book.bids];
    this.sendBook([[price, qty]]);
  }

  /** Places an order that keeps the rules. @returns the answer */
  protected admit(terms: Terms, acknowledge: (id: string) => object): object {
    const { side, price, stop, reduceOnly = false } = terms;
    const [isBuy, { buyLmt, sellLmt }] = [/buy/i.test(side), this.band];
    const qty = this.exchange === "okx-perp" ? quotient(terms.qty, "100") : terms.qty;
    const isOff = (value: string, step: string): boolean => onGrid(value, step, "down") !== decimalOf(value);
    const locked = this.open
      .filter((order) => order.side === "sell")
      .flatMap((order) => [order.qty, `-${order.filled}`]);
    const broken: Record<Rule, boolean> = {
      grid: isOff(qty, this.grid.lot) || [price, stop?.trigger ?? "0"].some((each) => isOff(each, this.grid.tick)),
      notional: !reduceOnly && Number(qty) * Number(stop?.trigger ?? price) < BITCOIN[this.exchange].minNotional,
      band: !stop && buyLmt !== "" && (isBuy ? Number(price) > Number(buyLmt) : Number(price) < Number(sellLmt)),
      trigger: isReached(terms, this.last),
      reduceOnly: reduceOnly && Number(this.position.qty) * (isBuy ? -1 : 1) <= 0,
      // Only a backing keeps the balances up to date.
      funds:
        this.backing !== undefined &&
        !this.isPerp &&
        !isBuy &&
        Number(decimalSum(qty, ...locked)) > Number(this.balances.BTC),
    };
    const rule = (Object.keys(broken) as Rule[]).find((each) => broken[each] && each in this.errors);
    return rule === undefined ? acknowledge(this.place(terms).id) : this.errors[rule]!;
  }

  protected cancel(id: string): boolean {
    const order = this.open.find((each) => each.id === id);
    if (order === undefined) return false;
    if (this.backing) this.backing.cancel(order);
    else this.end(order);
    return true;
  }

  protected refuses(name: string): boolean {
    this.asked.push(channelOf(name));
    return this.refused.has(channelOf(name));
  }

  protected subscribe(name: string, socket: WebSocket): void {
    const channel = channelOf(name);
    this.subscribers.set(channel, socket);
    if (channel === "book") this.sendBook();
    if (channel === "marks" || channel === "funding") this.sendStatistics?.("first");
  }

  /** A backing's faults are for the channels of trading, so statistics go past it. */
  protected publish(channel: Channel, frame: object): void {
    this.subscribers.get(channel)?.send(JSON.stringify(frame));
  }

  protected push(channel: "book" | "trades" | "account", frame: object): void {
    for (let copies = this.isLosing ? 0 : (this.backing?.copiesOf(channel) ?? 1); copies > 0; copies--)
      this.subscribers.get(channel)?.send(JSON.stringify(frame));
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = "", headers } = incoming;
    const [body, { pathname, search }] = [await text(incoming), new URL(url, this.address)];
    const params = /^[[{]/.test(body)
      ? (JSON.parse(body) as Fields)
      : Object.fromEntries(new URLSearchParams(search + body));
    const request = { route: `${method} ${pathname}`, url, body, headers, params, atMs: performance.now() };
    this.backing?.refresh();
    const fault = this.faults.get(request.route) ??
      this.backing?.faultOf(request.route) ?? { takesEffect: true, status: 200 };
    this.faults.delete(request.route);
    this.requests.push(request);
    const answer = fault.takesEffect === true ? (this.answers.get(request.route) ?? this.answer(request)) : {};
    if (fault.status === undefined) response.destroy();
    else
      response
        .writeHead(answer === undefined ? 404 : fault.status, fault.headers)
        .end(JSON.stringify(fault.body ?? answer));
  }
}

function channelOf(name: string): Channel {
  return CHANNELS.find(([names]) => names.test(name))?.[1] ?? "account";
}

/** One page, newest first, and the offset of the next one if there is any. */
export function pageOf<Row>(rows: readonly Row[], limit: number, offset = "0"): [rows: Row[], next: string] {
  const end = Number(offset) + limit;
  return [rows.toReversed().slice(Number(offset), end), end < rows.length ? String(end) : ""];
}
