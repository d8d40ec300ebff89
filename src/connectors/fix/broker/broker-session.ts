import type { FixMessage } from "../../../fix/message.ts";
import { orFault } from "../../../fix/session-checks.ts";
import { MessageFault } from "../../../fix/tags.ts";
import type { ConnectorMemory } from "../../connector-memory.ts";
import type {
  AccountListener,
  ExchangeKeys,
  ExchangeOrder,
  ExchangeOrderRequest,
  InstrumentFilters,
  OrderReference,
} from "../../connector.ts";
import { ConnectorError } from "../../connector.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { Type } from "../message-types.ts";
import { FixLink } from "../fix-link.ts";
import type { FixRoute } from "../fix-profile.ts";
import { FixSymbols } from "../fix-symbols.ts";
import { JournaledStore } from "../journaled-store.ts";
import type { FieldValues } from "../logon-terms.ts";
import { fieldsByTag } from "../logon-terms.ts";
import type { NamedOrder } from "../order-entry.ts";
import { OrderEntry, requestId } from "../order-entry.ts";
import { refusalOf } from "../refusals.ts";
import { clientIdIn, kindOf, PENDING_NEW, readReport, REJECTED } from "../reports.ts";
import { BrokerLedger } from "./broker-ledger.ts";
import { mayAsk } from "./broker-profile.ts";

const ALL_ORDERS = 7;
const NO_POSITIONS = "2";
const UNKNOWN_ORDER = "5";

interface ListRequest {
  /** As in `fix.asks`. */
  readonly subject: string;
  readonly types: readonly [request: string, report: string];
  readonly idTag: number;
  readonly fields: FieldValues;
}

/** A session with a broker: what it has reported, and what it can be asked. */
export class BrokerSession {
  listener: AccountListener | undefined;
  readonly route: FixRoute;
  readonly instruments: readonly InstrumentFilters[];
  readonly symbols: FixSymbols;
  readonly link: FixLink;
  readonly entry: OrderEntry;
  readonly ledger: BrokerLedger;
  readonly #memory: ConnectorMemory;
  /** The symbols of orders that wait for an answer, by client id: a report may name them in another way. */
  readonly #awaited = new Map<string, string>();

  constructor(
    { route, keys }: { route: FixRoute; keys: ExchangeKeys },
    instruments: readonly InstrumentFilters[],
    memory: ConnectorMemory,
  ) {
    const store = new JournaledStore(memory);
    this.route = route;
    this.instruments = instruments;
    this.#memory = memory;
    this.symbols = new FixSymbols(route, instruments);
    this.link = new FixLink({ route, keys, store, onMessage: (message) => this.#onMessage(message) });
    this.entry = new OrderEntry(this.link, this);
    this.ledger = new BrokerLedger(memory, store, {
      onOrder: (order) => this.listener?.onOrder(order),
      onFill: (fill) => this.listener?.onFill(fill),
      onNotice: (text) => this.link.notice(text),
      onDoubt: (text) => this.link.doubt(text),
    });
  }

  submit(order: ExchangeOrderRequest): Promise<ExchangeOrder> {
    this.#awaited.set(order.clientOrderId, order.symbol);
    return this.entry.submit(order).finally(() => this.#awaited.delete(order.clientOrderId));
  }

  /** @returns undefined only after the broker has said that it has no such order */
  async order(reference: OrderReference): Promise<ExchangeOrder | undefined> {
    const find = (): ExchangeOrder | undefined =>
      this.ledger.find(reference) ?? this.ledger.find({ ...reference, orderId: undefined });
    const known = find();
    const hasStatus = mayAsk(this.route, "status");
    if (known !== undefined && (known.status !== "open" || !hasStatus)) return known;
    // A request must name the side, which only a report would have told.
    for (const order of known === undefined
      ? (["buy", "sell"] as const).map((side) => ({ ...reference, side }))
      : [known]) {
      if (!(await (hasStatus ? this.#askStatus(order) : this.#probe(order)))) continue;
      if (find() === undefined)
        throw new ConnectorError("unknown", "the broker has the order, but has not told its state");
      return find();
    }
    if (known !== undefined) this.ledger.giveUp(known);
    return find();
  }

  async cancel(reference: OrderReference): Promise<ExchangeOrder> {
    const order = this.ledger.find(reference) ?? (await this.order(reference));
    if (order?.status !== "open") throw new ConnectorError("refused", "the order is not open");
    return this.entry.cancel(order).catch((error: unknown) => {
      if (isUnknownOrder(error) && !mayAsk(this.route, "status")) this.ledger.giveUp(order);
      throw error;
    });
  }

  async openOrders(): Promise<ExchangeOrder[]> {
    if (!mayAsk(this.route, "openOrders")) return this.ledger.openOrders;
    const reports = await this.list({
      subject: "openOrders",
      types: [Type.massStatus, Type.report],
      idTag: Tag.massStatusReqId,
      fields: { [Tag.massStatusReqType]: ALL_ORDERS },
    });
    return reports.flatMap((report) => this.#orderIn(report) ?? []).filter(({ status }) => status === "open");
  }

  /** Gathers the reports that answer a request, until their count or a flag shows the last. */
  async list({ subject, types: [type, reportType], idTag, fields }: ListRequest): Promise<FixMessage[]> {
    const id = requestId();
    const reports: FixMessage[] = [];
    let total = Number.NaN;
    const read = (message: FixMessage): FixMessage[] | undefined => {
      if (message.get(idTag) !== id) return undefined;
      if (message.get(Tag.posReqResult) === NO_POSITIONS) return [];
      const result = message.get(Tag.posReqResult) ?? message.get(Tag.collInquiryResult) ?? "0";
      if (result !== "0") throw new ConnectorError("refused", message.get(Tag.text) ?? `result ${result}`);
      total = Number(message.get(Tag.totalNumPosReports) ?? message.get(Tag.totNumReports) ?? total);
      if (message.type === reportType && total !== 0) reports.push(message);
      return reports.length >= total || message.flag(Tag.lastRptRequested) ? reports : undefined;
    };
    try {
      const body = fieldsByTag({ [Tag.account]: this.route.account, ...fields, [idTag]: id });
      return (await this.link.ask({ type, id, body }, read)).filter((report) => this.#isOfAccount(report));
    } catch (error) {
      if (!(error instanceof ConnectorError) || error.outcome !== "refused") throw error;
      const advice = /account/i.test(error.message)
        ? "check fix.account"
        : `if the broker cannot tell ${subject}, leave that out of fix.asks`;
      throw new ConnectorError("refused", `${error.message.replace(/\.$/, "")}; ${advice}`);
    }
  }

  /** @returns whether the broker has the order */
  async #askStatus(order: NamedOrder): Promise<boolean> {
    const { clientOrderId: id = "", orderId } = order;
    const body = fieldsByTag(this.entry.namesOf(order));
    const answer = await this.link.ask({ type: Type.status, id, body }, (message) => {
      const isAbout = id === "" ? message.get(Tag.orderId) === orderId : clientIdIn(message, this.route) === id;
      const isAnswer = kindOf(message) === "status" || message.get(Tag.ordStatus) === REJECTED;
      return message.type === Type.report && isAbout && isAnswer ? message : undefined;
    });
    if (answer.get(Tag.ordStatus) !== REJECTED) return true;
    const { outcome, message } = refusalOf(answer, this.route);
    if (answer.get(Tag.ordRejReason) === UNKNOWN_ORDER || /unknown order|order not found/i.test(message)) return false;
    // It may be the request that is rejected, and not the order.
    if (this.ledger.find(order) === undefined && outcome !== "limited") return false;
    if (orderId !== undefined && mayAsk(this.route, "openOrders"))
      return (await this.openOrders()).some((each) => each.orderId === orderId);
    throw new ConnectorError("unknown", message);
  }

  /** The same without a status request. Of an order that may not exist, only a cancel can be sent safely. */
  async #probe(order: NamedOrder): Promise<boolean> {
    return !isUnknownOrder(await this.entry.cancel(order).catch((error: unknown) => error));
  }

  #isOfAccount(message: FixMessage): boolean {
    const { account } = this.route;
    return account === undefined || (message.get(Tag.account) ?? account) === account;
  }

  #orderIn(report: FixMessage): ExchangeOrder | undefined {
    const [symbol, clientOrderId] = [this.symbols.symbolIn(report) ?? "", clientIdIn(report, this.route)];
    const own = this.#memory.isOurs(clientOrderId) ? this.ledger.find({ symbol, clientOrderId }) : undefined;
    return own ?? this.ledger.find({ symbol, orderId: report.get(Tag.orderId) ?? "" });
  }

  #onMessage(message: FixMessage): void {
    const status = message.get(Tag.ordStatus);
    if (message.type !== Type.report || status === PENDING_NEW) return;
    const known = this.#orderIn(message);
    if (status === REJECTED) {
      if (known?.status !== "open" || kindOf(message) === "status" || message.get(Tag.ordRejReason) === UNKNOWN_ORDER)
        return;
      this.link.notice(`order ${known.orderId} was rejected after all: ${message.get(Tag.text) ?? "no reason given"}`);
    }
    const symbol =
      known?.symbol ??
      this.#awaited.get(clientIdIn(message, this.route)) ??
      (this.#isOfAccount(message) ? this.symbols.symbolIn(message) : undefined);
    const filters = this.instruments.find((each) => each.symbol === symbol);
    if (filters !== undefined) {
      const report = orFault(() => readReport(message, this, known ?? { symbol: filters.symbol }));
      if (!(report instanceof MessageFault)) return this.ledger.apply(report, filters);
      this.link.doubt(`a report in ${filters.symbol} cannot be read, and is NOT BOOKED: ${report.message}`);
      throw report;
    }
    if (!this.#memory.isOurs(clientIdIn(message, this.route))) return;
    this.link.doubt("a report of our order does not fit fix.symbols or fix.account, and is NOT BOOKED");
    // It names the account, so it stays out of the alert.
    this.link.notice(`the report was ${message.toString()}`);
  }
}

function isUnknownOrder(error: unknown): boolean {
  return error instanceof ConnectorError && error.reason === "unknownOrder";
}
