import type { Lots, Ticks } from "../../core/units.ts";
import type { AgentSignal } from "../../agents/agent-desk.ts";
import { stopOf } from "../../desk/model/exits.ts";
import type { Intent, IntentBasis, IntentTerms } from "../../desk/model/intent.ts";
import type { Finding, IntentOutcome, RiskVerdict } from "../../desk/model/intent-outcome.ts";
import { closesAtMarket, entryBoundTicks } from "../../desk/risk/exit-price.ts";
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
  #judged: { readonly basis: IntentBasis; verdict: RiskVerdict | undefined } | undefined;

  constructor(dependencies: DeskIntentsDependencies) {
    this.#dependencies = dependencies;
  }

  intend(agent: number, market: number, terms: IntentTerms, signal?: AgentSignal): IntentOutcome {
    const { strategies, observers } = this.#dependencies;
    observers.stopwatch?.intended(agent, terms.part === undefined ? terms.label?.orderId : undefined);
    const outcome = strategies.onIntent(this.#intentOf(agent, market, terms, signal));
    if (this.#judged !== undefined)
      this.#judged.verdict ??= verdictOf(outcome, strategies.pathOf(agent).risk.lastFinding);
    return outcome;
  }

  preview(agent: number, market: number, terms: IntentTerms, signal?: AgentSignal): RiskVerdict {
    return this.#dependencies.strategies.preview(this.#intentOf(agent, market, terms, signal));
  }

  /** A preview that counts as the verdict, if it allows any lots: the order will wait at the desk. @returns those lots */
  vet(agent: number, market: number, terms: IntentTerms, signal?: AgentSignal): Lots {
    const verdict = this.preview(agent, market, terms, signal);
    if (this.#judged !== undefined && verdict.lots > 0) this.#judged.verdict ??= verdict;
    return verdict.lots;
  }

  /** The lots that the limits would allow, whatever the cash. */
  lotsWithinCaps(agent: number, market: number, terms: IntentTerms, signal?: AgentSignal): Lots {
    const intent = this.#intentOf(agent, market, terms, signal);
    return this.#dependencies.strategies.pathOf(agent).risk.lotsWithinCaps(intent, intent.madeNs);
  }

  /** Whether the caller of `judge` waits for the verdict on the next intent. */
  get isJudging(): boolean {
    return this.#judged !== undefined;
  }

  /** Gives the intent that `act` causes another basis. @returns its verdict */
  judge(basis: IntentBasis, act: () => void): RiskVerdict | undefined {
    this.#judged = { basis, verdict: undefined };
    try {
      act();
      return this.#judged.verdict;
    } finally {
      this.#judged = undefined;
    }
  }

  #intentOf(agent: number, market: number, terms: IntentTerms, signal?: AgentSignal): Intent {
    const { strategies, feed, options } = this.#dependencies;
    const nowNs = this.#dependencies.nowNs();
    // A signal of another market says nothing of the prices of this one.
    const isFromHere = signal !== undefined && signal.market === options.markets[market];
    const earlierBasis = isFromHere ? signal.basis : this.#judged?.basis;
    // Field by field, so that all intents have the same shape.
    return {
      number: strategies.pathOf(agent).risk.nextIntent(agent),
      agent,
      market,
      side: terms.side,
      qtyLots: terms.qtyLots,
      limitTicks: terms.limitTicks,
      boundTicks: terms.boundTicks ?? (earlierBasis && this.#boundSince(earlierBasis, { ...terms, agent, market })),
      timeInForce: terms.timeInForce,
      postOnly: terms.postOnly,
      reduceOnly: terms.reduceOnly,
      handling: terms.handling,
      stopTicks: terms.stopTicks ?? this.#stopOf(market, terms),
      exits: terms.exits,
      isExit: terms.isExit,
      mayGoInSteps: terms.mayGoInSteps,
      isRemainder: terms.isRemainder,
      replaces: terms.replaces,
      part: terms.part,
      parent: terms.parent,
      label: terms.label,
      madeNs: nowNs,
      expiresNs: signal?.expiresNs ?? nowNs,
      horizonNs: signal?.horizonNs,
      confidence: signal?.confidence,
      basis: earlierBasis ?? feed.basisOf(market),
    };
  }

  /** An entry at the market that follows a signal or a model's answer is bound to the price that those have seen. */
  #boundSince(basis: IntentBasis, order: IntentTerms & Pick<Intent, "agent" | "market">): Ticks | undefined {
    const { desk } = this.#dependencies.strategies.pathOf(order.agent).risk;
    if (order.limitTicks !== undefined || closesAtMarket(desk, order)) return undefined;
    return entryBoundTicks(desk, order, basis.midHalfTicks / 2);
  }

  /** Converts a size to lots for this order. */
  lotsOf(size: PositionSize, agent: number, market: number, terms: IntentTerms): Lots {
    const { side } = terms;
    const order = {
      agent,
      market,
      side,
      priceTicks: this.#priceOf(market, terms),
      stopTicks: this.#stopOf(market, terms),
    };
    return sizedLots(this.#dependencies.strategies.pathOf(agent).risk.desk, size, order);
  }

  /** The stop price of an order with exits. */
  #stopOf(market: number, terms: IntentTerms): Ticks | undefined {
    if (terms.exits === undefined) return undefined;
    const priceTicks = this.#priceOf(market, terms);
    // Without a price the order is denied for that, and not for a stop that counts from 0.
    return priceTicks === 0 ? terms.exits.stopTicks : stopOf(terms.side, priceTicks, terms.exits);
  }

  /** The expected execution price; 0 if the opposite side is empty. */
  #priceOf(market: number, { side, limitTicks }: IntentTerms): Ticks {
    const { bidTicks, askTicks } = this.#dependencies.feed.viewOf(market, this.#dependencies.nowNs());
    return limitTicks ?? (side === Side.buy ? askTicks : bidTicks);
  }
}

function verdictOf(outcome: IntentOutcome, finding: Finding): RiskVerdict {
  if (outcome.kind === "denied") return { lots: 0, rule: outcome.reason, finding: { ...outcome.finding } };
  const { plan, replace, filledLots } = outcome.order;
  return { lots: (replace ?? plan).qtyLots - filledLots, rule: outcome.clampedBy, finding };
}
