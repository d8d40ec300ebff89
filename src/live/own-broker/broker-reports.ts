// Reads a user's broker's orders and fills, and lets through only what can be true.
import type { ExchangeFill, ExchangeOrder, InstrumentFilters } from "../../connectors/connector.ts";
import { decimalSum, FINEST_DECIMALS, finestText, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import { fixedFeeOf } from "../../model/order-fee.ts";
import { remember } from "../exchange-link/exchange-fills.ts";
import { fillsAnswer, orderAnswer, ordersAnswer, type ReportedFill, type ReportedOrder } from "./answers.ts";
import { type BrokerFile, BrokerMistake } from "./broker-file.ts";
import type { BrokerListing } from "./broker-listing.ts";
import type { NewBrokerOrder } from "./broker.ts";

/** How long a broker's list of fills and its orders may disagree. */
const LAG_MS_MAX = 10_000;
/** How far a broker's clock may be from ours before a fill's time counts as impossible. */
const CLOCK_ERROR_MS_MAX = 30_000;
/** A price that beats its limit this many times over is in another unit, and so is a fee this many times the stated one. */
const FACTOR_MAX = 10;
/** Taxes and a regulator's fees may come on top of the stated ones: this share of the order's value, and this amount. */
const UNSTATED_FEE_SHARE = 0.015;
const UNSTATED_FEE = 0.1;

export interface SentOrder extends NewBrokerOrder {
  readonly sentMs: number;
}

/** A report about a trade contradicts its order or an earlier report. */
export class ImpossibleTrade extends BrokerMistake {}

export class BrokerReports {
  /** The orders that this process has sent, by client id. */
  readonly sent = new Map<string, SentOrder>();
  /** Whether a client id is of the desk, also from before a restart. Others' orders may be of kinds that it lacks. */
  isOurs: (clientOrderId: string) => boolean = () => false;
  readonly #file: BrokerFile;
  readonly #listing: BrokerListing;
  /** By symbol and the broker's id: each order as last reported. */
  readonly #orders = new Map<string, ExchangeOrder>();
  /** By client id, and then by the fill's id: the fills of our orders that have passed. */
  readonly #passed = new Map<string, Map<string, ReportedFill>>();
  /** By client id: since when an order's fills have been more than it shows, or less. */
  readonly #aheadSinceMs = new Map<string, number>();
  readonly #shortSinceMs = new Map<string, number>();

  constructor(file: BrokerFile, listing: BrokerListing) {
    this.#file = file;
    this.#listing = listing;
  }

  lastReportOf(symbol: string, orderId: string | undefined): ExchangeOrder | undefined {
    return this.#orders.get(`${symbol} ${orderId}`);
  }

  async order(symbol: string, clientOrderId: string): Promise<ExchangeOrder | undefined> {
    const order = await this.#file.ask("order", [{ symbol, clientOrderId }], orderAnswer);
    if (order === undefined || order === null) return undefined;
    if (order.clientOrderId !== clientOrderId)
      throw this.#file.mistake(`order() was asked for ${clientOrderId}, and returned "${order.clientOrderId}"`);
    return this.#taken(symbol, order);
  }

  async openOrders(symbol: string): Promise<ExchangeOrder[]> {
    const orders = await this.#file.ask("openOrders", [symbol], ordersAnswer);
    const open = orders.filter(({ status }) => status === "open");
    const ours = open.filter(({ clientOrderId }) => this.#isOwn(clientOrderId));
    for (const [clientOrderId, all] of Map.groupBy(ours, (order) => order.clientOrderId))
      if (all.some(({ orderId }) => orderId !== all[0].orderId))
        throw this.#impossible(`the broker has several orders ${clientOrderId}: submit() must not repeat a request`);
    return open.map((order) => this.#taken(symbol, order));
  }

  /**
   * Leaves out the new fills of an order that does not show them yet.
   * @param orderId keeps the fills of one order, so that a fault in another's does not hold them back
   * @throws {BrokerMistake} if one cannot be true
   */
  async fills(symbol: string, sinceMs: number, orderId?: string): Promise<ExchangeFill[]> {
    const listed = await this.#file.ask("fills", [{ symbol, sinceMs }], fillsAnswer).catch((error: unknown) => {
      throw error instanceof BrokerMistake ? new ImpossibleTrade(`${error.message}. It is not booked`) : error;
    });
    const filters = await this.#listing.filtersOf(symbol);
    const wanted = listed.filter((fill) => fill.orderId === (orderId ?? fill.orderId));
    const fills: ReportedFill[] = [];
    for (const ofOrder of Map.groupBy(wanted, (fill) => fill.orderId).values())
      fills.push(...(await this.#judge(this.#withoutRepeats(ofOrder), filters, sinceMs)));
    return fills
      .filter(({ timeMs }) => timeMs >= sinceMs)
      .toSorted((a, b) => a.timeMs - b.timeMs)
      .map((fill) => bookable(fill, filters));
  }

  /** @param fills all that were found of the order @throws {ImpossibleTrade} if they have fallen short for too long */
  checkComplete(order: ExchangeOrder, fills: readonly ExchangeFill[]): void {
    const { clientOrderId, filledQty } = order;
    if (addUpTo(fills, order)) this.#shortSinceMs.delete(clientOrderId);
    else if (hasLasted(this.#shortSinceMs, clientOrderId))
      throw this.#impossible(`order ${clientOrderId} has filled ${filledQty}, but fills() lists ${qtyOf(fills)} of it`);
  }

  /** The latest order of this process that shows more than the fills that have been read. */
  withUnlistedFills(symbol: string): ExchangeOrder | undefined {
    return [...this.#orders.values()].findLast((order) => {
      if (order.symbol !== symbol || !this.sent.has(order.clientOrderId)) return false;
      const listed = [...(this.#passed.get(order.clientOrderId)?.values() ?? [])];
      return finest(qtyOf(listed)) < finest(order.filledQty);
    });
  }

  #isOwn(clientOrderId: string): boolean {
    return this.sent.has(clientOrderId) || this.isOurs(clientOrderId);
  }

  #taken(symbol: string, { status, price, ...reported }: ReportedOrder): ExchangeOrder {
    const sent = this.sent.get(reported.clientOrderId);
    const fault = this.#isOwn(reported.clientOrderId) ? orderFault({ ...reported, status }, sent) : undefined;
    if (fault !== undefined) throw this.#impossible(`order ${reported.clientOrderId} ${fault}`);
    const end = status === "rejected" ? ({ status: "canceled", reason: "refusedByExchange" } as const) : { status };
    const order = { ...reported, ...end, symbol, price: sent?.price ?? price ?? "0" };
    remember(this.#orders, `${symbol} ${order.orderId}`, order);
    return order;
  }

  /** Pages may overlap. */
  #withoutRepeats(fills: readonly ReportedFill[]): ReportedFill[] {
    const byId = new Map<string, ReportedFill>();
    for (const fill of fills) {
      this.#checkUnchanged(fill, byId.get(fill.fillId));
      byId.set(fill.fillId, fill);
    }
    return [...byId.values()];
  }

  #checkUnchanged(fill: ReportedFill, earlier: ReportedFill | undefined): void {
    if (earlier !== undefined && fillText(earlier) !== fillText(fill))
      throw this.#impossible(`fill ${fill.fillId} was "${fillText(earlier)}", and is also "${fillText(fill)}"`);
  }

  /** @param fills of one order @returns those that may be booked */
  async #judge(fills: ReportedFill[], filters: InstrumentFilters, sinceMs: number): Promise<ReportedFill[]> {
    const { symbol } = filters;
    const [{ orderId }] = fills;
    const { clientOrderId } = this.lastReportOf(symbol, orderId) ?? fills[0];
    if (!this.#isOwn(clientOrderId)) return fills;
    const passed = this.#passed.get(clientOrderId) ?? new Map<string, ReportedFill>();
    for (const fill of fills) this.#checkUnchanged(fill, passed.get(fill.fillId));
    const known = fills.filter(({ fillId }) => passed.has(fillId));
    const fresh = fills.filter(({ fillId }) => !passed.has(fillId));
    // A file may list all fills that there have ever been, and those of earlier runs are booked.
    if (!this.sent.has(clientOrderId) && fresh.every(({ timeMs }) => timeMs < sinceMs)) return known;
    if (fresh.length === 0) return known;

    // It is read after its fills, so that it shows at least them.
    const order = await this.order(symbol, clientOrderId);
    const terms = { filters, sentMs: this.sent.get(clientOrderId)?.sentMs, nowMs: this.#file.nowMs() };
    for (const fill of fresh) {
      const fault = order && fillFault(fill, order, terms);
      if (fault !== undefined) throw this.#impossible(`fill ${fill.fillId} (${fillText(fill)}) ${fault}`);
    }
    const all = new Map([
      ...(this.#passed.get(clientOrderId) ?? []),
      ...fresh.map((each) => [each.fillId, each] as const),
    ]);
    const qty = qtyOf([...all.values()]);
    if (order !== undefined && finest(qty) <= finest(order.filledQty)) {
      remember(this.#passed, clientOrderId, all);
      this.#aheadSinceMs.delete(clientOrderId);
      return fills;
    }

    const mayCatchUp = order === undefined || order.status === "open";
    if (mayCatchUp && !hasLasted(this.#aheadSinceMs, clientOrderId)) return known;
    const found = order === undefined ? "order() does not find it" : `it has filled ${order.filledQty} of ${order.qty}`;
    throw this.#impossible(`the fills of order ${clientOrderId} add up to ${qty}, but ${found}`);
  }

  #impossible(text: string): ImpossibleTrade {
    return new ImpossibleTrade(this.#file.named(`${text}. It is not booked`));
  }
}

export function addUpTo(fills: readonly ExchangeFill[], { filledQty }: ExchangeOrder): boolean {
  return finest(qtyOf(fills)) >= finest(filledQty);
}

function qtyOf(fills: readonly { readonly qty: string }[]): string {
  return decimalSum(...fills.map(({ qty }) => qty));
}

/** Notes that an order and its fills disagree. @returns whether they have for longer than lists may lag */
function hasLasted(sinceMs: Map<string, number>, clientOrderId: string): boolean {
  const firstMs = sinceMs.get(clientOrderId) ?? performance.now();
  remember(sinceMs, clientOrderId, firstMs);
  return performance.now() - firstMs >= LAG_MS_MAX;
}

function orderFault(order: Omit<ReportedOrder, "price">, sent: NewBrokerOrder | undefined): string | undefined {
  const { side, qty, filledQty, status } = order;
  if (sent !== undefined && (side !== sent.side || finest(qty) !== finest(sent.qty)))
    return `was sent to ${sent.side} ${decimalSum(sent.qty)}, and is reported to ${side} ${qty}`;
  const isOverfilled = finest(filledQty) > finest(qty);
  if (isOverfilled || (status === "filled" && filledQty !== qty))
    return `is ${status}, with ${filledQty} of ${qty} filled`;
  return undefined;
}

interface FillTerms {
  readonly filters: InstrumentFilters;
  /** Undefined for an order from before a restart. */
  readonly sentMs: number | undefined;
  readonly nowMs: number;
}

function fillFault(
  fill: ReportedFill,
  order: ExchangeOrder,
  { filters, sentMs, nowMs }: FillTerms,
): string | undefined {
  if (fill.clientOrderId !== order.clientOrderId || fill.orderId !== order.orderId)
    return `has other ids than its order, which are ${order.orderId} and ${order.clientOrderId}`;
  if (fill.side !== order.side) return `belongs to an order to ${order.side}`;
  if (finest(fill.qty) % finest(filters.lot) !== 0n) return `is no multiple of the lot, ${filters.lot}`;
  if (finest(fill.qty) > finest(order.qty)) return `is larger than its order of ${order.qty}`;
  if (fill.timeMs > nowMs + CLOCK_ERROR_MS_MAX) return "lies in the future: check its time zone, or add time()";
  if (sentMs !== undefined && fill.timeMs < sentMs - CLOCK_ERROR_MS_MAX)
    return "is older than its order: check its time zone, or add time()";
  if (Math.abs(Number(fill.fee)) > feeMaxOf(fill, order, filters))
    return "has a fee far above the `fees` of instrument(): correct one of the two";
  if (order.price === "0") return undefined;
  const [low, high] = fill.side === "buy" ? [fill.price, order.price] : [order.price, fill.price];
  if (finest(low) > finest(high)) return `is worse than its order's limit of ${decimalSum(order.price)}`;
  if (Number(high) >= FACTOR_MAX * Number(low)) return `is far from its order's limit of ${decimalSum(order.price)}`;
  return undefined;
}

/** Beyond this, a fee is in another unit, such as cents. It is bounded only where the instrument states its fees. */
function feeMaxOf(fill: ReportedFill, order: ExchangeOrder, { described, quote, takerFee }: InstrumentFilters): number {
  if (described?.fees === undefined || (fill.feeAsset ?? quote) !== quote) return Infinity;
  const value = Number(order.qty) * Number(fill.price);
  const stated = fixedFeeOf(described.fees, Number(order.qty)) + value * Number(takerFee);
  return Math.max(FACTOR_MAX * stated, value * UNSTATED_FEE_SHARE) + UNSTATED_FEE;
}

/** The books hold whole ticks. What a price between two of them differs by joins the fee, so that the cash is exact. */
function bookable(fill: ReportedFill, { symbol, quote, tick }: InstrumentFilters): ExchangeFill {
  const step = finest(tick);
  const priceUnits = ((2n * finest(fill.price) + step) / (2n * step)) * step;
  const overpaid = (finest(fill.price) - priceUnits) * (fill.side === "buy" ? 1n : -1n);
  const rest = finestText(nearestUnits(FINEST_DECIMALS, finestText(overpaid), fill.qty));
  const feeAsset = fill.feeAsset ?? quote;
  const booked = { ...fill, symbol, feeAsset, price: finestText(priceUnits), isMaker: fill.isMaker ?? false };
  if (feeAsset === quote) return { ...booked, fee: decimalSum(fill.fee, rest) };
  return overpaid === 0n ? booked : { ...booked, otherFees: [{ fee: rest, feeAsset: quote }] };
}

function fillText({ side, qty, price, fee, timeMs }: ReportedFill): string {
  return `${side} ${qty} at ${price}, fee ${fee}, ${new Date(timeMs).toISOString()}`;
}

function finest(amount: string): bigint {
  return nearestUnits(FINEST_DECIMALS, amount);
}
