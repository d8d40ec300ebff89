import type { Nanos, Ticks } from "../../core/units.ts";
import { isImmediate } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { ExecutionAlarm } from "../model/alarm.ts";
import type { Intent } from "../model/intent.ts";
import { type OrderRecord, quoting } from "../model/order-record.ts";
import { type TakingOrder, exitTicks, touchTicks } from "../risk/exit-price.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { opensHedge } from "../model/order-label.ts";
import { hasMissed, isExitSwap } from "../model/swap-terms.ts";
import type { PoolSwaps, PricedSwap, WantedSwap } from "./pool-swaps.ts";

type Exit = Omit<TakingOrder, "boundTicks">;

/** Inside the narrowest price band of the exchanges that we connect to. */
const NARROW_BAND = 0.003;
/** After a start, an exit may be due before the market's first quote. So many attempts take about two seconds. */
const EARLY_ATTEMPTS_MAX = 5;
/** It may also be due before a wallet has been read, which takes up to ten seconds. */
const FIRST_READING_ATTEMPTS_MAX = 25;
/** With their further attempts and pauses, so many orders take about five seconds. */
const OVERLOADS_MAX = 5;

/** An exit's failures since its agent last traded in the market. */
interface Failures {
  readonly reported: Set<string>;
  wasRejected: boolean;
}

interface ExitWatchHost {
  readonly desk: RiskDesk;
  readonly swaps: PoolSwaps;
  readonly nowNs: () => Nanos;
  readonly alarm: (alarm: ExecutionAlarm) => void;
}

/** Prices exits at the market, and raises an alarm when one fails twice in a row: a single miss is an ordinary race. */
export class ExitWatch {
  attempts = 0;
  /** Whether a triggered stop needs this side clear of orders. Set by whoever holds the stops. */
  isStopping: (exit: Exit) => boolean = () => false;
  readonly swaps: PoolSwaps;
  readonly #desk: RiskDesk;
  readonly #nowNs: () => Nanos;
  readonly #alarm: (alarm: ExecutionAlarm) => void;
  readonly #failures = new Map<number, Failures>();
  readonly #earlyAttempts = new Map<number, { readonly count: number; readonly lastNs: Nanos }>();
  readonly #overloads = new Map<number, number>();

  constructor({ desk, swaps, nowNs, alarm }: ExitWatchHost) {
    this.swaps = swaps;
    this.#desk = desk;
    this.#nowNs = nowNs;
    this.#alarm = alarm;
  }

  /**
   * The size and the worst price of the next attempt. Only a pool's may be smaller than the exit, which is urgent unless it
   * says otherwise.
   * @param valuedLots those that must be worth an exchange's smallest order at that price; the position if left out
   */
  next(exit: WantedSwap & Pick<Exit, "isUrgent">, valuedLots = Infinity): PricedSwap | undefined {
    const { agent, market, side, qtyLots, isUrgent = true } = exit;
    if (this.#desk.listing.markets[market].swaps !== undefined) return this.#nextSwap(exit);
    const limitTicks = this.attempt({ agent, market, side, qtyLots: valuedLots, isUrgent });
    return limitTicks === undefined ? undefined : { qtyLots, limitTicks };
  }

  #nextSwap(exit: WantedSwap): PricedSwap | undefined {
    const swap = this.swaps.priced(exit);
    if (this.swaps.mustWait(exit, swap)) return undefined;
    if (this.swaps.isInDoubt(exit.market)) {
      this.#fail(exit, "a reorganisation has revived an earlier swap, whose fill waits to be claimed");
      return undefined;
    }
    // An exit with a limit of its own only waits for its price.
    if (swap !== undefined || exit.limitTicks !== undefined || this.#awaitsFirstQuote(exit)) return swap;
    this.#fail(exit, touchTicks(this.#desk, exit) === 0 ? "the pool has no price" : "its price is beyond collarMax");
    return undefined;
  }

  /** The worst price for the next attempt; undefined, which counts as a failure, if it could not trade. */
  attempt(exit: Exit): Ticks | undefined {
    const { market, side } = exit;
    this.attempts++;
    const [name, touch] = [side === Side.buy ? "ask" : "bid", touchTicks(this.#desk, exit)];
    const worstTicks = exitTicks(this.#desk, exit);
    if (worstTicks === undefined && this.#awaitsFirstQuote(exit)) return undefined;
    const isAwaited = this.#desk.health[this.#desk.listing.markets[market].venue].state.account === "awaited";
    if (worstTicks === undefined) this.#fail(exit, isAwaited ? "its exchange does not answer" : `there is no ${name}`);
    else if (side === Side.buy ? worstTicks < touch : worstTicks > touch)
      this.#fail(
        exit,
        `the best ${name} is ${exit.isUrgent === true ? "beyond collarMax" : "too far from the market's price"}`,
      );
    // A venue may have price limits that the desk does not know. The best price is the likeliest to pass them.
    else if (this.#failures.get(this.#keyOf(exit))?.wasRejected !== true) return worstTicks;
    // A real market moves on while the order travels, so the best price is not enough there.
    else if (this.#desk.rules[market] === undefined) return touch;
    else
      return (
        touch + Math.sign(worstTicks - touch) * Math.min(Math.abs(worstTicks - touch), Math.floor(touch * NARROW_BAND))
      );
    return undefined;
  }

  onDenied(intent: Intent, reason: string): void {
    // At a real exchange this lasts seconds at most.
    if (reason === "reconciling" && this.#desk.rules[intent.market] !== undefined) return;
    if (this.#desk.exposure.held(intent.agent, intent.market) === 0 || opensHedge(intent)) return;
    // A pair's close takes its time, and says by itself when it is blocked.
    if (reason === "hedgeDepth") return;
    const isPool = this.#desk.listing.markets[intent.market].swaps !== undefined;
    if (isPool && reason === "reconciling" && this.#isEarly(intent, FIRST_READING_ATTEMPTS_MAX)) return;
    const isDue = isImmediate(intent.timeInForce) || isPool;
    if (intent.isExit === true && isDue) this.#fail(intent, `denied as ${reason}`);
  }

  onFinal(order: OrderRecord): void {
    const { plan, status, reason, words, filledLots } = order;
    if (opensHedge(plan) || this.#isBriefOverload(order)) return;
    if (this.#desk.listing.markets[plan.market].swaps !== undefined) this.swaps.onFinal(order);
    if (filledLots > 0) this.#failures.delete(this.#keyOf(plan));
    else if (isExitSwap(plan, this.#desk.listing)) this.#onFailedSwap(order);
    else if (plan.cancelsOwn === true && isImmediate(plan.timeInForce))
      this.#fail(plan, `${status} as ${reason}`, words).wasRejected ||=
        status === "rejected" && reason !== "overloaded";
    // An agent's own close counts if the venue refuses it, but not if it only misses its price.
    else if (status === "rejected" && (plan.limitTicks === undefined || isImmediate(plan.timeInForce))) {
      const heldLots = this.#desk.exposure.held(plan.agent, plan.market);
      const closes = plan.side === Side.sell ? heldLots > 0 : heldLots < 0;
      if (closes && plan.reduceOnly) this.#fail(plan, `${status} as ${reason}`, words);
    }
  }

  /** The fill may have ended an alert, which the same failure must then raise again. */
  onFillReverted(holder: Pick<Exit, "agent" | "market">): void {
    this.#failures.delete(this.#keyOf(holder));
  }

  /** A take-profit that only misses its price has not failed, and neither has a swap that the desk took back. */
  #onFailedSwap(order: OrderRecord): void {
    const { plan, status, reason, words, isUnwanted } = order;
    const isRefused = status === "rejected" && !hasMissed(order);
    if (isRefused || (isImmediate(plan.timeInForce) && !isUnwanted)) this.#fail(plan, `${status} as ${reason}`, words);
  }

  /** Counts the orders in a row that an overloaded exchange has refused. The first few call for no person. */
  #isBriefOverload({ plan, reason }: OrderRecord): boolean {
    const key = this.#keyOf(plan);
    if (reason !== "overloaded") {
      this.#overloads.delete(key);
      return false;
    }
    const count = (this.#overloads.get(key) ?? 0) + 1;
    this.#overloads.set(key, count);
    return count <= OVERLOADS_MAX;
  }

  /** Whether the first quote of a real exchange or a pool may still come in time. That is no failure. */
  #awaitsFirstQuote(exit: Exit): boolean {
    const { rules, references, listing } = this.#desk;
    const isRemote = (rules[exit.market] ?? listing.markets[exit.market].swaps) !== undefined;
    if (!isRemote || references[exit.market].updatedNs > -Infinity) return false;
    return this.#isEarly(exit, EARLY_ATTEMPTS_MAX);
  }

  /** The stops of one position are tried in the same instant, which counts as one attempt. */
  #isEarly(exit: Exit, attemptsMax: number): boolean {
    const nowNs = this.#nowNs();
    const { count: before = 0, lastNs } = this.#earlyAttempts.get(this.#keyOf(exit)) ?? {};
    const count = lastNs === nowNs ? before : before + 1;
    this.#earlyAttempts.set(this.#keyOf(exit), { count, lastNs: nowNs });
    return count <= attemptsMax;
  }

  #fail(exit: Exit, reason: string, words?: string): Failures {
    const known = this.#failures.get(this.#keyOf(exit));
    const failures = known ?? { reported: new Set(), wasRejected: false };
    this.#failures.set(this.#keyOf(exit), failures);
    if (known !== undefined && !known.reported.has(reason)) {
      known.reported.add(reason);
      this.#alarm({ kind: "exitBlocked", agent: exit.agent, market: exit.market, reason: quoting(reason, words) });
    }
    return failures;
  }

  #keyOf({ agent, market }: Pick<Exit, "agent" | "market">): number {
    return agent * this.#desk.references.length + market;
  }
}
