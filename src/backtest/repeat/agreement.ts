// How often two runs of one backtest decide alike.
import type { ChoiceLog, Turn } from "./choice-log.ts";

/** Runs drift apart in equity, and so in the lots of the same decision. Sizes up to this ratio count as one. */
const SIZE_RATIO_MAX = 1.5;
const NO_ORDERS = { buy: 0, sell: 0 } as const;

export interface Agreement {
  /** How many decisions of one run were held against those of another, over all pairs of runs. */
  readonly compared: number;
  readonly alike: number;
}

/**
 * Counts pair by pair, so that a fair coin agrees half of the time however many runs there are.
 * A question that has failed in both runs is no decision.
 * @param startMs the end of the warm-up, before which no run can send an order
 */
export function agreementOf(logs: readonly ChoiceLog[], startMs: number): Agreement {
  const traded = tradedSymbols(logs);
  const sum = { compared: 0, alike: 0 };
  for (const [at, one] of logs.entries())
    for (const other of logs.slice(at + 1))
      for (const isAlike of [...compareAdvice(one, other), ...compareTurns(one, other, traded, startMs)]) {
        sum.compared++;
        if (isAlike) sum.alike++;
      }
  return sum;
}

function* compareAdvice(one: ChoiceLog, other: ChoiceLog): Iterable<boolean> {
  for (const [key, ours] of one.advice) {
    const theirs = other.advice.get(key);
    if (theirs !== undefined && !(ours.hasFailed && theirs.hasFailed)) yield ours.fields === theirs.fields;
  }
}

/** A run that is long and one that is flat need different orders for the same decision, so there only answers are compared. */
function* compareTurns(
  one: ChoiceLog,
  other: ChoiceLog,
  traded: ReadonlyMap<string, ReadonlySet<string>>,
  startMs: number,
): Iterable<boolean> {
  for (const [key, ours] of one.turns) {
    const theirs = other.turns.get(key);
    if (theirs === undefined || ours.timeMs < startMs || (ours.hasFailed && theirs.hasFailed)) continue;
    const symbols = traded.get(ours.agent);
    if (symbols === undefined && traded.size === 0) yield true;
    for (const symbol of symbols ?? [])
      if (sideHeld(ours, symbol) === sideHeld(theirs, symbol)) yield haveAlikeOrders(ours, theirs, symbol);
      else if (ours.verdicts.length > 0 && ours.requests.join() === theirs.requests.join())
        yield ours.verdicts.join() === theirs.verdicts.join();
  }
}

/** 1 if long, -1 if short, and 0 if flat. */
function sideHeld({ positions }: Turn, symbol: string): number {
  return Math.sign(positions.get(symbol) ?? 0);
}

function haveAlikeOrders(ours: Turn, theirs: Turn, symbol: string): boolean {
  const held = [ours, theirs].map(({ positions }) => Math.abs(positions.get(symbol) ?? 0));
  return (["buy", "sell"] as const).every((side) => {
    const sizes = [ours, theirs].map(({ orders }) => (orders.get(symbol) ?? NO_ORDERS)[side]);
    if (areAlike(sizes[0], sizes[1])) return true;
    // Two runs that close positions of different sizes have decided the same.
    const isExit = sideHeld(ours, symbol) === (side === "buy" ? -1 : 1);
    return isExit && areAlike(sizes[0] / held[0], sizes[1] / held[1]);
  });
}

function areAlike(size: number, other: number): boolean {
  return Math.max(size, other) <= SIZE_RATIO_MAX * Math.min(size, other);
}

/** By agent. A market that no run has traded would only add agreement for nothing. */
function tradedSymbols(logs: readonly ChoiceLog[]): Map<string, Set<string>> {
  const traded = new Map<string, Set<string>>();
  for (const { turns } of logs)
    for (const { agent, orders } of turns.values())
      for (const symbol of orders.keys()) traded.set(agent, (traded.get(agent) ?? new Set<string>()).add(symbol));
  return traded;
}
