// One leg of a hedged pair wins what the other loses, so only both together are a trade that can be judged.
import { splitMarketName } from "../../agents/market-name.ts";
import { ratio, sum } from "../../core/statistics/descriptive.ts";
import type { RoundTrip, TrackFill, TrackRecord } from "./track-record.ts";
import { unbundledKey } from "../../core/contract-size.ts";

type Placed = Pick<TrackFill, "agent" | "instrument" | "venue">;

/** A backtest's record lists its venues. A desk's fills name theirs. */
export interface AtVenues {
  readonly venues?: readonly unknown[];
}

const DOLLARS = /(?<=.)USD[TC]?$/;
const FORCED_EXITS: ReadonlySet<string | undefined> = new Set(["liquidation", "marginCall"]);
/** These only follow the other leg. */
const FOLLOWING_EXITS: ReadonlySet<string | undefined> = new Set(["hedge", "unwind"]);

/** The record with one trade for each hedged pair, from flat to flat. It is the same object if there is no pair. */
export function withPairsJoined(record: TrackRecord & AtVenues): TrackRecord {
  if (!mayHavePairs(record)) return record;
  const byLeg = [...record.trades, ...record.openTrades];
  const all = pairsJoined(byLeg);
  if (all === byLeg) return record;
  return { ...record, trades: all.filter((trade) => !isOpen(trade)), openTrades: all.filter((trade) => isOpen(trade)) };
}

/** The same for a list that is in order of exit, with the open trades last. It is the same list if there is no pair. */
export function pairsJoined(trades: readonly RoundTrip[]): readonly RoundTrip[] {
  const byAsset = Map.groupBy(trades, (trade) => assetKeyOf(trade));
  const groups = [...byAsset.values()].flatMap((ofAsset) => overlapping(ofAsset));
  if (!groups.some((legs) => areOpposite(legs))) return trades;
  const all = groups.flatMap((legs) => (areOpposite(legs) ? joined(legs) : legs));
  return all.sort((a, b) => Number(isOpen(a)) - Number(isOpen(b)) || (isOpen(a) ? 0 : a.exitMs - b.exitMs));
}

export function mayHavePairs({ fills, venues = [] }: Pick<TrackRecord, "fills"> & AtVenues): boolean {
  return venues.length > 1 || fills.some(({ venue, exit }) => venue !== fills[0].venue || exit === "hedge");
}

/** Equal for one agent's markets of one asset. */
export function assetKeyOf({ agent, instrument }: Placed): string {
  return `${agent} ${unbundledKey(splitMarketName(instrument).symbol).replace(DOLLARS, "")}`;
}

export function isSameMarket(one: Placed, other: Placed): boolean {
  return one.instrument === other.instrument && one.venue === other.venue;
}

/** Groups trades between which their owner was never flat. */
function overlapping(trades: readonly RoundTrip[]): RoundTrip[][] {
  const groups: RoundTrip[][] = [];
  let untilMs = -Infinity;
  for (const trade of trades.toSorted((a, b) => a.entryMs - b.entryMs)) {
    const group = groups.at(-1);
    // A trade within one bar of a backtest takes no time.
    if (group !== undefined && (trade.entryMs < untilMs || trade.entryMs === group[0].entryMs)) group.push(trade);
    else groups.push([trade]);
    untilMs = Math.max(untilMs, trade.exitMs);
  }
  return groups;
}

function areOpposite(legs: readonly RoundTrip[]): boolean {
  return legs.some(({ side }) => side !== legs[0].side) && legs.some((leg) => !isSameMarket(leg, legs[0]));
}

/** It has the size and the prices of its first long leg, and its return is on the value of the long side. */
function joined(legs: readonly RoundTrip[]): RoundTrip {
  const longs = legs.filter(({ side }) => side === "long");
  const longValue = sum(longs.map(({ qty, entryPrice, pointValue = 1 }) => qty * entryPrice * pointValue));
  const profit = sum(legs.map((leg) => leg.profit));
  const lastFirst = legs.toSorted((a, b) => b.exitMs - a.exitMs);
  const ending =
    legs.find((leg) => isOpen(leg)) ??
    legs.find(({ exitReason }) => FORCED_EXITS.has(exitReason)) ??
    lastFirst.find(({ exitReason }) => !FOLLOWING_EXITS.has(exitReason)) ??
    lastFirst[0];
  return {
    ...longs[0],
    instrument: splitMarketName(longs[0].instrument).symbol,
    entryMs: legs[0].entryMs,
    exitMs: lastFirst[0].exitMs,
    fees: sum(legs.map(({ fees }) => fees)),
    funding: sum(legs.map(({ funding }) => funding)),
    profit,
    return: ratio(profit, longValue) ?? undefined,
    runUp: undefined,
    drawdown: undefined,
    tag: legs.find(({ tag }) => tag !== undefined)?.tag,
    exitReason: ending.exitReason,
    exits: undefined,
    legs,
  };
}

function isOpen({ exitReason }: RoundTrip): boolean {
  return exitReason === undefined;
}
