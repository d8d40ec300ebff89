import type { Lots, Ticks } from "../../core/units.ts";
import type { AgentSignal } from "../../agents/agent-desk.ts";
import { stopOf } from "../../desk/model/exits.ts";
import type { Intent, IntentTerms } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { PositionSize } from "../../desk/risk/sizing/position-size.ts";
import { sizedLots } from "../../desk/risk/sizing/sized-lots.ts";
import { Side } from "../../model/side.ts";
import type { Strategies } from "../../desk/strategies/strategies.ts";
import type { DeskFeed } from "../desk-feed.ts";
import type { DeskDependencies } from "../desk-dependencies.ts";

export interface DeskIntentsDependencies extends DeskDependencies {
  readonly strategies: Strategies;
  readonly feed: DeskFeed;
}

/** Creates all of a desk's intents: for agents, child orders and triggered stops. */
export class DeskIntents {
  readonly #dependencies: DeskIntentsDependencies;

  constructor(dependencies: DeskIntentsDependencies) {
    this.#dependencies = dependencies;
  }

  intend(agent: number, market: number, terms: IntentTerms, signal?: AgentSignal): IntentOutcome {
    const { strategies, observers, feed, options } = this.#dependencies;
    const nowNs = this.#dependencies.nowNs();
    observers.stopwatch?.intended();
    // A signal of another market says nothing of the prices of this one.
    const isFromHere = signal !== undefined && signal.market === options.markets[market];
    // Field by field, so that all intents have the same shape.
    const intent: Intent = {
      number: strategies.pathOf(agent).risk.nextIntent(agent),
      agent,
      market,
      side: terms.side,
      qtyLots: terms.qtyLots,
      limitTicks: terms.limitTicks,
      timeInForce: terms.timeInForce,
      postOnly: terms.postOnly,
      reduceOnly: terms.reduceOnly,
      handling: terms.handling,
      stopTicks: terms.stopTicks ?? this.#stopOf(market, terms),
      exits: terms.exits,
      isExit: terms.isExit,
      replaces: terms.replaces,
      part: terms.part,
      parent: terms.parent,
      madeNs: nowNs,
      expiresNs: signal?.expiresNs ?? nowNs,
      horizonNs: signal?.horizonNs,
      confidence: signal?.confidence,
      basis: isFromHere ? signal.basis : feed.basisOf(market),
    };
    return strategies.onIntent(intent);
  }

  /** Converts a size to lots for this order. */
  lotsOf(size: PositionSize, agent: number, market: number, terms: IntentTerms): Lots {
    const { side } = terms;
    const order = { market, side, priceTicks: this.#priceOf(market, terms), stopTicks: this.#stopOf(market, terms) };
    return sizedLots(this.#dependencies.strategies.pathOf(agent).risk.desk, size, order);
  }

  /** The stop price of an order with exits. */
  #stopOf(market: number, terms: IntentTerms): Ticks | undefined {
    return terms.exits === undefined ? undefined : stopOf(terms.side, this.#priceOf(market, terms), terms.exits);
  }

  /** The expected execution price; 0 if the opposite side is empty. */
  #priceOf(market: number, { side, limitTicks }: IntentTerms): Ticks {
    const { bidTicks, askTicks } = this.#dependencies.feed.viewOf(market, this.#dependencies.nowNs());
    return limitTicks ?? (side === Side.buy ? askTicks : bidTicks);
  }
}
