import { checkedTrade } from "../../../agents/guard/checked-trade.ts";
import { HostedAgent } from "../../../agents/hosted-agent.ts";
import type { NewOrder } from "../../../agents/new-order.ts";
import { type OrderRequest, requestOf } from "../../../agents/order-request.ts";
import { isOutside } from "../../../agents/strategy/exit-checks.ts";
import { entryOf, entryOrderOf, exitsOf, flagsFor } from "../../../agents/strategy/tables/follow-row.ts";
import type { SignalTable } from "../../../agents/strategy/tables/table-rows.ts";
import type { TableTerms } from "../../../agents/strategy/tables/table-source.ts";
import { signalRowOf } from "../../../agents/strategy/tables/whole-table.ts";
import type { Mutable } from "../../../core/mutable.ts";
import { signOf } from "../../bars/bar-order.ts";
import type { Sleeve } from "../../sleeve.ts";

/** Has the engine's own sums of equity and gain, at a close that the strategy layer has not seen. */
class AgentAtClose extends HostedAgent {
  lastClose = NaN;

  override lastPrice(): number {
    return this.lastClose;
  }
}

/**
 * Stands for the strategy layer of a table: it hears the desk's reports, and sends a row's orders. It knows only orders
 * that end at the next opening. Each method returns why the whole engine must take over, or undefined.
 */
export class TableTrader {
  readonly #sleeve: Sleeve;
  readonly #signals: SignalTable;
  readonly #terms: TableTerms;
  readonly #agent: AgentAtClose;
  #lastOrderId: number;
  /** The opening of the row in which the position began. */
  #entryMs = NaN;
  /** The orders to close that found no position, because an exit had come first. */
  #overtaken = 0;

  constructor(sleeve: Sleeve, signals: SignalTable, terms: TableTerms) {
    const { host } = sleeve;
    this.#sleeve = sleeve;
    this.#signals = signals;
    this.#terms = terms;
    this.#agent = new AgentAtClose(host.agent.name, {}, host);
    this.#agent.strategy = host.agent.strategy;
    this.#lastOrderId = host.ordersSent;
  }

  /** The first close at which an exit changes with its age. */
  get agedMs(): number {
    const { desk, lane } = this.#sleeve;
    return lane.lots === 0 ? Infinity : this.#entryMs + desk.venue.orders.exits.plan.nextAgeMs;
  }

  /** After a row in which the market was awake. */
  takeReports(openMs: number): string | undefined {
    const { desk, lane } = this.#sleeve;
    const { reports } = desk;
    for (const order of desk.venue.orders.all)
      if (!order.isExit || order.wasHeldBack) return "an order that had to wait, as for volume";
    for (const report of reports) {
      if ("status" in report) {
        if (report.status === "denied" && report.reason === "reducingOnly" && lane.lots === 0) this.#overtaken++;
        else if (report.status === "denied" || report.status === "rejected") return "a refused order";
        continue;
      }
      if (report.exit === "liquidation" || report.exit === "marginCall") return "a liquidation";
      if (lane.lots === 0) this.#entryMs = openMs;
      lane.onFill(report);
    }
    reports.length = 0;
    // The desk does not count the trim by which an entry with all of the equity pays its fee.
    for (const reason in desk.refusals)
      if (reason !== "reducingOnly" || desk.refusals[reason] !== this.#overtaken) return "an order that was cut";
    return undefined;
  }

  /** Does what `followRow` and the strategy layer do at this row's close. */
  decide(row: number): string | undefined {
    const { desk, lane, host } = this.#sleeve;
    const obstacle = this.#follow(row);
    if (lane.lots !== 0) host.port.age(desk.market, desk.ticker.closedMs - this.#entryMs);
    return obstacle;
  }

  #follow(row: number): string | undefined {
    const { desk, lane } = this.#sleeve;
    const { lots } = lane;
    const flags = this.#signals.flags[row];
    const entry = entryOf(flags);
    if (lots === 0 ? entry === 0 : (exitsOf(flags) & flagsFor(lots)) === 0) return undefined;

    const agent = this.#agent;
    agent.lastClose = desk.ticker.lastClose;
    if (lots !== 0) {
      if (this.#terms.exitsOnlyInProfit && !(agent.holding(desk.market).gain > 0)) return undefined;
      this.#send({ side: lots > 0 ? "sell" : "buy", orderType: "market", qtyLots: Math.abs(lots), reduceOnly: true });
    }
    if (entry === 0) return undefined;
    const order = this.#entryOrder(row, entry > 0 ? "buy" : "sell");
    if (order === undefined) return "a refused order";
    const { exits, side } = this.#send(order);
    return exits && isOutside(exits, signOf(side), desk.ticker.closeTicks) ? "an exit beyond the price" : undefined;
  }

  /** @returns undefined if the guard would fail the strategy for it */
  #entryOrder(row: number, side: "buy" | "sell"): NewOrder | undefined {
    const agent = this.#agent;
    const wanted = entryOrderOf(signalRowOf(this.#signals, row), this.#terms);
    if (agent.strategy !== undefined) agent.strategy.equity = undefined;
    try {
      return checkedTrade(agent, this.#sleeve.desk.market, side, wanted);
    } catch (error) {
      if (error instanceof TypeError || error instanceof RangeError) return undefined;
      throw error;
    }
  }

  #send(order: NewOrder): OrderRequest {
    const { desk, lane } = this.#sleeve;
    const orderId = ++this.#lastOrderId;
    const request: Mutable<OrderRequest> = requestOf(this.#agent.name, order, orderId);
    request.label = { orderId, tag: order.tag, joins: order.exits === undefined ? "nearest" : "equal" };
    request.isTarget = order.reduceOnly !== true;
    lane.outbox.push({ kind: "submit", request });
    desk.ticker.wake();
    return request;
  }
}
