import type { Market } from "../../agents/market.ts";
import type { OrderRequest } from "../../agents/order-request.ts";
import { priceOf, qtyOf } from "../../agents/strategy/plain-numbers.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { plural } from "../../core/figure-text.ts";
import type { BacktestRecord } from "../run-backtest.ts";

/** Fills at other prices move the equity, and so later sizes. As a share of the order, or of the position if that is larger. */
const QTY_SLACK = 0.02;
const PRICE_SLACK = 0.001;

interface Event {
  readonly timeMs: number;
  readonly symbol: string;
}

/** Its time is the last close. */
export interface BarOrder extends Event {
  /** Its terms without their amounts. */
  readonly kind: string;
  readonly qty: number;
  readonly prices: readonly number[];
  /** An order from within a bar, such as an answer to a fill, may come at the bar's end in a backtest. */
  readonly isAtClose: boolean;
  /** For an order between two closes: the later one, which need not come a whole interval after the earlier. */
  readonly barEndMs?: number | undefined;
}

export interface SessionFacts {
  readonly intervalMs: number;
  readonly orders: BarOrder[];
  /** Sales are negative. */
  readonly fills: (Event & { readonly qty: number })[];
  readonly refusals: (Event & { readonly reason: string; readonly isCut: boolean; readonly orderId?: number })[];
  /** The closes that it could trade on, with the number of their bars. */
  readonly closes: Map<number, number>;
  /** When it restarted without a saved state. */
  readonly forgotMs: number[];
  /** The closes that it spent warming up for a second time. */
  readonly coldMs: number[];
}

interface Backtest {
  readonly orders: readonly BarOrder[];
  readonly refusals: readonly Event[];
  readonly record: BacktestRecord;
  readonly markets: number;
}

export interface BarCause {
  readonly kind: "away" | "history" | "refusal" | "late" | "fills" | "restart" | "prices";
  readonly sentence: string;
}

export interface BarComparison {
  readonly orders: number;
  /** Orders of the session that agree, up to the bar of the first difference. */
  readonly equal: number;
  readonly difference: {
    readonly timeMs: number;
    readonly session: string | null;
    readonly backtest: string | null;
    readonly cause: BarCause;
  } | null;
}

export function barOrderOf(market: Market, request: OrderRequest, timeMs: number): BarOrder {
  const { side, qtyLots, limitTicks, legs, exits, size, label } = request;
  const prices = Object.entries({
    limit: limitTicks,
    trigger: legs?.[0].triggerTicks,
    stop: exits?.stopTicks,
    profit: exits?.profitTicks,
  }).filter(([, ticks]) => ticks !== undefined);
  return {
    timeMs,
    symbol: market.symbol,
    kind: [SIDE_NAMES[side], size?.kind, JSON.stringify(label?.tag), ...prices.map(([name]) => name)]
      .filter(Boolean)
      .join(" "),
    qty: qtyOf(market, qtyLots),
    prices: prices.map(([, ticks = 0]) => priceOf(market, ticks)),
    isAtClose: true,
  };
}

/** Pairs each order of a session with one of the backtest. The earliest that is left over is the difference. */
export function compareOnBars(session: SessionFacts, backtest: Backtest): BarComparison {
  const { intervalMs, orders, closes } = session;
  const lastMs = [...closes.keys()].at(-1) ?? 0;
  const open = Map.groupBy(backtest.orders, ({ timeMs }) => timeMs);
  const unpaired = orders.filter((order) => {
    const { timeMs: givenMs, barEndMs = givenMs + intervalMs } = order;
    for (const timeMs of order.isAtClose ? [givenMs] : [givenMs, barEndMs]) {
      const at = open.get(timeMs)?.findIndex((other) => isAlike(order, other, session)) ?? -1;
      if (at >= 0) open.get(timeMs)?.splice(at, 1);
      if (at >= 0 || timeMs > lastMs) return false;
    }
    return true;
  });
  const left = [...open.values()].flat().filter(({ timeMs }) => timeMs <= lastMs);
  // An order that was refused on one side only is a difference, even if no later decision shows it.
  const refused = session.refusals.filter(
    ({ isCut, reason, symbol, timeMs }) =>
      !isCut &&
      !backtest.refusals.some(
        (other) =>
          other.symbol === symbol &&
          // The backtest ends before it tries the orders of the last close.
          (Math.abs(other.timeMs - timeMs) < intervalMs ||
            (timeMs >= lastMs && reason in backtest.record.counts.refusals)),
      ),
  );
  const first = [...unpaired, ...left, ...refused].sort((a, b) => a.timeMs - b.timeMs).at(0);
  if (first === undefined) return { orders: orders.length, equal: orders.length, difference: null };
  const { timeMs, symbol } = first;
  const textIn = (list: readonly BarOrder[]): string | null => {
    const order = list.findLast((each) => each.symbol === symbol && each.timeMs <= timeMs);
    return order === undefined ? null : [`${order.qty} ${symbol}:`, order.kind, ...order.prices].join(" ");
  };
  const sides =
    "reason" in first
      ? { session: `${textIn(orders)} (refused)`, backtest: textIn(backtest.orders) }
      : { session: textIn(unpaired), backtest: textIn(left) };
  const equal = orders.filter((order) => order.timeMs <= timeMs && !unpaired.includes(order)).length;
  return { orders: orders.length, equal, difference: { timeMs, ...sides, cause: causeOf(first, session, backtest) } };
}

function isAlike(one: BarOrder, other: BarOrder, { fills }: SessionFacts): boolean {
  if (one.symbol !== other.symbol || one.kind !== other.kind) return false;
  if (one.prices.some((price, at) => Math.abs(price - other.prices[at]) > PRICE_SLACK * price)) return false;
  const gap = Math.abs(one.qty - other.qty);
  return gap <= QTY_SLACK * one.qty || gap <= QTY_SLACK * Math.abs(heldBefore(fills, one));
}

function heldBefore(fills: SessionFacts["fills"], { timeMs, symbol }: Event): number {
  return fills.reduce((sum, fill) => sum + (fill.symbol === symbol && fill.timeMs < timeMs ? fill.qty : 0), 0);
}

function causeOf(
  first: BarOrder | SessionFacts["refusals"][number],
  session: SessionFacts,
  backtest: Backtest,
): BarCause {
  const { timeMs } = first;
  const refusedFor = ({ symbol, reason }: SessionFacts["refusals"][number]): BarCause => ({
    kind: "refusal",
    sentence: `An order in ${symbol} was cut or refused in the session: ${reason}.`,
  });
  if ("reason" in first) return refusedFor(first);
  if (
    !first.isAtClose &&
    session.fills.some((fill) => fill.timeMs >= timeMs && fill.timeMs < timeMs + session.intervalMs)
  )
    return {
      kind: "fills",
      sentence: "It answered a fill within the bar. A backtest tells of fills at the close, and may have others.",
    };
  const bars = session.closes.get(timeMs) ?? 0;
  if (bars === 0)
    return {
      kind: "away",
      sentence: "The session had no fresh bar at that close: the desk was away, or the candle came too late.",
    };
  const cold = session.coldMs.filter((closeMs) => closeMs <= timeMs);
  const warmingUp: BarCause = {
    kind: "history",
    sentence: `After a restart it had too little history and warmed up again: by then it had sat out ${plural(cold.length, "close")}.`,
  };
  if (cold.includes(timeMs)) return warmingUp;
  if (bars < backtest.markets)
    return {
      kind: "late",
      sentence: `That close had only ${bars} of ${backtest.markets} bars in time. If a market was closed, a desk sends its orders at the next opening.`,
    };
  const fills = backtest.record.fills.map((fill) => ({
    timeMs: fill.timeMs,
    symbol: fill.instrument,
    qty: fill.side === "buy" ? fill.qty : -fill.qty,
  }));
  // A position in another market moves the equity, and so this order.
  for (const symbol of new Set([first, ...session.fills, ...fills].map((each) => each.symbol))) {
    const [held, there] = [session.fills, fills].map((each) => Number(heldBefore(each, { timeMs, symbol }).toFixed(8)));
    if (Math.abs(held - there) <= QTY_SLACK * Math.max(Math.abs(held), symbol === first.symbol ? first.qty : 0))
      continue;
    const cut = session.refusals.findLast((each) => each.symbol === symbol && each.timeMs < timeMs);
    return cut
      ? refusedFor(cut)
      : {
          kind: "fills",
          sentence: `Fills differ: they add up to ${held} ${symbol} in the session, and ${there} in the backtest.`,
        };
  }
  if (cold.length > 0) return warmingUp;
  if (session.forgotMs.some((forgotMs) => forgotMs < timeMs))
    return {
      kind: "restart",
      sentence: "A restart lost the agent's variables: export `bars`, and keep them in agent.state.",
    };
  return {
    kind: "prices",
    sentence:
      "Bars and position are the same, so it probably goes by the price or time of a fill, or by a variable outside agent.state.",
  };
}
