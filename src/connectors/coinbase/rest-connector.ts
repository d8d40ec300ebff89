import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { AccountPoll } from "../account-poll.ts";
import { negated, onGrid, quotient } from "../ccxt/amounts.ts";
import { messageOf } from "../ccxt/outcome.ts";
import type {
  AccountFacts,
  AccountListener,
  Connector,
  ExchangeFill,
  ExchangeHoldings,
  ExchangeOrder,
  ExchangeOrderRequest,
  ExchangeSpec,
  InstrumentFilters,
  OrderReference,
} from "../connector.ts";
import { ConnectorError } from "../connector.ts";
import { decimalSum } from "../remote/exchange-amounts.ts";
import { accountRows, feesAnswer, fillRow, orderRow, placedAnswer, refusalOf } from "./answers.ts";
import { toUuid } from "./client-ids.ts";
import { HEARTBEAT_SECONDS } from "./fix-profile.ts";
import { productIdOf, readFilters, readTimeMs } from "./market-reads.ts";
import type { CoinbaseRest } from "./rest.ts";
import { withFeeRates } from "../remote/fee-rates.ts";

const POLL_MS = 100;
const SEEN_MAX = 20_000;

/** An account at Coinbase Exchange over REST: queries, stops, and the way out while FIX is down. */
export class CoinbaseConnector implements Connector {
  readonly arrivalMs: number;
  readonly refusesLateOrders = true;
  readonly forgetsUntradedOrders = true;
  readonly #spec: ExchangeSpec;
  readonly #signed: CoinbaseRest;
  readonly #keyless: CoinbaseRest;
  /** Orders that REST has shown, by each of their ids. Coinbase may forget one that is canceled without a fill. */
  readonly #seen = new Map<string, ExchangeOrder>();
  /** Only for symbols with orders that did not go over FIX. */
  readonly #polls = new Map<string, AccountPoll>();
  #listening: { readonly listener: AccountListener } | undefined;
  #filters: readonly InstrumentFilters[] = [];

  constructor(spec: ExchangeSpec, { signed, keyless }: Readonly<Record<"signed" | "keyless", CoinbaseRest>>) {
    // An order's signature has 10 s left, and Coinbase ends a FIX session after two silent intervals.
    this.arrivalMs = Math.max(10_000, 2_000 * (spec.fix?.heartbeatSeconds ?? HEARTBEAT_SECONDS)) + 4_000;
    this.#spec = spec;
    this.#signed = signed;
    this.#keyless = keyless;
  }

  nowMs(): number {
    return Date.now() + this.#signed.offsetMs;
  }

  /** An answer only shows that the clock lies within its round trip. */
  async synchronize(): Promise<void> {
    const sentMs = this.nowMs();
    const timeMs = await readTimeMs(this.#keyless);
    if (timeMs < sentMs || timeMs > this.nowMs()) this.#signed.offsetMs = timeMs - Date.now();
  }

  async describe(): Promise<AccountFacts> {
    const accounts = await this.#signed.send({ path: "/accounts" }, accountRows);
    if (this.#spec.testnet !== true && this.#spec.uncheckedKey !== true)
      throw new UserError(
        "Coinbase Exchange does not show whether the key may withdraw: make sure that it lacks the permission Transfer, then add --unchecked-key, or to a scenario's venue uncheckedKey: true",
      );
    return { account: accounts.at(0)?.profile_id ?? "", withdrawalRights: [], instruments: await this.filters() };
  }

  async filters(): Promise<readonly InstrumentFilters[]> {
    const fees = await this.#signed.send({ path: "/fees" }, feesAnswer);
    return (this.#filters = (await readFilters(this.#keyless, this.#spec)).map((each) => withFeeRates(each, fees)));
  }

  listen(listener: AccountListener): Promise<void> {
    const listening = (this.#listening = { listener });
    this.#polls.clear();
    const follow = async (): Promise<void> => {
      for (; this.#listening === listening; await sleep(POLL_MS))
        for (const poll of this.#polls.values()) await poll.step();
    };
    follow().catch((error: unknown) => this.#listening === listening && listener.onLost(messageOf(error)));
    return Promise.resolve();
  }

  async submit(order: ExchangeOrderRequest): Promise<undefined> {
    const { symbol, side, price, timeInForce, stop } = order;
    const limit = timeInForce === "postOnly" ? { price, post_only: true } : { price, time_in_force: timeInForce };
    const body = {
      client_oid: toUuid(order.clientOrderId),
      product_id: productIdOf(this.#spec, symbol),
      type: "limit",
      side,
      size: order.qty,
      stp: order.cancelsOwn || stop ? "co" : "cn",
      ...(stop
        ? {
            stop: side === "sell" ? "loss" : "entry",
            stop_price: stop.triggerPrice,
            price: stop.limitPrice ?? this.#limitBeyond(order, stop.triggerPrice),
          }
        : limit),
    };
    const poll = this.#pollOf(symbol);
    const placed = await this.#signed.send(
      { method: "POST", path: "/orders", body, kind: order.isExit ? "exit" : "order" },
      placedAnswer,
    );
    if (placed.status === "rejected") throw refusalOf(placed.reject_reason ?? "rejected");
    poll?.wake(placed.id);
  }

  async cancel(order: OrderReference): Promise<undefined> {
    await this.#signed.send(
      { method: "DELETE", path: `${pathOf(order)}?${this.#product(order.symbol)}`, kind: "cancel" },
      z.string(),
    );
    this.#pollOf(order.symbol)?.wake(order.orderId);
  }

  /** Coinbase cancels "with best effort", so it is asked until it finds nothing. */
  async cancelAll(symbol: string): Promise<void> {
    const request = { method: "DELETE", path: `/orders?${this.#product(symbol)}`, kind: "cancel" } as const;
    for (const known = new Set<string>(); ;) {
      const ids = await this.#signed.send(request, z.array(z.string()));
      if (ids.every((id) => known.has(id))) return;
      for (const id of ids) known.add(id);
    }
  }

  async order(reference: OrderReference): Promise<ExchangeOrder | undefined> {
    const seen = this.#seen.get(reference.orderId ?? reference.clientOrderId ?? "");
    const row = await this.#signed.send({ path: pathOf(seen ?? reference) }, orderRow.optional());
    if (row) return this.#note({ ...row, symbol: reference.symbol });
    return seen?.filledQty === "0" ? { ...seen, status: "canceled" } : undefined;
  }

  async openOrders(symbol: string): Promise<readonly ExchangeOrder[]> {
    const rows = await this.#signed.list(
      `/orders?${this.#product(symbol)}&status=open&status=pending&status=active`,
      orderRow,
    );
    if (rows.some(({ isStop }) => isStop)) this.#pollOf(symbol);
    return rows.map((row) => this.#note({ ...row, symbol })).filter(({ status }) => status === "open");
  }

  async fills(symbol: string, of: Parameters<Connector["fills"]>[1]): Promise<readonly ExchangeFill[]> {
    const rows = await ("orderId" in of
      ? this.#signed.list(`/fills?order_id=${encodeURIComponent(of.orderId)}`, fillRow)
      : this.#signed.list(`/fills?${this.#product(symbol)}`, fillRow, ({ timeMs }) => timeMs < of.sinceMs));
    return rows.reverse().map((row) => ({ ...row, symbol }));
  }

  async holdings(): Promise<ExchangeHoldings> {
    const accounts = await this.#signed.send({ path: "/accounts" }, accountRows);
    return { balances: accounts.map(({ currency, balance }) => ({ asset: currency, total: balance })) };
  }

  close(): Promise<void> {
    this.#listening = undefined;
    this.#signed.close();
    return Promise.resolve();
  }

  /** Every stop needs a limit. As at Advanced Trade, it is 5% beyond the trigger. */
  #limitBeyond({ symbol, side }: ExchangeOrderRequest, trigger: string): string {
    const tick = this.#filters.find((each) => each.symbol === symbol)?.tick;
    if (tick === undefined) throw new ConnectorError("refused", `${symbol} is not listed`);
    const slack = onGrid(quotient(trigger, "20"), tick, "down");
    return decimalSum(trigger, side === "buy" ? slack : negated(slack));
  }

  #pollOf(symbol: string): AccountPoll | undefined {
    if (this.#listening && !this.#polls.has(symbol))
      this.#polls.set(symbol, new AccountPoll(this, symbol, this.#listening.listener));
    return this.#polls.get(symbol);
  }

  #note(order: ExchangeOrder): ExchangeOrder {
    this.#seen.set(order.orderId, order).set(order.clientOrderId || order.orderId, order);
    while (this.#seen.size > SEEN_MAX) this.#seen.delete(this.#seen.keys().next().value ?? "");
    return order;
  }

  #product(symbol: string): string {
    return `product_id=${productIdOf(this.#spec, symbol)}`;
  }
}

function pathOf({ orderId, clientOrderId = "" }: OrderReference): string {
  return `/orders/${orderId === undefined ? `client:${encodeURIComponent(toUuid(clientOrderId))}` : encodeURIComponent(orderId)}`;
}
