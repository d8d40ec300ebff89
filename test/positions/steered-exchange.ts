import { PRODUCTS } from "../../src/testing/desk/connected-desk.ts";
import type { Body, TestAccount } from "../../src/testing/test-exchange.ts";
import { TestExchange } from "../../src/testing/test-exchange.ts";
import type { MarketEvidence } from "./judge/evidence.ts";
import { FEE_RATE, FIRST_PRICES, LOT, NOTIONAL_MIN, SYMBOLS } from "./judge/steps.ts";

type Product = keyof typeof PRODUCTS;

const DEEP_QTY = 30;
const THIN_QTY = 0.07;
const TRADE_EVERY_MS = 600;

/** The local exchange, with a dealer who quotes given prices a tick wide, and a customer who keeps trading there. */
export class SteeredExchange {
  readonly exchange: TestExchange;
  /** The desk's account, which holds only cash. */
  readonly account: TestAccount;
  readonly #product: Product;
  readonly prices = { ...FIRST_PRICES };
  readonly #dealer: TestAccount;
  readonly #customer: TestAccount;
  readonly #pulse = setInterval(() => void this.#inTurn(() => this.#trade()).catch(() => undefined), TRADE_EVERY_MS);
  /** A failure stays here, and reaches whoever takes the next turn. */
  #turn = Promise.resolve();
  #quotedQty = DEEP_QTY;

  static async start(product: Product): Promise<SteeredExchange> {
    const exchange = await TestExchange.start({
      limits: 100,
      fixPort: 0,
      holds: { USDT: "100000" },
      edit: scenarioText,
    });
    const steered = new SteeredExchange(exchange, product);
    for (const symbol of SYMBOLS) await steered.move(symbol, FIRST_PRICES[symbol]);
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
      const sides = price > this.prices[symbol] ? ["SELL", "BUY"] : ["BUY", "SELL"];
      this.prices[symbol] = price;
      for (const { api } of new Set([PRODUCTS.spot, PRODUCTS[this.#product]])) {
        const old = await ask(this.#dealer, `GET ${api}/openOrders`, { symbol });
        for (const side of sides) {
          const quote = {
            symbol,
            side,
            quantity: this.#quotedQty,
            price: (side === "BUY" ? price : price + 0.01).toFixed(2),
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

  async records(symbol: string): Promise<Omit<MarketEvidence, "status">> {
    const { api, fills } = PRODUCTS[this.#product];
    const orders = await ask(this.account, `GET ${api}/openOrders`, { symbol });
    if (this.#product === "usdm") orders.push(...(await ask(this.account, `GET ${api}/openAlgoOrders`, { symbol })));
    const trades = await ask(this.account, `GET ${api}/${fills}`, { symbol });
    return {
      fills: trades.map(({ isBuyer, buyer, qty, price, time }) => ({
        side: (isBuyer ?? buyer) === true ? "buy" : "sell",
        qty: Number(qty),
        price: Number(price),
        timeMs: Number(time),
      })),
      // The stop that an unfilled entry carries does not work yet.
      open: orders
        .filter(({ status }) => status !== "PENDING_NEW")
        .map((order) => ({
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

  async #trade(): Promise<void> {
    for (const symbol of SYMBOLS) {
      const sale = { symbol, side: "SELL", quantity: 0.004, price: this.prices[symbol].toFixed(2) };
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

async function ask(account: TestAccount, route: string, fields: Body): Promise<Body[]> {
  const answer = await account.request(route, { ...fields, recvWindow: 60_000 });
  if (!answer.ok) throw new Error(`${route} ${JSON.stringify(fields)}: ${await answer.text()}`);
  return (await answer.json()) as Body[];
}

function scenarioText(): string {
  const grid = { quote: "USDT", tick: 0.01, lot: LOT, minNotional: NOTIONAL_MIN, maxQty: 9_000 };
  const instruments = SYMBOLS.map((symbol) => ({
    symbol,
    base: symbol.slice(0, 3),
    referencePrice: FIRST_PRICES[symbol],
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
      spot: { venue: "SPOT", ...fees, balances: { USDT: 3e6, ETH: 1_000, BNB: 1_000 } },
      usdm: { venue: "USDM", ...fees, balances: { USDT: 3e6 } },
    },
    venues: ["SPOT", "USDM"].map((name) => ({ name, instruments })),
  });
}
