import type { Nanos } from "../../core/units.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import type { OutgoingOrder, VenueRefusal } from "../../desk/model/venue-port.ts";
import type { Connector, ExchangeFill, ExchangeOrder, OrderReference, RequestOutcome } from "../../venues/connector.ts";
import { ConnectorError } from "../../venues/connector.ts";
import type { LineMessage } from "../../venues/remote/exchange-adapter.ts";
import type { ExchangeTerms } from "./exchange-terms.ts";

export const NO_FEE_PRICES = "the prices of fees cannot be read";
/** How long a fill waits for the price of its fee. The position matters more. */
const FEE_PRICE_MS = 2_000;
/** Older orders are looked up at the exchange when they are needed. */
const ORDERS_REMEMBERED = 100_000;
const RETRY_MS_MIN = 50;
const RETRY_MS = 500;
/** Each request on its way needs a connection, and a burst of them would delay the cancels. */
const IN_FLIGHT_MAX = 40;
/** More room, for exits alone. */
const EXITS_IN_FLIGHT = 10;
const QUERIES_AT_ONCE = 4;

interface OrderQuery {
  readonly market: number;
  readonly clientOrderId: string;
  readonly query: number;
}

/** What the parts of a line share. */
export interface LineParts {
  readonly connector: Connector;
  readonly terms: ExchangeTerms;
  /** The desk's clock. */
  readonly nowNs: () => Nanos;
  readonly tell: (message: LineMessage) => void;
  /** Logs a failure. */
  readonly report: (what: string, error: unknown) => void;
  /** @returns false if the line has ended meanwhile */
  readonly pause: (ms: number) => Promise<boolean>;
}

/** Sends a desk's orders, each once, and tells it what became of them. */
export class ExchangeOrders {
  readonly #parts: LineParts;
  /** By pair: the first request for the price of a fee. */
  readonly #feePairs = new Map<string, Promise<unknown>>();
  /** By the desk's id. */
  readonly #inFlight = new Map<string, Promise<void>>();
  readonly #sentMs = new Map<string, number>();
  readonly #orderIds = new Map<string, string>();
  /** By symbol and the exchange's id. */
  readonly #clientIds = new Map<string, string>();
  /** Cancels that wait for the exchange. No order leaves before them. */
  readonly #waiting = new Set<string>();
  /** The latest unanswered query about each order. */
  readonly #queries = new Map<string, OrderQuery>();
  #isQuerying = false;
  readonly #startMs = performance.now();

  constructor(parts: LineParts) {
    this.#parts = parts;
  }

  submit(order: OutgoingOrder): void {
    const { connector, terms } = this.#parts;
    const { clientOrderId } = order;
    const request = terms.requestOf(order);
    if (typeof request === "string")
      return this.refuse(clientOrderId, { reason: request, isRetryable: false, isOrdinary: true });
    const inFlightMax = IN_FLIGHT_MAX + (request.cancelsOwn ? EXITS_IN_FLIGHT : 0);
    if (this.#waiting.size > 0 || this.#inFlight.size >= inFlightMax) return this.refuse(clientOrderId, LIMITED);
    const sent = connector
      .submit(request)
      .then((answer) => {
        // An exchange's queries lag behind its matching engine, so even an accepted order may not be found at first.
        remember(this.#sentMs, clientOrderId, performance.now());
        if (answer !== undefined) this.onOrder(answer);
      })
      .catch((error: unknown) => this.#onFailure(clientOrderId, error))
      .finally(() => this.#inFlight.delete(clientOrderId));
    this.#inFlight.set(clientOrderId, sent);
  }

  refuse(clientOrderId: string, refusal: VenueRefusal): void {
    this.#parts.tell({ kind: "rejected", clientOrderId, refusal });
  }

  async cancel(market: number, clientOrderId: string): Promise<void> {
    const { connector, tell } = this.#parts;
    // Requests travel on separate connections, so a cancel could overtake its order.
    if (!this.#orderIds.has(clientOrderId)) await this.#inFlight.get(clientOrderId);
    try {
      const answer = await this.#insist(clientOrderId, ["limited"], () =>
        connector.cancel(this.#referenceTo(market, clientOrderId)),
      );
      if (answer !== undefined) this.onOrder(answer);
    } catch {
      tell({ kind: "cancelRejected", clientOrderId });
    }
  }

  /** Cancels at once, and again after the orders that were on their way. */
  async cancelAll(): Promise<void> {
    const { connector, terms, pause } = this.#parts;
    const inFlight = [...this.#inFlight.values()];
    const cancel = async (symbol: string): Promise<void> => {
      await this.#insist(symbol, ["limited", "unknown"], () => connector.cancelAll(symbol));
      // An earlier call may be the one that repeats it.
      while (this.#waiting.has(symbol)) if (!(await pause(RETRY_MS))) return;
    };
    const cancels = [...terms.markets.keys()].map(async (symbol) => {
      await Promise.all([cancel(symbol), ...inFlight]);
      if (inFlight.length > 0) await cancel(symbol);
    });
    // A refusal in one instrument must not cut short the cancels in the others.
    await Promise.allSettled(cancels);
    await Promise.all(cancels);
  }

  /** Whether an order of unknown outcome can still take effect. */
  get mayArrive(): boolean {
    const sinceMs = performance.now() - this.#parts.connector.arrivalMs;
    return [...this.#sentMs].some(([clientOrderId, ms]) => ms >= sinceMs && !this.#orderIds.has(clientOrderId));
  }

  /** A slow exchange makes the desk ask about every order, so queries are merged: they must not use up the rate limit. */
  async query(market: number, clientOrderId: string, query: number): Promise<void> {
    this.#queries.set(clientOrderId, { market, clientOrderId, query });
    if (this.#isQuerying) return;
    this.#isQuerying = true;
    for (const next of this.#queries.values()) await this.#answerAll(next.market);
    this.#isQuerying = false;
  }

  async #answerAll(market: number): Promise<void> {
    const { connector, terms, report } = this.#parts;
    const asked = [...this.#queries.values()].filter((each) => each.market === market);
    const listed =
      asked.length > QUERIES_AT_ONCE ? await connector.openOrders(terms.symbolOf(market)).catch(() => []) : [];
    const open = new Map(listed.map((order) => [terms.deskId(order), order]));
    const rest = asked.values();
    const work = async (): Promise<void> => {
      for (const each of rest) {
        if (this.#queries.get(each.clientOrderId) !== each) continue;
        this.#queries.delete(each.clientOrderId);
        await this.#answer(each, open.get(each.clientOrderId)).catch((error: unknown) =>
          report("a query failed", error),
        );
      }
    };
    await Promise.all(Array.from({ length: QUERIES_AT_ONCE }, work));
  }

  async #answer({ market, clientOrderId, query }: OrderQuery, listed: ExchangeOrder | undefined): Promise<void> {
    const { connector, terms, tell } = this.#parts;
    // The order's own answer is still to come, and otherwise the desk asks again.
    if (this.#inFlight.has(clientOrderId) && !this.#orderIds.has(clientOrderId)) return;
    // An order of the previous epoch left before this line began.
    const mayArrive = performance.now() - (this.#sentMs.get(clientOrderId) ?? this.#startMs) <= connector.arrivalMs;
    const order = listed ?? (await connector.order(this.#referenceTo(market, clientOrderId)));
    if (order === undefined) {
      if (!mayArrive && !this.#inFlight.has(clientOrderId))
        tell({ kind: "status", query, clientOrderId, status: "notFound", filledLots: 0 });
      return;
    }
    this.#note({ ...order, clientOrderId: terms.exchangeId(clientOrderId) });
    const { filledLots } = terms.orderOf(order);
    // After a long outage, the fills are older than those that the desk asks for.
    if (filledLots > 0)
      for (const fill of await connector.fills(order.symbol, { orderId: order.orderId })) await this.onFill(fill);
    tell({ kind: "status", query, clientOrderId, status: order.status === "open" ? "working" : "done", filledLots });
  }

  onOrder(order: ExchangeOrder): void {
    const { terms, tell } = this.#parts;
    if (!terms.markets.has(order.symbol) || !terms.isOurs(order)) return;
    this.#note(order);
    const { clientOrderId, filledLots } = terms.orderOf(order);
    const { status } = order;
    if (status !== "open" && filledLots === 0) this.#queries.delete(clientOrderId);
    tell(
      status === "open" || status === "filled"
        ? { kind: "accepted", clientOrderId }
        : { kind: status, clientOrderId, filledLots },
    );
  }

  async onFill(reported: ExchangeFill): Promise<void> {
    const { terms, tell } = this.#parts;
    if (!terms.markets.has(reported.symbol)) return;
    // Without a lookup the fill stays ahead of its order's report.
    const needsLookup = reported.clientOrderId === undefined || terms.unpricedPairsOf(reported).length > 0;
    const fill = needsLookup ? await this.fillOf(reported) : terms.fillOf(reported);
    if (fill.qtyLots > 0) tell({ kind: "filled", clientOrderId: fill.clientOrderId, fill });
  }

  /** Translates a fill, and looks up its order and the price of its fee if necessary. */
  async fillOf(fill: ExchangeFill): Promise<VenueFill> {
    const { connector, terms } = this.#parts;
    const { symbol, orderId } = fill;
    const clientOrderId =
      fill.clientOrderId ??
      this.#clientIds.get(`${symbol} ${orderId}`) ??
      (await connector.order({ symbol, orderId }))?.clientOrderId;
    // Passed on under another id, it could be booked twice.
    if (clientOrderId === undefined)
      throw new Error(`fill ${fill.fillId} is of order ${orderId}, which the exchange does not show`);
    this.#note({ symbol, orderId, clientOrderId });
    const pairs = terms.unpricedPairsOf(fill);
    if (pairs.length > 0) await Promise.all(pairs.map((pair) => this.#firstPriceOf(pair)));
    return terms.fillOf({ ...fill, clientOrderId });
  }

  /** Renews the prices of the tokens in which fees are paid. */
  async priceFees(pairs = [...this.#feePairs.keys()]): Promise<void> {
    const { connector, terms } = this.#parts;
    for (const [pair, price] of (await connector.feePrices?.(pairs)) ?? []) terms.feePrices.set(pair, price);
  }

  #firstPriceOf(pair: string): Promise<unknown> {
    const { report, pause } = this.#parts;
    const asked =
      this.#feePairs.get(pair) ??
      Promise.race([
        this.priceFees([pair]).catch((error: unknown) => report(NO_FEE_PRICES, error)),
        pause(FEE_PRICE_MS),
      ]);
    this.#feePairs.set(pair, asked);
    return asked;
  }

  #onFailure(clientOrderId: string, error: unknown): void {
    const { tell, report } = this.#parts;
    if (!(error instanceof ConnectorError) || error.outcome === "unknown") {
      report("an order's outcome is unknown, and is being asked for", error);
      remember(this.#sentMs, clientOrderId, performance.now());
      return tell({ kind: "sendFailed", clientOrderId });
    }
    report("an order was refused", error);
    const { outcome, reason } = error;
    this.refuse(
      clientOrderId,
      outcome === "limited"
        ? LIMITED
        : { reason: reason ?? "refusedByExchange", isRetryable: false, isOrdinary: reason !== undefined },
    );
  }

  /** Repeats a cancel while it fails in one of these ways, unless the same one is being repeated already. */
  async #insist<Answer>(
    subject: string,
    outcomes: readonly RequestOutcome[],
    cancel: () => Promise<Answer>,
  ): Promise<Answer | undefined> {
    let isWaiting = false;
    try {
      for (;;) {
        try {
          return await cancel();
        } catch (error) {
          if (!(error instanceof ConnectorError) || !outcomes.includes(error.outcome)) throw error;
          if (!isWaiting && this.#waiting.has(subject)) return undefined;
          isWaiting = true;
          this.#waiting.add(subject);
          this.#parts.report("a cancel must wait", error);
          if (
            !(await this.#parts.pause(
              error.outcome === "limited" ? Math.max(RETRY_MS_MIN, error.retryAfterMs) : RETRY_MS,
            ))
          )
            return undefined;
        }
      }
    } finally {
      if (isWaiting) this.#waiting.delete(subject);
    }
  }

  #note(order: Pick<ExchangeOrder, "symbol" | "orderId" | "clientOrderId">): void {
    remember(this.#orderIds, this.#parts.terms.deskId(order), order.orderId);
    remember(this.#clientIds, `${order.symbol} ${order.orderId}`, order.clientOrderId);
  }

  #referenceTo(market: number, clientOrderId: string): OrderReference {
    const { terms } = this.#parts;
    return {
      symbol: terms.symbolOf(market),
      clientOrderId: terms.exchangeId(clientOrderId),
      orderId: this.#orderIds.get(clientOrderId),
    };
  }
}

const LIMITED: VenueRefusal = { reason: "rateLimited", isRetryable: true, isOrdinary: true };

function remember<Value>(map: Map<string, Value>, key: string, value: Value): void {
  map.set(key, value);
  if (map.size <= ORDERS_REMEMBERED) return;
  for (const old of [...map.keys()].slice(0, ORDERS_REMEMBERED / 2)) map.delete(old);
}
