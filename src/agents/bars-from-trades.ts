import { numberOnGrid } from "../core/decimal.ts";
import { addTradeToBar } from "../core/extend-bar.ts";
import type { Nanos } from "../core/units.ts";
import { INT32_MAX, NS_PER_MILLISECOND, NS_PER_MINUTE } from "../core/units.ts";
import type { Market } from "./market.ts";
import type { Agent, AgentHandlers, Trade } from "./port.ts";
import { isInMonths, periodInUtc } from "../core/bar-interval.ts";
import type { TradingDays } from "../core/trading-days.ts";

/** The tag of the timer that closes a bar. */
const BAR_TAG = 0xba2 - INT32_MAX;

export interface BarOptions {
  readonly market: Market;
  /** A minute if left out. */
  readonly intervalNs?: Nanos | undefined;
  /** The clock's reading at time 0 of the run. Bars begin at whole multiples of the interval on that clock. */
  readonly startNs: Nanos;
  /** The midnight at which that clock showed 0, in Unix milliseconds. */
  readonly dateMs: number;
  /** Where the market's days or bars are not the clock's. */
  readonly days?: TradingDays | undefined;
}

/** Gathers a market's trades into bars, by time of receipt, for an agent that has `onBar` and no desk. */
export function withBars(handlers: AgentHandlers, options: BarOptions): AgentHandlers {
  if (handlers.onBar === undefined) return handlers;
  const { market, startNs, dateMs, intervalNs = NS_PER_MINUTE } = options;
  const { tick, lot } = market.instrument;
  const intervalMs = intervalNs / NS_PER_MILLISECOND;
  const ownBars = options.days?.shapesBars(intervalMs) === true ? options.days.periodOf : undefined;
  const periodOf = ownBars ?? (isInMonths(intervalMs) ? periodInUtc : undefined);
  const bar = { endNs: Infinity, open: 0, high: 0, low: 0, close: 0, lots: 0 };
  const closeIfDue = (agent: Agent): void => {
    if (agent.nowNs < bar.endNs) return;
    const closeMs = dateMs + (startNs + bar.endNs) / NS_PER_MILLISECOND;
    bar.endNs = Infinity;
    handlers.onBar?.(agent, {
      market,
      openMs: periodOf?.(closeMs - 1, intervalMs).startMs ?? closeMs - intervalMs,
      closeMs,
      open: numberOnGrid(bar.open, tick),
      high: numberOnGrid(bar.high, tick),
      low: numberOnGrid(bar.low, tick),
      close: numberOnGrid(bar.close, tick),
      volume: numberOnGrid(bar.lots, lot),
    });
  };
  const add = (agent: Agent, { priceTicks, qtyLots }: Trade): void => {
    closeIfDue(agent);
    if (bar.endNs === Infinity) {
      const period = periodOf?.(dateMs + Math.floor((startNs + agent.nowNs) / NS_PER_MILLISECOND), intervalMs);
      const leftNs = period
        ? (period.endMs - dateMs) * NS_PER_MILLISECOND - startNs - agent.nowNs
        : intervalNs - (((startNs % intervalNs) + agent.nowNs) % intervalNs);
      bar.endNs = agent.nowNs + leftNs;
      bar.open = bar.high = bar.low = priceTicks;
      bar.lots = 0;
      agent.setTimer(leftNs, BAR_TAG);
    }
    addTradeToBar(bar, priceTicks, qtyLots);
  };
  return {
    ...handlers,
    onStart: (agent) => {
      agent.subscribe(market, { depth: "trades" });
      handlers.onStart?.(agent);
    },
    onTrade: (agent, trade) => {
      if (trade.market === market) add(agent, trade);
      handlers.onTrade?.(agent, trade);
    },
    onTimer: (agent, tag) => (tag === BAR_TAG ? closeIfDue(agent) : handlers.onTimer?.(agent, tag)),
  };
}
