import type { Exchange as Client, MarketInterface } from "ccxt";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import type {
  AccountFacts,
  AccountListener,
  Connector,
  ExchangeFee,
  ExchangeFill,
  ExchangeHoldings,
  ExchangeKeys,
  ExchangeOrder,
  ExchangeOrderRequest,
  FundingPayment,
  InstrumentFilters,
  OrderReference,
} from "../connector.ts";
import { ConnectorError } from "../connector.ts";
import { AccountPoll } from "./account-poll.ts";
import type { Account, FillQuery, FillRow, OrderRow } from "./account.ts";
import { baseQty, decimalOf, exchangeQty } from "./amounts.ts";
import type { CcxtVenue } from "./ccxt-venue.ts";
import { invoke } from "./dialect.ts";
import { DAY_MS } from "./pages.ts";
import type { RequestKind } from "./rate-bucket.ts";
import { SocketSession } from "./socket-session.ts";
import { tokenPrice } from "./token-price.ts";

const SUBSCRIBE_MS = 15_000;
const POLL_PAUSE_MS = 250;
const ORDERS_REMEMBERED = 10_000;
/** How far lists are searched for an order of an earlier process, and before the sending of one of this process. */
const SEARCH_MS = 7 * DAY_MS;
const SEARCH_MARGIN_MS = 60_000;
/** ccxt's `precisionMode` in which a precision is a step. */
const TICK_SIZE = 4;

/** An account at any exchange of ccxt, in the scenario's symbols and in quantities of the base asset. */
export class CcxtConnector implements Connector {
  readonly arrivalMs: number;
  readonly armDeadMan?: (afterMs: number) => Promise<void>;
  readonly #venue: CcxtVenue;
  readonly #keys: ExchangeKeys;
  readonly #client: Client;
  readonly #account: Account;
  readonly #symbols: readonly string[];
  /** The symbols again if they are perpetuals. */
  readonly #contracts: readonly string[];
  readonly #closed = new AbortController();
  /** By client order id. */
  readonly #sent = new Map<string, { readonly atMs: number; orderId?: string }>();
  readonly #polls = new Map<string, AccountPoll>();
  #session: SocketSession | undefined;

  constructor(venue: CcxtVenue, AccountClass: typeof Account, keys: ExchangeKeys) {
    this.#venue = venue;
    this.#keys = keys;
    this.#client = venue.client(this.#closed.signal, keys);
    this.#account = new AccountClass(this.#client, venue);
    this.#symbols = venue.options.spec.instruments.map(({ symbol }) => symbol);
    this.#contracts = venue.options.kind === "swap" ? this.#symbols : [];
    this.arrivalMs = this.#account.arrivalMs;
    if (this.#account.hasDeadMan)
      this.armDeadMan = async (afterMs) => {
        await this.#run("cancel", () => this.#client.cancelAllOrdersAfter(afterMs));
      };
    checkCredentials(this.#client, keys);
  }

  nowMs(): number {
    return this.#venue.nowMs();
  }

  async synchronize(): Promise<void> {
    const client = this.#client;
    await this.#run("read", () =>
      client.markets === undefined ? this.#venue.load(client) : this.#venue.synchronize(client),
    );
  }

  async describe(): Promise<AccountFacts> {
    const { id, precisionMode } = this.#client;
    if (this.#contracts.length > 0 && this.#account.position === undefined)
      throw new UserError(
        `perpetuals of ${id} can be traded on paper only: live trading has binance-usdm, okx-perp and bybit-perp`,
      );
    if (precisionMode !== TICK_SIZE) throw new UserError(`${id} has no fixed ticks: only paper trading is possible`);
    const instruments = this.#symbols.map((symbol) => filtersOf(symbol, this.#market(symbol)));
    const key = await this.#run("read", () => this.#account.key());
    // Shows a wrong key or an unsupported position mode before the desk starts.
    await this.holdings();
    return { ...key, instruments };
  }

  async listen(listener: AccountListener): Promise<void> {
    this.#closed.signal.throwIfAborted();
    this.#session?.close();
    const ready = Promise.withResolvers<undefined>();
    let isReady = false;
    const session = new SocketSession(
      this.#venue,
      (reason) => (isReady ? listener.onLost(reason) : ready.reject(new ConnectorError("unknown", reason))),
      this.#keys,
    );
    this.#session = session;
    const timer = setTimeout(() => session.lose("the subscription was not confirmed"), SUBSCRIBE_MS);
    session.depend(
      this.#subscribe(session, listener, () => {
        isReady = session.isOpen;
        ready.resolve(undefined);
      }),
    );
    await ready.promise.finally(() => clearTimeout(timer));
  }

  /** Only the id of ccxt's answer is used: it makes up the other fields where an exchange merely acknowledges. */
  async submit(order: ExchangeOrderRequest): Promise<undefined> {
    const { symbol, clientOrderId, side, timeInForce } = order;
    const [client, account, market] = [this.#client, this.#account, this.#market(symbol)];
    const [qty, price] = [exchangeQty(market, order.qty), decimalOf(order.price)];
    if (!account.supports(timeInForce))
      throw new ConnectorError("refused", `${client.id} has no ${timeInForce} orders`, { reason: "invalidFlags" });
    refuseRounding(qty, () => client.amountToPrecision(market.symbol, qty), "invalidQty");
    refuseRounding(price, () => client.priceToPrecision(market.symbol, price), "invalidPrice");
    const sent = this.#sent.get(clientOrderId) ?? { atMs: this.nowMs() };
    this.#sent.set(clientOrderId, sent);
    if (this.#sent.size > ORDERS_REMEMBERED) this.#sent.delete(this.#sent.keys().next().value ?? "");
    const create = async (): Promise<string> =>
      acknowledgement.parse(
        await invoke(client, "createOrder", market.symbol, "limit", side, qty, price, account.orderParams(order)),
      ).id;
    sent.orderId = await this.#venue.transport.run(
      order.cancelsOwn ? "exit" : "order",
      create,
      account.wireId(clientOrderId),
    );
    this.#polls.get(symbol)?.wake(sent.orderId);
  }

  async cancel(order: OrderReference): Promise<undefined> {
    await this.#run("cancel", async () => {
      const orderId =
        order.orderId ?? this.#sent.get(order.clientOrderId ?? "")?.orderId ?? (await this.order(order))?.orderId;
      if (orderId === undefined)
        throw new ConnectorError("refused", `the exchange has no order ${order.clientOrderId}`);
      await this.#client.cancelOrder(orderId, this.#market(order.symbol).symbol);
      this.#polls.get(order.symbol)?.wake(orderId);
    });
  }

  /** ccxt's own method cancels the orders of all markets on some exchanges, whatever symbol it is given. */
  async cancelAll(symbol: string): Promise<void> {
    await this.#run("cancel", async () => {
      if (this.#account.cancelAll !== undefined) return this.#account.cancelAll(this.#market(symbol));
      // The list is read again, because it may have had more pages, and a cancel may have failed.
      for (const tried = new Set<string>(); ;) {
        const open = await this.openOrders(symbol);
        if (open.length === 0) return undefined;
        if (open.every(({ orderId }) => tried.has(orderId)))
          throw new ConnectorError("unknown", `orders of ${symbol} still rest`);
        for (const { orderId } of open) tried.add(orderId);
        await Promise.allSettled(open.map((order) => this.cancel(order)));
      }
    });
    this.#polls.get(symbol)?.wake();
  }

  async order(reference: OrderReference): Promise<ExchangeOrder | undefined> {
    const sent = this.#sent.get(reference.clientOrderId ?? "");
    const { symbol, orderId = sent?.orderId } = reference;
    const sinceMs = sent === undefined ? this.nowMs() - SEARCH_MS : sent.atMs - SEARCH_MARGIN_MS;
    const row = await this.#run("read", () =>
      this.#account.order(this.#market(symbol), { ...reference, orderId }, sinceMs),
    );
    return row && this.#orderOf(symbol, row);
  }

  async openOrders(symbol: string): Promise<readonly ExchangeOrder[]> {
    const rows = await this.#run("read", () => this.#account.openOrders(this.#market(symbol)));
    return rows.filter(({ status }) => status === "open").map((row) => this.#orderOf(symbol, row));
  }

  async fills(symbol: string, of: FillQuery): Promise<readonly ExchangeFill[]> {
    const rows = await this.#run("read", () => this.#account.fills(this.#market(symbol), of));
    const wanted = rows.filter((row) => ("sinceMs" in of ? row.timeMs >= of.sinceMs : row.orderId === of.orderId));
    // Pages overlap if a fill comes while they are read.
    const distinct = new Map(wanted.map((row) => [`${row.orderId} ${row.fillId}`, this.#fillOf(symbol, row)]));
    return [...distinct.values()].toSorted((a, b) => a.timeMs - b.timeMs);
  }

  holdings(): Promise<ExchangeHoldings> {
    return this.#run("read", async () => {
      const [balances, ...positions] = await Promise.all([
        this.#account.balances(),
        ...this.#contracts.map(async (symbol) => {
          const market = this.#market(symbol);
          const position = await this.#account.position?.(market);
          return { symbol, qty: baseQty(market, position?.qty), entryPrice: decimalOf(position?.entryPrice) };
        }),
      ]);
      return { balances, ...(positions.length > 0 && { positions }) };
    });
  }

  funding(sinceMs: number): Promise<readonly FundingPayment[]> {
    return this.#run("read", async () => {
      const payments: FundingPayment[] = [];
      for (const symbol of this.#contracts)
        for (const payment of (await this.#account.funding?.(this.#market(symbol), sinceMs)) ?? [])
          if (payment.timeMs >= sinceMs) payments.push({ ...payment, symbol });
      return payments;
    });
  }

  async feePrices(pairs: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const prices = new Map<string, string>();
    for (const pair of pairs) {
      const [token, quote] = pair.split("/");
      const price = await this.#run("read", () => tokenPrice(this.#client, { token, quote }));
      if (price !== undefined) prices.set(pair, price);
    }
    return prices;
  }

  close(): Promise<void> {
    this.#closed.abort();
    this.#session?.lose("closed");
    return Promise.resolve();
  }

  async #subscribe(session: SocketSession, listener: AccountListener, onReady: () => void): Promise<void> {
    const { client } = session;
    const { dialect } = this.#venue.options;
    await this.#venue.load(client);
    const symbolsOf = (name: string): string[] =>
      this.#symbols.filter((symbol) => [this.#market(symbol).id, this.#market(symbol).symbol].includes(name));
    const check = dialect.continuity?.(client, this.#market(this.#symbols[0]));
    const stream = this.#account.stream?.(client, {
      onReady,
      onOrder: (market, row) => {
        for (const symbol of symbolsOf(market)) listener.onOrder(this.#orderOf(symbol, row));
      },
      onFill: (market, row) => {
        for (const symbol of symbolsOf(market)) listener.onFill(this.#fillOf(symbol, row));
      },
    });
    session.onFrame = (frame) => {
      stream?.onFrame(frame);
      return check?.(frame);
    };
    for (const subscription of stream?.subscriptions ?? []) session.depend(subscription);
    if (stream !== undefined) return;
    session.depend(dialect.keepAlive?.(client));
    for (const symbol of this.#symbols) {
      const poll = new AccountPoll(this, symbol, listener);
      this.#polls.set(symbol, poll);
      if (client.has["watchOrders"] === true)
        session.repeat(() => client.watchOrders(this.#market(symbol).symbol).then(() => poll.wake()));
      await poll.step();
      session.repeat(() => poll.step(), POLL_PAUSE_MS);
    }
    onReady();
  }

  #orderOf(symbol: string, row: OrderRow): ExchangeOrder {
    const market = this.#market(symbol);
    return { ...row, symbol, qty: baseQty(market, row.qty), filledQty: baseQty(market, row.filledQty) };
  }

  #fillOf(symbol: string, row: FillRow): ExchangeFill {
    const named = ({ fee, feeAsset }: ExchangeFee): ExchangeFee => ({
      fee,
      feeAsset: this.#client.commonCurrencyCode(feeAsset),
    });
    return {
      ...row,
      symbol,
      qty: baseQty(this.#market(symbol), row.qty),
      ...named(row),
      ...(row.otherFees && { otherFees: row.otherFees.map(named) }),
    };
  }

  #market(symbol: string): MarketInterface {
    return this.#venue.marketOf(this.#client, symbol);
  }

  #run<T>(kind: RequestKind, act: () => Promise<T>): Promise<T> {
    return this.#venue.transport.run(kind, act);
  }
}

const acknowledgement = z.object({ id: z.string().min(1) });

/** ccxt rounds to the exchange's grids without a word. */
function refuseRounding(text: string, round: () => string | undefined, reason: string): void {
  try {
    if (decimalOf(round()) === text) return;
  } catch {
    // It throws where the result would be zero.
  }
  throw new ConnectorError("refused", `${text} is not on the exchange's grid`, { reason });
}

function checkCredentials({ id, requiredCredentials }: Client, { passphrase = "" }: ExchangeKeys): void {
  const others = Object.entries(requiredCredentials).flatMap(([name, isRequired]) =>
    isRequired && !["apiKey", "secret", "password"].includes(name) ? [name] : [],
  );
  if (others.length > 0)
    throw new UserError(
      `${id} signs with ${others.join(" and ")}, not with an API key alone: only paper trading is possible`,
    );
  if (requiredCredentials.password && passphrase === "")
    throw new UserError(`${id} needs the key's passphrase: set it beside the key, with the suffix _API_PASSPHRASE`);
}

function filtersOf(symbol: string, market: MarketInterface): InstrumentFilters {
  const { base, quote, precision, limits } = market;
  return {
    symbol,
    base,
    quote,
    tick: decimalOf(precision.price ?? 0),
    lot: baseQty(market, precision.amount ?? 0),
    minQty: baseQty(market, limits.amount?.min ?? 0),
    maxQty: baseQty(market, limits.amount?.max ?? 0),
    minPrice: decimalOf(limits.price?.min ?? 0),
    maxPrice: decimalOf(limits.price?.max ?? 0),
    minNotional: decimalOf(limits.cost?.min ?? 0),
    maxNotional: decimalOf(limits.cost?.max ?? 0),
  };
}
