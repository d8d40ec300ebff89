import { HOUR_MS } from "../../src/data/time/bar-time.ts";
import { type Candle, FEE, type Plan, type Trade, type Trial } from "./random-trades.ts";

/** How the other backtesters depart from tradeswarm, by the names in docs/backtesting/other-backtesters.md. */
export const PEER_RULES = {
  backtesting: ["touch", "gap in a session", "stop first", "late exits"],
  vectorbt: ["touch", "gap in a session", "stop first", "no exits at entry", "exits before orders"],
} as const;
export type Rule = (typeof PEER_RULES)[keyof typeof PEER_RULES][number];

/** A bar as a long trade sees it. */
interface Bar extends Omit<Candle, "time"> {
  readonly opensSession: boolean;
}

interface Levels extends Pick<Plan, "type" | "price"> {
  readonly stop: number;
  readonly target: number;
}

/** The trade that the documented rules give: tradeswarm's, but for those named. It shares no code with the engine. */
export function expectedTrade({ candles }: Trial, plan: Plan, rules: readonly Rule[]): Trade | undefined {
  // A short trade is a long one in negated prices.
  const sign = Math.sign(plan.qty);
  const levels = {
    type: plan.type,
    price: sign * plan.price,
    stop: plan.stop === null ? -Infinity : sign * plan.stop,
    target: plan.target === null ? Infinity : sign * plan.target,
  };
  const barAt = (index: number): Bar => {
    const { time, open, high, low, close } = candles[index];
    const range = sign > 0 ? { high, low } : { high: -low, low: -high };
    return { open: sign * open, ...range, close: sign * close, opensSession: time - candles[index - 1].time > HOUR_MS };
  };
  for (let first = plan.at + 1; first <= plan.until; first++) {
    const entry = entryIn(barAt(first), { ...levels, isNew: first === plan.at + 1 }, rules);
    if (entry === undefined) continue;
    let last = first;
    const isAtOpening =
      barAt(first).open < levels.price || (barAt(first).open === levels.price && first === plan.at + 1);
    let exit = exitAtEntry(
      barAt(first),
      { ...levels, entry, isOnTheWayDown: plan.type === "limit" && !isAtOpening },
      rules,
    );
    while (exit === undefined && ++last <= plan.until) exit = exitIn(barAt(last), levels, rules);
    // A target that the opening passes was there before the closing order.
    const { open } = barAt(last);
    const seen = rules.includes("exits before orders") ? barAt(last) : { ...barAt(last), high: open, low: open };
    exit ??= exitIn(seen, levels, rules) ?? open;
    return [first, sign * entry, last, sign * exit, Math.abs(plan.qty) * (exit - entry - FEE * Math.abs(exit + entry))];
  }
  return undefined;
}

function entryIn(
  bar: Bar,
  { type, price, isNew }: Levels & { readonly isNew: boolean },
  rules: readonly Rule[],
): number | undefined {
  if (type === "market") return bar.open;
  if (type === "stop") return bar.high >= price ? Math.max(bar.open, price) : undefined;
  if (isNew && bar.open <= price) return bar.open;
  if (!passes(price - bar.low, rules)) return undefined;
  return fillsAtOpening(bar, rules) ? Math.min(bar.open, price) : price;
}

function exitAtEntry(
  bar: Bar,
  levels: Levels & { readonly entry: number; readonly isOnTheWayDown: boolean },
  rules: readonly Rule[],
): number | undefined {
  const { type, entry, stop, target } = levels;
  if (rules.includes("no exits at entry")) return undefined;
  if (rules.includes("late exits") && (type === "limit" || (type === "stop" && bar.low <= stop))) return undefined;
  if (entry >= target && !(rules.includes("stop first") && bar.low <= stop)) return entry;
  // Whether the low comes before the entry or after the high, the price runs from the entry to the target.
  if (type === "stop" && entry > bar.open && passes(bar.high - target, rules)) return target;
  // The high may have come before a limit that was reached on the way down.
  const high = levels.isOnTheWayDown ? bar.close : bar.high;
  return exitIn({ ...bar, open: type === "limit" ? Math.min(entry, bar.open) : entry, high }, levels, rules);
}

function exitIn(bar: Bar, { stop, target }: Levels, rules: readonly Rule[]): number | undefined {
  const opensBeyond = passes(bar.open - target, rules) && !rules.includes("stop first");
  if (bar.low <= stop && !opensBeyond) return Math.min(bar.open, stop);
  if (!passes(bar.high - target, rules)) return undefined;
  return fillsAtOpening(bar, rules) ? Math.max(bar.open, target) : target;
}

function passes(distance: number, rules: readonly Rule[]): boolean {
  return distance > 0 || (distance === 0 && rules.includes("touch"));
}

function fillsAtOpening({ opensSession }: Bar, rules: readonly Rule[]): boolean {
  return opensSession || rules.includes("gap in a session");
}
