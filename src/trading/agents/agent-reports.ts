import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Fill, OrderEvent } from "../../agents/port.ts";
import type { Market } from "../../agents/market.ts";
import type { Lots } from "../../core/units.ts";
import type { OrderPlan } from "../../desk/model/order-record.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { reversalOf } from "../../desk/model/venue-fill.ts";
import { Side, SIDE_NAMES } from "../../model/side.ts";
import type { DeskTimers } from "../desk-timers.ts";
import { serve } from "./supervised-handlers.ts";

/** Whose order it is, and where: what every report of it says. */
export type ReportedOrder = Pick<OrderPlan, "agent" | "market" | "side" | "limitTicks">;

export interface ReportedFill {
  readonly agent: number;
  /** The agent's own number of the order; 0 where it knows of none, as after a restart. */
  readonly orderId: number;
  readonly leavesLots: Lots;
  readonly isReversal?: true;
}

/** What an agent is told, and who it is. */
interface Report {
  readonly agent: HostedAgent;
  readonly order: OrderEvent | undefined;
  readonly fill: Fill | undefined;
}

/**
 * Tells agents of a desk what becomes of their orders, in the words in which every agent hears it, and as late: never while
 * an agent still waits for its call to return, since it would hear of an order whose number it does not know.
 */
export class AgentReports {
  readonly #members: readonly (HostedAgent | undefined)[];
  readonly #markets: readonly Market[];
  readonly #timers: DeskTimers;
  /** How many calls of agents the desk is in the midst of. */
  #calls = 0;
  /** What came of them, and everything since. */
  #waiting: Report[] = [];
  readonly #reportWaiting = (): void => {
    // Whoever hears of something may act on it, and what comes of that waits for the next time.
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { agent, order, fill } of waiting) {
      if (order !== undefined) agent.handlers.onOrder?.(agent, order);
      if (fill !== undefined) agent.handlers.onFill?.(agent, fill);
    }
  };

  constructor(members: readonly (HostedAgent | undefined)[], markets: readonly Market[], timers: DeskTimers) {
    this.#members = members;
    this.#markets = markets;
    this.#timers = timers;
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
    report: Pick<OrderEvent, "status" | "orderId" | "qtyLots" | "leavesLots" | "filledLots">,
    reason = "none",
  ): void {
    const agent = this.#members[number];
    if (agent?.handlers.onOrder === undefined) return;
    const where = { market: this.#markets[market], side: SIDE_NAMES[side], priceTicks: limitTicks ?? 0, reason };
    const event = { ...report, ...where };
    if (this.#isFree) agent.handlers.onOrder(agent, event);
    else this.#reportLater({ agent, order: event, fill: undefined });
  }

  /** Of an order that ended before anything of it was sent. */
  denied(order: ReportedOrder & { readonly qtyLots: Lots }, orderId: number, reason: string): void {
    this.order(order, { status: "denied", orderId, qtyLots: order.qtyLots, leavesLots: 0, filledLots: 0 }, reason);
  }

  /** Of a cancel or a replace that finds no order, or none that may be so. Venues say nothing of the order either. */
  refused({ agent, market }: Pick<ReportedOrder, "agent" | "market">, orderId: number, reason = "unknownOrder"): void {
    const order = { agent, market, side: Side.buy, limitTicks: undefined };
    this.order(order, { status: "requestRejected", orderId, qtyLots: 0, leavesLots: 0, filledLots: 0 }, reason);
  }

  fill(fill: VenueFill, { agent: number, orderId, leavesLots, isReversal }: ReportedFill): void {
    const agent = this.#members[number];
    if (agent?.handlers.onFill === undefined) return;
    const event: Fill = {
      market: this.#markets[fill.market],
      orderId,
      side: SIDE_NAMES[fill.side],
      priceTicks: fill.priceTicks,
      qtyLots: fill.qtyLots,
      leavesLots,
      liquidity: fill.liquidity,
      feeUnits: fill.feeUnits,
      tradeId: Number(fill.fillId),
      ...(isReversal && { isReversal }),
    };
    if (this.#isFree) agent.handlers.onFill(agent, event);
    else this.#reportLater({ agent, order: undefined, fill: event });
  }

  /** Reports the opposite trade, so that an agent which sums its fills keeps the right position. */
  onFillReverted(fill: VenueFill, agent: number): void {
    this.fill(reversalOf(fill), { agent, orderId: 0, leavesLots: 0, isReversal: true });
  }

  /** Whether no agent is in the midst of a call, and nothing waits that must be told before. */
  get #isFree(): boolean {
    return this.#calls === 0 && this.#waiting.length === 0;
  }

  #reportLater(report: Report): void {
    if (this.#waiting.length === 0) this.#timers.after(0, this.#reportWaiting);
    this.#waiting.push(report);
  }
}
