import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { BrokerSpec } from "../../live/own-broker/broker-file.ts";
import type { Broker, BrokerFill, BrokerOrder, BrokerSettings, NewBrokerOrder } from "../../live/own-broker/broker.ts";
import { onTestFinished } from "../side-by-side.ts";

type Mutable<Value> = { -readonly [Key in keyof Value]: Value[Key] };
type Order = Mutable<BrokerOrder> & { readonly qty: number; readonly price: number; filledQty: number };

/** A broker in this process with the share ACME, and the user's file that leads to it. A test replaces its methods. */
export class PlayedBroker {
  readonly folder = mkdtempSync(join(tmpdir(), "own-broker-"));
  readonly file = join(this.folder, "played.mjs");
  readonly orders: Order[] = [];
  readonly trades: BrokerFill[] = [];
  readonly balances = { USD: 10_000, ACME: 0 };
  bid = 99.99;
  ask = 100.01;
  isOpen = true;
  /** Runs whenever the file is opened. */
  onOpen: (settings: BrokerSettings) => void = () => undefined;

  readonly methods: Mutable<Broker> = {
    pollMs: 50,
    instrument: (symbol) => (symbol === "ACME" ? { currency: "USD", tick: 0.01, lot: 1 } : undefined),
    quote: () => (this.isOpen ? { bid: this.bid, ask: this.ask } : undefined),
    account: () => ({ id: "A1", balances: { ...this.balances } }),
    submit: (order) => this.take(order),
    cancel: ({ orderId }) => {
      const order = this.working.find((each) => String(each.orderId) === orderId);
      if (order === undefined) throw new Error("409 the order has ended");
      order.status = "canceled";
    },
    order: ({ clientOrderId }) => structuredClone(this.orders.find((each) => each.clientOrderId === clientOrderId)),
    openOrders: () => structuredClone(this.working),
    fills: ({ sinceMs }) => this.trades.filter(({ timeMs }) => timeMs >= sinceMs),
  };

  constructor() {
    Reflect.set(globalThis, Symbol.for(this.file), (settings: BrokerSettings) => {
      this.onOpen(settings);
      return this.methods;
    });
    writeFileSync(this.file, `export default globalThis[Symbol.for(${JSON.stringify(this.file)})];`);
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
  }

  get spec(): BrokerSpec {
    const instruments = [{ symbol: "ACME", base: "", quote: "" }];
    return { name: "PLAYED", exchange: "played", brokerFile: this.file, instruments };
  }

  get working(): Order[] {
    return this.orders.filter(({ status }) => status === "open");
  }

  take({ clientOrderId, side, qty, price }: NewBrokerOrder): { refused: string } | undefined {
    if (!this.isOpen) return { refused: "the market is closed" };
    if (side === "sell" && Number(qty) > this.balances.ACME) return { refused: "not enough shares" };
    const ids = { orderId: this.orders.length + 1, clientOrderId };
    this.orders.push({ ...ids, side, qty: Number(qty), price: Number(price), filledQty: 0, status: "open" });
    this.match();
    return undefined;
  }

  moveTo(mid: number): void {
    this.bid = mid - 0.01;
    this.ask = mid + 0.01;
    this.match();
  }

  match(): void {
    for (const order of this.isOpen ? this.working : [])
      if (order.side === "buy" ? order.price >= this.ask : order.price <= this.bid)
        this.fill(order, order.qty - order.filledQty, order.side === "buy" ? this.ask : this.bid);
  }

  /** Each fill costs a commission of 1 USD. */
  fill(order: Order, qty: number, price: number): void {
    const { orderId, clientOrderId, side } = order;
    const sign = side === "buy" ? 1 : -1;
    order.filledQty += qty;
    if (order.filledQty === order.qty) order.status = "filled";
    this.balances.ACME += sign * qty;
    this.balances.USD = Math.round(100 * (this.balances.USD - sign * qty * price - 1)) / 100;
    const fillId = this.trades.length + 1;
    this.trades.push({ fillId, orderId, clientOrderId, side, qty, price, fee: 1, timeMs: Date.now() });
  }
}
