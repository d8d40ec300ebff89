import type { Nanos, Ticks } from "../../../core/units.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import { TimeInForce } from "../../../model/order-flags.ts";
import { Side } from "../../../model/side.ts";
import type { Market } from "../../market.ts";
import { throughTouch } from "../../population/quantise.ts";
import type { Agent, Fill, OrderEvent, Quote } from "../../port.ts";

export const BPS = 10_000;

/** Without a desk nothing recovers a lost order, so it is given up after this time. */
const LOST_NS = 30 * NS_PER_SECOND;

/** 0 if a side is empty. */
export function midOf({ bidTicks, askTicks }: Pick<Quote, "bidTicks" | "askTicks">): number {
  return bidTicks === 0 || askTicks === 0 ? 0 : (bidTicks + askTicks) / 2;
}

export function endsOrder(report: Fill | OrderEvent): boolean {
  if (!("status" in report)) return report.leavesLots === 0;
  const { status } = report;
  return status === "denied" || status === "rejected" || status === "canceled" || status === "expired";
}

/** Moves a position to a target with immediate orders. One order works at a time, so it cannot overshoot. */
export class Taker {
  readonly market: Market;
  /** The price of one tick, and the quantity of one lot. */
  readonly tick: number;
  readonly lot: number;
  bidTicks: Ticks = 0;
  askTicks: Ticks = 0;
  bidLots = 0;
  askLots = 0;
  #orderId = 0;
  #sentNs: Nanos = 0;

  constructor(market: Market) {
    this.market = market;
    this.tick = Number(market.instrument.tick.text);
    this.lot = Number(market.instrument.lot.text);
  }

  onQuote(quote: Quote): void {
    if (quote.market !== this.market) return;
    this.bidTicks = quote.bidTicks;
    this.askTicks = quote.askTicks;
    this.bidLots = quote.bidLots;
    this.askLots = quote.askLots;
  }

  onReport(report: Fill | OrderEvent): void {
    if (report.orderId === this.#orderId && endsOrder(report)) this.#orderId = 0;
  }

  isBusy(agent: Agent): boolean {
    return this.#orderId !== 0 && (agent.desk !== undefined || agent.nowNs - this.#sentNs < LOST_NS);
  }

  /** Whether less than the smallest order is missing. */
  isAt(agent: Agent, targetLots: number): boolean {
    return Math.abs(targetLots - agent.position(this.market)) < this.market.instrument.qtyLotsMin;
  }

  /** The share of a trade at the best price that the agent's desk would allow now. */
  allowedShare(agent: Agent, lots: number): number {
    const account = agent.desk?.account;
    if (account === undefined || lots === 0) return 1;
    const [side, limitTicks] = lots > 0 ? [Side.buy, this.askTicks] : [Side.sell, this.bidTicks];
    const qtyLots = Math.abs(lots);
    return account.preview(this.market, { side, limitTicks, qtyLots, timeInForce: TimeInForce.IOC }).lots / qtyLots;
  }

  /** @param slippageBps how far beyond the best price the order may trade */
  moveTo(agent: Agent, targetLots: number, slippageBps: number): void {
    const lots = targetLots - agent.position(this.market);
    const touchTicks = lots > 0 ? this.askTicks : this.bidTicks;
    if (touchTicks === 0 || this.isBusy(agent) || this.isAt(agent, targetLots)) return;
    const side = lots > 0 ? "buy" : "sell";
    this.#sentNs = agent.nowNs;
    this.#orderId = agent.submit(this.market, {
      side,
      qtyLots: Math.min(Math.abs(lots), this.market.instrument.qtyLotsMax),
      priceTicks: throughTouch(side, touchTicks, (touchTicks * slippageBps) / BPS),
      timeInForce: "IOC",
    });
  }
}
