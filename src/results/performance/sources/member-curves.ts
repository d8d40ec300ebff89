import type { DeskSummary } from "../../summary/desk-summary.ts";
import type { MemberTrack, TrackRecord } from "../track-record.ts";

/** Every market's day ends at a multiple of this, so only the last mark of each such span is kept. */
const SPAN_MS = 15 * 60_000;

/** A member at one moment. Its budget is its cash and what was transferred. */
export interface MemberMark {
  readonly name: string;
  readonly profit: number;
  readonly budget: number;
}

interface Point {
  readonly timeMs: number;
  readonly profit: number;
  readonly growth: number;
}

interface Curve {
  readonly points: Point[];
  equity: number;
  peak: number;
  drawdown: number;
}

/** Follows the members of a swarm on a desk from mark to mark. Money that moves between them is no return. */
export class MemberCurves {
  readonly #curves = new Map<string, Curve>();

  mark(timeMs: number, members: readonly MemberMark[]): void {
    for (const { name, profit, budget } of members) {
      const curve = this.#curves.get(name) ?? { points: [], equity: budget, peak: 1, drawdown: 0 };
      this.#curves.set(name, curve);
      const last = curve.points.at(-1) ?? { timeMs: -Infinity, profit: 0, growth: 1 };
      const growth = last.growth * (curve.equity > 0 ? Math.max(0, 1 + (profit - last.profit) / curve.equity) : 1);
      if (Math.ceil(last.timeMs / SPAN_MS) === Math.ceil(timeMs / SPAN_MS)) curve.points.pop();
      curve.points.push({ timeMs, profit, growth });
      curve.equity = budget + profit;
      curve.peak = Math.max(curve.peak, growth);
      curve.drawdown = Math.min(curve.drawdown, growth / curve.peak - 1);
    }
  }

  /** The record as it is, unless the desk has a swarm. */
  addedTo(record: TrackRecord, { members, agents }: Pick<DeskSummary, "members" | "agents">): TrackRecord {
    if (members === undefined) return record;
    const tracks = members.map(({ name, weight, cash, transferred }): MemberTrack => {
      const { points = [], drawdown = 0 } = this.#curves.get(name) ?? {};
      const own = agents.filter(({ strategy }) => strategy === name).map((agent) => agent.name);
      // The first day of a record is its start, at which nothing has been earned.
      const daily = pointsAt(record.daily.timeMs, points).with(0, undefined);
      return {
        name,
        weight,
        startingCash: Number(cash),
        transferred: Number(transferred),
        agents: own,
        profit: daily.map((point) => point?.profit ?? 0),
        growth: daily.map((point) => point?.growth ?? 1),
        drawdown,
        fees: record.fills.reduce((sum, { agent, fee }) => sum + (own.includes(agent) ? fee : 0), 0),
      };
    });
    return { ...record, members: tracks };
  }
}

/** The last point up to each time. */
function pointsAt(timesMs: readonly number[], points: readonly Point[]): (Point | undefined)[] {
  let next = 0;
  return timesMs.map((timeMs) => {
    while (next < points.length && points[next].timeMs <= timeMs) next++;
    return next === 0 ? undefined : points[next - 1];
  });
}
