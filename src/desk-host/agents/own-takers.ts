import { OWED_MS_MIN } from "../../agents/strategy/goals.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND, type Nanos, type Ticks } from "../../core/units.ts";
import { type OrderPlan, type OrderRecord, isRestingOfStrategy } from "../../desk/model/order-record.ts";
import { mayRest, reachAt } from "../../desk/model/right-of-way.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import { isQuote } from "../../desk/model/order-label.ts";

/** The news of a canceled order and that of the exit which has met it may lie this far apart, in either order. */
const NEWS_NS_MAX = 5 * NS_PER_SECOND;
/** An order that has been out of the book for longer has no time left to trade at once. */
const LATE_NS = OWED_MS_MIN * NS_PER_MILLISECOND;
/** If the news of a cancel is lost, only a later comparison with the account brings it. */
const SWEEPS_KEPT_NS = 300 * NS_PER_SECOND;
const LOOK_NS = 100 * NS_PER_MILLISECOND;

/** An exit has cleared the book up to a price. */
interface Sweep {
  readonly exit: OrderPlan;
  readonly toTicks: Ticks;
  readonly happenedNs: Nanos;
  readonly heardNs: Nanos;
}

/** The reason with which a strategy gets an order back, to place it again. */
type Comeback = "flattening" | "tooLate";

/**
 * An exchange cancels the desk's limit orders that are in the way of the desk's exits. Few exchanges give that reason, so
 * this tells it from a person's cancel by how far the exits have traded.
 */
export class OwnTakers {
  readonly #dependencies: DeskAgentsDependencies;
  readonly #isStarting: (agent: number) => boolean;
  /** The numbers of the orders that wait for an answer. */
  readonly #inDoubt = new Set<number>();
  /** The recent ones, oldest first. */
  readonly #sweeps: Sweep[] = [];

  /** @param isStarting whether a strategy is about to place all its missing orders again anyway */
  constructor(dependencies: DeskAgentsDependencies, isStarting: (agent: number) => boolean) {
    this.#dependencies = dependencies;
    this.#isStarting = isStarting;
  }

  onFill({ plan }: OrderRecord, { priceTicks, venueTimeNs }: VenueFill): void {
    if (plan.cancelsOwn === true) this.#addSweep(plan, priceTicks, venueTimeNs);
  }

  /** An exit that the exchange ends unfilled has found nothing more up to its limit. */
  onFinal(order: OrderRecord): void {
    const { plan, sentNs = -Infinity } = order;
    if (plan.cancelsOwn === true && !mayRest(plan) && isEndedByExchange(order))
      this.#addSweep(plan, plan.limitTicks ?? plan.worstTicks, sentNs);
  }

  /** Whether the exchange has ended a strategy's limit order, and an exit may have been the cause. */
  mayHaveMet(order: OrderRecord): boolean {
    if (isQuote(order.plan)) return false;
    if (!isRestingOfStrategy(order.plan) || !isEndedByExchange(order) || this.#isStarting(order.plan.agent))
      return false;
    const mayHaveRunOut = order.status === "expired" && order.plan.timeInForce !== TimeInForce.GTC;
    return this.#sweepOver(order) !== undefined || (!mayHaveRunOut && this.#exitsTowards(order).length > 0);
  }

  /** Answers as soon as the news of the exits tells: with a reason if one has met the order, and otherwise with undefined. */
  findOut(order: OrderRecord, answer: (comeback: Comeback | undefined) => void): void {
    const verdict = this.#verdictOn(order);
    if (verdict === "unknown") {
      this.#inDoubt.add(order.plan.number);
      this.#dependencies.timers.after(LOOK_NS, () => this.findOut(order, answer));
    } else {
      this.#inDoubt.delete(order.plan.number);
      answer(verdict);
    }
  }

  isInDoubt(order: number): boolean {
    return this.#inDoubt.has(order);
  }

  #verdictOn(order: OrderRecord): Comeback | "unknown" | undefined {
    const sweep = this.#sweepOver(order);
    if (sweep !== undefined) return order.closedNs - sweep.happenedNs >= LATE_NS ? "tooLate" : "flattening";
    const exits = this.#exitsTowards(order);
    if (exits.length > 0 && this.#dependencies.nowNs() - order.closedNs < NEWS_NS_MAX) return "unknown";
    // A limit order that closes may rest at that price without a trade. And no person's cancel counts as expired.
    const isRestingThere = exits.some(({ plan }) => plan.stop === undefined && mayRest(plan));
    return isRestingThere || order.status === "expired" ? "flattening" : undefined;
  }

  #sweepOver(order: OrderRecord): Sweep | undefined {
    const { plan, sentNs = -Infinity, closedNs } = order;
    return this.#sweeps.findLast(({ exit, toTicks, happenedNs, heardNs }) => {
      const isRecent = heardNs >= Math.max(sentNs, closedNs - NEWS_NS_MAX);
      // An order may outlast a trade at its own price, but none beyond it.
      const hasPassed = happenedNs >= sentNs && toTicks !== plan.limitTicks;
      return (isRecent || hasPassed) && displaces(exit, toTicks, order);
    });
  }

  /** The working exits that could trade at the order's price. */
  #exitsTowards(order: OrderRecord): OrderRecord[] {
    const { closers, stops } = this.#dependencies.path.execution.orders;
    return [...closers, ...stops].filter(({ plan: exit }) => {
      const { side, stop, cancelsOwn } = exit;
      const wouldFillFirst =
        stop !== undefined && reachAt(side, stop.triggerTicks) > reachAt(side, order.plan.limitTicks);
      return cancelsOwn === true && !wouldFillFirst && displaces(exit, (stop ?? exit).limitTicks, order);
    });
  }

  #addSweep(exit: OrderPlan, toTicks: Ticks, happenedNs: Nanos): void {
    const heardNs = this.#dependencies.nowNs();
    this.#sweeps.push({ exit, toTicks, happenedNs, heardNs });
    while (heardNs - this.#sweeps[0].heardNs > SWEEPS_KEPT_NS) this.#sweeps.shift();
  }
}

function isEndedByExchange({ status, isUnwanted, reason }: OrderRecord): boolean {
  const isEndedByDesk = isUnwanted || reason === "tooLate" || reason === "selfCross";
  return (status === "canceled" || status === "expired") && !isEndedByDesk;
}

/** Whether an exit that trades up to this price takes a limit order from the book, which is then to come back. */
function displaces(exit: OrderPlan, toTicks: Ticks | undefined, { plan, filledLots }: OrderRecord): boolean {
  const { market, side } = exit;
  if (market !== plan.market || side === plan.side) return false;
  if (reachAt(side, toTicks) < reachAt(side, plan.limitTicks)) return false;
  if (exit.agent !== plan.agent) return true;
  // A strategy's limit order that closes overrules the strategy's opposite one.
  if (exit.stop === undefined) return !mayRest(exit);
  // A stop-loss ends the rest of its entry. A stop order, which has a label, does not.
  return filledLots === 0 || exit.label !== undefined;
}
