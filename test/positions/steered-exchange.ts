import { setTimeout } from "node:timers/promises";
import type { Body, TestAccount } from "../../src/testing/test-exchange.ts";
import { TestExchange } from "../../src/testing/test-exchange.ts";
import type { MarketEvidence } from "./judge/evidence.ts";
import type { OwnerAct } from "./judge/steps.ts";
import { FEE_RATE, LISTED_PRICES, LOT, NOTIONAL_MIN, OWNER_STOP_SHARE } from "./judge/steps.ts";

const PRODUCTS = { spot: { api: "/api/v3", fills: "myTrades" }, usdm: { api: "/fapi/v1", fills: "userTrades" } };
type Product = keyof typeof PRODUCTS;

const SYMBOLS = Object.keys(LISTED_PRICES);
const OWNER = "web";
const DEEP_QTY = 30;
const PAGE_ROWS = 1_000;
const TICK = 0.01;
/** Just inside the 5% that the exchange allows. */
const MARK_BAND = 0.0499;
const THIN_QTY = 0.07;
const TRADE_EVERY_MS = 600;

/** The local exchange, with a dealer who quotes given prices a tick wide, and a customer who keeps trading there. */
export class SteeredExchange {
  readonly exchange: TestExchange;
  /** The desks' account. */
  readonly account: TestAccount;
  readonly #product: Product;
  readonly prices = { ...LISTED_PRICES };
  readonly #dealer: TestAccount;
  readonly #customer: TestAccount;
  readonly #pulse = setInterval(() => void this.#inTurn(() => this.#trade()).catch(() => undefined), TRADE_EVERY_MS);
  /** A failure stays here, and reaches whoever takes the next turn. */
  #turn = Promise.resolve();
  #quotedQty = DEEP_QTY;
  #ownerOrders = 0;

  static async start(
    product: Product,
    holds: Readonly<Record<string, number>> = { USDT: 100_000 },
    { madeUpPast = false } = {},
  ): Promise<SteeredExchange> {
    const exchange = await TestExchange.start({
      limits: 100,
      fixPort: 0,
      holds: Object.fromEntries(Object.entries(holds).map(([asset, amount]) => [asset, String(amount)])),
      edit: () => scenarioText({ madeUpPast }),
    });
    const steered = new SteeredExchange(exchange, product);
    for (const symbol of SYMBOLS) await steered.move(symbol, LISTED_PRICES[symbol]);
    return steered;
  }

  private constructor(exchange: TestExchange, product: Product) {
    this.exchange = exchange;
    this.account = exchange.account();
    this.#product = product;
    this.#dealer = exchange.account("dealer");
    this.#customer = exchange.account("customer");
  }

  /** Quotes the far side first, so that the book is never empty. Contracts are marked by spot, which moves along. */
  move(symbol: string, price: number): Promise<void> {
    return this.#inTurn(async () => {
      if (!this.isOpen(symbol)) return;
      await this.#markComesNear(symbol, price);
      const sides = price > this.prices[symbol] ? ["SELL", "BUY"] : ["BUY", "SELL"];
      this.prices[symbol] = price;
      for (const { api } of new Set([PRODUCTS.spot, PRODUCTS[this.#product]])) {
        const old = await ask(this.#dealer, `GET ${api}/openOrders`, { symbol });
        for (const side of sides) {
          const quote = {
            symbol,
            side,
            quantity: this.#quotedQty,
            price: (side === "BUY" ? price : price + TICK).toFixed(2),
          };
          await ask(this.#dealer, `POST ${api}/order`, { ...quote, type: "LIMIT", timeInForce: "GTC" });
          for (const { orderId } of old.filter((order) => order.side === side))
            await this.#dealer.call(`DELETE ${api}/order`, { symbol, orderId });
        }
      }
    });
  }

  async setDepth(depth: "thin" | "deep"): Promise<void> {
    const qty = depth === "thin" ? THIN_QTY : DEEP_QTY;
    if (qty === this.#quotedQty) return;
    this.#quotedQty = qty;
    for (const symbol of SYMBOLS) await this.move(symbol, this.prices[symbol]);
  }

  /** Waits for the dealer and the customer, whose requests must not fail. */
  inject(fault: string): Promise<void> {
    return this.#inTurn(() => Promise.resolve(this.exchange.inject(fault)));
  }

  isOpen(symbol: string): boolean {
    const { faults, session } = this.exchange.server;
    return !faults.isInMaintenance && session.exchange.spot.findMarket(symbol)?.listing === "trading";
  }

  /** @returns false if the market is closed */
  async byOwner([verb, subject, qty]: OwnerAct): Promise<boolean> {
    if (verb === "transfer") {
      await this.inject(`${qty > 0 ? "deposit" : "withdrawal"} asset=${subject} amount=${Math.abs(qty)}`);
      return true;
    }
    const stop = { type: "STOP_LOSS", stopPrice: Math.round(OWNER_STOP_SHARE * this.prices[subject]) };
    const order = {
      symbol: subject,
      side: verb === "buy" ? "BUY" : "SELL",
      quantity: qty,
      newClientOrderId: `${OWNER}_${++this.#ownerOrders}`,
      ...(verb === "protect" ? stop : { type: "MARKET" }),
    };
    let isOpen = false;
    await this.#inTurn(async () => {
      isOpen = this.isOpen(subject);
      if (isOpen) await ask(this.account, "POST /api/v3/order", order);
    });
    return isOpen;
  }

  async ownerStops(): Promise<number> {
    const orders = await ask(this.account, "GET /api/v3/openOrders", {});
    return orders.filter((order) => isOf(OWNER, order)).length;
  }

  /** @param desk on a shared spot account: whose orders and fills */
  async records(symbol: string, desk?: string): Promise<Omit<MarketEvidence, "status">> {
    const { api, fills } = PRODUCTS[this.#product];
    const orders = await ask(this.account, `GET ${api}/openOrders`, { symbol });
    if (this.#product === "usdm") orders.push(...(await ask(this.account, `GET ${api}/openAlgoOrders`, { symbol })));
    const trades = await this.#history(`GET ${api}/${fills}`, symbol, { from: "fromId", id: "id" });
    const all =
      desk === undefined ? [] : await this.#history(`GET ${api}/allOrders`, symbol, { from: "orderId", id: "orderId" });
    const ownIds = new Set(all.filter((order) => isOf(desk ?? "", order)).map(({ orderId }) => orderId));
    const isOwn = ({ orderId }: Body): boolean => desk === undefined || ownIds.has(orderId);
    return {
      fills: trades.filter(isOwn).map(({ isBuyer, buyer, qty, price, time }) => ({
        side: (isBuyer ?? buyer) === true ? "buy" : "sell",
        qty: Number(qty),
        price: Number(price),
        timeMs: Number(time),
      })),
      // The stop that an unfilled entry carries does not work yet.
      open: orders
        .filter(isOwn)
        .filter(({ status }) => status !== "PENDING_NEW")
        .map((order) => ({
          id: String(order.orderId ?? order.algoId),
          isTied: Number(order.orderListId) >= 0,
          side: order.side === "BUY" ? "buy" : "sell",
          qty: Number(order.origQty ?? order.quantity) - Number(order.executedQty ?? 0),
          price: Number(order.triggerPrice ?? order.stopPrice) || Number(order.price),
          isStop: String(order.type ?? order.orderType).includes("STOP"),
        })),
    };
  }

  async close(): Promise<void> {
    clearInterval(this.#pulse);
    await Promise.allSettled([this.#turn]);
    await this.exchange.close();
  }

  /** The mark price follows a move only at the next full second, and contracts refuse a quote that is far from it. */
  async #markComesNear(symbol: string, price: number): Promise<void> {
    const { usdm } = this.exchange.server.session.exchange;
    if (this.#product !== "usdm" || usdm === undefined) return;
    const contract = usdm.contracts[Number(usdm.findMarket(symbol)?.listed.index)];
    const isFarFrom = (other: number): boolean => Math.abs(price / other - 1) > MARK_BAND;
    while (isFarFrom(TICK * contract.markTicks) && !isFarFrom(this.prices[symbol])) await setTimeout(100);
  }

  async #history(route: string, symbol: string, names: Record<"from" | "id", string>): Promise<Body[]> {
    const rows: Body[] = [];
    for (;;) {
      const nextId = Number(rows.at(-1)?.[names.id] ?? -1) + 1;
      const page = await ask(this.account, route, { symbol, limit: PAGE_ROWS, [names.from]: nextId });
      rows.push(...page);
      if (page.length < PAGE_ROWS) return rows;
    }
  }

  async #trade(): Promise<void> {
    for (const symbol of SYMBOLS) {
      if (!this.isOpen(symbol)) continue;
      const sale = {
        symbol,
        side: "SELL",
        quantity: symbol === "SOLUSDT" ? 0.1 : 0.004,
        price: this.prices[symbol].toFixed(2),
      };
      await ask(this.#customer, `POST ${PRODUCTS[this.#product].api}/order`, {
        ...sale,
        type: "LIMIT",
        timeInForce: "IOC",
      });
    }
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#turn = this.#turn.then(work);
    return this.#turn;
  }
}

function isOf(sender: string, { clientOrderId }: Body): boolean {
  return String(clientOrderId).startsWith(sender);
}

async function ask(account: TestAccount, route: string, fields: Body): Promise<Body[]> {
  const answer = await account.request(route, { ...fields, recvWindow: 60_000 });
  if (!answer.ok) throw new Error(`${route} ${JSON.stringify(fields)}: ${await answer.text()}`);
  return (await answer.json()) as Body[];
}

function scenarioText(spotTerms: object): string {
  const grid = { quote: "USDT", tick: TICK, lot: LOT, minNotional: NOTIONAL_MIN, maxQty: 9_000 };
  const instruments = SYMBOLS.map((symbol) => ({
    symbol,
    base: symbol.slice(0, 3),
    referencePrice: LISTED_PRICES[symbol],
    ...grid,
  }));
  const fees = { makerBps: 1e4 * FEE_RATE, takerBps: 1e4 * FEE_RATE };
  return JSON.stringify({
    version: 1,
    name: "steered",
    start: "00:00",
    duration: "24h",
    sampling: "10m",
    network: { kind: "constant", delay: "1ms" },
    exchange: {
      spot: { venue: "SPOT", ...spotTerms, ...fees, balances: { USDT: 3e6, ETH: 1_000, BNB: 1_000, SOL: 10_000 } },
      usdm: { venue: "USDM", ...fees, balances: { USDT: 3e6 } },
    },
    venues: ["SPOT", "USDM"].map((name) => ({ name, instruments })),
  });
}
