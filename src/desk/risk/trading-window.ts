import type { Nanos } from "../../core/units.ts";
import { NS_PER_DAY, NS_PER_MINUTE } from "../../core/units.ts";
import type { RiskDesk } from "./risk-desk.ts";
import type { ExitReason } from "../model/order-label.ts";
import type { Scope } from "../model/scope.ts";

/** How long before the end of a window positions are closed, by default. */
export const CLOSE_AHEAD_NS: Nanos = NS_PER_MINUTE;

/** Reports show it as the reason of an exit. */
export const WINDOW_END_CAUSE = "end of the trading window";

/**
 * How long a scope's window stays open: 0 while it is closed, Infinity where there is none. It opens and closes every
 * day, at midnight by default, and may last over midnight. Where both times are the same it lasts for the whole day.
 */
export function openForNs({ limits }: Scope, { dayEndNs }: RiskDesk, nowNs: Nanos): Nanos {
  const { windowOpens, windowCloses } = limits;
  if (windowOpens === undefined && windowCloses === undefined) return Infinity;
  const opensNs = windowOpens ?? 0;
  const lengthNs = withinDay((windowCloses ?? 0) - opensNs) || NS_PER_DAY;
  return Math.max(0, lengthNs - withinDay(nowNs - dayEndNs - opensNs));
}

/**
 * Whether an order's positions are closed because a window ends or is over, and they may not be held beyond it. For
 * both settings, the narrowest scope that sets one decides. With a `market`, its expiry and margin calls count too.
 */
export function isClosing(scopes: readonly Scope[], desk: RiskDesk, nowNs: Nanos, market?: number): boolean {
  if (market !== undefined && isForcedOut(desk, market, nowNs)) return true;
  let openNs = Infinity;
  let mayHold: number | undefined;
  let aheadNs: Nanos | undefined;
  for (const scope of scopes) {
    openNs = Math.min(openNs, openForNs(scope, desk, nowNs));
    mayHold ??= scope.limits.mayHold;
    aheadNs ??= scope.limits.closeAhead;
  }
  return mayHold !== 1 && openNs <= (aheadNs ?? CLOSE_AHEAD_NS);
}

/** Whether a market's positions are closed for a margin call, before a split, or because its last day ends. */
export function isForcedOut(desk: RiskDesk, market: number, nowNs: Nanos): boolean {
  return forcedOutBy(desk, market, nowNs) !== undefined;
}

/** What has all positions in a market closed now, in a backtest's words. */
export function forcedOutBy(
  { listing, marginCalls }: RiskDesk,
  market: number,
  nowNs: Nanos,
): Extract<ExitReason, "marginCall" | "expiry" | "split"> | undefined {
  const { terms } = listing.markets[market];
  if (terms === undefined) return undefined;
  if (marginCalls.has(market)) return "marginCall";
  if (terms.endsNs() - nowNs <= CLOSE_AHEAD_NS) return "expiry";
  return (terms.nextSplit?.(nowNs)?.eveEndsNs ?? Infinity) - nowNs <= CLOSE_AHEAD_NS ? "split" : undefined;
}

function withinDay(ns: Nanos): Nanos {
  return ((ns % NS_PER_DAY) + NS_PER_DAY) % NS_PER_DAY;
}
