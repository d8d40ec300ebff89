import type { QuoteEvent, TradeEvent } from "../../model/market-event.ts";
import { Side } from "../../../model/side.ts";
import type { Feature } from "./feature.ts";
import { WindowSum } from "./window-sum.ts";

/**
 * Order-flow imbalance at the best prices (Cont, Kukanov, Stoikov 2014): lots added to the bid or removed from the ask,
 * less the opposite.
 */
export class OrderFlow implements Feature {
  readonly #lots: WindowSum;
  #isKnown = false;
  #bidTicks = 0;
  #askTicks = 0;
  #bidLots = 0;
  #askLots = 0;

  constructor(length: number) {
    this.#lots = new WindowSum(length);
  }

  get value(): number {
    return this.#isKnown ? this.#lots.value : Number.NaN;
  }

  onQuote({ bidTicks, askTicks, bidLots, askLots }: QuoteEvent): void {
    // An empty side is the worst price that there is.
    const offered = askTicks === 0 ? Infinity : askTicks;
    if (this.#isKnown) {
      let flow = 0;
      if (bidTicks >= this.#bidTicks) flow += bidLots;
      if (bidTicks <= this.#bidTicks) flow -= this.#bidLots;
      if (offered <= this.#askTicks) flow -= askLots;
      if (offered >= this.#askTicks) flow += this.#askLots;
      this.#lots.add(flow);
    }
    this.#isKnown = true;
    this.#bidTicks = bidTicks;
    this.#askTicks = offered;
    this.#bidLots = bidLots;
    this.#askLots = askLots;
  }

  onStepEnd(): void {
    this.#lots.onStepEnd();
  }
}

/** Taker buys less taker sells, as a share of total volume. */
export class TradeFlow implements Feature {
  readonly #taken: WindowSum;
  readonly #traded: WindowSum;

  constructor(length: number) {
    this.#taken = new WindowSum(length);
    this.#traded = new WindowSum(length);
  }

  /** NaN where nothing was traded, and until the window is full. */
  get value(): number {
    return this.#taken.value / this.#traded.value;
  }

  onTrade({ qtyLots, aggressor }: TradeEvent): void {
    this.#traded.add(qtyLots);
    if (aggressor !== undefined) this.#taken.add(aggressor === Side.buy ? qtyLots : 0 - qtyLots);
  }

  onStepEnd(): void {
    this.#taken.onStepEnd();
    this.#traded.onStepEnd();
  }
}

/** Volume-weighted average price of all trades. */
export class Vwap implements Feature {
  readonly #notional: WindowSum;
  readonly #traded: WindowSum;

  constructor(length: number) {
    this.#notional = new WindowSum(length);
    this.#traded = new WindowSum(length);
  }

  /** NaN where nothing was traded, and until the window is full. */
  get value(): number {
    return this.#notional.value / this.#traded.value;
  }

  onTrade({ priceTicks, qtyLots }: TradeEvent): void {
    this.#notional.add(priceTicks * qtyLots);
    this.#traded.add(qtyLots);
  }

  onStepEnd(): void {
    this.#notional.onStepEnd();
    this.#traded.onStepEnd();
  }
}
