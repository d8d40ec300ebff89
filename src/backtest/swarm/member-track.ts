import type { MemberTrack } from "../../results/performance/track-record.ts";
import type { BacktestRecord } from "../backtest-record.ts";
import type { MemberRun } from "./member-run.ts";
import type { Transfer } from "./rebalancer.ts";

interface Finished {
  readonly run: MemberRun;
  readonly record: BacktestRecord;
  /** Its own, in order of time. */
  readonly transfers: readonly Transfer[];
}

/** A member's curve at the swarm's days. Each stretch between two transfers grows on the equity with which it began. */
export function memberTrack({ run, record, transfers }: Finished, days: readonly number[]): MemberTrack {
  const { name, weight, cash, path, stage } = run;
  const profit: number[] = [];
  const growth: number[] = [];
  let transferred = 0;
  let booked = 0;
  // The growth and the equity at the last transfer.
  let baseGrowth = 1;
  let baseEquity = cash;
  let lastProfit = 0;
  let lastGrowth = 1;
  let peak = 1;
  let drawdown = 0;

  const marks = weight > 0 ? path.timeMs.length : 0;
  for (let mark = 0; mark < marks; mark++) {
    const timeMs = path.timeMs[mark];
    while (profit.length < days.length && days[profit.length] < timeMs) {
      profit.push(lastProfit);
      growth.push(lastGrowth);
    }
    for (; booked < transfers.length && transfers[booked].timeMs < timeMs; booked++) {
      transferred += transfers[booked].amount;
      baseGrowth = lastGrowth;
      baseEquity = cash + lastProfit + transferred;
    }
    lastProfit = path.equity[mark] - cash;
    if (baseEquity > 0) lastGrowth = (baseGrowth * (path.equity[mark] + transferred)) / baseEquity;
    peak = Math.max(peak, lastGrowth);
    drawdown = Math.min(drawdown, lastGrowth / peak - 1);
  }
  while (profit.length < days.length) {
    profit.push(weight > 0 ? lastProfit : 0 - run.started.advice.paidBefore(days[profit.length]));
    growth.push(lastGrowth);
  }

  return {
    name,
    weight,
    startingCash: cash,
    transferred: run.account.transferred,
    agents: stage.agents.map((agent) => agent.name),
    profit,
    growth,
    drawdown,
    fees: record.costs.fees,
  };
}
