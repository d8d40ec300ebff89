import type { Lots, Ticks } from "../../core/units.ts";
import type { SideName } from "../../model/side.ts";
import type { Market } from "../market.ts";
import type { Agent, Fill, OrderEvent } from "../port.ts";
import { endsOrder } from "../built-in/parts/taker.ts";

interface Wish {
  /** Undefined for a market order. */
  readonly priceTicks: Ticks | undefined;
  readonly qtyLots: Lots;
  /** The position that the order may reach, but not pass. */
  readonly untilLots: Lots;
}

/** At most one order on a side. Its successor is sized and sent once it is gone, so late fills cannot overshoot. */
export class OrderSlot {
  readonly #market: Market;
  readonly #side: SideName;
  #orderId = 0;
  /** Set while the order rests whole and no cancel is on its way. */
  #restingTicks: Ticks | undefined;
  #next: Wish | undefined;

  constructor(market: Market, side: SideName) {
    this.#market = market;
    this.#side = side;
  }

  /** An untouched order at the wanted price keeps its place in the queue. */
  want(agent: Agent, wish: Wish | undefined): void {
    if (this.#restingTicks !== undefined && this.#restingTicks === wish?.priceTicks) return;
    [this.#next, this.#restingTicks] = [wish, undefined];
    if (this.#orderId === 0) this.#send(agent);
    else agent.cancel(this.#market, this.#orderId);
  }

  onReport(agent: Agent, report: Fill | OrderEvent): void {
    if (report.orderId !== this.#orderId) return;
    if (!("status" in report)) this.#restingTicks = undefined;
    if (!endsOrder(report)) return;
    [this.#orderId, this.#restingTicks] = [0, undefined];
    this.#send(agent);
  }

  #send(agent: Agent): void {
    const [wish, side] = [this.#next, this.#side];
    if (wish === undefined) return;
    this.#next = undefined;
    const roomLots = (side === "buy" ? 1 : -1) * (wish.untilLots - agent.position(this.#market));
    const [qtyLots, priceTicks] = [Math.min(wish.qtyLots, roomLots), wish.priceTicks];
    if (qtyLots <= 0) return;
    this.#restingTicks = priceTicks;
    this.#orderId = agent.submit(
      this.#market,
      priceTicks === undefined
        ? { side, qtyLots, orderType: "market" }
        : { side, qtyLots, priceTicks, postOnly: "reject" },
    );
  }
}
