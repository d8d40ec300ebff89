import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { SideName } from "../../model/side.ts";
import type { Quote, RunningAgent } from "../port.ts";
import { midOf } from "../built-in/parts/taker.ts";
import { priceOf, qtyOf } from "../strategy/plain-numbers.ts";
import type { Action } from "./action-space.ts";
import type { OrderSlot } from "./order-slot.ts";
import { durationText, nanosOf, stepCount } from "./task-settings.ts";
import {
  type Decide,
  isRefusal,
  type Leftover,
  observed,
  type Task,
  type TaskHandlers,
  type TaskSetup,
} from "./task.ts";

/** How long a decision takes, before its orders leave for the venue. */
export const DECISION_NS = 1_000_000;

export const bookSettings = z.object({
  steps: stepCount.default(60),
  step: durationText.refine((text) => nanosOf(text) >= 10 * DECISION_NS, "expected at least 10ms").default("10s"),
  scaleBps: z.number().positive().default(2),
  seesValue: z.boolean().default(false),
});
type BookSettings = z.output<typeof bookSettings>;

/** A task in one order book, with a decision at fixed intervals. */
export interface BookTask extends Task {
  readonly durationNs: Nanos;
  readonly positionLotsMax: Lots;
}

/** Where an episode stands. */
export interface BookState {
  /** The decision at hand, from 0; it equals `steps` at the deadline. */
  step: number;
  /** The last one that had both sides. */
  quote: Pick<Quote, "bidTicks" | "askTicks" | "bidLots" | "askLots">;
  firstMidTicks: number;
  /** Lots of the episode's resting orders that were filled. */
  madeLots: Lots;
}

/** A task's own part of a view. Amounts are in ticks times lots. */
interface Assessment extends Pick<Leftover, "pendingPenalty"> {
  readonly own: readonly number[];
  readonly benchmark: number;
  readonly penalty: number;
  readonly filledShare: number;
  readonly isDone: boolean;
}

/** What sets one such task apart. */
interface BookRules {
  readonly slots: readonly OrderSlot[];
  /** The score counts ticks for each of this many lots. */
  readonly unitLots: Lots;
  /** The position that the task must end with. */
  readonly finalLots: Lots;
  readonly sliceLots: Lots;
  /** Whether another episode follows the deadline. */
  readonly repeats: boolean;
  /** Called once a step. */
  assess(heldLots: Lots, state: BookState): Assessment;
  act(agent: RunningAgent, action: Action, state: BookState): void;
}

export function bookObservations({ seesValue }: BookSettings, own: readonly string[]): string[] {
  return ["time", ...own, "imbalance", "spread", seesValue ? "value" : "move"];
}

/** Keeps the clock, the quote and the result. The first decision waits for a book with two sides. */
export function bookHandlers(setup: TaskSetup, settings: BookSettings, decide: Decide, rules: BookRules): TaskHandlers {
  const { market } = setup;
  const fundamental = settings.seesValue ? setup.fundamental : undefined;
  if (settings.seesValue && fundamental === undefined)
    throw new UserError(`seesValue: ${market.symbol} has no fundamental value here; only a simulation can have one`);
  const stepNs = nanosOf(settings.step);
  const tickLotValue = priceOf(market, 1) * qtyOf(market, 1) * (market.instrument.multiplier ?? 1);
  const state: BookState = {
    step: -1,
    quote: { bidTicks: 0, askTicks: 0, bidLots: 0, askLots: 0 },
    firstMidTicks: 0,
    madeLots: 0,
  };
  const denied: string[] = [];
  const lastFillTicks: Partial<Record<SideName, Ticks>> = {};
  let dueNs = 0;
  let cash = 0;
  let fees = 0;

  const leftoverOf = (position: Lots, pendingPenalty: number): Leftover => {
    const side = position < rules.finalLots ? "buy" : "sell";
    return {
      market,
      side,
      lots: Math.abs(rules.finalLots - position),
      sliceLots: rules.sliceLots,
      midTicks: midOf(state.quote),
      touchTicks: side === "buy" ? state.quote.askTicks : state.quote.bidTicks,
      lastFillTicks: lastFillTicks[side],
      pendingPenalty,
      unitLots: rules.unitLots,
      tickLotValue,
    };
  };

  /** @returns whether the episode has ended */
  const look = (agent: RunningAgent): boolean => {
    const { bidTicks, askTicks, bidLots, askLots } = state.quote;
    const midTicks = midOf(state.quote);
    const position = agent.position(market);
    if (++state.step === 0) {
      state.firstMidTicks = midTicks;
      state.madeLots = 0;
      cash = -position * midTicks;
      fees = 0;
    }
    const { own, benchmark, penalty, pendingPenalty, filledShare, isDone } = rules.assess(position, state);
    const scaleTicks = (state.firstMidTicks * settings.scaleBps) / 1e4;
    const signalTicks = fundamental ? fundamental.valueAt(agent.nowNs) - midTicks : midTicks - state.firstMidTicks;
    const imbalance = (bidLots - askLots) / (bidLots + askLots);
    const seen = [imbalance, (askTicks - bidTicks) / scaleTicks, signalTicks / scaleTicks];
    const profit = cash + position * midTicks - fees / tickLotValue;
    const isTerminal = isDone || state.step === settings.steps;
    decide(agent, {
      observation: [state.step / settings.steps, ...own, ...seen].map(observed),
      score: (profit - benchmark - penalty) / rules.unitLots,
      isTerminal,
      info: {
        profit: profit * tickLotValue,
        fees,
        benchmark: benchmark * tickLotValue,
        penalty: penalty * tickLotValue,
        position,
        filledShare,
        denied: denied.splice(0),
      },
      leftover: leftoverOf(position, pendingPenalty),
    });
    return isTerminal;
  };

  return {
    act: (agent, action) => rules.act(agent, action, state),
    onStart(agent) {
      agent.subscribe(market);
      // It does not know the orders of an earlier life.
      agent.cancelAll(market);
      dueNs = Math.max(agent.nowNs, setup.parameters.startNs ?? agent.nowNs + stepNs);
      agent.setTimer(dueNs - agent.nowNs);
    },
    onQuote(_agent, quote) {
      if (midOf(quote) > 0) state.quote = quote;
    },
    onTimer(agent) {
      if (midOf(state.quote) > 0 && look(agent)) {
        for (const slot of rules.slots) slot.want(agent, undefined);
        if (!rules.repeats) return;
        state.step = -1;
      }
      // Steps that a stalled process has missed must not all come at once.
      dueNs += stepNs * Math.max(1, Math.ceil((agent.nowNs - dueNs) / stepNs));
      agent.setTimer(dueNs - agent.nowNs);
    },
    onFill(agent, fill) {
      cash += (fill.side === "buy" ? -1 : 1) * fill.priceTicks * fill.qtyLots;
      fees += fill.fee ?? 0;
      lastFillTicks[fill.side] = fill.priceTicks;
      if (fill.liquidity !== "taker") state.madeLots += fill.qtyLots;
      for (const slot of rules.slots) slot.onReport(agent, fill);
    },
    onOrder(agent, event) {
      if (isRefusal(event)) denied.push(event.reason);
      for (const slot of rules.slots) slot.onReport(agent, event);
    },
  };
}
