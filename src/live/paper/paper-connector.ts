import { setImmediate as nextTurn } from "node:timers/promises";
import { assert } from "../../core/assert.ts";
import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { formatOnGrid } from "../../core/decimal.ts";
import { unitsText } from "../../core/units-text.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import type { Instrument } from "../../model/instrument.ts";
import type {
  AccountFacts,
  AccountListener,
  Connector,
  Exchange,
  ExchangeFill,
  ExchangeHoldings,
  ExchangeOrder,
  ExchangeOrderRequest,
  FollowedBook,
  FundingPayment,
  InstrumentFilters,
  OrderReference,
  PaperTerms,
  ExchangeSpec,
} from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { decimalSum, nearestSteps, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import type { PaperOrder } from "./paper-account.ts";
import { PaperAccount } from "./paper-account.ts";
import type { PaperMatch } from "./paper-book.ts";
import { PaperBook } from "./paper-book.ts";
import { PaperFunding } from "./paper-funding.ts";
import { namesText } from "../../core/names-text.ts";
import { isOnGrid } from "../../world/scenario/amounts.ts";
import { fractionOf } from "../../model/instrument-description.ts";
import type { FeeDescription } from "../../model/instrument-description.ts";
import { fixedFeesOf, OrderFee } from "../../model/order-fee.ts";
import { Side } from "../../model/side.ts";
import { withFeeRates } from "../../connectors/remote/fee-rates.ts";
import { checkMaySend, type MaySend } from "../../connectors/connector-error.ts";
import { PaperAbsence } from "./paper-absence.ts";

/** How far behind the desk's last question about fills the history is kept. */
const HISTORY_MS = DAY_MS;

/** What paper reads of an exchange beside its feed. */
interface PaperExchange extends Pick<Exchange, "instruments" | "candles" | "fundingRates"> {
  /** Funding falls on multiples of it, by default on the hour. */
  readonly fundingStepMs?: number;
}

type Charged = Pick<ExchangeFill, "price" | "qty" | "isMaker">;

/** An account on paper, with a real exchange's market, rules and fees. It needs no key, and sends the exchange no order. */
export class PaperConnector implements Connector {
  readonly arrivalMs = 100;
  readonly refusesLateOrders = true;
  readonly #exchange: PaperExchange;
  readonly #terms: PaperTerms;
  readonly #typed: ExchangeSpec["instruments"];
  readonly #account: PaperAccount;
  /** By symbol. */
  readonly #books = new Map<string, PaperBook>();
  readonly #markets = new Map<string, FollowedBook>();
  /** Undefined where the exchange lists no rates. */
  readonly #funding: PaperFunding | undefined;
  readonly #absence: PaperAbsence;
  readonly #maySend: MaySend;
  #filters: readonly InstrumentFilters[] = [];
  #lastFillId = 0;
  #listener: AccountListener | undefined;

  constructor(exchange: PaperExchange, terms: PaperTerms, typed: ExchangeSpec["instruments"] = [], maySend?: MaySend) {
    this.#maySend = maySend;
    this.#typed = typed;
    this.#exchange = exchange;
    this.#terms = terms;
    this.#account = new PaperAccount(terms);
    this.#absence = new PaperAbsence({
      account: this.#account,
      candles: exchange.candles?.bind(exchange),
      mayFill: () => maySend?.() !== false,
      record: (order, matches, instrument, timeMs) => {
        const after = this.#record(order, matches, instrument, timeMs);
        this.#books.get(order.symbol)?.renew(after);
      },
      notice: (text) => this.#listener?.onNotice?.(text),
    });
    this.#funding =
      exchange.fundingRates &&
      new PaperFunding({
        account: this.#account,
        rates: exchange.fundingRates,
        candles: exchange.candles?.bind(exchange),
        stepMs: exchange.fundingStepMs ?? HOUR_MS,
        // Only the desk listens. Its watcher and `kill` leave funding to it.
        mayPay: () => this.#listener !== undefined && maySend?.() !== false,
        notice: (text) => this.#listener?.onNotice?.(text),
      });
  }

  nowMs(): number {
    return Date.now();
  }

  synchronize(): Promise<void> {
    return Promise.resolve();
  }

  async describe(): Promise<AccountFacts> {
    const instruments = await this.filters();
    await this.#absence.catchUp(
      instruments.map((each) => Object.assign({}, each, { tick: this.#gridOf(each, "tick") })),
    );
    const facts = { account: this.#account.name, withdrawalRights: [], instruments };
    const unpaid = this.#unpaidNames;
    const caveats = [...this.#absence.warnings];
    if (unpaid !== undefined)
      caveats.push(`paper pays no funding on ${unpaid}, since the exchange lists no past rates`);
    return caveats.length === 0 ? facts : { ...facts, caveats };
  }

  fundingWarnings(): readonly string[] {
    const unpaid = this.#unpaidNames;
    if (unpaid === undefined) return [...this.#absence.warnings, ...(this.#funding?.warnings ?? [])];
    return [
      ...this.#absence.warnings,
      `No funding was paid on ${unpaid}, since the exchange lists no past rates. A real account pays or receives it.`,
    ];
  }

  async filters(): Promise<readonly InstrumentFilters[]> {
    const listed = (await this.#exchange.instruments?.()) ?? [];
    if (listed.length > 0)
      this.#filters = listed.map((filters) => ({
        ...withFeeRates(filters, this.#ratesOf(filters)),
        lot: this.#gridOf(filters, "lot"),
      }));
    return this.#filters;
  }

  listen(listener: AccountListener): Promise<void> {
    this.#listener = listener;
    return Promise.resolve();
  }

  async submit(request: ExchangeOrderRequest): Promise<ExchangeOrder> {
    await nextTurn();
    checkMaySend(this.#maySend);
    const { clientOrderId, stop } = request;
    if (this.#account.order(request) !== undefined)
      throw new ConnectorError("unknown", `${clientOrderId} was sent before`);
    return this.#bookFor(request).submit({
      ...request,
      orderId: clientOrderId,
      filledQty: "0",
      status: "open",
      isStop: stop !== undefined,
      placedMs: this.nowMs(),
    });
  }

  async move(reference: OrderReference, to: ExchangeOrderRequest): Promise<ExchangeOrder> {
    await nextTurn();
    checkMaySend(this.#maySend);
    const { moves } = this.#filtersOf(to.symbol);
    const order = this.#account.order(reference);
    if (order?.status !== "open" || (moves === "unfilled" && Number(order.filledQty) > 0))
      throw new ConnectorError("refused", "no such order can be moved", { reason: "unknownOrder" });
    if (moves === undefined || order.timeInForce !== "postOnly")
      throw new ConnectorError("refused", "the exchange moves no such order", { reason: "invalidFlags" });
    return this.#bookFor(to).move({ ...order, price: to.price, qty: to.qty, placedMs: this.nowMs() });
  }

  async cancel(reference: OrderReference): Promise<ExchangeOrder> {
    await this.#beforeCancel();
    checkMaySend(this.#maySend);
    const order = this.#account.order(reference);
    if (order?.status !== "open")
      throw new ConnectorError("refused", "no such order rests", { reason: "unknownOrder" });
    return this.#cancel(order);
  }

  async cancelAll(symbol: string): Promise<void> {
    await this.#beforeCancel();
    checkMaySend(this.#maySend);
    for (const order of this.#account.openOrders) if (order.symbol === symbol) this.#cancel(order);
  }

  order(reference: OrderReference): Promise<ExchangeOrder | undefined> {
    return Promise.resolve(this.#account.order(reference));
  }

  openOrders(symbol: string): Promise<readonly ExchangeOrder[]> {
    return Promise.resolve(this.#account.openOrders.filter((order) => order.symbol === symbol));
  }

  fills(symbol: string, of: Parameters<Connector["fills"]>[1]): Promise<readonly ExchangeFill[]> {
    // Only the desk listens, and it asks from where its books are settled.
    if ("sinceMs" in of && this.#listener !== undefined) this.#account.forgetBefore(of.sinceMs - HISTORY_MS);
    return Promise.resolve(this.#account.fills(symbol, of));
  }

  holdings(): Promise<ExchangeHoldings> {
    if (this.#listener !== undefined) this.#unlessDiskFails(() => this.#absence.onWatched());
    const positions = this.#filters
      .filter(({ isContract }) => isContract === true)
      .map(({ symbol }) => this.#account.position(symbol));
    return Promise.resolve({ balances: this.#account.balances, ...(positions.length > 0 && { positions }) });
  }

  funding(sinceMs: number): Promise<readonly FundingPayment[]> {
    return Promise.resolve(this.#account.funding(sinceMs));
  }

  onMarketEvent(event: MarketEvent, market: FollowedBook): void {
    if (this.#maySend?.() === false) return;
    const { symbol } = market.instrument;
    this.#unlessDiskFails(() => {
      if (event.kind === "bookSnapshot" && !this.#books.has(symbol)) this.#books.set(symbol, this.#openBook(market));
      if (event.kind === "markPrice") this.#funding?.onMark(symbol, event.markTicks);
      this.#books.get(symbol)?.onEvent(event);
    });
  }

  close(): Promise<void> {
    this.#absence.close();
    this.#funding?.close();
    this.#account.close();
    return Promise.resolve();
  }

  /** `kill` cancels without a start, and must not take back an order that has filled while the desk was away. */
  async #beforeCancel(): Promise<void> {
    await nextTurn();
    // An exchange that cannot be reached must not keep an order alive.
    if (this.#filters.length === 0) await this.describe().catch(() => undefined);
  }

  #unlessDiskFails(write: () => void): void {
    try {
      write();
    } catch (error) {
      if (!(error instanceof Error && "errcode" in error)) throw error;
      this.#listener?.onNotice?.(`nothing is filled while the paper account cannot be written: ${error.message}`);
    }
  }

  /** The perpetuals that cannot be paid their funding, in words. */
  get #unpaidNames(): string | undefined {
    const unpaid = this.#funding === undefined ? this.#filters.filter(paysFunding) : [];
    return unpaid.length === 0 ? undefined : namesText(unpaid.map(({ symbol }) => symbol));
  }

  /** On paper no fill comes in a finer step, so a scenario may choose a multiple of the exchange's. */
  #gridOf(filters: InstrumentFilters, step: "tick" | "lot"): string {
    const listed = filters[step];
    const typed = this.#typed.find(({ symbol }) => symbol === filters.symbol)?.[step] || listed;
    return Number(listed) > 0 && isOnGrid(typed, listed) ? typed : listed;
  }

  /** The book that is to take an order. @throws {ConnectorError} if it cannot now, or not at that price */
  #bookFor(request: ExchangeOrderRequest): PaperBook {
    const { symbol, stop } = request;
    const { haltedAs, expiresMs = Infinity } = this.#filtersOf(symbol);
    if (haltedAs !== undefined || this.nowMs() >= expiresMs)
      throw new ConnectorError("refused", `${symbol} does not trade`, { reason: "halted" });
    const book = this.#books.get(symbol);
    if (book === undefined)
      throw new ConnectorError("limited", `a paper order needs a running desk that has the book of ${symbol}`, {
        retryAfterMs: 200,
      });
    if (stop === undefined && this.#breaksBand(request))
      throw new ConnectorError("refused", `${request.price} is beyond the band of ${symbol}`, { reason: "priceBand" });
    return book;
  }

  /** As at CME, only a purchase above the band or a sale below it. */
  #breaksBand({ symbol, side, price }: ExchangeOrderRequest): boolean {
    const band = this.#typed.find((each) => each.symbol === symbol)?.described?.band ?? this.#filtersOf(symbol).band;
    const market = this.#markets.get(symbol);
    if (band === undefined || market === undefined) return false;
    const { tick } = market.instrument;
    const best = market.levels(side === "buy" ? Side.sell : Side.buy, 1).at(0);
    return (
      best !== undefined &&
      (side === "buy" ? 1 : -1) * (nearestSteps(price, tick) - best.priceTicks) > nearestSteps(String(band), tick)
    );
  }

  /** The fees of a future or at a user's broker, which the scenario may state. A venue's own rates replace the broker's. */
  #feesOf({ symbol, multiplier, described }: InstrumentFilters): FeeDescription | undefined {
    if ((multiplier ?? described) === undefined) return undefined;
    const stated = this.#typed.find((each) => each.symbol === symbol)?.described?.fees;
    return stated ?? (this.#terms.fees === undefined ? described?.fees : undefined);
  }

  #ratesOf(filters: InstrumentFilters): PaperTerms["fees"] {
    const fees = this.#feesOf(filters);
    if (fees === undefined) return this.#terms.fees;
    const { rate = 0, makerRate = rate } = fees;
    return { makerFee: fractionOf(makerRate).toFixed(6), takerFee: fractionOf(rate).toFixed(6) };
  }

  /** Gives the fees of an order's next fills, in the quote asset. */
  #feeCounter({ symbol, orderId }: PaperOrder, { quoteDecimals }: Instrument): (fill: Charged) => string {
    const filters = this.#filtersOf(symbol);
    const { multiplier, makerFee = "0", takerFee = "0", feePerContract = 0 } = filters;
    const byValue = ({ price, qty, isMaker }: Charged): bigint =>
      nearestUnits(quoteDecimals, price, qty, multiplier ?? "1", isMaker ? makerFee : takerFee);
    if ((multiplier ?? filters.described) === undefined) return (fill) => unitsText(byValue(fill), quoteDecimals);
    const fees = this.#feesOf(filters) ?? { perContract: Number(feePerContract) };
    const [fixed, sum] = [fixedFeesOf(fees, { lot: 1, scale: 10 ** quoteDecimals }), new OrderFee()];
    const charge = (fill: Charged): number =>
      sum.charge(fixed, { lots: Number(fill.qty), rateUnits: Number(byValue(fill)) });
    for (const earlier of this.#account.fills(symbol, { orderId })) charge(earlier);
    return (fill) => unitsText(BigInt(charge(fill)), quoteDecimals);
  }

  #openBook(market: FollowedBook): PaperBook {
    const { symbol, lot } = market.instrument;
    if (this.#filters.some((each) => each.symbol === symbol && paysFunding(each))) this.#funding?.follow(market);
    this.#markets.set(symbol, market);
    return new PaperBook(
      market,
      {
        heldLots: () => nearestSteps(this.#account.position(symbol).qty, lot),
        record: (order, matches) => this.#record(order, matches, market.instrument),
      },
      this.#account.openOrders.filter((order) => order.symbol === symbol),
    );
  }

  #cancel(open: PaperOrder): PaperOrder {
    const order = { ...open, status: "canceled" } as const;
    this.#account.save(order, this.nowMs());
    this.#books.get(order.symbol)?.forget(order);
    this.#listener?.onOrder(order);
    return order;
  }

  #record(
    before: PaperOrder,
    matches: readonly PaperMatch[],
    instrument: Instrument,
    timeMs = this.nowMs(),
  ): PaperOrder {
    // A watcher may have canceled it, or a successor filled it.
    const stored = this.#account.order(before);
    if (stored !== undefined && (stored.status !== "open" || stored.filledQty !== before.filledQty)) return stored;
    const { symbol, orderId, clientOrderId, side } = before;
    const filters = this.#filtersOf(symbol);
    const isFeeInBase = this.#terms.chargesBoughtAsset && side === "buy" && filters.isContract !== true;
    let { filledQty } = before;
    const feeOf = this.#feeCounter(before, instrument);
    const fills = matches.map(({ priceTicks, lots, isMaker }): ExchangeFill => {
      const [price, qty] = [formatOnGrid(priceTicks, instrument.tick), formatOnGrid(lots, instrument.lot)];
      const rate = (isMaker ? filters.makerFee : filters.takerFee) ?? "0";
      const fee = isFeeInBase
        ? { fee: product(instrument.baseDecimals, qty, rate), feeAsset: filters.base }
        : { fee: feeOf({ price, qty, isMaker }), feeAsset: filters.quote };
      filledQty = decimalSum(filledQty, qty);
      // Agents get it as a number, which must not repeat after a restart.
      const fillId = String((this.#lastFillId = Math.max(this.#lastFillId + 1, this.nowMs() * 1_000)));
      return { symbol, fillId, orderId, clientOrderId, side, price, qty, ...fee, isMaker, timeMs };
    });
    const order = {
      ...before,
      filledQty,
      status: filledQty === decimalSum(before.qty) ? "filled" : before.status,
    } as const;
    if (fills.length === 0) this.#account.save(order, this.nowMs());
    else this.#account.book(order, fills, filters);
    for (const fill of fills) this.#listener?.onFill(fill);
    this.#listener?.onOrder(order);
    return order;
  }

  #filtersOf(symbol: string): InstrumentFilters {
    const filters = this.#filters.find((each) => each.symbol === symbol);
    assert(filters !== undefined, "only listed symbols are traded");
    return filters;
  }
}

/** A contract with a multiplier is a future, which pays none. */
function paysFunding({ isContract, multiplier }: InstrumentFilters): boolean {
  return isContract === true && multiplier === undefined;
}

function product(decimals: number, ...factors: readonly string[]): string {
  return unitsText(nearestUnits(decimals, ...factors), decimals);
}
