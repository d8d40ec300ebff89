import type { Evidence, StrategyView } from "./evidence.ts";
import { assume, demand, isSameQty, Unspecified } from "./evidence.ts";
import { assumeAtRest, levelsUpTo, movePrice, nextDeadlineMs, passTime } from "./market-events.ts";
import {
  checkChat,
  checkExchange,
  checkHolding,
  checkOrders,
  checkStatus,
  checkStopsStay,
  hasBareLots,
} from "./statements.ts";
import type { CallStep, MoveStep, Step, Venue } from "./steps.ts";
import { CASH, FIRST_PRICES, rounded, totalQty } from "./steps.ts";
import { Tape } from "./tape.ts";
import type { Positions } from "./wanted-calls.ts";
import { WantedCalls } from "./wanted-calls.ts";
import { WantedPosition } from "./wanted-position.ts";

/** Beyond the 5% within which a market order trades by default. */
const RUNAWAY = 0.07;
/** No step begins this shortly before an age or an expiry takes effect. */
export const STEP_MS = 40_000;

/** The state after a step that the evidence has borne out. */
export interface Verdict {
  readonly step: Step;
  readonly evidence: Evidence;
  readonly positions: Positions;
  readonly isLikeBacktest: boolean;
}

/** A model of what the user has asked for, which goes from one settled state to the next. */
export class Judge {
  positions: Positions;
  /** False from the first step whose trouble has rightly changed what was traded. */
  isLikeBacktest = true;
  #before: Evidence;

  constructor(venue: Venue, barMs: number, first: Evidence) {
    this.#before = first;
    this.positions = this.#bySymbol(
      (symbol) => new WantedPosition({ isSpot: venue === "spot", barMs, price: FIRST_PRICES[symbol] }),
    );
  }

  get suspended(): string | undefined {
    return Object.keys(this.positions).find((symbol) => this.positions[symbol].isSuspended);
  }

  get nowMs(): number {
    return this.#before.view.closeMs;
  }

  /** When an age or an expiry next changes something. */
  get deadlineMs(): number {
    return Math.min(...Object.values(this.positions).map((position) => nextDeadlineMs(position)));
  }

  hasDeadlineAt(atMs: number): boolean {
    return Object.values(this.positions).some((position) => nextDeadlineMs(position, atMs - 1) === atMs);
  }

  /** Whether the step makes sense now, and has one right outcome. */
  allows(step: Step): boolean {
    const positions = this.#bySymbol((symbol) => this.positions[symbol].copy(new Tape()));
    try {
      this.#apply(step, positions, this.nowMs);
    } catch (error) {
      if (error instanceof Unspecified) return false;
      throw error;
    }
    if (Object.values(positions).some((position) => nextDeadlineMs(position) <= this.nowMs + STEP_MS)) return false;
    return Object.values(positions).every(({ qty, orders, price }) => (qty + totalQty(orders)) * price < 0.45 * CASH);
  }

  /** @throws {Violation} if the evidence does not show the state after the step, or not yet */
  review(step: Step, evidence: Evidence): Verdict {
    const { view, markets } = evidence;
    const newFills = this.#bySymbol((symbol) => markets[symbol].fills.slice(this.#before.markets[symbol].fills.length));
    const positions = this.#bySymbol((symbol) => this.positions[symbol].copy(new Tape(newFills[symbol])));
    const raised = evidence.alerts.slice(this.#before.alerts.length);
    demand(!raised.includes("agentFailed"), "the strategy's calls are taken", { chat: evidence.chat.slice(-2) });
    const dueAlerts = this.#apply(step, positions, "calls" in step ? view.calledMs : this.nowMs);
    let isLikeBacktest = !("blockedUntil" in step) && !("operator" in step && step.operator === "flatten");
    // What waits at the desk trades only after an outage, and its age counts from then.
    const isOutage = "trouble" in step && (step.trouble === "stall" || step.trouble === "reboot");
    if (
      isOutage &&
      Object.values(newFills)
        .flat()
        .some(({ side }) => side === "buy")
    )
      isLikeBacktest = false;
    let hasLostRoom = false;
    for (const [symbol, position] of Object.entries(positions)) {
      const working = view.orders.filter((order) => order.symbol === symbol);
      assume(nextDeadlineMs(position) > view.closeMs, "no deadline falls into a step");
      if (leavesStops(step)) checkStopsStay(this.#before.markets[symbol], markets[symbol]);
      position.tape.demandAllClaimed();
      const hasChanged = settleDoubts(position, working) === "changed";
      if (hasChanged || position.tape.hasShortfall) isLikeBacktest = false;
      // Without trouble, an order is in doubt only if others may have taken its lots. That is a lasting cause.
      hasLostRoom ||= hasChanged && "calls" in step && step.trouble === undefined;
      if (isEnteredLate(position, step)) isLikeBacktest = false;
      checkOrders(position, working);
      checkExchange(position, markets[symbol].open, evidence.alerts);
      checkHolding(position, view.holdings[symbol]);
      checkStatus(position, markets[symbol]);
      // A crash between a fill and its message loses the message.
      const hasCrashed = "trouble" in step && typeof step.trouble === "object";
      if (newFills[symbol].length > 0 && !hasCrashed) checkChat(position, this.#lastMessage(evidence, symbol));
      // Only a desk that states `stopQty` has this alert.
      if (hasBareLots(position) && view.holdings[symbol].stopQty !== undefined)
        demand(evidence.alerts.includes("lotsWithoutStop"), "bare lots beside a stop raise an alert", { raised });
    }
    const lasting = this.#before.firing?.filter((alert) => evidence.firing?.includes(alert) === true) ?? [];
    for (const alert of dueAlerts)
      demand([...raised, ...lasting].includes(alert), "an alert says why not", { alert, raised });
    if (!("blockedUntil" in step) && !hasLostRoom)
      demand(!raised.includes("orderGivenUp"), "nothing is given up without a lasting cause", { raised });
    return { step, evidence, positions, isLikeBacktest };
  }

  accept({ evidence, positions, isLikeBacktest }: Verdict): void {
    this.positions = positions;
    this.isLikeBacktest &&= isLikeBacktest;
    this.#before = evidence;
  }

  /** The move that interrupts a blocked purchase, if a move does. */
  interruptingMove({ calls: [call], blockedUntil }: CallStep): MoveStep | undefined {
    if (blockedUntil !== "stop" && blockedUntil !== "runaway") return undefined;
    assume(call[0] === "buy" || call[0] === "sell", "a move interrupts one purchase");
    const position = this.positions[call[1]];
    const sign = call[0] === "buy" ? 1 : -1;
    if (blockedUntil === "stop") {
      assume(position.stops.length > 0 && position.orders.length === 0, "only a stop is on the way");
      return { move: call[1], to: rounded(position.stops[0].price - sign, 2) };
    }
    const to = rounded(position.price * (1 + sign * RUNAWAY), 2);
    assume(levelsUpTo(position, to).length === 0, "nothing is on the way");
    return { move: call[1], to };
  }

  /** @returns the alerts that are due */
  #apply(step: Step, positions: Positions, atMs: number): Iterable<string> {
    const all = Object.values(positions);
    let alerts: Iterable<string> = [];
    for (const position of all) position.nowMs = atMs;
    this.#assumeTradable(step);
    if (isSilent(step) && "move" in step)
      assume(
        levelsUpTo(positions[step.move], step.to).every(({ kind }) => kind === "stop" || kind === "target"),
        "no order races with the watcher",
      );
    if ("waitMs" in step) for (const position of all) passTime(position, atMs + step.waitMs);
    else if ("operator" in step) for (const position of all) operate(position, step.operator);
    else if ("move" in step) move(positions[step.move], step);
    else if ("suspend" in step) positions[step.suspend].isSuspended = true;
    else if ("reopen" in step) positions[step.reopen].isSuspended = false;
    else if ("calls" in step) {
      if (step.blockedUntil !== undefined)
        assume(step.calls.length === 1 && step.calls[0][0] !== "submit", "one call is repeated");
      alerts = new WantedCalls(positions, step).make().alerts;
      const interruption = this.interruptingMove(step);
      if (interruption !== undefined) move(positions[interruption.move], interruption);
      for (const position of all) operate(position, step.blockedUntil);
    }
    // The watcher of a silent desk cancels its orders, as any halt does.
    if (isSilent(step)) for (const position of all) operate(position, "halt");
    for (const position of all) assumeAtRest(position);
    return alerts;
  }

  #assumeTradable(step: Step): void {
    const listed = Object.keys(this.positions);
    if ("suspend" in step)
      assume(
        this.suspended === undefined && nextDeadlineMs(this.positions[step.suspend]) === Infinity,
        "nothing falls due in a suspension",
      );
    if ("suspend" in step) assume(listed.length > 1, "a market is left to give bars");
    if ("reopen" in step) assume(this.suspended === step.reopen, "what reopens was suspended");
    assume(
      tradedBy(step, listed).every((symbol) => listed.includes(symbol) && symbol !== this.suspended),
      "the desk's market is open",
    );
  }

  #bySymbol<Value>(valueOf: (symbol: string) => Value): Record<string, Value> {
    return Object.fromEntries(Object.keys(this.#before.markets).map((symbol) => [symbol, valueOf(symbol)]));
  }

  #lastMessage({ chat }: Evidence, symbol: string): string {
    const news = chat.slice(this.#before.chat.length);
    const message = news.findLast((text) => /ENTRY|EXIT/.test(text) && text.includes(symbol));
    demand(message !== undefined, "the chat hears of each trade", { symbol, news });
    return message ?? "";
  }
}

/** Whether trouble has held up an entry by more than a bar. Its time limits then end later than those of a backtest. */
function isEnteredLate({ parcels, nowMs, barMs }: WantedPosition, step: Step): boolean {
  return "trouble" in step && parcels.some(({ sinceMs }) => sinceMs > nowMs + barMs);
}

function isSilent(step: Step): boolean {
  return "maintenance" in step ? step.maintenance === "restarting" : "trouble" in step && step.trouble === "stall";
}

/** A halt of its own frees the lots of a desk's targets, and it may then enlarge its stops. */
function leavesStops(step: Step): boolean {
  if (isSilent(step)) return false;
  return ["standsBy", "owner", "maintenance", "suspend", "reopen"].some((kind) => kind in step);
}

function tradedBy(step: Step, listed: readonly string[]): readonly string[] {
  if ("move" in step) return [step.move];
  if ("operator" in step) return step.operator === "flatten" ? listed : [];
  if (!("calls" in step)) return [];
  const named = step.calls.flatMap(([, subject = {}]) =>
    typeof subject === "string" ? subject : [...listed, ...Object.keys(subject)],
  );
  return step.blockedUntil === "flatten" ? [...named, ...listed] : named;
}

function move(position: WantedPosition, { to, trouble }: MoveStep): void {
  // A stop entry has one attempt, like any order of `submit`.
  for (const order of position.orders)
    order.isInDoubt = trouble !== undefined && order.isStop && order.sign * (to - order.price) > 0;
  movePrice(position, to);
}

function operate(position: WantedPosition, action: string | undefined): void {
  if (action !== "halt" && action !== "flatten") return;
  for (const order of position.orders) order.isInDoubt ||= !(order.isStop && order.reduceOnly);
  if (action === "flatten" && position.qty > 0) position.trade(-position.sign, { why: "flatten", qty: position.qty });
}

/** Takes the strategy's word for orders in doubt. The exchange must then agree with it. */
function settleDoubts(position: WantedPosition, working: StrategyView["orders"]): "changed" | "unchanged" {
  const qtyBefore = totalQty(position.orders);
  for (const order of position.orders) {
    if (order.isInDoubt) order.qty = Math.min(order.qty, working.find(({ tag }) => tag === order.tag)?.qty ?? 0);
    order.isInDoubt = false;
  }
  position.orders = position.orders.filter(({ qty }) => qty > 0);
  return isSameQty(qtyBefore, totalQty(position.orders)) ? "unchanged" : "changed";
}
