// What a row of weights makes a strategy do. Every mode goes by this one rule.
import { assert } from "../../../core/assert.ts";
import { namesText } from "../../../core/names-text.ts";
import type { HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import { GRACE_MS_MAX } from "../bar-feed.ts";
import { RunningStrategy } from "../running-strategy.ts";
import { sendTarget } from "../send-target.ts";
import { unixMsOf } from "../strategy-port.ts";

/** Shares of equity by symbol. A symbol that is left out is closed. */
export type WeightRow = Readonly<Record<string, number>>;

/** Purchases that lack no more than this share of equity are cut, and do not wait for a sale. */
const SHORTFALL_MAX = 0.01;

interface Decision {
  readonly weights: WeightRow;
  readonly tolerance: number;
  /** Set if the other symbols have been traded before. */
  readonly symbols?: readonly string[] | undefined;
}

/**
 * Moves the positions to a row's weights. A closed market is sized at its last close. A backtest keeps its order for
 * the next opening, but a desk would refuse that order, so there the market waits.
 * @returns the symbols that wait
 */
export function followWeights(agent: HostedAgent, { weights, tolerance, symbols }: Decision): string[] {
  const { universe, orders } = strategyOf(agent);
  const isDue = (market: Market): boolean => symbols?.includes(universe.nameOf(market)) ?? true;
  const waiting =
    agent.host.port.store === undefined ? [] : waitingAmong(universe.markets.filter(isDue), agent, weights);
  const isLate = (market: Market): boolean => isDelisted(agent, market) || isOutsideUniverse(agent, market);
  const isLeftAlone = (market: Market): boolean => !isDue(market) || waiting.includes(market);
  sendTarget({ agent, universe, orders, isLate, isLeftAlone }, weights, { tolerance });
  return waiting.map((market) => universe.nameOf(market));
}

/**
 * A kill ends a weight that waits for its market, as it would cancel its order. One that only reduces a position outlasts
 * `reduceOnly` and a loss limit. @returns the symbols that still wait
 */
export function withoutKilled(
  agent: HostedAgent,
  { weights, symbols }: { readonly weights: WeightRow; readonly symbols: readonly string[] },
): string[] {
  const { universe } = strategyOf(agent);
  const { port } = agent.host;
  const isKilled = (market: Market): boolean => {
    const wantedShare = weights[universe.nameOf(market)] ?? 0;
    const heldShare = agent.holding(market).value / agent.equity;
    const onlyReduces = wantedShare * heldShare >= 0 && Math.abs(wantedShare) <= Math.abs(heldShare);
    return port.store?.isHalted(market, onlyReduces ? "exit" : "entry") === true;
  };
  const killed = universe.markets
    .filter((market) => symbols.includes(universe.nameOf(market)) && isKilled(market))
    .map((market) => universe.nameOf(market));
  if (killed.length > 0) port.notice(`a kill or a loss limit has ended the waiting weights of ${namesText(killed)}`);
  return symbols.filter((symbol) => !killed.includes(symbol));
}

/** Whether the market has stopped trading for good, or until further notice. Its last close then no longer stands. */
export function isDelisted(agent: HostedAgent, market: Market): boolean {
  const { universe, closeMs } = strategyOf(agent);
  const { delistedMs = Infinity } = universe.traitsOf(market);
  const last = universe.last(market);
  if (last === undefined || last.closeMs >= closeMs) return false;
  return last.closeMs > delistedMs || agent.host.port.store?.isSuspended(market) === true;
}

/** When a desk's market next takes orders. That is now while it does. */
export function opensMsOf(agent: HostedAgent, market: Market): number {
  const nowMs = unixMsOf(agent.host);
  const calendar = strategyOf(agent).orders.closings.calendarOf?.(market);
  if (calendar === undefined) return nowMs;
  const hasJustOpened = calendar.openFrom(nowMs - GRACE_MS_MAX) > nowMs - GRACE_MS_MAX;
  const awaitsPrices = hasJustOpened && agent.host.port.store?.mayTrade(market, "other") === false;
  return Math.max(calendar.openFrom(nowMs), awaitsPrices ? nowMs + 1_000 : nowMs);
}

export function strategyOf({ strategy }: HostedAgent): RunningStrategy {
  assert(strategy instanceof RunningStrategy, "a table is a strategy");
  return strategy;
}

function isOutsideUniverse(agent: HostedAgent, market: Market): boolean {
  const last = strategyOf(agent).universe.last(market);
  return last !== undefined && agent.host.port.isMember?.(market, last.closeMs - 1) === false;
}

/** The closed markets that have something to trade, and the purchases for which their sales must pay. */
function waitingAmong(due: readonly Market[], agent: HostedAgent, weights: WeightRow): Market[] {
  const { universe } = strategyOf(agent);
  const nowMs = unixMsOf(agent.host);
  const wantedShare = (market: Market): number => Math.abs(weights[universe.nameOf(market)] ?? 0);
  const heldShare = (market: Market): number => Math.abs(agent.holding(market).value) / agent.equity;
  const opensLater = (market: Market): boolean => {
    const opensMs = opensMsOf(agent, market);
    return opensMs > nowMs && opensMs < Infinity;
  };
  const closed = due.filter((market) => opensLater(market) && (wantedShare(market) > 0 || heldShare(market) > 0));
  if (!closed.some((market) => heldShare(market) > wantedShare(market))) return closed;

  const open = due.filter((market) => !closed.includes(market));
  let takenShare = 0;
  for (const market of universe.markets) takenShare += open.includes(market) ? wantedShare(market) : heldShare(market);
  if (takenShare <= agent.host.port.leverage + SHORTFALL_MAX) return closed;
  return [...closed, ...open.filter((market) => wantedShare(market) > heldShare(market))];
}
