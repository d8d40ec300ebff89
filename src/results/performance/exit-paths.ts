// A desk notes its stops apart from its fills, so its trades get their paths afterwards.
import { firstFrom } from "../../core/first-from.ts";
import type { ExitLevels, RoundTrip, TrackRecord } from "./track-record.ts";

export type OwnedLevels = Pick<RoundTrip, "agent" | "instrument" | "venue"> & ExitLevels;

/** @param changes of all agents */
export function withExitPaths(record: TrackRecord, changes: readonly OwnedLevels[]): TrackRecord {
  if (changes.length === 0) return record;
  const pathOf = exitPathFinder(changes);
  const withPath = (trade: RoundTrip): RoundTrip => ({ ...trade, exits: pathOf(trade) });
  return { ...record, trades: record.trades.map(withPath), openTrades: record.openTrades.map(withPath) };
}

/** @returns what gives `RoundTrip.exits`. A trade that names no venue takes the changes at any. */
export function exitPathFinder(changes: readonly OwnedLevels[]): (trade: RoundTrip) => ExitLevels[] | undefined {
  // What a fill changes is dated by its venue, and so may be older than the change before it.
  const inOrder = changes.toSorted((a, b) => a.timeMs - b.timeMs);
  const byOwner = new Map(
    Array.from(
      Map.groupBy(inOrder, ({ agent, instrument }) => `${agent} ${instrument}`),
      ([owner, own]) => [owner, { own, timesMs: own.map(({ timeMs }) => timeMs) }],
    ),
  );
  return ({ agent, instrument, venue, entryMs, exitMs, exitReason }) => {
    const { own = [], timesMs = [] } = byOwner.get(`${agent} ${instrument}`) ?? {};
    const path: ExitLevels[] = [];
    for (let at = firstFrom(timesMs, entryMs); at < own.length; at++) {
      const { timeMs, stop, target } = own[at];
      if (venue !== undefined && own[at].venue !== venue) continue;
      if (timeMs > exitMs && exitReason !== undefined) break;
      if (path.length > 0 || hasLevel(own[at])) path.push({ timeMs, stop, target });
    }
    // The exit itself has ended both.
    const end = exitReason === undefined ? path.length : path.findLastIndex(hasLevel) + 1;
    return end === 0 ? undefined : path.slice(0, end);
  };
}

function hasLevel({ stop, target }: ExitLevels): boolean {
  return (stop ?? target) !== undefined;
}
