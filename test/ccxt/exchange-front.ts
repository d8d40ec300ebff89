import { depthOf } from "../../src/exchange/market-views.ts";
import type { ConnectorSubject, Front } from "../../src/testing/desk/connected-desk.ts";
import { PRODUCTS } from "../../src/testing/desk/connected-desk.ts";
import { onTestFinished } from "../../src/testing/side-by-side.ts";
import type { TestAccount, TestExchange } from "../../src/testing/test-exchange.ts";
import type { Amount } from "../../src/venues/broker/amount.ts";
import { amountOf, amountText, over } from "../../src/venues/broker/amount.ts";
import type { Broker } from "../../src/venues/broker/broker.ts";
import type { ClientFill, ClientOrder } from "../../src/venues/broker/client-order.ts";
import type { Values } from "../../src/venues/broker/params.ts";
import { decimalOf } from "../../src/connectors/ccxt/amounts.ts";
import { CcxtConnector } from "../../src/connectors/ccxt/ccxt-connector.ts";
import type { Backing, Fault, Levels, LoopbackVenue } from "./loopback-venue.ts";
import { KEYS } from "./loopback-venue.ts";
import type { EXCHANGES } from "./setup.ts";
import { startVenue } from "./setup.ts";
import type { Order } from "./venue-model.ts";

// Loading ccxt holds up the process for seconds, in which the requests of a test that is under way would expire.
await import("ccxt");

const symbol = "ETHUSDT";

/** A subject of the connectors' contract: a dialect of ccxt, at `tradeswarm exchange` behind that dialect's protocol. */
export function behindFront(exchange: (typeof EXCHANGES)[number]): ConnectorSubject {
  return {
    exchange,
    product: exchange.endsWith("-perp") ? "usdm" : "spot",
    hasDeadMan: /okx|kraken/.test(exchange),
    front: async (backend) => {
      shortenArrival();
      return new ExchangeFront(await startVenue(exchange), backend);
    },
  };
}

const synchronize = Reflect.get(CcxtConnector.prototype, "synchronize");
let frontsOpen = 0;

/**
 * A lost order is given up after up to 130 s, which is too long to wait. Tests that run side by side share the
 * prototype, so it is restored only when the last of them ends.
 */
function shortenArrival(): void {
  frontsOpen++;
  CcxtConnector.prototype.synchronize = function (this: CcxtConnector) {
    return synchronize.call(Object.assign(this, { arrivalMs: 5_000 }));
  };
  onTestFinished(() => {
    frontsOpen--;
    if (frontsOpen === 0) CcxtConnector.prototype.synchronize = synchronize;
  });
}

/** Has a loopback venue take its matching, book, balances and faults from the exchange, whose ether it calls BTC. */
class ExchangeFront implements Front, Backing {
  readonly #venue: LoopbackVenue;
  readonly #backend: TestExchange;
  readonly #api: string;
  /** The venue's units of quantity in one coin. */
  readonly #units: bigint;
  /** The venue's orders by their client ids at the exchange. */
  readonly #orders = new Map<string, Order>();
  /** The ids of the movements that only turn a fee in coins into one in USDT. */
  readonly #feeSwaps = new Set<number>();
  #isMirroring = false;

  constructor(venue: LoopbackVenue, backend: TestExchange) {
    const { api, lot } = PRODUCTS[venue.isPerp ? "usdm" : "spot"];
    this.#venue = venue;
    this.#backend = backend;
    this.#api = api;
    this.#units = venue.exchange === "okx-perp" ? 100n : 1n;
    venue.grid = { tick: "0.01", lot };
    // About the exchange's minimum value.
    venue.minQty = venue.isPerp ? "0.002" : "0.0018";
    venue.backing = this;
    const timer = setInterval(() => this.refresh(), 20);
    onTestFinished(() => clearInterval(timer));
  }

  get isDeadManArmed(): boolean {
    return this.#venue.requests.some(({ body }) => /timeout\W+60\b/i.test(body));
  }

  get requestsOverLimit(): number {
    const { orders, ms } = this.#venue.orderLimit;
    return this.#venue.sent().filter(({ atMs }, i, all) => i >= orders && atMs - all[i - orders].atMs < ms).length;
  }

  adapt(scenario: string): string {
    return scenario.replace(this.#backend.url, this.#venue.address).replaceAll(/\bETH\b/g, "BTC");
  }

  keysFor({ apiKey, secret }: Pick<TestAccount, "apiKey" | "secret">): typeof KEYS {
    const key = this.#backend.server.keys.find(apiKey)!;
    this.#venue.mayWithdraw = key.permission === "withdraw";
    this.#venue.accountId = key.account === "default" ? "42" : "43";
    return secret === key.secret ? KEYS : { ...KEYS, secret: Buffer.alloc(64, secret).toString("base64") };
  }

  cutSockets(): void {
    this.#venue.cutSockets();
  }

  place(order: Order): void {
    if (this.#isMirroring) return;
    const { side, qty, stop, reduceOnly, isWaiting } = order;
    // Of a waiting stop, only the target of Coinbase's bracket is in the book.
    const [targetId, target] = [`${order.id}t`, this.#venue.exchange === "coinbase" ? stop?.target : undefined];
    const [id, price] = isWaiting ? [targetId, target] : [order.id, order.price];
    if (price === undefined) return;
    if (this.#orders.delete(targetId)) this.#enter("order.cancel", { origClientOrderId: targetId });
    const quantity = amountText(amountOf(qty) / this.#units);
    const body = stop ? "" : this.#venue.sent().at(-1)!.body;
    const type =
      price === "0"
        ? { type: "MARKET" }
        : { type: "LIMIT", price, timeInForce: /(?<![a-z\d])(?:ioc|fok)\b/i.exec(body)?.[0].toUpperCase() ?? "GTC" };
    this.#orders.set(id, order);
    this.#enter("order.place", {
      ...type,
      side: side.toUpperCase(),
      quantity,
      newClientOrderId: id,
      ...(reduceOnly === true && { reduceOnly: "true" }),
    });
  }

  cancel(order: Order): void {
    const [origClientOrderId] = [...this.#orders].find(([, each]) => each === order) ?? [];
    if (origClientOrderId === undefined) this.#venue.end(order);
    else this.#enter("order.cancel", { origClientOrderId });
  }

  faultOf(route: string): Fault | undefined {
    if (route !== this.#venue.orderRoute && !/cancel(?!.*after)/i.test(route)) return undefined;
    const { faults } = this.#backend.server;
    const name = `${this.#api}/order`;
    const limit = faults.take("429", name) ?? faults.take("418", name);
    if (limit) return { status: Number(limit.kind), headers: { "Retry-After": String(limit.ms / 1_000) } };
    const unknown = { status: 200, body: this.#venue.errors.timeout };
    if (faults.take("unknown-lost", name)) return unknown;
    if (faults.take("unknown-executed", name)) return { ...unknown, takesEffect: true };
    return faults.take("no-answer", name) && { takesEffect: true };
  }

  copiesOf(channel: string): number {
    const { faults } = this.#backend.server;
    const name = channel === "account" ? "user" : "@depth";
    return faults.take("skip-ids", name) ? 0 : faults.take("duplicates", name) ? 2 : 1;
  }

  refresh(): void {
    const venue = this.#venue;
    const market = this.#broker.findMarket(symbol)!;
    const { spot, usdm } = this.#backend.server.session.exchange.clients.get("default")!;
    const { fills, orders } = (venue.isPerp ? usdm! : spot).in(market);
    venue.grid = { tick: decimalOf(amountText(market.grid.tick)), lot: decimalOf(amountText(market.grid.lot)) };
    for (const order of orders.open.values()) this.#mirror(order);
    for (const fill of fills.slice(venue.fills.length)) {
      const isInCoins = fill.feeAsset !== "USDT" && /okx|bybit/.test(venue.exchange);
      const fee = amountText(isInCoins ? fill.fee : feeOf(fill));
      if (fill.feeAsset !== "USDT" && !isInCoins && fill.fee > 0n) {
        this.#backend.inject(`deposit asset=ETH amount=${amountText(fill.fee)}`);
        this.#backend.inject(`withdrawal asset=USDT amount=${fee}`);
        for (const { id } of spot.movements.slice(-2)) this.#feeSwaps.add(id);
      }
      venue.fill(
        this.#mirror(fill.order),
        this.#qtyText(market.qty(fill.lots)),
        fee,
        market.priceText(fill.ticks),
        isInCoins ? "BTC" : "USDT",
      );
    }
    for (const [id, order] of this.#orders) if (order.state === "open" && !orders.open.has(id)) venue.end(order);
    const moved = venue.isPerp
      ? usdm!.income
          .filter(({ type }) => type === "TRANSFER" || type === "INSURANCE_CLEAR")
          .map(({ amount, time }) => ({ asset: "USDT", change: amount, time }))
      : spot.movements.filter(({ id }) => !this.#feeSwaps.has(id));
    venue.transfers = moved.map(({ asset, change, time }) => ({
      asset: asset.replace("ETH", "BTC"),
      amount: amountText(change),
      timeMs: time,
    }));

    if (venue.isPerp) {
      const [{ qty, cost }] = usdm!.in(market).positions;
      venue.balances = { BTC: "0", USDT: amountText(usdm!.wallet) };
      venue.position = { qty: this.#qtyText(qty), price: amountText(over(cost, qty)) };
      venue.fundings = usdm!.income
        .filter(({ type }) => type === "FUNDING_FEE")
        .map(({ amount }, i) => venue.fundings.at(i) ?? { amount: amountText(amount), timeMs: venue.nowMs });
    } else {
      const [base, quote] = ["ETH", "USDT"].map((asset) => spot.balance(asset).free + spot.balance(asset).locked);
      venue.balances = { BTC: amountText(base), USDT: amountText(quote) };
    }

    const depth = depthOf(market, 100);
    const [bids, asks] = (["bids", "asks"] as const).map((side): Levels => {
      const before = new Map(venue.book[side]);
      const after = new Map(depth[side].map(([price, qty]) => [price, this.#qtyText(amountOf(qty))]));
      venue.book[side] = [...after];
      return [...new Set([...before.keys(), ...after.keys()])]
        .filter((price) => before.get(price) !== after.get(price))
        .map((price) => [price, after.get(price) ?? "0"]);
    });
    if (bids.length + asks.length > 0) venue.sendBook(bids, asks);
    venue.tradeAt(market.priceText(market.lastTicks));
  }

  /** Shows an order at the venue, also one that the owner or the exchange has placed. */
  #mirror({ clientId, side, market, ticks, lots }: ClientOrder): Order {
    this.#isMirroring = true;
    const order =
      this.#orders.get(clientId) ??
      this.#venue.place({ clientId: "", side, price: market.priceText(ticks), qty: this.#qtyText(market.qty(lots)) });
    this.#isMirroring = false;
    this.#orders.set(clientId, order);
    return order;
  }

  get #broker(): Broker {
    const { spot, usdm } = this.#backend.server.session.exchange;
    return this.#venue.isPerp ? usdm! : spot;
  }

  #qtyText(qty: Amount): string {
    return amountText(qty * this.#units);
  }

  #enter(action: "order.place" | "order.cancel", params: Values): void {
    const { session } = this.#backend.server;
    // An order that the exchange refuses ends unfilled.
    session.enter(this.#broker, { account: "default", action, params: { symbol, ...params } });
    this.refresh();
  }
}

/** Coinbase and Kraken charge in USDT, also where the exchange takes its fee from a purchase. */
function feeOf({ fee, feeAsset, ticks }: ClientFill<ClientOrder>): Amount {
  return feeAsset === "USDT" ? fee : (fee * BigInt(ticks)) / 100n;
}
