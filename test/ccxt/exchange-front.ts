import { onTestFinished, vi } from "vitest";
import { depthOf } from "../../src/server/exchange/market-views.ts";
import type { ConnectorSubject, Front } from "../../src/testing/desk/connected-desk.ts";
import { PRODUCTS } from "../../src/testing/desk/connected-desk.ts";
import type { TestAccount, TestExchange } from "../../src/testing/test-exchange.ts";
import type { Amount } from "../../src/venues/broker/amount.ts";
import { amountOf, amountText, over, sumOf } from "../../src/venues/broker/amount.ts";
import type { Broker } from "../../src/venues/broker/broker.ts";
import type { ClientFill, ClientOrder } from "../../src/venues/broker/client-order.ts";
import { CcxtConnector } from "../../src/venues/ccxt/ccxt-connector.ts";
import type { Backing, Fault, Fields, Levels, LoopbackVenue, Order } from "./loopback-venue.ts";
import { KEYS } from "./loopback-venue.ts";
import type { EXCHANGES } from "./setup.ts";
import { startVenue } from "./setup.ts";

const symbol = "ETHUSDT";

/** A subject of the connectors' contract: a dialect of ccxt, at `tradeswarm exchange` behind that dialect's protocol. */
export function behindFront(exchange: (typeof EXCHANGES)[number]): ConnectorSubject {
  return {
    exchange,
    product: exchange.endsWith("-perp") ? "usdm" : "spot",
    hasDeadMan: /okx|kraken/.test(exchange),
    front: async (backend) => {
      // A lost order is given up after up to 130 s, which is too long to wait.
      const synchronize = Reflect.get(CcxtConnector.prototype, "synchronize");
      vi.spyOn(CcxtConnector.prototype, "synchronize").mockImplementation(function (this: CcxtConnector) {
        return synchronize.call(Object.assign(this, { arrivalMs: 5_000 }));
      });
      return new ExchangeFront(await startVenue(exchange), backend);
    },
  };
}

/** Has a loopback venue take its matching, book, balances and faults from the exchange, whose ether it calls BTC. */
class ExchangeFront implements Front, Backing {
  readonly #venue: LoopbackVenue;
  readonly #backend: TestExchange;
  readonly #api: string;
  /** The venue's units of quantity in one coin. */
  readonly #units: bigint;

  constructor(venue: LoopbackVenue, backend: TestExchange) {
    const { api, lot } = PRODUCTS[venue.isPerp ? "usdm" : "spot"];
    this.#venue = venue;
    this.#backend = backend;
    this.#api = api;
    this.#units = venue.exchange === "okx-perp" ? 100n : 1n;
    venue.grid = { tick: "0.01", lot };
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

  place({ id, side, price, qty }: Order): void {
    const quantity = amountText(amountOf(qty) / this.#units);
    const timeInForce = /ioc/i.test(this.#venue.sent().at(-1)!.body) ? "IOC" : "GTC";
    this.#enter("order.place", { type: "LIMIT", timeInForce, side, price, quantity, newClientOrderId: id });
  }

  cancel({ id }: Order): void {
    this.#enter("order.cancel", { origClientOrderId: id });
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
    for (const fill of fills.slice(venue.fills.length)) {
      const order = venue.orders.find(({ id }) => id === fill.order.clientId)!;
      venue.fill(order, this.#qtyText(market.qty(fill.lots)), amountText(feeOf(fill)), market.priceText(fill.ticks));
    }
    for (const order of venue.open) if (!orders.open.has(order.id)) venue.end(order);

    if (venue.isPerp) {
      const [{ qty, cost }] = usdm!.in(market).positions;
      venue.balances = { BTC: "0", USDT: amountText(usdm!.wallet) };
      venue.position = { qty: this.#qtyText(qty), price: amountText(over(cost, qty)) };
      venue.fundings = usdm!.income
        .filter(({ type }) => type === "FUNDING_FEE")
        .map(({ amount }, i) => venue.fundings.at(i) ?? { amount: amountText(amount), timeMs: venue.nowMs });
    } else {
      const [base, quote] = ["ETH", "USDT"].map((asset) => spot.balance(asset).free + spot.balance(asset).locked);
      const buys = spot.in(market).fills.filter(({ order }) => order.side === "BUY");
      venue.balances = {
        BTC: amountText(base + sumOf(buys, ({ fee }) => fee)),
        USDT: amountText(quote - sumOf(buys, feeOf)),
      };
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
  }

  get #broker(): Broker {
    const { spot, usdm } = this.#backend.server.session.exchange;
    return this.#venue.isPerp ? usdm! : spot;
  }

  #qtyText(qty: Amount): string {
    return amountText(qty * this.#units);
  }

  #enter(action: "order.place" | "order.cancel", params: Fields): void {
    const { session } = this.#backend.server;
    const answer = session.enter(this.#broker, { account: "default", action, params: { symbol, ...params } });
    if (answer instanceof Error) throw answer;
    this.refresh();
  }
}

/** The venues charge in USDT, also where the exchange takes its fee from a purchase. */
function feeOf({ fee, feeAsset, ticks }: ClientFill<ClientOrder>): Amount {
  return feeAsset === "USDT" ? fee : (fee * BigInt(ticks)) / 100n;
}
