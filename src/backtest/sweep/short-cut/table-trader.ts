import { checkedTrade } from "../../../agents/guard/checked-trade.ts";
import { HostedAgent, type StrategyLayer } from "../../../agents/hosted-agent.ts";
import type { NewOrder } from "../../../agents/new-order.ts";
import { type OrderRequest, requestOf } from "../../../agents/order-request.ts";
import { isOutside } from "../../../agents/strategy/exit-checks.ts";
import { entryOf, entryOrderOf, exitsOf, flagsFor } from "../../../agents/strategy/tables/follow-row.ts";
import type { SignalTable } from "../../../agents/strategy/tables/table-rows.ts";
import type { TableTerms } from "../../../agents/strategy/tables/table-source.ts";
import { signalRowOf } from "../../../agents/strategy/tables/whole-table.ts";
import type { Mutable } from "../../../core/mutable.ts";
import { signOf } from "../../bars/bar-order.ts";
import type { Sleeve } from "../../engine/sleeve.ts";
import { type BareDesk, REFUSED } from "./bare-desk.ts";

/** Has the engine's own sums of equity and gain, at a close that the strategy layer has not seen. */
class AgentAtClose extends HostedAgent {
  lastClose = NaN;

  override lastPrice(): number {
    return this.lastClose;
  }
}

interface TraderParts {
  readonly sleeve: Sleeve;
  readonly desk: BareDesk;
  readonly strategy: StrategyLayer;
  readonly closes: Float64Array;
  readonly signals: SignalTable;
  readonly terms: TableTerms;
}

/** Stands for `followRow` and the strategy layer, where no order is working at a close. */
export class TableTrader {
  readonly #parts: TraderParts;
  readonly #agent: AgentAtClose;
  #lastOrderId = 0;

  constructor(parts: TraderParts) {
    const { host } = parts.sleeve;
    this.#parts = parts;
    this.#agent = new AgentAtClose(host.agent.name, {}, host);
    this.#agent.strategy = parts.strategy;
  }

  /** Sends the orders of this row. */
  decide(row: number): void {
    const { sleeve, desk, closes, signals, terms } = this.#parts;
    const { lots } = desk;
    const flags = signals.flags[row];
    const entry = entryOf(flags);
    if (lots === 0 ? entry === 0 : (exitsOf(flags) & flagsFor(lots)) === 0) return;

    const { market, ticker } = sleeve.desk;
    this.#agent.lastClose = closes[row];
    if (lots !== 0) {
      if (terms.exitsOnlyInProfit && !(this.#agent.holding(market).gain > 0)) return;
      this.#send({ side: lots > 0 ? "sell" : "buy", orderType: "market", qtyLots: Math.abs(lots), reduceOnly: true });
    }
    if (entry === 0) return;
    const order = this.#entryOrder(row, entry > 0 ? "buy" : "sell");
    if (order === undefined) return desk.giveUp(REFUSED);
    const { exits, side } = this.#send(order);
    if (exits && isOutside(exits, signOf(side), ticker.ticksOf(closes[row]))) desk.giveUp("an exit beyond the price");
  }

  /** @returns undefined if the guard would fail the strategy for it */
  #entryOrder(row: number, side: "buy" | "sell"): NewOrder | undefined {
    const { sleeve, signals, terms } = this.#parts;
    const agent = this.#agent;
    if (agent.strategy !== undefined) agent.strategy.equity = undefined;
    try {
      return checkedTrade(agent, sleeve.desk.market, side, entryOrderOf(signalRowOf(signals, row), terms));
    } catch (error) {
      if (error instanceof TypeError || error instanceof RangeError) return undefined;
      throw error;
    }
  }

  #send(order: NewOrder): OrderRequest {
    const orderId = ++this.#lastOrderId;
    const request: Mutable<OrderRequest> = requestOf(this.#agent.name, order, orderId);
    request.label = { orderId, tag: order.tag, joins: order.exits === undefined ? "nearest" : "equal" };
    this.#parts.desk.submit(request);
    return request;
  }
}
