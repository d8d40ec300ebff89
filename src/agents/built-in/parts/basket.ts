import type { Nanos } from "../../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../../core/units.ts";
import type { Market } from "../../market.ts";
import type { Agent, AgentHandlers } from "../../port.ts";
import { Taker } from "./taker.ts";

export interface BasketParameters {
  readonly hedgeTimeout: Nanos;
  readonly hedgeSlippageBps: number;
}

export const defaultBasketParameters: BasketParameters = { hedgeTimeout: NS_PER_SECOND, hedgeSlippageBps: 5 };

export const REPAIR_TAG = 1;
const REPAIR_NS = 100 * NS_PER_MILLISECOND;

/**
 * Trades several markets as one. All legs leave together, limited to the best prices. Legs that fall behind are chased
 * until `hedgeTimeout`; then those that are ahead are unwound. No trade begins before the last one is balanced, so at
 * most one trade is ever unhedged.
 */
export class Basket {
  readonly legs: readonly Taker[];
  readonly #parameters: BasketParameters;
  /** By leg: the position before the present trade, and the change wanted. */
  #before: readonly number[] = [];
  #lots: readonly number[] = [];
  #startNs: Nanos = 0;
  /** The share of the trade that all legs are to reach; undefined until the first orders have ended. */
  #share: number | undefined;
  #isUnwinding = false;

  constructor(markets: readonly Market[], parameters: BasketParameters) {
    this.legs = markets.map((market) => new Taker(market));
    this.#parameters = parameters;
  }

  get isIdle(): boolean {
    return this.#lots.length === 0;
  }

  /** @param wanted lots by leg; negative to sell. Nothing is sent if a leg is below its market's smallest order. */
  trade(agent: Agent, wanted: readonly number[]): void {
    const { legs } = this;
    // The desk may deny a leg, for example because the tempting quote is a colleague's.
    const share = Math.min(...legs.map((taker, leg) => taker.allowedShare(agent, wanted[leg])));
    const lots = wanted.map((each) => Math.round(share * each));
    if (lots.every((each) => each === 0)) return;
    if (lots.some((each, leg) => each !== 0 && Math.abs(each) < legs[leg].market.instrument.qtyLotsMin)) return;
    this.#before = legs.map(({ market }) => agent.position(market));
    this.#lots = lots;
    this.#startNs = agent.nowNs;
    this.#share = undefined;
    this.#isUnwinding = false;
    for (const [leg, taker] of legs.entries()) taker.moveTo(agent, this.#before[leg] + lots[leg], 0);
    agent.setTimer(REPAIR_NS, REPAIR_TAG);
  }

  /** @param look called at each quote while no trade is under way */
  handlers(look?: (agent: Agent) => void): AgentHandlers {
    return {
      onStart: (agent) => {
        for (const { market } of this.legs) agent.subscribe(market);
      },
      onQuote: (agent, quote) => {
        for (const leg of this.legs) leg.onQuote(quote);
        if (this.isIdle) look?.(agent);
      },
      onOrder: (_agent, event) => {
        for (const leg of this.legs) leg.onReport(event);
      },
      onFill: (_agent, fill) => {
        for (const leg of this.legs) leg.onReport(fill);
      },
      onTimer: (agent) => {
        // An order of unknown fate may have been filled: acting before its answer could double the risk.
        if (!this.legs.some((leg) => leg.isBusy(agent))) this.#repair(agent);
        if (!this.isIdle) agent.setTimer(this.#isUnwinding ? NS_PER_SECOND : REPAIR_NS, REPAIR_TAG);
      },
    };
  }

  #repair(agent: Agent): void {
    const shares = this.#lots.flatMap((lots, leg) =>
      lots === 0 ? [] : Math.min(1, Math.max(0, (agent.position(this.legs[leg].market) - this.#before[leg]) / lots)),
    );
    if (!this.#isUnwinding && agent.nowNs - this.#startNs >= this.#parameters.hedgeTimeout) {
      this.#isUnwinding = true;
      this.#share = Math.min(...shares);
    }
    const share = (this.#share ??= Math.max(...shares));
    const targets = this.#lots.map((lots, leg) => this.#before[leg] + Math.round(share * lots));
    if (this.legs.every((taker, leg) => taker.isAt(agent, targets[leg]))) this.#lots = [];
    for (const [leg, taker] of this.legs.entries())
      taker.moveTo(agent, targets[leg], this.#parameters.hedgeSlippageBps);
  }
}
