import { correlation, sum } from "../../core/statistics/descriptive.ts";
import { periodsPerYear } from "./performance.ts";
import { returnsOf } from "./statistics/returns.ts";
import { excessReturnsOf } from "./statistics/risk-free.ts";
import { sharpe } from "./statistics/sharpe.ts";
import type { MemberTrack, TrackRecord } from "./track-record.ts";

/** A smaller daily return may be rounding, and says nothing about the capital behind it. */
const TELLING_RETURN_MIN = 1e-9;

/** What one member of a swarm has achieved. Money is in the account's currency, and null means undefined. */
export interface MemberResult extends Pick<
  MemberTrack,
  "name" | "weight" | "startingCash" | "transferred" | "fees" | "impact" | "impactOfOthers"
> {
  readonly profit: number;
  /** What it has paid for funding and borrowing, less what it has received. */
  readonly funding: number;
  /** Its part of the summary's costs: fees, spread, slippage, impact, model calls and, unless there are hedged pairs, funding. */
  readonly costs: number;
  /** Of its own capital. Transfers do not count. Null for a member that never had any, as is the drawdown. */
  readonly return: number | null;
  readonly drawdown: number | null;
  readonly sharpe: number | null;
  /** Closed ones. */
  readonly trades: number;
  /** Of its daily returns with those of all other members together. */
  readonly correlation: number | null;
  /** The swarm in a rerun with this member's weight at 0. Null if there was no such rerun. */
  readonly without: NonNullable<MemberTrack["without"]> | null;
}

/** A member's profit of each day, and the capital that made it. */
interface Days {
  readonly profits: readonly number[];
  readonly capitals: readonly number[];
}

/** Undefined unless the record is a swarm's. */
export function membersOf(record: TrackRecord): MemberResult[] | undefined {
  const { members } = record;
  if (members === undefined) return undefined;
  const tradesByAgent = Map.groupBy(record.trades, ({ agent }) => agent);
  const allTrades = [...record.trades, ...record.openTrades];
  const hasPairs = allTrades.some(({ legs }) => legs !== undefined);
  const fundingPaid = new Map<string, number>();
  for (const { agent, funding } of allTrades) fundingPaid.set(agent, (fundingPaid.get(agent) ?? 0) + funding);
  const otherCosts = new Map(record.overheads);
  for (const { agent, spread = 0, slippage = 0, impact = 0 } of record.fills)
    otherCosts.set(agent, (otherCosts.get(agent) ?? 0) + spread + slippage + impact);
  const days = members.map((member) => daysOf(member));
  return members.map((member, at): MemberResult => {
    const { name, weight, startingCash, transferred, fees, impact, impactOfOthers, growth } = member;
    const ofAgents = (amounts: ReadonlyMap<string, number>): number =>
      sum(member.agents.map((agent) => amounts.get(agent) ?? 0));
    const funding = ofAgents(fundingPaid);
    const isFunded = hadCapital(member);
    const pearson = correlation(returnsOf(growth), jointReturns(days.toSpliced(at, 1)));
    return {
      name,
      weight,
      startingCash,
      transferred,
      profit: member.profit.at(-1) ?? 0,
      return: isFunded ? (growth.at(-1) ?? 1) - 1 : null,
      drawdown: isFunded ? member.drawdown : null,
      sharpe: sharpe(excessReturnsOf(growth, record.daily.cashGrowth), periodsPerYear(record)),
      fees,
      funding,
      ...(impact !== undefined && { impact, impactOfOthers }),
      costs: fees + ofAgents(otherCosts) + (hasPairs ? 0 : funding),
      trades: sum(member.agents.map((agent) => tradesByAgent.get(agent)?.length ?? 0)),
      correlation: Number.isNaN(pearson) ? null : pearson,
      without: member.without ?? null,
    };
  });
}

/** False for one that only plots for the others. */
export function hadCapital({ startingCash, transferred, profit }: MemberTrack): boolean {
  return startingCash > 0 || transferred !== 0 || profit.some((each) => each !== 0);
}

/** A day's profit over its return gives the capital after any transfer. An idle day takes that of the day before. */
function daysOf({ startingCash, profit, growth }: MemberTrack): Days {
  const profits: number[] = [];
  const capitals: number[] = [];
  let capital = startingCash;
  for (let day = 1; day < profit.length; day++) {
    const gain = profit[day] - profit[day - 1];
    const rate = growth[day] / growth[day - 1] - 1;
    if (Math.abs(rate) > TELLING_RETURN_MIN && gain / rate > 0) capital = gain / rate;
    profits.push(gain);
    capitals.push(capital);
    capital += gain;
  }
  return { profits, capitals };
}

/** The daily returns of several members as one account. */
function jointReturns(members: readonly Days[]): number[] {
  return Array.from(members.at(0)?.profits ?? [], (_, day) => {
    const capital = sum(members.map(({ capitals }) => capitals[day]));
    return capital > 0 ? sum(members.map(({ profits }) => profits[day])) / capital : 0;
  });
}
