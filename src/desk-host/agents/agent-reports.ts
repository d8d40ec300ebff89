import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Fill, OrderEvent } from "../../agents/port.ts";
import type { Market } from "../../agents/market.ts";
import type { Lots } from "../../core/units.ts";
import type { OrderPlan } from "../../desk/model/order-record.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { reversalOf, sumOfFees } from "../../desk/model/venue-fill.ts";
import { Side, SIDE_NAMES } from "../../model/side.ts";
import type { DeniedReason } from "../../desk/model/denied-reason.ts";
import type { DeniedOrder } from "../desk-record.ts";
import type { DeskTimers } from "../desk-timers.ts";
import { serve } from "./supervised-handlers.ts";
import type { HostedFill, HostedOrderEvent } from "../../agents/strategy/working-orders.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import { exitByExchange, exitReasonOf, plainFeeOf } from "./fill-details.ts";

/** The fields that identify an order in every report. */
export type ReportedOrder = Pick<OrderPlan, "agent" | "market" | "side" | "limitTicks">;

export interface ReportedFill {
  readonly agent: number;
  /** The agent's own number of the order; 0 where it knows of none, as after a restart. */
  readonly orderId: number;
  readonly leavesLots: Lots;
  readonly isReversal?: true;
}

/** A report and its recipient. */
interface Report {
  readonly agent: HostedAgent;
  readonly order: OrderEvent | undefined;
  readonly fill: Fill | undefined;
}

/**
 * Reports order events to a desk's agents, in the same form as outside a desk. Reports are deferred during an agent's
 * call, because the agent does not know the order's id until the call returns.
 */
export class AgentReports {
  /** Called when an agent's order has ended, whether or not the agent listens. */
  onEnded: (agent: number, orderId: number) => void = () => undefined;
  readonly #members: readonly (HostedAgent | undefined)[];
  readonly #desk: DeskAgentsDependencies;
  readonly #markets: readonly Market[];
  readonly #timers: DeskTimers;
  readonly #path: OrderPath;
  /** The number of agent calls in progress. */
  #calls = 0;
  /** Deferred reports, in order. */
  #waiting: Report[] = [];
  readonly #reportWaiting = (): void => {
    // An agent may act on a report; the resulting reports wait for the next round.
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { agent, order, fill } of waiting) {
      if (order !== undefined) agent.handlers.onOrder?.(agent, order);
      if (fill !== undefined) agent.handlers.onFill?.(agent, fill);
    }
  };

  constructor(members: readonly (HostedAgent | undefined)[], desk: DeskAgentsDependencies) {
    const { options, timers, path } = desk;
    this.#desk = desk;
    this.#members = members;
    this.#markets = options.markets;
    this.#path = path;
    this.#timers = timers;
  }

  /** Delivers the deferred reports now, so that the orders that an agent knows of agree with its positions. */
  flush(): void {
    if (this.#waiting.length > 0) this.#reportWaiting();
  }

  /** Does what an agent has asked for. */
  serve(act: () => void): void {
    this.#calls++;
    try {
      serve(act);
    } finally {
      this.#calls--;
    }
  }

  order(
    { agent: number, market, side, limitTicks }: ReportedOrder,
    report: Omit<HostedOrderEvent, "market" | "side" | "priceTicks" | "reason">,
    reason = "none",
  ): void {
    const agent = this.#members[number];
    if (agent === undefined || (agent.handlers.onOrder === undefined && agent.working === undefined)) return;
    if (report.leavesLots === 0 && report.status !== "requestRejected") this.onEnded(number, report.orderId);
    const where = { market: this.#markets[market], side: SIDE_NAMES[side], priceTicks: limitTicks ?? 0, reason };
    const made = { ...report, ...where };
    const event = agent.working?.take(made) ?? made;
    if (agent.handlers.onOrder === undefined) return;
    if (this.#isFreeFor(agent)) agent.handlers.onOrder(agent, event);
    else this.#reportLater({ agent, order: event, fill: undefined });
  }

  /** Of an order that ended before anything of it was sent. */
  denied(order: ReportedOrder & { readonly qtyLots: Lots }, orderId: number, reason: string, clampedBy?: string): void {
    const report = { status: "denied", orderId, qtyLots: order.qtyLots, leavesLots: 0, filledLots: 0 } as const;
    this.order(order, clampedBy === undefined ? report : { ...report, clampedBy }, reason);
  }

  /** The same for an order that never reaches the risk stage, which would have counted and listed it. */
  deniedEarly(order: DeniedOrder, orderId: number, reason: DeniedReason, askedLots = order.qtyLots): void {
    if (this.#desk.strategies.shadowOf(order.agent) === undefined)
      this.#desk.record.onDeniedEarly({ ...order, qtyLots: askedLots }, reason);
    this.denied(order, orderId, reason);
  }

  /** Reports a cancel or replace that finds no eligible order. As at a venue, the report has no order details. */
  refused(
    { agent, market }: Pick<ReportedOrder, "agent" | "market">,
    orderId: number,
    reason = "unknownOrder",
    more: Pick<HostedOrderEvent, "pendingChange"> = {},
  ): void {
    const order = { agent, market, side: Side.buy, limitTicks: undefined };
    this.order(
      order,
      { status: "requestRejected", orderId, qtyLots: 0, leavesLots: 0, filledLots: 0, ...more },
      reason,
    );
  }

  fill(fill: VenueFill, { agent: number, orderId, leavesLots, isReversal }: ReportedFill): void {
    const agent = this.#members[number];
    if (agent?.handlers.onFill === undefined) return;
    let event: HostedFill = {
      market: this.#markets[fill.market],
      orderId,
      side: SIDE_NAMES[fill.side],
      priceTicks: fill.priceTicks,
      qtyLots: fill.qtyLots,
      leavesLots,
      liquidity: fill.liquidity,
      feeUnits: sumOfFees(fill, (fee) => fee.feeQuoteUnits ?? fee.feeUnits),
      tradeId: Number(fill.fillId),
      ...(isReversal && { isReversal }),
    };
    if (agent.working !== undefined) {
      const plan = this.#path.execution.orders.of(fill.clientOrderId)?.plan;
      const exit = plan === undefined ? exitByExchange(fill) : exitReasonOf(fill, plan, orderId !== 0);
      event = agent.working.take({ ...event, fee: plainFeeOf(fill, this.#path.portfolio.listing), exit });
      if (leavesLots === 0 && exit === undefined) this.onEnded(number, orderId);
    }
    if (agent.strategy !== undefined) event = { ...event, heldLots: agent.position(event.market) };
    if (this.#isFreeFor(agent)) agent.handlers.onFill(agent, event);
    else this.#reportLater({ agent, order: undefined, fill: event });
  }

  /** Reports the opposite trade, so that an agent which sums its fills keeps the right position. */
  onFillReverted(fill: VenueFill, agent: number): void {
    this.fill(reversalOf(fill), { agent, orderId: 0, leavesLots: 0, isReversal: true });
  }

  /** An agent that goes by its fills must learn that someone else has closed its position. */
  onInternalFill(fill: VenueFill, agent: number, cause: string): void {
    if (cause === "outside") this.serve(() => this.fill(fill, { agent, orderId: 0, leavesLots: 0 }));
  }

  /** Whether no agent call is in progress and no report is queued. A strategy hears of a fill only once it is journaled. */
  #isFreeFor({ strategy }: HostedAgent): boolean {
    return strategy === undefined && this.#calls === 0 && this.#waiting.length === 0;
  }

  #reportLater(report: Report): void {
    if (this.#waiting.length === 0) this.#timers.after(0, this.#reportWaiting);
    this.#waiting.push(report);
  }
}
