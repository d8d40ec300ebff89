import { once } from "node:events";
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import type { WebSocket } from "ws";
import { WebSocketServer } from "ws";
import type { ExchangeSpec } from "../../src/venues/connector.ts";
import { decimalSum } from "../../src/venues/remote/exchange-amounts.ts";

export const KEYS = {
  key: "canary-key",
  secret: Buffer.alloc(64, "canary").toString("base64"),
  passphrase: "canary-phrase",
};

export type Fields = Record<string, string>;
export type Levels = readonly (readonly [price: string, qty: string])[];

export interface Request {
  /** Method and path. */
  readonly route: string;
  readonly url: string;
  readonly body: string;
  readonly headers: IncomingHttpHeaders;
  readonly params: Fields;
  readonly atMs: number;
}

/** Quantities are in the exchange's unit. */
export interface Order {
  readonly id: string;
  readonly clientId: string;
  readonly side: string;
  readonly price: string;
  readonly qty: string;
  filled: string;
  state: "open" | "filled" | "canceled";
}

export interface Fill {
  readonly id: string;
  readonly order: Order;
  readonly price: string;
  readonly qty: string;
  /** In USDT; positive if charged. */
  readonly fee: string;
  readonly timeMs: number;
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
  /** Bodies of failures with HTTP 200. */
  abstract readonly errors: Readonly<Record<"funds" | "timeout" | "duplicate", object>>;
  readonly exchange: string;
  readonly isPerp: boolean;
  readonly requests: Request[] = [];
  readonly orders: Order[] = [];
  readonly fills: Fill[] = [];
  readonly faults = new Map<string, Fault>();
  /** Fixed answers by route. */
  readonly answers = new Map<string, unknown>();
  readonly subscribers = new Map<"book" | "trades" | "account", WebSocket>();
  readonly book = { bids: [["100", "2"]] as Levels, asks: [["101", "3"]] as Levels };
  balances = { BTC: "1.5", USDT: "1000.12345678" };
  /** In the exchange's unit; negative if short. */
  position = { qty: "0", price: "100.7" };
  /** In USDT; negative if paid. */
  fundings: { readonly amount: string; readonly timeMs: number }[] = [];
  grid = { tick: "0.1", lot: "0.0001" };
  accountId = "42";
  backing: Backing | undefined;
  address = "";
  aheadMs = 0;
  mayWithdraw = false;
  /** Frames are numbered, and not sent. */
  isLosing = false;

  constructor(exchange: string) {
    this.exchange = exchange;
    this.isPerp = exchange.endsWith("-perp");
  }

  /** Sends the book, or a change of it. */
  abstract sendBook(bids?: Levels, asks?: Levels): void;
  /** A taker buys 1 at 101. */
  abstract sendTrade(id: number, timeMs: number): void;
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

  async start(): Promise<this> {
    const server = createServer((request, response) => void this.#serve(request, response)).listen(0, "127.0.0.1");
    const sockets = new WebSocketServer({ server }).on("connection", (socket) =>
      socket.on("message", (data: Buffer) =>
        String(data) === "ping" ? socket.send("pong") : this.onFrame(JSON.parse(String(data)) as never, socket),
      ),
    );
    await once(server, "listening");
    this.address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    onTestFinished(() => {
      for (const socket of sockets.clients) socket.terminate();
      server.close().closeAllConnections();
    });
    return this;
  }

  sent(route = this.orderRoute): Request[] {
    return this.requests.filter((request) => request.route === route);
  }

  place(terms: Pick<Order, "clientId" | "side" | "price" | "qty">): Order {
    const order: Order = {
      ...terms,
      side: terms.side.toLowerCase(),
      id: String(1_000 + this.orders.length),
      filled: "0",
      state: "open",
    };
    this.orders.push(order);
    this.report(order);
    this.backing?.place(order);
    return order;
  }

  fill(order: Order, qty: string, fee: string, price = order.price): void {
    const fill = { id: String(5_000 + this.fills.length), order, price, qty, fee, timeMs: this.nowMs };
    this.fills.push(fill);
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

  protected cancel(id: string): boolean {
    const order = this.open.find((each) => each.id === id);
    if (order === undefined) return false;
    if (this.backing) this.backing.cancel(order);
    else this.end(order);
    return true;
  }

  protected subscribe(name: string, socket: WebSocket): void {
    const channel = /book|level2/.test(name) ? "book" : /trade/i.test(name) ? "trades" : "account";
    this.subscribers.set(channel, socket);
    if (channel === "book") this.sendBook();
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

/** One page, newest first, and the offset of the next one if there is any. */
export function pageOf<Row>(rows: readonly Row[], limit: number, offset = "0"): [rows: Row[], next: string] {
  const end = Number(offset) + limit;
  return [rows.toReversed().slice(Number(offset), end), end < rows.length ? String(end) : ""];
}
