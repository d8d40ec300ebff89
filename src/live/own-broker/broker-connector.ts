import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { AccountPoll } from "../../connectors/account-poll.ts";
import { checkMaySend, type MaySend } from "../../connectors/connector-error.ts";
import type { ConnectorMemory } from "../../connectors/connector-memory.ts";
import type {
  AccountFacts,
  AccountListener,
  Connector,
  ExchangeFill,
  ExchangeHoldings,
  ExchangeOrder,
  ExchangeOrderRequest,
  InstrumentFilters,
  OrderReference,
} from "../../connectors/connector.ts";
import { ConnectorError } from "../../connectors/connector.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { errorMessage } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { remember } from "../exchange-link/exchange-fills.ts";
import { askEach } from "../exchange-link/many-symbols.ts";
import { accountAnswer, quoteAnswer, submitAnswer } from "./answers.ts";
import type { BrokerFile } from "./broker-file.ts";
import type { BrokerListing } from "./broker-listing.ts";
import { addUpTo, BrokerReports, ImpossibleTrade } from "./broker-reports.ts";
import { FeeCoins } from "./fee-coins.ts";
import { PendingCancels } from "./pending-cancels.ts";

/** How long an imitated IOC order may work. A broker takes a moment to pass it on to a market. */
const IMMEDIATE_MS = 2_000;
/** While no order is open, the account is read at every fifth poll. */
const IDLE_POLLS = 5;
/** Fills are asked for from this long before their order was sent, since the broker's clock may be behind. */
const CLOCK_MARGIN_MS = 60_000;
/** A broker may list an order's fills a moment after the order shows them, so they are asked for so often, with a pause. */
const FILL_READS = 3;
const REREAD_MS_MAX = 1_000;
/** How far back the fills of an order from before a restart are looked for, until they are complete. */
const SEARCHES_MS = [DAY_MS, 32 * DAY_MS, Infinity];

type FillsWanted = Parameters<Connector["fills"]>[1];

/** An account at a user's broker. Its events are made of polls, and any failure of the file ends the session. */
export class BrokerConnector implements Connector {
  readonly arrivalMs: number;
  readonly #file: BrokerFile;
  readonly #listing: BrokerListing;
  readonly #reports: BrokerReports;
  readonly #cancels: PendingCancels;
  readonly #feeCoins: FeeCoins;
  readonly #maySend: MaySend;
  readonly #closed = new AbortController();
  /** By symbol. They outlast a session, so that the next one reads what has ended it. */
  readonly #polls = new Map<string, AccountPoll>();
  /** The cancels that are due for imitated IOC orders. */
  readonly #expiries = new Set<Promise<void>>();
  /** Orders that the broker has taken and does not show yet, and until when they may appear. */
  readonly #unseen = new Map<OrderReference, number>();
  #listener: AccountListener | undefined;
  #session: AbortController | undefined;
  /** The first read that has found an impossible fill. No session begins until it passes. */
  #doubted: { readonly symbol: string; readonly of: FillsWanted } | undefined;
  #hasToldDoubt = false;
  /** The client id of the last order whose fills were missed. */
  #toldUnlisted: string | undefined;

  constructor(file: BrokerFile, listing: BrokerListing, maySend: MaySend) {
    this.arrivalMs = file.arrivalMs;
    this.#file = file;
    this.#listing = listing;
    this.#reports = new BrokerReports(file, listing);
    this.#cancels = new PendingCancels(file.pollMs);
    this.#feeCoins = new FeeCoins(file);
    this.#maySend = maySend;
  }

  nowMs(): number {
    return this.#file.nowMs();
  }

  synchronize(): Promise<void> {
    return this.#watched(this.#file.synchronize());
  }

  async describe(): Promise<AccountFacts> {
    const { id, balances } = await this.#file.ask("account", [], accountAnswer);
    const instruments = await this.filters();
    const unlisted = [...new Set(instruments.map(({ quote }) => quote))].filter((quote) => !(quote in balances));
    const caveats = [
      "stops wait at the desk, so they work only while it runs",
      "the key's rights cannot be checked: give it none to withdraw",
      ...unlisted.map((quote) => `account() lists no ${quote}, so there is none to trade with`),
      ...(this.#file.takes("IOC")
        ? []
        : [`an order at the market is canceled if it has not filled in ${IMMEDIATE_MS / 1_000} s`]),
      ...(this.#file.takes("postOnly") ? [] : ["a post-only order is checked against a new quote, and may still take"]),
      ...(this.#file.takes("FOK") ? [] : ["fill-or-kill orders are refused"]),
    ];
    return { account: id ?? "", withdrawalRights: [], caveats, instruments };
  }

  filters(): Promise<readonly InstrumentFilters[]> {
    return this.#watched(this.#listing.read());
  }

  keepIn(memory: ConnectorMemory): void {
    this.#reports.isOurs = (clientOrderId) => memory.isOurs(clientOrderId);
  }

  async listen(listener: AccountListener): Promise<void> {
    this.#session?.abort();
    this.#session = undefined;
    this.#listener = listener;
    const relay: AccountListener = {
      onOrder: (order) => this.#listener?.onOrder(order),
      onFill: (fill) => this.#listener?.onFill(fill),
      onLost: () => undefined,
    };
    for (const symbol of this.#listing.symbols)
      if (!this.#polls.has(symbol)) this.#polls.set(symbol, new AccountPoll(this, symbol, relay));
    if (this.#doubted !== undefined) await this.fills(this.#doubted.symbol, this.#doubted.of);
    this.#doubted = undefined;
    await this.holdings();
    await this.#look([...this.#polls.values()]);
    this.#hasToldDoubt = false;
    this.#session = new AbortController();
    void this.#follow(AbortSignal.any([this.#session.signal, this.#closed.signal]));
  }

  async submit(request: ExchangeOrderRequest): Promise<ExchangeOrder | undefined> {
    const { symbol, clientOrderId, side, qty, price } = request;
    const isImitated = !this.#file.takes(request.timeInForce);
    await this.#prepare(request).catch((error: unknown) => {
      // Nothing has been sent.
      if (error instanceof ConnectorError && error.outcome === "refused") throw error;
      throw new ConnectorError("refused", errorMessage(error));
    });
    checkMaySend(this.#maySend);

    const order = { symbol, clientOrderId, side, qty, price, timeInForce: isImitated ? "GTC" : request.timeInForce };
    remember(this.#reports.sent, clientOrderId, { ...order, sentMs: this.nowMs() });
    let refusal: string | undefined;
    try {
      refusal = await this.#watched(this.#file.ask("submit", [order], submitAnswer));
    } finally {
      if (refusal === undefined && isImitated && request.timeInForce === "IOC") this.#expireSoon(request);
    }
    if (refusal !== undefined) throw new ConnectorError("refused", this.#file.named(refusal));

    // If this fails, the desk asks again.
    const placed = await this.order(request).catch(() => undefined);
    if (placed?.reason !== undefined && placed.filledQty === "0")
      throw new ConnectorError("refused", this.#file.named(`the broker has rejected order ${clientOrderId}`));
    if (placed === undefined) this.#unseen.set({ symbol, clientOrderId }, performance.now() + this.arrivalMs);
    const poll = this.#polls.get(symbol);
    poll?.wake(placed?.orderId);
    // A position gets its stop only once its fill is read. A failure ends the session by itself.
    if (Number(placed?.filledQty) > 0 && this.#session !== undefined) poll?.step().catch(() => undefined);
    return placed;
  }

  async cancel(reference: OrderReference): Promise<ExchangeOrder | undefined> {
    const known = this.#reports.lastReportOf(reference.symbol, reference.orderId) ?? (await this.order(reference));
    if (known === undefined)
      throw new ConnectorError("refused", this.#file.named(`it has no order ${reference.clientOrderId}`), {
        reason: "unknownOrder",
      });
    if (known.status !== "open") return known;
    const { symbol, orderId, clientOrderId } = known;
    if (this.#cancels.isWaiting(orderId)) return undefined;
    checkMaySend(this.#maySend);
    const canceled = this.#file.ask("cancel", [{ symbol, orderId, clientOrderId }], z.unknown());
    await canceled.catch(() => undefined);
    const order = await this.order(known);
    // A cancel that has come too late is no fault.
    if (order?.status === "open") {
      await this.#watched(canceled);
      this.#cancels.add(order);
    }
    this.#polls.get(symbol)?.wake(orderId);
    return order;
  }

  async cancelAll(symbol: string): Promise<void> {
    await askEach(await this.openOrders(symbol), (order) => this.cancel(order));
  }

  async order({ symbol, orderId, clientOrderId: given }: OrderReference): Promise<ExchangeOrder | undefined> {
    const clientOrderId = given ?? this.#reports.lastReportOf(symbol, orderId)?.clientOrderId ?? "";
    // An order that was placed by hand matters only while it is open.
    if (clientOrderId === "") return (await this.openOrders(symbol)).find((order) => order.orderId === orderId);
    const recent = this.#cancels.recentOrder(clientOrderId);
    if (recent !== undefined) return recent;
    const order = await this.#watched(this.#reports.order(symbol, clientOrderId));
    if (order !== undefined) this.#cancels.onOrder(order);
    return order;
  }

  async openOrders(symbol: string): Promise<readonly ExchangeOrder[]> {
    const recent = this.#cancels.recentList(symbol);
    if (recent !== undefined) return recent;
    const orders = await this.#watched(this.#reports.openOrders(symbol));
    this.#cancels.onList(symbol, orders);
    return orders;
  }

  async fills(symbol: string, of: FillsWanted): Promise<readonly ExchangeFill[]> {
    const read = "sinceMs" in of ? this.#reports.fills(symbol, of.sinceMs) : this.#fillsOf(symbol, of.orderId);
    try {
      return await this.#watched(read);
    } catch (error) {
      if (error instanceof ImpossibleTrade) this.#doubted ??= { symbol, of };
      else this.#tellUnlisted(symbol, error);
      throw error;
    }
  }

  async holdings(): Promise<ExchangeHoldings> {
    const { balances } = await this.#watched(this.#file.ask("account", [], accountAnswer));
    return { balances: Object.entries(balances).map(([asset, total]) => ({ asset, total })) };
  }

  async feePrices(pairs: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const prices = await Promise.all(pairs.map(async (pair) => [pair, await this.#feeCoins.priceOf(pair)] as const));
    return new Map(prices.flatMap(([pair, price]) => (price === undefined ? [] : [[pair, price] as const])));
  }

  async close(): Promise<void> {
    this.#closed.abort();
    await Promise.all(this.#expiries);
  }

  /** Does what the broker cannot do for an order. @throws {ConnectorError} if it must not be sent */
  async #prepare({ symbol, side, price, timeInForce, stop, cancelsOwn }: ExchangeOrderRequest): Promise<void> {
    if (stop !== undefined || (timeInForce === "FOK" && !this.#file.takes("FOK")))
      throw new ConnectorError("refused", this.#file.named(`it takes no ${stop ? "stop" : "FOK"} orders`), {
        reason: "invalidFlags",
      });
    const meets = (other: string): boolean =>
      other !== "0" && (side === "buy" ? Number(price) >= Number(other) : Number(price) <= Number(other));
    if (timeInForce === "postOnly" && !this.#file.takes("postOnly")) {
      const quote = await this.#watched(this.#file.ask("quote", [symbol], quoteAnswer));
      if (meets((side === "buy" ? quote?.ask : quote?.bid) ?? "0"))
        throw new ConnectorError("refused", "it would trade at once", { reason: "postOnlyWouldTrade" });
    }
    if (!cancelsOwn) return;
    const working = this.#polls.get(symbol)?.working ?? [];
    const own = working
      .flatMap((orderId) => this.#reports.lastReportOf(symbol, orderId) ?? [])
      .filter((order) => this.#reports.isOurs(order.clientOrderId) && order.side !== side && meets(order.price));
    // An exit matters more than a trade with oneself, which most brokers prevent anyway.
    await Promise.allSettled(own.map((order) => this.cancel(order)));
  }

  #expireSoon(order: OrderReference): void {
    const expiry = this.#expire(order).finally(() => this.#expiries.delete(expiry));
    this.#expiries.add(expiry);
  }

  /** Cancels an order until it has ended or can no longer arrive. After `close`, it tries once more. */
  async #expire({ symbol, clientOrderId }: OrderReference): Promise<void> {
    const { signal } = this.#closed;
    const arrivedMs = performance.now() + this.arrivalMs;
    do {
      await sleep(IMMEDIATE_MS, undefined, { signal }).catch(() => undefined);
      try {
        const order = await this.cancel({ symbol, clientOrderId });
        if (order === undefined || order.status === "open") continue;
        // No poll runs without a session, and the rest of an exit waits for this news.
        if (this.#session === undefined) this.#listener?.onOrder(order);
        return;
      } catch (error) {
        const isRefused = error instanceof ConnectorError && error.outcome === "refused";
        if (isRefused && performance.now() > arrivedMs) return;
      }
    } while (!signal.aborted);
  }

  async #fillsOf(symbol: string, orderId: string): Promise<readonly ExchangeFill[]> {
    const order = this.#reports.lastReportOf(symbol, orderId);
    const sentMs = this.#reports.sent.get(order?.clientOrderId ?? "")?.sentMs;
    const starts =
      sentMs === undefined
        ? SEARCHES_MS.map((ms) => this.nowMs() - ms)
        : Array<number>(FILL_READS).fill(sentMs - CLOCK_MARGIN_MS);
    let fills: readonly ExchangeFill[] = [];
    for (const [at, sinceMs] of starts.entries()) {
      if (at > 0 && sentMs !== undefined) await sleep(Math.min(this.#file.pollMs, REREAD_MS_MAX));
      fills = await this.#reports.fills(symbol, Math.max(0, sinceMs), orderId);
      if (order === undefined || addUpTo(fills, order)) break;
    }
    if (order !== undefined) this.#reports.checkComplete(order, fills);
    return fills;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    try {
      for (let round = 1; ; round++) {
        await sleep(this.#file.pollMs, undefined, { signal });
        await this.#findUnseen();
        await this.#look(
          [...this.#polls.values()].filter((poll) => round % IDLE_POLLS === 0 || poll.working.length > 0),
        );
      }
    } catch (error) {
      if (!signal.aborted) this.#lose(error);
    }
  }

  /** The polls follow such an order once it has an id, even if it has ended by then. */
  async #findUnseen(): Promise<void> {
    await askEach([...this.#unseen], async ([reference, untilMs]) => {
      const order = await this.order(reference);
      if (order !== undefined) this.#polls.get(order.symbol)?.wake(order.orderId);
      if (order !== undefined || performance.now() > untilMs) this.#unseen.delete(reference);
    });
  }

  async #look(polls: readonly AccountPoll[]): Promise<void> {
    await askEach(polls, (poll) => {
      poll.wake();
      return poll.step();
    });
  }

  async #watched<Answer>(answer: Promise<Answer>): Promise<Answer> {
    try {
      return await answer;
    } catch (error) {
      this.#lose(error);
      throw error;
    }
  }

  /** The books know nothing of a trade until its fill is listed, so a purchase has no stop meanwhile. */
  #tellUnlisted(symbol: string, error: unknown): void {
    const order = this.#reports.withUnlistedFills(symbol);
    if (order === undefined || this.#toldUnlisted === order.clientOrderId) return;
    this.#toldUnlisted = order.clientOrderId;
    const what = `an order to ${order.side} ${symbol} has filled ${order.filledQty}, which cannot be booked yet`;
    this.#listener?.onDoubt?.(printable(`${what}: ${errorMessage(error)}`));
  }

  #lose(error: unknown): void {
    const text = printable(errorMessage(error));
    if (error instanceof ImpossibleTrade && !this.#hasToldDoubt && this.#listener !== undefined) {
      this.#hasToldDoubt = true;
      this.#listener.onDoubt?.(text);
    }
    if (this.#session === undefined) return;
    this.#session.abort();
    this.#session = undefined;
    this.#listener?.onLost(text);
  }
}
