import { isDeepStrictEqual } from "node:util";
import { DAY_MS } from "../../../core/bar-interval.ts";
import type { ConnectorMemory } from "../../connector-memory.ts";
import type {
  AccountListener,
  ExchangeFill,
  ExchangeOrder,
  InstrumentFilters,
  OrderReference,
} from "../../connector.ts";
import { decimalSum } from "../../remote/exchange-amounts.ts";
import { productOf } from "../fix-symbols.ts";
import type { JournaledStore } from "../journaled-store.ts";
import type { Report } from "../reports.ts";
import type { Tally } from "./fill-amounts.ts";
import { minus, NO_FILLS, tallyAfter, tradesWorth, undone } from "./fill-amounts.ts";
import { KeptMap } from "./kept-map.ts";

/** How long an ended order outlasts the desk's last reconciliation. */
const ENDED_MS = 120_000;
/** The same for a trade, which the broker may still cancel, unless there are too many. */
const TRADED_MS = DAY_MS;
const FILLS_KEPT = 5_000;
const FORGOTTEN_AT_ONCE = 2_000;

type LedgerListener = Required<Pick<AccountListener, "onOrder" | "onFill" | "onNotice" | "onDoubt">>;

interface KeptOrder {
  readonly order: ExchangeOrder;
  /** Of the fills that were passed on. */
  readonly qty: string;
  readonly value: string;
  /** Whether some were worked out from the totals, so that their own reports may still come. */
  readonly isInferred?: true;
  readonly timeMs: number;
}

/** An account as a session's reports show it. FIX has no request for past fills, so they are kept here. */
export class BrokerLedger {
  /** By symbol. */
  readonly tallies: KeptMap<Tally>;
  /** By symbol and the broker's id; fills also by ExecID. */
  readonly #orders: KeptMap<KeptOrder>;
  readonly #fills: KeptMap<ExchangeFill>;
  readonly #marks: KeptMap<{ readonly timeMs: number }>;
  /** The keys of orders, by client id. */
  readonly #keys = new Map<string, string>();
  readonly #memory: ConnectorMemory;
  readonly #listener: LedgerListener;

  constructor(memory: ConnectorMemory, store: JournaledStore, listener: LedgerListener) {
    const kept = memory.read();
    this.#memory = memory;
    this.#listener = listener;
    this.tallies = new KeptMap("tally", kept, store);
    this.#orders = new KeptMap("order", kept, store);
    this.#fills = new KeptMap("fill", kept, store);
    this.#marks = new KeptMap("mark", kept, store);
    for (const [key, { order }] of this.#orders) this.#keys.set(order.clientOrderId, key);
  }

  get openOrders(): ExchangeOrder[] {
    return Array.from(this.#orders.values(), ({ order }) => order).filter(({ status }) => status === "open");
  }

  get fills(): ExchangeFill[] {
    return [...this.#fills.values()];
  }

  /** By the broker's id, or else by the client's. */
  find({ clientOrderId = "", ...order }: OrderReference): ExchangeOrder | undefined {
    return this.#orders.get(order.orderId === undefined ? (this.#keys.get(clientOrderId) ?? "") : keyOf(order))?.order;
  }

  /** Takes a report, which may be a repetition. */
  apply(report: Report, filters: InstrumentFilters): void {
    const { kind, order, fill, timeMs } = report;
    const isOurs = this.#memory.isOurs(order.clientOrderId);
    // Some brokers change an order's id, as when a stop triggers.
    const earlierKey = (isOurs ? this.#keys.get(order.clientOrderId) : undefined) ?? keyOf(order);
    const before = this.#orders.get(earlierKey);
    let kept: KeptOrder = { qty: "0", value: "0", timeMs, ...before, order };
    // Those from before the journal are in the opening position, and forgotten ones are booked.
    const isPast = report.isResent && timeMs <= Math.max(this.#forgottenMs, isOurs ? 0 : this.#memory.originMs);
    if (this.#fills.has(`${keyOf(order)} ${report.execId}`) && kind !== "status" && kind !== "order") return;
    if (kind === "bust" || kind === "correction") {
      if (!isPast) this.#amend(report, filters);
      kept = { ...kept, qty: order.filledQty, value: productOf(order.filledQty, report.averagePrice) };
    } else {
      // A list may have orders that ended long ago, and whose fills are booked and forgotten.
      const isForgotten = report.isListed && before === undefined && order.status !== "open";
      if (kind === "status" && (report.isResent || isForgotten)) return;
      const isCovered =
        isOurs && (report.isResent || kept.isInferred === true) && Number(order.filledQty) <= Number(kept.qty);
      const missed = isOurs && !isPast ? this.#missed(report, kept, filters) : [];
      if (missed.length > 0) kept = { ...kept, isInferred: true };
      for (const each of fill === undefined || isCovered ? missed : [...missed, withFee(fill, report, filters)]) {
        kept = {
          ...kept,
          qty: decimalSum(kept.qty, each.qty),
          value: decimalSum(kept.value, productOf(each.qty, each.price)),
        };
        if (!isPast) this.#book(`${keyOf(order)} ${each.fillId}`, each, filters);
      }
      if (before !== undefined && kind !== "status" && isOlder(order, before.order))
        kept = { ...kept, order: before.order };
    }
    if (isDeepStrictEqual(kept, before)) return;
    if (earlierKey !== keyOf(kept.order)) this.#orders.delete(earlierKey);
    this.#orders.set(keyOf(kept.order), { ...kept, timeMs: Math.max(timeMs, kept.timeMs) });
    this.#keys.set(order.clientOrderId, keyOf(kept.order));
    if (!isPast && kind !== "bust" && kind !== "correction") this.#listener.onOrder(kept.order);
  }

  /** Ends an order that the broker no longer knows. */
  giveUp(order: ExchangeOrder): void {
    const kept = this.#orders.get(keyOf(order));
    if (kept?.order.status !== "open") return;
    this.#orders.set(keyOf(order), { ...kept, order: { ...kept.order, status: "canceled" }, timeMs: Date.now() });
    this.#listener.onDoubt(
      `the broker no longer knows order ${order.orderId}: check in its statement whether it has traded`,
    );
  }

  /** Lets go of what the desk will not ask for again. */
  forgetSettled(): void {
    const endedMs = this.#memory.settledMs() - ENDED_MS;
    for (const [key, { timeMs }] of [...this.#fills.entries()].slice(0, FORGOTTEN_AT_ONCE)) {
      if (timeMs >= endedMs - (this.#fills.size > FILLS_KEPT ? 0 : TRADED_MS)) break;
      this.#fills.delete(key);
      this.#marks.set("forgotten", { timeMs: Math.max(timeMs, this.#forgottenMs) });
    }
    const tradedMs = Math.max(this.#forgottenMs, endedMs - TRADED_MS);
    const ended = [...this.#orders.entries()].filter(
      ([, { order, qty, timeMs }]) => order.status !== "open" && timeMs < (qty === "0" ? endedMs : tradedMs),
    );
    for (const [key, { order }] of ended.slice(0, FORGOTTEN_AT_ONCE)) {
      this.#orders.delete(key);
      if (this.#keys.get(order.clientOrderId) === key) this.#keys.delete(order.clientOrderId);
    }
  }

  get #forgottenMs(): number {
    return this.#marks.get("forgotten")?.timeMs ?? 0;
  }

  #book(key: string, trade: ExchangeFill, filters: InstrumentFilters): void {
    const fill: ExchangeFill = { ...trade, isBustable: true };
    this.#fills.set(key, fill);
    this.tallies.set(fill.symbol, tallyAfter(this.tallies.get(fill.symbol) ?? NO_FILLS, fill, filters));
    this.#listener.onFill(fill);
  }

  /** Reports are lost for good when a broker resets its numbers. The order's totals still tell what they held. */
  #missed({ order, fill, averagePrice, timeMs }: Report, kept: KeptOrder, filters: InstrumentFilters): ExchangeFill[] {
    const { symbol, orderId, clientOrderId, side, filledQty } = order;
    const qty = minus(filledQty, kept.qty, fill?.qty ?? "0");
    if (Number(qty) <= 0) return [];
    const value = minus(
      productOf(filledQty, averagePrice),
      kept.value,
      fill === undefined ? "0" : productOf(fill.qty, fill.price),
    );
    const trades = tradesWorth({ qty, value }, filters);
    const news = `no report has come for ${qty} ${symbol} of order ${orderId}`;
    if (trades.length > 0) this.#listener.onNotice(`${news}: it is booked from the average price`);
    else this.#listener.onDoubt(`${news}: it cannot be booked without AvgPx`);
    const head = { symbol, orderId, clientOrderId, side, timeMs, isMaker: false, fee: "0", feeAsset: filters.quote };
    return trades.map((trade, part) =>
      withFee({ ...head, ...trade, fillId: `${orderId}-to-${filledQty}-${part}` }, { statesFee: false }, filters),
    );
  }

  /** The agent has long acted on the fill, so the change is booked like a trade by hand. */
  #amend(report: Report, filters: InstrumentFilters): void {
    const { kind, order, fill, execId, execRefId, timeMs } = report;
    const stated = fill && withFee(fill, report, filters);
    const original = this.#fills.get(`${keyOf(order)} ${execRefId}`) ?? (kind === "bust" ? stated : undefined);
    const news = `the broker has ${kind === "bust" ? "canceled" : "corrected"} trade ${execRefId} in ${order.symbol}`;
    if (original === undefined)
      return this.#listener.onDoubt(`${news}, which is not known here: NOT BOOKED, check the position`);
    this.#listener.onDoubt(`${news}: the change is booked, check the position and its stop`);
    const trades =
      kind === "bust" || stated === undefined
        ? [{ ...undone(original), fillId: execId, bustOf: original.clientOrderId || order.clientOrderId }]
        : [{ ...undone(original), fillId: `${execId}-undone` }, stated];
    // The one that adds to the position comes first, so that a new price takes no lots from an agent.
    if ((trades[0].side === "sell") === Number(this.tallies.get(order.symbol)?.qty) > 0) trades.reverse();
    for (const trade of trades)
      this.#book(
        `${keyOf(order)} ${trade.fillId}`,
        {
          ...trade,
          orderId: `${order.orderId}-${trade.fillId}`,
          clientOrderId: "",
          timeMs: Math.max(timeMs, Date.now()),
        },
        filters,
      );
  }
}

function keyOf({ symbol, orderId }: OrderReference): string {
  return `${symbol} ${orderId}`;
}

function isOlder(order: ExchangeOrder, known: ExchangeOrder): boolean {
  return Number(order.filledQty) < Number(known.filledQty) || (order.status === "open" && known.status !== "open");
}

/** Many brokers tell their fees only in the statement. */
function withFee(
  fill: ExchangeFill,
  { statesFee }: Pick<Report, "statesFee">,
  { feePerContract = "0" }: InstrumentFilters,
): ExchangeFill {
  return statesFee ? fill : { ...fill, fee: productOf(fill.qty, feePerContract) };
}
