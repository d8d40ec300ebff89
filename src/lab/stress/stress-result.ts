import { assert } from "../../core/assert.ts";
import { quantile } from "../../core/statistics/descriptive.ts";
import type { Summary } from "../../results/summary/summary.ts";
import { type Estimate, estimate } from "../../results/performance/statistics/estimate.ts";
import type { Strike } from "./strike.ts";

/** A strategy's days under each condition. Money is in `asset`, after fees, with open positions at the closing mark less their own impact. */
export interface StressResult {
  readonly format: 1;
  readonly command: string;
  readonly strategy: string;
  readonly market: string;
  readonly asset: string;
  /** The instrument whose position the stresses aim at. */
  readonly symbol: string;
  readonly dayNs: number;
  /** Null for a strategy without bars. */
  readonly barNs: number | null;
  /** Cash, limits and fees, in words. */
  readonly settings: readonly string[];
  /** The calm one comes first, and all have the same seeds. */
  readonly conditions: readonly ConditionResult[];
}

export interface ConditionResult {
  readonly name: string;
  readonly meaning: string;
  readonly profit: Spread;
  readonly drawdown: Spread;
  readonly fills: Spread;
  readonly losingShare: number;
  readonly meanProfit: Estimate;
  /** Profit less that of the calm day with the same seed. */
  readonly againstCalm: Estimate;
  readonly days: readonly Day[];
}

export type Spread = Readonly<Record<"min" | "p10" | "median" | "p90" | "max", number>>;

export interface Day {
  readonly seed: number;
  readonly profit: number;
  /** The deepest fall of equity, as a positive fraction of its peak. */
  readonly drawdown: number;
  readonly fees: number;
  readonly intents: number;
  readonly fills: number;
  /** Orders that the desk refused or made smaller, by reason. */
  readonly denied: Readonly<Record<string, number>>;
  /** Orders by how they ended. */
  readonly ended: Readonly<Record<string, number>>;
  readonly alerts: readonly string[];
  readonly notices: readonly string[];
  /** Why the agent was set aside. */
  readonly failure: string | null;
  /** Left out on a calm day. */
  readonly strike?: Strike | undefined;
  /** The journal hash, which `command` reproduces. */
  readonly tape: string;
  readonly command: string;
}

export function dayOf({ seed, desks, performance, setAside, lookAhead, tape }: Summary, command: string): Day {
  assert(desks.length === 1 && performance !== undefined, "a strategy has one desk");
  const [{ profit, agents, alerts, notices = {} }] = desks;
  return {
    seed,
    profit: Number(profit),
    drawdown: Math.abs(performance.maxDrawdown),
    fees: performance.fees,
    intents: agents.reduce((sum, { intents }) => sum + intents, 0),
    fills: agents.reduce((sum, { fills }) => sum + fills, 0),
    denied: sumCounts(agents.flatMap(({ denied, cut = {} }) => [denied, cut])),
    ended: sumCounts(agents.map(({ ended }) => ended)),
    alerts: [...new Set(alerts.map(({ alert }) => alert))],
    notices: [...Object.keys(notices), ...(lookAhead === undefined ? [] : [lookAhead])],
    failure: setAside?.[0].reason ?? null,
    tape,
    command,
  };
}

/** @param conditions the calm one first, each with at least one day */
export function summarizeConditions(
  conditions: readonly Pick<ConditionResult, "name" | "meaning" | "days">[],
): ConditionResult[] {
  return conditions.map(({ name, meaning, days }) => {
    const profits = days.map(({ profit }) => profit);
    return {
      name,
      meaning,
      profit: spreadOf(profits),
      drawdown: spreadOf(days.map(({ drawdown }) => drawdown)),
      fills: spreadOf(days.map(({ fills }) => fills)),
      losingShare: profits.filter((profit) => profit < 0).length / days.length,
      meanProfit: estimate(profits),
      againstCalm: estimate(profits.map((profit, at) => profit - conditions[0].days[at].profit)),
      days,
    };
  });
}

/** Of equally bad days, the one under the earliest condition. */
export function worstDayOf({ conditions }: StressResult): Day & { readonly condition: string } {
  return conditions
    .flatMap(({ name, days }) => days.map((day) => ({ condition: name, ...day })))
    .reduce((worst, day) => (day.profit < worst.profit ? day : worst));
}

/** The largest sum comes first. */
export function sumCounts(all: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const sums = new Map<string, number>();
  for (const [name, count] of all.flatMap((counts) => Object.entries(counts)))
    sums.set(name, (sums.get(name) ?? 0) + count);
  return Object.fromEntries([...sums].sort(([, a], [, b]) => b - a));
}

function spreadOf(values: readonly number[]): Spread {
  const [min, p10, median, p90, max] = [0, 0.1, 0.5, 0.9, 1].map((share) => quantile(values, share) ?? NaN);
  return { min, p10, median, p90, max };
}
