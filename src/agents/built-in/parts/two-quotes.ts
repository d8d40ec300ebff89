import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import type { SideName } from "../../../model/side.ts";
import type { Market } from "../../market.ts";
import { toTicks } from "../../population/quantise.ts";
import type { Agent, AgentHandlers, AgentSetup, Fill, OrderEvent, Quote } from "../../port.ts";
import { endsOrder, midOf } from "./taker.ts";

/** One passive order. Its successor leaves only when it is gone, so that the two can never both be filled. */
export class RestingOrder {
  readonly #market: Market;
  readonly #side: SideName;
  #orderId = 0;
  #priceTicks: Ticks = 0;

  constructor(market: Market, side: SideName) {
    this.#market = market;
    this.#side = side;
  }

  /** No order rests while `qtyLots` is below the market's smallest order. */
  keep(agent: Agent, price: number, qtyLots: Lots): void {
    const priceTicks = qtyLots < this.#market.instrument.qtyLotsMin ? 0 : toTicks(price);
    if (this.#orderId !== 0) {
      if (priceTicks !== this.#priceTicks) agent.cancel(this.#market, this.#orderId);
    } else if (priceTicks !== 0) {
      this.#priceTicks = priceTicks;
      this.#orderId = agent.submit(this.#market, { side: this.#side, priceTicks, qtyLots, postOnly: "reject" });
    }
  }

  onReport(report: Fill | OrderEvent): void {
    const isGone = endsOrder(report) || ("reason" in report && report.reason === "unknownOrder");
    if (isGone && report.orderId === this.#orderId) this.#orderId = 0;
  }
}

/** An agent with one bid and one ask, which `requote` places once an interval while the market has a mid. */
export function twoQuotes(
  { market, parameters }: AgentSetup<{ readonly interval: Nanos }>,
  requote: (agent: Agent, quote: Quote, orders: { readonly bid: RestingOrder; readonly ask: RestingOrder }) => void,
): AgentHandlers {
  const orders = { bid: new RestingOrder(market, "buy"), ask: new RestingOrder(market, "sell") };
  let last: Quote | undefined;
  const onReport = (_agent: Agent, report: Fill | OrderEvent): void => {
    orders.bid.onReport(report);
    orders.ask.onReport(report);
  };
  return {
    onStart: (agent) => {
      agent.subscribe(market);
      agent.setTimer(parameters.interval);
    },
    onQuote: (_agent, quote) => {
      last = quote;
    },
    onTimer: (agent) => {
      agent.setTimer(parameters.interval);
      if (last !== undefined && midOf(last) > 0) return requote(agent, last, orders);
      orders.bid.keep(agent, 0, 0);
      orders.ask.keep(agent, 0, 0);
    },
    onOrder: onReport,
    onFill: onReport,
  };
}
